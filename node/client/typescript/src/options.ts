// Checks objects of options, so that a misspelled or mistyped option is never ignored.
import { types } from "node:util";

import { plainObject, wrongValue } from "./exact.js";

const KINDS = {
  "the path of a file": (value: unknown) => typeof value === "string" && value !== "",
  "an array of texts": (value: unknown) => Array.isArray(value) && value.every((element) => typeof element === "string"),
  "a number of milliseconds": (value: unknown) => typeof value === "number" && value >= 0,
  "a function": (value: unknown) => typeof value === "function",
  bytes: types.isUint8Array,
};
type Kind = keyof typeof KINDS;

export function checkValue(value: unknown, name: string, kind: Kind) {
  if (!KINDS[kind](value)) throw wrongValue(name, value, kind);
}

/** Checks the options that are set. */
export function checkOptions<Options extends object>(options: Options, kinds: Record<keyof Options, Kind>) {
  for (const [name, value] of Object.entries(plainObject(options, "options"))) {
    if (!Object.hasOwn(kinds, name)) throw new TypeError(`${name} is not an option; expected one of ${Object.keys(kinds).join(", ")}`);
    if (value !== undefined) checkValue(value, name, kinds[name as keyof Options]);
  }
}
