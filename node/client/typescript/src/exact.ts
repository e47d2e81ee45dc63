// Encodes an event with exactly the values that it was given, apart from their spelling, or refuses. Left to itself,
// protobuf.js converts any value to the field's type: it reads "202000.00" as 2020000, "false" as true, and an id's text as base64.
import { inspect, types } from "node:util";

import type { Event, Event__Output } from "../generated/custody/v1/Event.js";
import { type EnumSchema, type Field, type MessageSchema, messageType, schemas } from "./protos.js";
import { respelled } from "./spelling.js";

const eventType = messageType<Event>("custody.v1.Event");
const LARGEST: Record<string, number> = { uint32: 2 ** 32 - 1, uint64: Number.MAX_SAFE_INTEGER };

export const encodeEvent = (event: Event): Buffer => eventType.serialize(exactValue("Event", event, "event") as Event);
export const decodeEvent = (bytes: Buffer) => eventType.deserialize(bytes) as Event__Output;

export function wrongValue(path: string, value: unknown, expected: string): TypeError {
  if (types.isPromise(value)) return new TypeError(`${path} is a promise; await it first`);
  return new TypeError(`${path} cannot have the value ${inspect(value, { depth: 0, maxStringLength: 80 })}; expected ${expected}`);
}

/** Accepts a whole number as a number, as a BigInt, or as text that has only its digits. */
export function wholeNumber(value: unknown, path: string, largest = LARGEST.uint64): number {
  const hasOnlyDigits = ["number", "bigint", "string"].includes(typeof value) && /^(0|[1-9]\d*)$/.test(String(value));
  if (!hasOnlyDigits || Number(value) > largest) throw wrongValue(path, value, `a whole number from 0 to ${largest}, with digits only`);
  return Number(value);
}

/** Returns a value in the one form that protobuf.js does not convert. */
function exactValue(type: string, value: unknown, path: string): unknown {
  const schema = schemas[type];
  if (schema) return "fields" in schema ? exactMessage(type, schema, value, path) : enumNumber(schema, value, path);
  switch (type) {
    case "uint32":
    case "uint64":
      return wholeNumber(value, path, LARGEST[type]);
    case "bool":
      if (typeof value !== "boolean") throw wrongValue(path, value, "true or false");
      return value;
    case "string":
      if (typeof value !== "string" || !value.isWellFormed()) throw wrongValue(path, value, "text");
      return value;
    case "bytes":
      if (!types.isUint8Array(value)) throw wrongValue(path, value, "bytes; parseId converts the text of an id");
      return value;
  }
  throw new TypeError(`${path} has the type ${type}, which this package cannot sign`);
}

function enumNumber({ values }: EnumSchema, value: unknown, path: string): number {
  const found = Object.entries(values).find(([name, number]) => value === name || value === number);
  if (!found) throw wrongValue(path, value, `one of ${Object.keys(values).slice(1).join(", ")}`);
  return found[1];
}

function exactMessage(type: string, { fields, oneofs = {} }: MessageSchema, value: unknown, path: string): object {
  const exact: Record<string, unknown> = {};
  for (const [name, given] of Object.entries(plainObject(value, path))) {
    if (given === undefined) continue;
    if (!Object.hasOwn(fields, name)) throw new TypeError(`${path}.${name} is not a field; expected one of ${Object.keys(fields).join(", ")}`);
    exact[name] = exactField(fields[name], given, `${path}.${name}`);
  }
  // A node refuses a field that is encoded as zero, and protobuf.js encodes every field that is set.
  const isZero = (field: unknown) => !field || (types.isUint8Array(field) && field.length === 0);
  const message = Object.fromEntries(Object.entries(respelled(type, exact)).filter(([, field]) => !isZero(field)));
  for (const { oneof } of Object.values(oneofs)) {
    const given = oneof.filter((name) => name in message);
    if (given.length > 1) throw new TypeError(`${path} has ${given.join(" and ")}; expected only one of them`);
  }
  return message;
}

function exactField({ type, rule }: Field, given: unknown, path: string): unknown {
  if (given === null) return undefined; // as in a database's rows, and in what the package reads
  if (rule !== "repeated") return exactValue(type, given, path);
  return arrayOf(given as unknown[], path).map((element, position) => exactValue(type, element, `${path}[${position}]`));
}

/** Returns a copy of an array, with undefined in its holes. */
export function arrayOf<Element>(value: Element[], path: string): Element[] {
  if (!Array.isArray(value)) throw wrongValue(path, value, "an array");
  return [...value];
}

/** Returns a copy of some fields, with a default for each that is missing, null or undefined. */
export function withDefaults<Fields extends object>(fields: Fields, path: string, defaults: Fields): Fields {
  const filled = { ...plainObject(fields, path) } as Fields;
  for (const name of Object.keys(defaults) as (keyof Fields)[]) filled[name] ??= defaults[name];
  return filled;
}

/** Refuses an instance of a class, which could have fields that Object.entries and spreading leave out. */
export function plainObject<Value>(value: Value, path: string): Value & object {
  if (typeof value !== "object" || value === null) throw wrongValue(path, value, "a plain object");
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) throw wrongValue(path, value, "a plain object");
  return value;
}
