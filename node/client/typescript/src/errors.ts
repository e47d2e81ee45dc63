// The kinds of errors. Each kind asks for a different reaction.
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";

import type { BadRequest__Output } from "../generated/details/BadRequest.js";
import type { ErrorInfo__Output } from "../generated/details/ErrorInfo.js";
import type { RetryInfo__Output } from "../generated/details/RetryInfo.js";
import type { Status__Output } from "../generated/details/Status.js";
import type { Concern } from "../generated/verifier/index.js";
import { idText } from "./ids.js";
import { IMPORT_RULE } from "./importrules.js";
import { messageType } from "./protos.js";
import type { SignedEvent } from "./signing.js";

/** A rule forbids the request. The same request gets the same answer until the ledger changes. */
export class Refused extends Error {
  /** position is that of the event at fault in a group, from 0. It is also 0 if no single event is at fault. */
  constructor(readonly reason: string, message: string, readonly field?: string, readonly position = 0) {
    super(`refused${position > 0 ? ` at position ${position}` : ""}: ${reason}: ${field ? `${field}: ` : ""}${message}`);
  }
}

/** The dealer has not sent an offer, an acceptance or a release, because the goods have a stop, such as a recall or a ban on their import. */
export class Stopped extends Refused {
  constructor(readonly item: Buffer, readonly stops: Concern[], position: number) {
    const codes = [...new Set(stops.map(({ code }) => code))];
    const advice = codes.includes("stolen") || codes.includes("lost")
      ? "goods that are reported stolen or lost must be reported recovered first"
      : `to go on all the same, pass { accept: ${JSON.stringify(codes)} }`;
    const reasons = stops.filter(({ ground }) => ground === IMPORT_RULE).map(({ code, detail }) => `the import rule ${code} flags it: ${detail}`);
    super("STOPPED", `item ${idText("item", item)} has a stop (${codes.join(", ")}); ${[...reasons, advice].join("; ")}`, undefined, position);
  }
}

/** Another try may succeed. retryAfterMs is the pause that the node has asked for, or 0. */
export class Temporary extends Error {
  /** If a write has failed, the events to send again. */
  events?: SignedEvent[];

  constructor(message: string, readonly retryAfterMs = 0) {
    super(message);
  }
}

/** An event may or may not be recorded. Send the same bytes again. */
export class OutcomeUnknown extends Temporary {}

/** No node can serve the request now. */
export class Unreachable extends Temporary {}

/** The associations have signed, but a demanded witness has not. */
export class NotWitnessed extends Temporary {}

/** A proof does not verify. Stop, because a node is faulty or dishonest, or the file was altered. */
export class WrongProof extends Error {}

/** A quorum has signed two histories. Save the two signed notes, and give them to your association and its auditor. */
export class Fork extends WrongProof {
  constructor(readonly known: Buffer, readonly shown: Buffer) {
    super("wrong proof: the ledger has two final histories, because a checkpoint contradicts one that was verified before");
  }
}

// A minifier renames classes, but not these keys.
for (const [name, kind] of Object.entries({ Refused, Stopped, Temporary, OutcomeUnknown, Unreachable, NotWitnessed, WrongProof, Fork })) {
  kind.prototype.name = name;
}

// With these reasons a node says that it cannot serve now. A new connection also cures a login that has ended.
const NOT_SERVING = ["NO_LEADER", "CATCHING_UP", "OVERLOADED", "STOPPING", "DISK_FULL", "LOGIN_ENDED"];
// With these reasons a node says that the associations have not signed its answer yet.
const NOT_SIGNED = ["NOT_FINAL", "MOVED_ON", "ITEM_MOVED", "NO_QUORUM", "NOT_SIGNING"];
// With these reasons a node has given up on a request that it may have begun.
const GAVE_UP = ["OUTCOME_UNKNOWN", "DEADLINE", "DATA_FAULT", "NODE_FAULT", "SLOW_READER", "IDLE"];
// gRPC itself refuses a request with these codes, before a node's code can give a reason.
const LIBRARY_REASONS: Partial<Record<status, string>> = {
  [status.RESOURCE_EXHAUSTED]: "TOO_LARGE",
  [status.INVALID_ARGUMENT]: "INVALID_ARGUMENT",
  [status.UNIMPLEMENTED]: "METHOD_CLOSED",
  [status.PERMISSION_DENIED]: "METHOD_CLOSED",
  [status.UNAUTHENTICATED]: "METHOD_CLOSED",
};

/** Gives an error of gRPC its kind, and returns any other error as it is. */
export function classify(error: unknown): unknown {
  if (!isServiceError(error)) return error;
  const { reason, metadata } = detailOf<ErrorInfo__Output>(error, "ErrorInfo") ?? {};
  const delay = detailOf<RetryInfo__Output>(error, "RetryInfo")?.retryDelay;
  const retryAfterMs = delay ? delay.seconds * 1000 + delay.nanos / 1e6 : 0;
  const libraryReason = LIBRARY_REASONS[error.code];
  if (!reason && libraryReason) return new Refused(libraryReason, error.details);
  // A timeout or a lost connection has no reason, and says nothing about the outcome.
  if (!reason || GAVE_UP.includes(reason)) return new OutcomeUnknown(error.message, retryAfterMs);
  const isNotServing = NOT_SERVING.includes(reason) || NOT_SIGNED.includes(reason) || error.code === status.UNAVAILABLE;
  if (isNotServing || delay) return new Unreachable(`${reason}: ${error.details}`, retryAfterMs);
  const field = detailOf<BadRequest__Output>(error, "BadRequest")?.fieldViolations[0]?.field;
  return new Refused(reason, error.details, field, Number(metadata?.event ?? 0));
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "metadata" in error && error.metadata instanceof Metadata;
}

function detailOf<Detail extends object>(error: ServiceError, name: string): Detail | undefined {
  const [trailer] = error.metadata.get("grpc-status-details-bin");
  if (!Buffer.isBuffer(trailer)) return undefined;
  const { details } = messageType<Status__Output>("details.Status").deserialize(trailer);
  const detail = details.find(({ typeUrl }) => typeUrl.endsWith(`/google.rpc.${name}`));
  return detail && messageType<Detail>(`details.${name}`).deserialize(detail.value);
}
