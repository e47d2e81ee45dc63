// Computes ids, and converts them from and to the text that people see.
import { inspect, types } from "node:util";

import { bigEndian, dsse, EVENT_TYPE, sha256 } from "./bytes.js";

const DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const KINDS = { item: 1, party: 2, key: 3 };

/** An id in any form that the package returns: as bytes, as the text that people see, or as a summary's hexadecimal digits. */
export type Id = Uint8Array | string;

export const eventId = (signed: { event: Buffer }): Buffer => sha256(dsse(EVENT_TYPE, signed.event));
export const keyId = (publicKey: Buffer): Buffer => sha256("custody/key-id/v1\n", publicKey).subarray(0, 20);

export function itemId(event: Buffer, position: number): Buffer {
  return sha256("custody/item-id/v1\n", event, bigEndian(position, 4)).subarray(0, 20);
}

export function idText(kind: keyof typeof KINDS, id: Id): string {
  const digits = [...BigInt(`0x${parseId(kind, id).toString("hex")}`).toString(32).padStart(32, "0")].map((digit) => parseInt(digit, 32));
  let check = 0;
  for (const digit of [KINDS[kind], ...digits]) {
    check = (check ^ digit) << 1;
    if (check & 32) check ^= 0b100101;
  }
  return [...digits, check].map((digit) => DIGITS[digit]).join("");
}

/** Returns the bytes of an id. */
export function parseId(kind: keyof typeof KINDS, id: Id): Buffer {
  if (typeof id === "string") return /^[0-9a-f]{40}$/i.test(id) ? Buffer.from(id, "hex") : parseText(kind, id);
  if (!types.isUint8Array(id) || id.length !== 20) throw new TypeError(`${inspect(id, { depth: 0 })} is no ${kind} id; expected its text or its 20 bytes`);
  return Buffer.from(id);
}

function parseText(kind: keyof typeof KINDS, text: string): Buffer {
  const plain = text.toUpperCase().replaceAll("-", "").replaceAll("O", "0").replace(/[IL]/g, "1");
  const number = [...plain.slice(0, 32)].reduce((n, digit) => (n << 5n) | BigInt(DIGITS.indexOf(digit) & 31), 0n);
  const id = Buffer.from(number.toString(16).padStart(40, "0"), "hex");
  if (idText(kind, id) !== plain) throw new Error(`"${text}" is no ${kind} id; check it for a typing error`);
  return id;
}
