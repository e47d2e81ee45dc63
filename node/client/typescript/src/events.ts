// Builds the bodies of the everyday events. Any other body is an object with the fields of event.proto.
import { types } from "node:util";

import type { Attest } from "../generated/custody/v1/Attest.js";
import type { Event } from "../generated/custody/v1/Event.js";
import type { ItemRegister } from "../generated/custody/v1/ItemRegister.js";
import type { Offer } from "../generated/custody/v1/Offer.js";
import type { OpenOffer__Output } from "../generated/custody/v1/OpenOffer.js";
import type { Output } from "../generated/custody/v1/Output.js";
import { sha256 } from "./bytes.js";
import { arrayOf, decodeEvent, plainObject, wholeNumber, withDefaults, wrongValue } from "./exact.js";
import { eventId, type Id, idText, itemId, parseId } from "./ids.js";
import type { Item } from "./items.js";
import { checkValue } from "./options.js";
import { WEEK_MS } from "./signing.js";

/** An item and the last event that changed it. An Item is one too. */
export type ItemRef = { item: Buffer; prev: Buffer };

/** One part of a split, with any further fields of its Output. A part of a counted parcel needs its count. */
export type Part = Output & { carats: string };

function refOf(ref: ItemRef): ItemRef {
  const isRef = types.isUint8Array(ref?.item) && types.isUint8Array(ref.prev);
  if (!isRef) throw wrongValue("the item", ref, "the result of madeItem or of Dealer.item");
  return { item: ref.item, prev: ref.prev };
}

/** Returns the item that a registration or the acceptance of a part makes, or the output of a split at a position. */
export function madeItem(signed: { event: Buffer }, position = 0): ItemRef {
  if (!types.isUint8Array(signed?.event)) throw wrongValue("the receipt", signed, "one receipt or signed event");
  const { itemRegister, transform, accept } = decodeEvent(signed.event);
  const made = itemRegister || accept?.received ? 1 : (transform?.outputs.length ?? 0);
  const at = wholeNumber(position, "the position");
  if (at >= made) throw new RangeError(`the event has no item at the position ${at}; it makes ${made}, and positions count from 0`);
  const prev = eventId(signed);
  return { item: itemId(prev, at), prev };
}

/** Takes the weight as text, because 0.29 * 200000 is not exact. */
export function micrograms(carats: string): number {
  const [, whole, fraction = ""] = /^(\d{1,9})(?:\.(\d{1,6})0*)?$/.exec(carats) ?? [];
  if (!whole) throw new Error(`expected a weight in carats such as 1.01, got "${carats}"`);
  const mass = Number(whole + fraction.padEnd(6, "0")) / 5;
  if (!Number.isInteger(mass)) throw new Error(`${carats} ct is not a whole number of micrograms`);
  return mass;
}

/** Registers a polished natural diamond of unknown origin. The fields must have its acquisition. A count above 1 makes it a parcel. */
export function naturalDiamond(carats: string, fields: ItemRegister & Required<Pick<ItemRegister, "acquisition">>): Event {
  const mass = micrograms(carats);
  const count = wholeNumber(plainObject(fields ?? {}, "the fields").count ?? 1, "event.itemRegister.count");
  if (count === 0) throw new TypeError("event.itemRegister.count is 0; expected 1 or more stones");
  const usual: ItemRegister = {
    material: "MATERIAL_DIAMOND",
    nature: "NATURE_NATURAL",
    stage: "STAGE_POLISHED",
    mass: { micrograms: mass, basis: "MASS_BASIS_STATED" },
    origin: [{ micrograms: mass, kind: "ORIGIN_KIND_UNKNOWN" }],
    form: count > 1 ? "FORM_COUNTED_PARCEL" : "FORM_SINGLE",
  };
  return { itemRegister: { ...withDefaults(fields ?? {}, "the fields", usual), count: count > 1 ? count : undefined } };
}

/** Offers an item for sale, for a week. The terms can name a part, another mode or another expiry. */
export function sale(item: ItemRef, buyer: Id, terms: Offer = {}): Event {
  const usual: Offer = { item: refOf(item), to: parseId("party", buyer), mode: "MODE_SALE", expiresAtMs: Date.now() + WEEK_MS };
  return { offer: withDefaults(terms, "the terms", usual) };
}

/** States that all the goods of one of the item's open offers have arrived. */
export function acceptance(item: ItemRef, offer: OpenOffer__Output | undefined): Event {
  const ref = refOf(item);
  if (!offer) throw new Error(`item ${idText("item", ref.item)} has no open offer; it may have been answered or withdrawn, or have expired`);
  if (!types.isUint8Array(offer.eventId)) throw wrongValue("the offer", offer, "one of the item's openOffers");
  return { accept: { item: ref, offer: offer.eventId, from: offer.from, received: offer.part } };
}

/** Splits a parcel or bulk of stones or pearls into new items. The lot's id and stock reference end. */
export function split(lot: Item, parts: Part[]): Event {
  const inputs = [refOf(lot)];
  if (!lot.matter) throw new Error("the lot has no matter; pass the result of Dealer.item");
  const { material, form, nature, stage, species, countBasis, equalPieces } = lot.matter;
  const outputs = arrayOf(parts, "the parts").map(({ carats, count, ...fields }) => withDefaults<Output>(fields, "a part", {
    material,
    nature,
    stage,
    description: species ? { species } : undefined,
    mass: { micrograms: micrograms(carats), basis: "MASS_BASIS_STATED" },
    ...(String(count) === "1" ? { form: "FORM_SINGLE" } : { form, count, countBasis, equalPieces }),
  }));
  return { transform: { process: "PROCESS_SPLIT", inputs, outputs } };
}

/** Files a copy of a laboratory's grading report, and claims that it describes the item. The ledger gets only the file's hash. */
export function gradingReport(item: Id, file: Uint8Array, report: Attest & { issuer: string; number: string }): Event {
  checkValue(file, "the report's file", "bytes");
  const claims: Attest["claims"] = [{ claim: "CLAIM_IDENTITY", level: "EVIDENCE_DOCUMENTED" }];
  const usual: Attest = { item: parseId("item", item), kind: "DOCUMENT_KIND_GRADING_REPORT", documentSha256: sha256(file), claims };
  return { attest: withDefaults(report, "the report", usual) };
}
