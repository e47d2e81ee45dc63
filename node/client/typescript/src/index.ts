export { Dealer, type Options, type Summaries } from "./dealer.js";
export { Fork, NotWitnessed, OutcomeUnknown, Refused, Temporary, Unreachable, WrongProof } from "./errors.js";
export { acceptance, gradingReport, type ItemRef, madeItem, micrograms, naturalDiamond, type Part, sale, split } from "./events.js";
export { eventId, idText, parseId } from "./ids.js";
export { type Key, openKey } from "./keyfile.js";
export { decodeSigned, encodeSigned, type SignedEvent, Signer } from "./signing.js";
export { type Receipt, Verifier } from "./verifier.js";

export type { Summary } from "#verifier";
export type { Event } from "../generated/custody/v1/Event.js";
export type { ItemView__Output as Item } from "../generated/custody/v1/ItemView.js";
