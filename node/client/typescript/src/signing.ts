// Encodes and signs events.
import { createHmac, createPrivateKey, randomBytes, sign } from "node:crypto";

import type { Event } from "../generated/custody/v1/Event.js";
import { dsse, EVENT_TYPE, sha256 } from "./bytes.js";
import { Refused } from "./errors.js";
import { arrayOf, decodeEvent, encodeEvent, plainObject, withDefaults } from "./exact.js";
import { keyId, parseId } from "./ids.js";
import type { Key } from "./keyfile.js";
import { type EnumSchema, messageType, schemas } from "./protos.js";

export const WEEK_MS = 7 * 24 * 3600 * 1000;
const SECONDS_MAX = 1e10; // the year 2286 in seconds, and April 1970 in milliseconds
const ACQUISITIONS = Object.keys((schemas.Acquisition as EnumSchema).values).slice(1);

export type SignedEvent = { event: Buffer; signatures: Buffer[] };

const signedEvent = messageType<SignedEvent>("custody.v1.SignedEvent");
export const encodeSigned = (event: SignedEvent): Buffer => signedEvent.serialize(event);
export const decodeSigned = (bytes: Buffer): SignedEvent => signedEvent.deserialize(bytes);

/** A key that signs for its party on one ledger. It needs no connection. */
export class Signer {
  readonly ledgerId: Buffer;
  readonly party: Buffer;
  readonly keyId: Buffer;
  readonly #key: Key;

  constructor(genesisFile: Buffer, key: Key) {
    if (!key.party) throw new Error("the key acts for no party; add it to one with 'custody key add'");
    this.ledgerId = sha256(genesisFile);
    this.party = parseId("party", key.party);
    this.keyId = keyId(publicKeyOf(key));
    this.#key = key;
  }

  /** Each call makes a different event, which can be recorded for a week. Some events need the signatures of other keys. */
  sign(body: Event, ...otherKeys: Key[]): SignedEvent {
    const isInSeconds = Number(plainObject(body, "the event").occurredAtMs ?? Date.now()) < SECONDS_MAX;
    if (isInSeconds) throw new Error(`event.occurredAtMs is ${body.occurredAtMs}, which is in 1970; give milliseconds, not seconds`);
    const keys = [this.#key, ...otherKeys].sort((a, b) => keyId(publicKeyOf(a)).compare(keyId(publicKeyOf(b))));
    const event = encodeEvent(withDefaults(body, "the event", {
      ledgerId: this.ledgerId,
      party: this.party,
      signers: keys.map(publicKeyOf),
      nonce: randomBytes(16),
      occurredAtMs: Date.now(),
      notAfterMs: Date.now() + WEEK_MS,
    }));
    if (decodeEvent(event).itemRegister?.acquisition === "ACQUISITION_UNSPECIFIED") {
      throw new Refused("MISSING_FIELD", `say how the goods came to you, with one of ${ACQUISITIONS.join(", ")}`, "item_register.acquisition");
    }
    return { event, signatures: keys.map((key) => signWith(key, EVENT_TYPE, event)) };
  }

  /** Signs up to 1,000 events that the ledger records together or not at all. */
  signGroup(bodies: Event[]): SignedEvent[] {
    for (const [position, body] of arrayOf(bodies, "the events").entries()) plainObject(body, `the event at position ${position}`);
    if (bodies.length === 1) return [this.sign(bodies[0])];
    const id = randomBytes(16);
    return bodies.map((body, position) => this.sign({ ...body, group: { id, position, count: bodies.length } }));
  }

  /** The ledger refuses a second live item with the same reference. `custody import` computes the same reference. */
  stockReference(stockNumber: string): Buffer {
    if (typeof stockNumber !== "string") throw new TypeError(`expected the stock number as text, got ${stockNumber}`);
    if (!stockNumber.trim()) throw new Error("the stock number is empty");
    if (!this.#key.reference_secret) throw new Error("the key file has no reference_secret; use a key from 'custody key add'");
    const secret = Buffer.from(this.#key.reference_secret, "hex");
    return createHmac("sha256", secret).update(`stock\n${stockNumber.trim()}`).digest().subarray(0, 16);
  }

  /** Signs the payload of a login certificate. */
  signLogin(payload: Buffer): Buffer {
    return signWith(this.#key, "application/vnd.custody.login.v1", payload);
  }
}

const publicKeyOf = (key: Key) => Buffer.from(key.public_key, "hex");

function signWith(key: Key, payloadType: string, payload: Buffer): Buffer {
  const x = publicKeyOf(key).subarray(1).toString("base64url"); // after the byte for the key's kind
  const d = Buffer.from(key.seed, "hex").toString("base64url");
  return sign(null, dsse(payloadType, payload), createPrivateKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x, d } }));
}
