export { Dealer, type Items, type Options, type SendOptions, type Summaries } from "./dealer.js";
export { Fork, NotWitnessed, OutcomeUnknown, Refused, Stopped, Temporary, Unreachable, WrongProof } from "./errors.js";
export { acceptance, gradingReport, type ItemRef, madeItem, micrograms, naturalDiamond, type Part, sale, split } from "./events.js";
export { eventId, type Id, idText, parseId } from "./ids.js";
export { Basis, type Item } from "./items.js";
export { type Key, openKey } from "./keyfile.js";
export { Outbox, type OutboxOptions } from "./outbox.js";
export { decodeSigned, encodeSigned, type SignedEvent, Signer } from "./signing.js";
export { type Receipt, Verifier } from "./verifier.js";

export type { Concern, Summary } from "../generated/verifier/index.js";
export type { Event } from "../generated/custody/v1/Event.js";
