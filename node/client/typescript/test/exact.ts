// Gives every field of every event values of every JavaScript type. The signed event must have exactly that value.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { inspect } from "node:util";

import protobuf from "protobufjs";

import { type Event, micrograms } from "../src/index.js";
import { diamond, madeUpSigner, seeded } from "./support.js";

// The test reads the .proto files and decodes by itself, so that it shares no code with the package.
const root = new protobuf.Root();
root.resolvePath = (_, name) => fileURLToPath(new URL(`../../../../../../proto/${name}`, import.meta.url));
const EVENT = root.loadSync("custody/v1/event.proto").resolveAll().root.lookupType("custody.v1.Event");
const signer = madeUpSigner();

/** Yields the path to each field that is no message. A field that several paths reach is yielded once. */
function* leavesOf(type: protobuf.Type, seen = new Set<protobuf.Type>()): Generator<protobuf.Field[]> {
  seen.add(type);
  for (const field of type.fieldsArray) {
    if (!(field.resolvedType instanceof protobuf.Type)) yield [field];
    else if (!seen.has(field.resolvedType)) for (const path of leavesOf(field.resolvedType, seen)) yield [field, ...path];
  }
}

/** Returns what the signed event has in a field that was given a value, or undefined if the signer refuses. */
function signedValue(path: protobuf.Field[], value: unknown): { decoded: unknown } | undefined {
  const body = path.reduceRight((inner, { name, repeated }) => ({ [name]: repeated ? [inner] : inner }), value) as Event;
  if (body.itemRegister && path[1].name !== "acquisition") body.itemRegister.acquisition = "ACQUISITION_PRODUCED";
  let bytes: Buffer;
  try {
    bytes = signer.sign(body).event;
  } catch {
    return undefined;
  }
  let decoded = EVENT.toObject(EVENT.decode(bytes), { longs: String, defaults: true });
  for (const { name, repeated } of path) decoded = repeated ? decoded[name][0] : decoded[name];
  return { decoded };
}

function valuesOf(random: (bound: number) => number): unknown[] {
  const whole = random(10 ** (1 + random(14)));
  const large = 2n ** BigInt(31 + random(35)) + BigInt(random(3) - 1);
  return [
    ...[whole, -whole, whole + 0.5, 0.29 * 200000, Number(large), 1e21, -0, 0, NaN, Infinity],
    ...[BigInt(whole), large, -large, 0n],
    ...[`${whole}`, `${whole}.00`, `${whole},5`, ` ${whole}`, `${whole}\n`, `0${whole}`, `-${whole}`, `${large}`, "2e5", "0x10", "", "false"],
    ...["é", "\ud800", "AAAA", "MODE_SALE", "MODE_UNSPECIFIED", "toString"],
    ...[true, false, Symbol("7"), () => whole, [whole], [], {}, { low: whole, high: 0 }, { length: 2 }, Object(whole)],
    ...[new Date(whole), new Map(), Buffer.from(`${whole}`), Uint8Array.of(7), Uint16Array.of(700), { valueOf: () => whole }],
  ];
}

function isSame(field: protobuf.Field, given: unknown, decoded: unknown): boolean {
  if (field.resolvedType instanceof protobuf.Enum) return (typeof given === "string" ? field.resolvedType.values[given] : given) === decoded;
  if (field.type === "bytes") return given instanceof Uint8Array && Buffer.from(decoded as Uint8Array).equals(given);
  const letters = (text: unknown) => String(text).replace(/[\s./-]/g, "").toUpperCase();
  const isRespelled = field.parent?.name === "Description" || /^(issuer|number|countr.*|processedIn|customsOrigin|exportedFrom)$/.test(field.name);
  if (field.type === "string" && isRespelled) return typeof given === "string" && letters(given) === letters(decoded);
  if (field.type === "string" || field.type === "bool") return given === decoded;
  return ["number", "bigint", "string"].includes(typeof given) && String(given) === String(decoded);
}

await test("each field is signed with exactly the given value, or not at all", (t) => {
  const random = seeded("exact");
  const paths = [...leavesOf(EVENT)];
  for (const path of paths) {
    for (const value of valuesOf(random)) {
      const signed = signedValue(path, value);
      const isExact = !signed || isSame(path.at(-1)!, value, signed.decoded);
      assert.ok(isExact, `${path.map(({ name }) => name).join(".")}: ${inspect(value)} was signed as ${inspect(signed?.decoded)}`);
    }
  }
  const numeric = paths.filter((path) => path.at(-1)!.type.includes("int"));
  for (const path of numeric) {
    const whole = path.at(-1)!.type === "uint64" ? 1_800_000_000_000 : 202_000;
    for (const value of [whole, BigInt(whole), `${whole}`]) assert.equal(String(signedValue(path, value)?.decoded), `${whole}`);
  }
  assert.ok(numeric.length > 40);
  t.diagnostic(`${paths.length} fields, of which ${numeric.length} are numeric`);
});

await test("null leaves any field out", () => {
  for (const path of leavesOf(EVENT)) {
    const { name, repeated } = path.at(-1)!;
    if (repeated) assert.equal(signedValue(path, null), undefined, `${name} takes null as an element`);
    else if (path[1]?.name === "acquisition") continue; // which is refused
    else if (path[0].name === "nonce" || path[0].name.endsWith("Ms")) assert.ok(signedValue(path, null), name); // whose default varies
    else assert.deepEqual(signedValue(path, null), signedValue(path, undefined) ?? "a signed event", name);
  }
});

await test("no part of an event is dropped", () => {
  class Mass {
    get micrograms() {
      return 202_000;
    }
  }
  const wrongFields = [{ colour: "G" }, { colour: "" }, { mass: new Mass() }, { mass: 5 }, { origin: {} }, { origin: [null] }, { origin: Array(1) }];
  for (const fields of wrongFields) assert.throws(() => signer.sign(diamond("1", fields as object)), /itemRegister/, inspect(fields));
  assert.throws(() => signer.sign({ ...diamond("1"), offer: {} }), /itemRegister and offer/);
});

await test("carats become exactly that mass, or are refused", () => {
  assert.deepEqual(["1.01", "0.29", "1.010000000", "999999999.999995"].map(micrograms), [202_000, 58_000, 202_000, 199_999_999_999_999]);
  for (const text of ["1,01", "1e2", "-1", "", "1.01 ", "0.000001", "1.0100001", `${0.1 + 0.2}`]) assert.throws(() => micrograms(text), text);
});
