// Verifies a receipt (C2SP tlog-proof) with the keys of the genesis.
import { createHash, createPublicKey, verify } from "node:crypto";

export type Genesis = {
  name: string;
  quorum: number;
  nodes: Record<"id" | "association" | "client_address" | "tls_key_sha256" | "log_key" | "cosigner_key", string>[];
};

// Returns the index of the event's entry under a final checkpoint, or throws.
export function verifyReceipt(genesis: Genesis, signed: { event: Buffer; signatures: Buffer[] }, proof: string): bigint {
  if (!proof) throw new Error("the event is recorded but not final yet; ask GetReceipt for its proof");
  const [head, checkpoint, signatures] = proof.split("\n\n");
  const [, extra, indexLine, ...path] = head.split("\n");
  const index = BigInt(indexLine.replace("index ", ""));
  const [origin, size, root] = checkpoint.split("\n");

  const leaf = sha256(
    "\x00",
    decode(extra.replace("extra ", "")),
    bigEndian(signed.signatures.length, 1),
    ...signed.signatures.flatMap((signature) => [bigEndian(signature.length, 2), signature]),
    bigEndian(signed.event.length, 4),
    signed.event,
  );
  if (!rootOf(leaf, index, BigInt(size), path.map(decode)).equals(decode(root))) {
    throw new Error("the event is not under the receipt's checkpoint");
  }
  if (origin !== genesis.name || !isFinal(genesis, `${checkpoint}\n`, signatures)) {
    throw new Error("too few associations of the genesis signed the receipt's checkpoint");
  }
  return index;
}

// Follows an RFC 6962 inclusion proof, whose last hash is the one next to the root.
function rootOf(leaf: Buffer, index: bigint, size: bigint, path: Buffer[]): Buffer {
  const sibling = path.at(-1);
  if (index < 0n || index >= size || (size === 1n) !== !sibling) throw new Error("the receipt's proof does not fit its index");
  if (!sibling) return leaf;
  let left = 1n;
  while (2n * left < size) left *= 2n;
  return index < left
    ? sha256("\x01", rootOf(leaf, index, left, path.slice(0, -1)), sibling)
    : sha256("\x01", sibling, rootOf(leaf, index - left, size - left, path.slice(0, -1)));
}

// One log key must have signed, and the cosigner keys of a quorum of associations.
function isFinal(genesis: Genesis, checkpoint: string, lines: string): boolean {
  const signatures = lines.trim().split("\n").map((line) => decode(line.split(" ")[2]).subarray(4)); // after the key id
  const logged = genesis.nodes.some((node) => signatures.some((s) => holds(node.log_key, s, checkpoint)));
  const cosigners = genesis.nodes.filter((node) =>
    signatures.some((s) => holds(node.cosigner_key, s.subarray(8), `cosignature/v1\ntime ${s.readBigUInt64BE()}\n${checkpoint}`)),
  );
  return logged && new Set(cosigners.map((node) => node.association)).size >= genesis.quorum;
}

function holds(key: string, signature: Buffer, message: string): boolean {
  return verify(null, Buffer.from(message), createPublicKey({ format: "jwk", key: jwk(key) }), signature);
}

// The ledger writes a public key in hexadecimal, after a byte for its kind.
export function jwk(key: string) {
  return { kty: "OKP", crv: "Ed25519", x: Buffer.from(key.slice(2), "hex").toString("base64url") };
}

export function sha256(...parts: (Buffer | string)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash("sha256")).digest();
}

function decode(base64: string): Buffer {
  return Buffer.from(base64, "base64");
}

function bigEndian(number: number, bytes: number): Buffer {
  return Buffer.from(number.toString(16).padStart(2 * bytes, "0"), "hex");
}
