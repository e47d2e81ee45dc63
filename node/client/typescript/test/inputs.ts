// Gives wrong input to the calls that need no ledger. Each error must name the input.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { encodeEvent } from "../src/exact.js";
import * as custody from "../src/index.js";
import { acceptance, Dealer, gradingReport, madeItem, sale, split } from "../src/index.js";
import { messageType } from "../src/protos.js";
import { diamond, madeUpSigner } from "./support.js";

const signer = madeUpSigner();
const registration = signer.sign(diamond("1"));
const stone = madeItem(registration);

await test("an event is not built of the wrong things", () => {
  for (const wrong of [undefined, null, "A-17", stone.item, [stone], Promise.resolve(stone)] as never[]) {
    assert.throws(() => sale(wrong, signer.party), /^TypeError: the item /);
    assert.throws(() => acceptance(wrong, undefined), /^TypeError: the item /);
    assert.throws(() => split(wrong, []), /^TypeError: the item /);
    assert.throws(() => madeItem(wrong), /^TypeError: the receipt /);
    assert.throws(() => signer.sign(wrong), /^TypeError: the event /);
    assert.throws(() => signer.signGroup([diamond("1"), wrong]), /^TypeError: the event at position 1 /);
  }
  assert.throws(() => sale(stone, signer.party, Promise.resolve({ mode: "MODE_MEMO" }) as never), /the terms is a promise/);
  assert.throws(() => gradingReport(stone.item, "report.pdf" as never, { issuer: "EXAMPLELAB", number: "1" }), /the report's file/);
});

await test("an event has items only at the positions that it makes", () => {
  const parts = signer.sign({ transform: { outputs: [{ count: 2 }, { count: 3 }] } });
  assert.notDeepEqual(madeItem(parts, 1).item, madeItem(parts, 0).item);
  assert.throws(() => madeItem(parts, 2), /position 2; it makes 2/);
  assert.throws(() => madeItem(registration, 1), /position 1; it makes 1/);
  assert.throws(() => madeItem(signer.sign(sale(stone, signer.party))), /position 0; it makes 0/);
});

await test("the types allow what is signed", () => {
  const body = diamond("1", { count: "10", origin: [{ micrograms: 200_000n }], description: { cut: null, lengthUm: 6450n } });
  assert.equal(body.itemRegister?.form, "FORM_COUNTED_PARCEL");
  // @ts-expect-error Inside a body, an id must be bytes.
  assert.throws(() => signer.sign({ offer: { to: "AAAA" } }), /offer\.to/);
  const lot = { ...stone, matter: { form: "FORM_COUNTED_PARCEL" } } as custody.Item;
  for (const count of [1, 1n, "1"]) assert.equal(split(lot, [{ carats: "1", count }]).transform?.outputs?.[0].form, "FORM_SINGLE");
});

await test("a null field counts as left out", () => {
  for (const empty of [null, undefined]) {
    assert.deepEqual(diamond("1", { origin: empty, stage: empty, count: empty }), diamond("1"));
    assert.equal(sale(stone, signer.party, { mode: empty }).offer?.mode, "MODE_SALE");
    assert.equal(gradingReport(stone.item, Buffer.of(1), { issuer: "L", number: "1", claims: empty }).attest?.claims?.length, 1);
    assert.throws(() => signer.sign(diamond("1", { acquisition: empty })), { reason: "MISSING_FIELD", field: "item_register.acquisition" });
  }
  assert.throws(() => signer.sign(custody.naturalDiamond("1", undefined as never)), { field: "item_register.acquisition" });
});

await test("values with one meaning are spelled as Go spells them", () => {
  const file = new URL("../../../../../../ledger/vocabulary/spelling/testdata/cases.json", import.meta.url);
  const type = messageType<custody.Event>("custody.v1.Event");
  for (const { given, signed } of JSON.parse(readFileSync(file, "utf8")) as Record<string, custody.Event>[]) {
    for (const event of [given, signed]) assert.deepEqual(encodeEvent(event), type.serialize(signed));
  }
});

await test("a dealer is not opened with wrong options", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "inputs-"));
  const [genesis, key, passphraseFile] = ["genesis", "key", "passphrase"].map((name) => join(folder.path, name));
  writeFileSync(genesis, `{"nodes": []}`);
  writeFileSync(key, `{"format": "custody-key/v1"}`);
  writeFileSync(passphraseFile, "made up");
  const wrongOptions: [object, RegExp][] = [
    [{ genesis: undefined }, /: genesis cannot/],
    [{ key: undefined }, /: key cannot/],
    [{ passphraseFile: undefined }, /: passphraseFile cannot/],
    [{ genesis: key }, /not a ledger's genesis/],
    [{ key: passphraseFile }, /passphrase is not a key file/],
    [{ witness: [] }, /witness is not an option/],
    [{ witnesses: "one" }, /: witnesses cannot/],
    [{ patienceMs: "5000" }, /: patienceMs cannot/],
  ];
  for (const [wrong, message] of wrongOptions) await assert.rejects(Dealer.open({ genesis, key, passphraseFile, ...wrong }), message);
});

await test("an error has its name, and advises only what the ledger allows", () => {
  const stopped = (code: string) => new custody.Stopped(stone.item, [{ code } as custody.Concern], 0);
  assert.deepEqual([stopped("lost").name, new custody.Unreachable("").name], ["Stopped", "Unreachable"]);
  assert.match(stopped("recalled").message, /accept: \["recalled"\]/);
  for (const code of ["stolen", "lost"]) assert.doesNotMatch(stopped(code).message, /accept/);
});
