// Builds and signs events, and converts ids. ledger/SPEC.md explains every byte.
import { createHmac, createPrivateKey, type KeyObject, randomBytes, sign } from "node:crypto";

import type { Event } from "./generated/custody/v1/Event.js";
import type { ItemRegister } from "./generated/custody/v1/ItemRegister.js";
import type { Key } from "./keyfile.js";
import { messageType } from "./protos.js";
import { jwk, sha256 } from "./receipt.js";

const EVENT_TYPE = "application/vnd.custody.event.v1+protobuf";
const DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const WEEK_MS = 7 * 24 * 3600 * 1000;
export const [ITEM, PARTY] = [1, 2];

export type SignedEvent = { event: Buffer; signatures: Buffer[] };

// A key that signs for its party on one ledger.
export class Signer {
  readonly ledgerId: Buffer;
  readonly party: Buffer;
  readonly publicKey: Buffer;
  readonly privateKey: KeyObject;

  constructor(genesisFile: Buffer, readonly key: Key) {
    this.ledgerId = sha256(genesisFile);
    this.party = parseParty(key.party);
    this.publicKey = Buffer.from(key.public_key, "hex");
    const d = Buffer.from(key.seed, "hex").toString("base64url");
    this.privateKey = createPrivateKey({ format: "jwk", key: { ...jwk(key.public_key), d } });
  }

  // Each call makes a different event, even of the same body.
  sign(body: Event): SignedEvent {
    const event = messageType<Event>("custody.v1.Event").serialize({
      ledgerId: this.ledgerId,
      party: this.party,
      signers: [this.publicKey],
      nonce: randomBytes(16),
      occurredAtMs: Date.now(),
      notAfterMs: Date.now() + WEEK_MS,
      ...body,
    });
    return { event, signatures: [sign(null, dsse(EVENT_TYPE, event), this.privateKey)] };
  }
}

// Returns the message that a signature covers.
export function dsse(payloadType: string, payload: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`DSSEv1 ${payloadType.length} ${payloadType} ${payload.length} `), payload]);
}

// Every field but the reference is required. That keeps a stone from being registered twice.
export function naturalDiamond(key: Key, stockNumber: string, carats: string): ItemRegister {
  const [, whole, fraction = ""] = /^(\d{1,9})(?:\.(\d{1,6}))?$/.exec(carats) ?? [];
  if (!stockNumber.trim() || !whole) {
    throw new Error(`expected a stock number and a weight such as 1.01, got "${stockNumber}" and "${carats}"`);
  }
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

// Returns an offer of a newly registered stone, which the buyer has a week to accept.
export function sale(registration: SignedEvent, buyer: Buffer) {
  const prev = sha256(dsse(EVENT_TYPE, registration.event));
  const item = sha256("custody/item-id/v1\n", prev, Buffer.alloc(4)).subarray(0, 20);
  return { item: { item, prev }, to: buyer, mode: "MODE_SALE", expiresAtMs: Date.now() + WEEK_MS } as const;
}

export function idText(kind: number, raw: Buffer): string {
  const digits = [...BigInt(`0x${raw.toString("hex")}`).toString(32).padStart(32, "0")].map((digit) => parseInt(digit, 32));
  let check = 0;
  for (const digit of [kind, ...digits]) {
    check = (check ^ digit) << 1;
    if (check & 32) check ^= 0b100101;
  }
  return [...digits, check].map((digit) => DIGITS[digit]).join("");
}

export function parseParty(text: string): Buffer {
  const number = [...text.slice(0, 32).toUpperCase()].reduce((n, digit) => (n << 5n) | BigInt(DIGITS.indexOf(digit) & 31), 0n);
  const raw = Buffer.from(number.toString(16).padStart(40, "0"), "hex");
  if (idText(PARTY, raw) !== text.toUpperCase()) throw new Error(`${text} is not a party id`);
  return raw;
}
