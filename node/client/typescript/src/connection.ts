// Connects to one node, and trusts it only if it shows the TLS key that the ledger records for it.
import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import tls from "node:tls";

import { credentials, Metadata, type requestCallback } from "@grpc/grpc-js";

import { NEWEST_RULES, type Node } from "../generated/verifier/index.js";
import type { AuditServiceClient } from "../generated/custody/v1/AuditService.js";
import type { GetConsistencyProofResponse__Output } from "../generated/custody/v1/GetConsistencyProofResponse.js";
import type { LedgerServiceClient } from "../generated/custody/v1/LedgerService.js";
import type { SummaryServiceClient } from "../generated/custody/v1/SummaryService.js";
import { sha256 } from "./bytes.js";
import { Unreachable } from "./errors.js";
import { services } from "./protos.js";
import { type Proxy, proxyFor, ProxyLoginRefused, splitAddress, tunnel } from "./proxy.js";

export type Login = { key: Buffer; certificate: Buffer };
export type Connection = { nodeId: string; ledger: LedgerServiceClient; audit: AuditServiceClient; summaries: SummaryServiceClient };

export const CALL_MS = 5_000;
export const STREAM_MS = 30_000;
export const within = (ms: number) => ({ deadline: Date.now() + ms });

export const METADATA = new Metadata();
METADATA.set("custody-rules-version", String(NEWEST_RULES));

export async function connectTo(node: Node, login: Login): Promise<Connection> {
  const { client_address: address, tls_key_sha256: keyHash } = "endpoint" in node ? node.endpoint : node;
  const proxy = proxyFor(address);
  const certificate = await certificateAt(address, proxy).catch((error: Error) => {
    throw error instanceof ProxyLoginRefused ? error : new Unreachable(`${node.id} does not answer at ${address}: ${error.message}`);
  });
  if (sha256(certificate.publicKey.export({ type: "spki", format: "der" })).toString("hex") !== keyHash) {
    throw new Unreachable(`${address} shows another TLS key than the ledger records for ${node.id}`);
  }
  const trust = credentials.createSsl(Buffer.from(certificate.toString()), login.key, login.certificate);
  const ledger = new services.LedgerService(proxy?.address ?? address, trust, {
    // gRPC would choose a proxy by rules of its own.
    "grpc.enable_http_proxy": 0,
    ...(proxy && { "grpc.http_connect_target": `dns:${address}`, "grpc.default_authority": address }),
    ...(proxy?.credentials && { "grpc.http_connect_creds": proxy.credentials }),
    "grpc.ssl_target_name_override": node.id,
    "grpc.max_receive_message_length": 32 << 20,
    // Pings end a watch whose node has gone silent.
    "grpc.keepalive_time_ms": 30_000,
    "grpc.keepalive_timeout_ms": 10_000,
  });
  const shared = { channelOverride: ledger.getChannel() };
  const audit = new services.AuditService(address, trust, shared);
  return { nodeId: node.id, ledger, audit, summaries: new services.SummaryService(address, trust, shared) };
}

async function certificateAt(address: string, proxy?: Proxy): Promise<X509Certificate> {
  const signal = AbortSignal.timeout(CALL_MS);
  const route = proxy ? { socket: await tunnel(proxy, address, signal) } : splitAddress(address);
  const socket = tls.connect({ ...route, ALPNProtocols: ["h2"], rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal });
    const certificate = socket.getPeerX509Certificate();
    if (!certificate) throw new Error("it shows no certificate");
    return certificate;
  } finally {
    socket.destroy();
  }
}

/** Turns a call with a callback into a promise. */
export function answerOf<Answer>(call: (done: requestCallback<Answer>) => void): Promise<Answer> {
  return new Promise((resolve, reject) => call((error, answer) => (answer ? resolve(answer) : reject(error))));
}

/** Resolves to a node's unverified proof that its tree of the size to begins with its tree of the size from. */
export function consistencyProofOf({ audit }: Connection, from: number, to: number): Promise<GetConsistencyProofResponse__Output> {
  return answerOf((done) => audit.getConsistencyProof({ from, to }, METADATA, within(CALL_MS), done));
}

/** Resolves to the proof of the members at a final checkpoint, by default at the node's last one. */
export async function membersProofOf(node: Connection, note?: Buffer): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const { chunk } of node.audit.getPolicyProof({ note }, METADATA, within(STREAM_MS))) chunks.push(chunk);
  return Buffer.concat(chunks);
}
