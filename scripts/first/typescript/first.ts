// Registers a stone, sends it and verifies the receipt. ledger/SPEC.md explains every byte.
import { createHmac, createPrivateKey, randomBytes, sign, type X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import tls from "node:tls";
import { fileURLToPath } from "node:url";

import { credentials, loadPackageDefinition, Metadata } from "@grpc/grpc-js";
import { loadSync, type MessageTypeDefinition } from "@grpc/proto-loader";
import { armor, Decrypter } from "age-encryption";

import type { AppendRequest } from "./generated/custody/v1/AppendRequest.js";
import type { Event } from "./generated/custody/v1/Event.js";
import type { ItemRegister } from "./generated/custody/v1/ItemRegister.js";
import type { LedgerServiceClient } from "./generated/custody/v1/LedgerService.js";
import type { ProtoGrpcType } from "./generated/ledger.js";
import { type Genesis, jwk, sha256, verifyReceipt } from "./receipt.js";

const PAYLOAD_TYPE = "application/vnd.custody.event.v1+protobuf";
const DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const [ITEM, PARTY] = [1, 2];
const WEEK_MS = 7 * 24 * 3600 * 1000;
const RULES_VERSION = "4"; // the newest that this program knows

const protos = loadSync("custody/v1/ledger.proto", {
  includeDirs: [fileURLToPath(new URL("../../../../../proto", import.meta.url))], // from generated/js
  longs: Number,
  enums: String,
  defaults: true,
});

type Key = { party: string; seed: string; public_key: string; reference_secret: string };

async function main(args: string[], passphrasePath?: string) {
  if (args.length !== 5 || !passphrasePath) {
    throw new Error("usage: CUSTODY_PASSPHRASE_FILE=FILE node first.js GENESIS KEY BUYER STOCK-NUMBER CARATS");
  }
  const [genesisPath, keyPath, buyer, stockNumber, carats] = args;
  const genesisFile = readFileSync(genesisPath);
  const genesis: Genesis = JSON.parse(genesisFile.toString());
  const key = await openKey(keyPath, passphrasePath);

  const stone = signEvent(genesisFile, key, { itemRegister: naturalDiamond(key, stockNumber, carats) });
  const item = sha256("custody/item-id/v1\n", stone.id, Buffer.alloc(4)).subarray(0, 20);
  const offer = signEvent(genesisFile, key, {
    offer: { item: { item, prev: stone.id }, to: parseParty(buyer), mode: "MODE_SALE", expiresAtMs: Date.now() + WEEK_MS },
  });

  const node = await connect(genesis);
  await append(node, { event: stone });
  const index = verifyReceipt(genesis, offer, await append(node, { event: offer, wait: "WAIT_FINAL" }));
  console.log(`item ${idText(ITEM, item)} is sent: entry ${index} is final`);
  node.close();
}

async function openKey(path: string, passphrasePath: string): Promise<Key> {
  const file = JSON.parse(readFileSync(path, "utf8"));
  const decrypter = new Decrypter();
  decrypter.addPassphrase(readFileSync(passphrasePath, "utf8").replace(/[\r\n]+$/, ""));
  return { ...file, ...JSON.parse(await decrypter.decrypt(armor.decode(file.encrypted), "text")) };
}

// Every field but the reference is required. That keeps a stone from being registered twice.
function naturalDiamond(key: Key, stockNumber: string, carats: string): ItemRegister {
  const [, whole, fraction = ""] = /^(\d{1,9})(?:\.(\d{1,6}))?$/.exec(carats) ?? [];
  const micrograms = Number(whole + fraction.padEnd(6, "0")) / 5; // 0.29 * 200000 is not exact
  if (!Number.isInteger(micrograms)) throw new Error(`${carats} ct is not a whole number of micrograms`);
  const secret = Buffer.from(key.reference_secret, "hex");
  return {
    material: "MATERIAL_DIAMOND",
    nature: "NATURE_NATURAL",
    form: "FORM_SINGLE",
    stage: "STAGE_POLISHED",
    acquisition: "ACQUISITION_STOCK_BEFORE_JOINING",
    mass: { micrograms, basis: "MASS_BASIS_STATED" },
    origin: [{ micrograms, kind: "ORIGIN_KIND_UNKNOWN" }],
    reference: createHmac("sha256", secret).update(`stock\n${stockNumber.trim()}`).digest().subarray(0, 16),
  };
}

function signEvent(genesisFile: Buffer, key: Key, body: Event) {
  const event = (protos["custody.v1.Event"] as MessageTypeDefinition<Event, object>).serialize({
    ledgerId: sha256(genesisFile),
    party: parseParty(key.party),
    signers: [Buffer.from(key.public_key, "hex")],
    nonce: randomBytes(16),
    occurredAtMs: Date.now(),
    notAfterMs: Date.now() + WEEK_MS,
    ...body,
  });
  const message = Buffer.concat([Buffer.from(`DSSEv1 ${PAYLOAD_TYPE.length} ${PAYLOAD_TYPE} ${event.length} `), event]);
  const d = Buffer.from(key.seed, "hex").toString("base64url");
  const privateKey = createPrivateKey({ format: "jwk", key: { ...jwk(key.public_key), d } });
  return { id: sha256(message), event, signatures: [sign(null, message, privateKey)] };
}

// Learns the certificate of the first node that answers, and trusts it if the genesis has its key.
async function connect(genesis: Genesis): Promise<LedgerServiceClient> {
  const { LedgerService } = (loadPackageDefinition(protos) as unknown as ProtoGrpcType).custody.v1;
  for (const node of genesis.nodes) {
    const certificate = await certificateAt(node.client_address).catch(() => undefined);
    if (!certificate) continue;
    if (sha256(certificate.publicKey.export({ type: "spki", format: "der" })).toString("hex") !== node.tls_key_sha256) {
      throw new Error(`${node.client_address} shows another TLS key than the genesis has`);
    }
    const trust = credentials.createSsl(Buffer.from(certificate.toString()));
    return new LedgerService(node.client_address, trust, { "grpc.ssl_target_name_override": node.id });
  }
  throw new Error("no node of the genesis answers");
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

// Resolves to the proof, which only WAIT_FINAL asks for.
function append(node: LedgerServiceClient, request: AppendRequest): Promise<string> {
  const metadata = new Metadata();
  metadata.set("custody-rules-version", RULES_VERSION);
  return new Promise((resolve, reject) =>
    node.append(request, metadata, { deadline: Date.now() + 30_000 }, (error, answer) => (answer ? resolve(answer.proof) : reject(error))),
  );
}

function idText(kind: number, raw: Buffer): string {
  const digits = [...BigInt(`0x${raw.toString("hex")}`).toString(32).padStart(32, "0")].map((digit) => parseInt(digit, 32));
  let check = 0;
  for (const digit of [kind, ...digits]) {
    check = (check ^ digit) << 1;
    if (check & 32) check ^= 0b100101;
  }
  return [...digits, check].map((digit) => DIGITS[digit]).join("");
}

function parseParty(text: string): Buffer {
  const number = [...text.slice(0, 32).toUpperCase()].reduce((n, digit) => (n << 5n) | BigInt(DIGITS.indexOf(digit) & 31), 0n);
  const raw = Buffer.from(number.toString(16).padStart(40, "0"), "hex");
  if (idText(PARTY, raw) !== text.toUpperCase()) throw new Error(`${text} is not a party id`);
  return raw;
}

main(process.argv.slice(2), process.env.CUSTODY_PASSPHRASE_FILE).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
