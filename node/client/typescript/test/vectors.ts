// Holds the package against the ledger's frozen vectors.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { Metadata, status } from "@grpc/grpc-js";

import { type Entry, parseBundle } from "../generated/verifier/index.js";
import { classify } from "../src/errors.js";
import { itemId, keyId } from "../src/ids.js";
import * as custody from "../src/index.js";
import { messageType } from "../src/protos.js";
import { diamond, keyOf, madeUpSigner } from "./support.js";

const read = (path: string) => readFileSync(new URL(`../../../../../../ledger/${path}`, import.meta.url));
const vectors = (name: string) => JSON.parse(read(`testdata/vectors/${name}.json`).toString());
const hex = (text: string) => Buffer.from(text, "hex");
const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString("base64");

function receiptOf(entry: Entry, note: Uint8Array): [custody.SignedEvent, string] {
  const bytes = Buffer.from(entry.bytes);
  const header = bytes.subarray(0, 52 + 8 * bytes.readUInt16BE(50));
  const lines = ["c2sp.org/tlog-proof@v1", `extra ${base64(header)}`, `index ${entry.index}`, ...entry.proof.map(base64), "", Buffer.from(note)];
  return [{ event: Buffer.from(entry.content), signatures: (entry.signatures ?? []).map((signature) => Buffer.from(signature)) }, lines.join("\n")];
}

function lastReceiptOf(bundle: Buffer) {
  const { entries, note } = parseBundle(bundle);
  return receiptOf(entries.filter((entry) => entry.signatures).at(-1)!, note);
}

function flipped(bytes: Buffer, at: number): Buffer {
  const copy = Buffer.from(bytes);
  copy[at] ^= 1;
  return copy;
}

await test("ids", () => {
  const { keys, items, texts, refused } = vectors("ids");
  for (const key of keys) assert.equal(keyId(hex(key.wire)).toString("hex"), key.key_id);
  for (const item of items) assert.equal(custody.idText("item", itemId(hex(item.event_id), item.position)), item.item_id_text);
  for (const { kind, text, id } of texts) assert.equal(custody.parseId(kind, text).toString("hex"), id);
  for (const { kind, text, id } of texts) {
    for (const form of [id, hex(id)]) assert.deepEqual(custody.parseId(kind, form), custody.parseId(kind, text));
  }
  assert.throws(() => custody.parseId("item", Buffer.alloc(32)), /no item id/);
  for (const { kind, text, why } of refused) assert.throws(() => custody.parseId(kind, text), why);
});

await test("events get the same bytes and signatures", () => {
  const genesis = Buffer.from(vectors("genesis").file);
  const known = ["asha", "bram", "chen"].map(keyOf);
  let signedCount = 0;
  for (const vector of vectors("events").accepted) {
    // The decoded event has every absent field as a zero, which signing must leave out again.
    const body = messageType<custody.Event>("custody.v1.Event").deserialize(hex(vector.event));
    const keys = (body.signers as Buffer[]).map((signer) => known.find((key) => hex(key.public_key).equals(signer)));
    const [first, ...others] = keys.filter((key) => key !== undefined).reverse();
    const party = custody.idText("party", body.party as Buffer);
    const signed = new custody.Signer(genesis, { ...(first ?? known[0]), party }).sign(body, ...others);
    assert.equal(signed.event.toString("hex"), vector.event, vector.name);
    assert.equal(custody.eventId(signed).toString("hex"), vector.event_id, vector.name);
    if (keys.includes(undefined)) continue;
    assert.deepEqual(signed.signatures, vector.signatures.map(hex), vector.name);
    signedCount++;
  }
  assert.ok(signedCount >= 25, `only ${signedCount} events have known keys`);
});

await test("summaries", async () => {
  const { genesis, files } = vectors("summaries");
  const verifier = new custody.Verifier(hex(genesis));
  for (const { name, accept, file, item } of files) {
    const verifying = verifier.verifySummaries(hex(file));
    if (!accept) await assert.rejects(verifying, name === "newer version" ? Error : custody.WrongProof, name);
    else if (item) assert.deepEqual((await verifying).map(({ id }) => id), [item], name);
    else assert.equal((await verifying).length, 2, name);
  }
  const file = hex(files[0].file);
  for (let at = 0; at < file.length; at += 97) {
    await assert.rejects(verifier.verifySummaries(flipped(file, at)), custody.WrongProof, `byte ${at}`);
  }
});

await test("an altered receipt is refused", async () => {
  const verifier = new custody.Verifier(read("bundle/testdata/vectors/genesis.json"));
  const [event, proof] = lastReceiptOf(read("bundle/testdata/vectors/stone.bundle"));
  assert.equal((await verifier.verifyReceipt(event, proof)).index, 17);
  const refuses = (signed: custody.SignedEvent, text: string) => assert.rejects(verifier.verifyReceipt(signed, text), custody.WrongProof, text);
  await refuses({ ...event, event: flipped(event.event, 40) }, proof);
  await refuses({ ...event, signatures: [flipped(event.signatures[0], 0)] }, proof);
  for (let at = 0; at < proof.indexOf("—"); at++) await refuses(event, flipped(Buffer.from(proof), at).toString());
  const cosignature = /^— \S+validator .*\n/gm;
  await refuses(event, proof.replace(cosignature, ""));
  await refuses(event, proof.replace(cosignature, proof.match(cosignature)![0]));
});

await test("receipts are verified with the keys of their time", async () => {
  const bundle = (name: string) => read(`bundle/testdata/vectors/${name}.bundle`);
  const verifier = new custody.Verifier(read("bundle/testdata/vectors/genesis.json"));
  const [before, after] = [lastReceiptOf(bundle("stone")), lastReceiptOf(bundle("policy-changed"))];
  await assert.rejects(verifier.verifyReceipt(...after), custody.WrongProof);
  await verifier.learn(bundle("policy-changed"));
  await verifier.learn(bundle("stone")); // older, so it brings no old keys back
  assert.ok(verifier.isCurrent((await verifier.verifyReceipt(...after)).size));
  assert.ok(!verifier.isCurrent((await verifier.verifyReceipt(...before)).size));
  await assert.rejects(verifier.verifyReceipt(...lastReceiptOf(bundle("refuse-note-by-retired-keys"))), custody.WrongProof);
  await assert.rejects(verifier.learn(bundle("refuse-handover-out-of-nowhere")), custody.WrongProof);
});

await test("a demanded witness must have signed", async () => {
  const { genesis, bundle, cases } = vectors("proofs");
  const witnessed = cases.find(({ name }: { name: string }) => name.includes("demands a witness"));
  const keys = [...witnessed.policy.matchAll(/^witness \S+ (\S+)/gm)].map(([, key]) => key);
  const verifier = new custody.Verifier(Buffer.from(genesis), keys.filter((key) => !key.includes("/custody-validator")));
  await verifier.verifyReceipt(...lastReceiptOf(Buffer.from(witnessed.bundle, "base64")));
  await assert.rejects(verifier.verifyReceipt(...lastReceiptOf(Buffer.from(bundle, "base64"))), custody.NotWitnessed);
  const summaries = vectors("summaries");
  const demanding = new custody.Verifier(hex(summaries.genesis), keys.slice(-1));
  await assert.rejects(demanding.verifySummaries(hex(summaries.files[0].file)), custody.NotWitnessed);
});

const detail = (name: string, fields: object) => ({ typeUrl: `types/google.rpc.${name}`, value: messageType(`details.${name}`).serialize(fields) });

function errorOf(code: status, ...details: object[]): unknown {
  const metadata = new Metadata();
  metadata.set("grpc-status-details-bin", messageType("details.Status").serialize({ details }));
  return classify(Object.assign(new Error(), { code, metadata }));
}

await test("a refusal has the position of the event at fault", () => {
  for (const [metadata, position] of [[{ event: "7" }, 7], [{}, 0]] as const) {
    const error = errorOf(status.FAILED_PRECONDITION, detail("ErrorInfo", { reason: "REFERENCE_TAKEN", metadata }));
    assert.ok(error instanceof custody.Refused);
    assert.equal(error.position, position);
  }
});

await test("wrong input is not signed", () => {
  assert.throws(() => custody.acceptance({ item: Buffer.alloc(20), prev: Buffer.alloc(32) }, undefined), /no open offer/);
  assert.throws(() => custody.sale({ item: Buffer.alloc(20), prev: Buffer.alloc(32) }, "TEXT" as never), /no party id/);
  const signer = madeUpSigner();
  assert.throws(() => signer.sign({ ...diamond("1"), occurredAtMs: 1_800_000_000 }), /occurredAtMs/);
  signer.sign({ ...diamond("1"), occurredAtMs: 1_800_000_000_000 });
});

await test("an error has the pause that the node asks for", () => {
  const pause = detail("RetryInfo", { retryDelay: { seconds: 1, nanos: 5e8 } });
  const error = errorOf(status.RESOURCE_EXHAUSTED, detail("ErrorInfo", { reason: "OVERLOADED" }), pause);
  assert.ok(error instanceof custody.Unreachable);
  assert.equal(error.retryAfterMs, 1500);
});

await test("an error says whether another try can help", () => {
  const lasting = [status.RESOURCE_EXHAUSTED, status.INVALID_ARGUMENT, status.UNIMPLEMENTED, status.PERMISSION_DENIED, status.UNAUTHENTICATED];
  const reasons = lasting.map((code) => errorOf(code)).map((error) => error instanceof custody.Refused && error.reason);
  assert.deepEqual(reasons, ["TOO_LARGE", "INVALID_ARGUMENT", "METHOD_CLOSED", "METHOD_CLOSED", "METHOD_CLOSED"]);
  for (const code of [status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.INTERNAL]) assert.ok(errorOf(code) instanceof custody.OutcomeUnknown);
  for (const reason of ["NO_QUORUM", "NOT_FINAL", "NOT_SIGNING"]) {
    assert.ok(errorOf(status.FAILED_PRECONDITION, detail("ErrorInfo", { reason })) instanceof custody.Unreachable, reason);
  }
});
