// The building blocks of what is hashed and signed. ledger/SPEC.md explains every byte.
import { createHash } from "node:crypto";

export const EVENT_TYPE = "application/vnd.custody.event.v1+protobuf";

export function sha256(...parts: (Uint8Array | string)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash("sha256")).digest();
}

/** Returns the message that a signature covers. */
export function dsse(payloadType: string, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`DSSEv1 ${payloadType.length} ${payloadType} ${payload.length} `), payload]);
}

export function bigEndian(number: number, width: number): Buffer {
  const bytes = Buffer.alloc(width);
  bytes.writeUIntBE(number, 0, width);
  return bytes;
}

/** Puts the length before the bytes. */
export function sized(bytes: Buffer, width: number): Buffer {
  return Buffer.concat([bigEndian(bytes.length, width), bytes]);
}
