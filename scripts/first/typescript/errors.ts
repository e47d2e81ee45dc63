// The four kinds of errors. Each kind asks for a different reaction.
import { Metadata, type ServiceError } from "@grpc/grpc-js";

import type { ErrorInfo__Output } from "./generated/details/ErrorInfo.js";
import type { Status__Output } from "./generated/details/Status.js";
import { messageType } from "./protos.js";

// A rule forbids the request. The same request gets the same answer until the ledger changes.
export class Refused extends Error {
  constructor(readonly reason: string, message: string) {
    super(`refused: ${reason}: ${message}`);
  }
}

// An event may or may not be recorded. Send the same bytes again.
export class OutcomeUnknown extends Error {}

// This node cannot serve the request now, and has recorded nothing. Ask another node.
export class Unreachable extends Error {}

// A receipt does not verify. Stop, because a node is faulty or dishonest.
export class WrongProof extends Error {}

// With these reasons a node says that it cannot serve now. A new connection also cures a login that has ended.
const NOT_SERVING = ["NO_LEADER", "CATCHING_UP", "OVERLOADED", "STOPPING", "DISK_FULL", "LOGIN_ENDED"];
// With these reasons a node has given up on a request that it may have begun.
const GAVE_UP = ["OUTCOME_UNKNOWN", "DEADLINE", "DATA_FAULT", "NODE_FAULT", "SLOW_READER", "IDLE"];

// An error of gRPC without a reason, such as a timeout or a lost connection, says nothing about the outcome.
export function classify(error: unknown): unknown {
  if (!isServiceError(error)) return error;
  const reason = reasonOf(error);
  if (!reason || GAVE_UP.includes(reason)) return new OutcomeUnknown(error.message);
  if (NOT_SERVING.includes(reason)) return new Unreachable(`${reason}: ${error.details}`);
  return new Refused(reason, error.details);
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "metadata" in error && error.metadata instanceof Metadata;
}

function reasonOf(error: ServiceError): string | undefined {
  const [trailer] = error.metadata.get("grpc-status-details-bin");
  if (!Buffer.isBuffer(trailer)) return undefined;
  const { details } = messageType<Status__Output>("details.Status").deserialize(trailer);
  const info = details.find((detail) => detail.typeUrl.endsWith("/google.rpc.ErrorInfo"));
  return info && messageType<ErrorInfo__Output>("details.ErrorInfo").deserialize(info.value).reason;
}
