// Connects to one node, and trusts it only if the genesis has its TLS key.
import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import tls from "node:tls";

import { credentials, Metadata, type requestCallback } from "@grpc/grpc-js";

import type { LedgerServiceClient } from "./generated/custody/v1/LedgerService.js";
import { LedgerService } from "./protos.js";
import { type Genesis, sha256 } from "./receipt.js";

export type Login = { key: Buffer; certificate: Buffer };

export const METADATA = new Metadata();
METADATA.set("custody-rules-version", "5"); // the newest that these programs know

// Resolves to undefined if the node does not answer, and throws if it shows another key.
export async function connectTo(node: Genesis["nodes"][number], login?: Login): Promise<LedgerServiceClient | undefined> {
  const certificate = await certificateAt(node.client_address).catch(() => undefined);
  if (!certificate) return undefined;
  if (sha256(certificate.publicKey.export({ type: "spki", format: "der" })).toString("hex") !== node.tls_key_sha256) {
    throw new Error(`${node.client_address} shows another TLS key than the genesis has`);
  }
  const trust = credentials.createSsl(Buffer.from(certificate.toString()), login?.key, login?.certificate);
  return new LedgerService(node.client_address, trust, { "grpc.ssl_target_name_override": node.id });
}

async function certificateAt(address: string): Promise<X509Certificate | undefined> {
  const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
  const socket = tls.connect({ host, port: Number(port), ALPNProtocols: ["h2"], rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(5000) });
    return socket.getPeerX509Certificate();
  } finally {
    socket.destroy();
  }
}

// Turns a call with a callback into a promise.
export function answerOf<Answer>(call: (done: requestCallback<Answer>) => void): Promise<Answer> {
  return new Promise((resolve, reject) => call((error, answer) => (answer ? resolve(answer) : reject(error))));
}
