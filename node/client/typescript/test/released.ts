// Continues the outbox in an unpacked archive of release 0.9.0, and prints the entries of its steps.
// TestReleasedTypeScriptOutbox runs it with the archive's folder. The goods are made up.
import assert from "node:assert/strict";
import fs from "node:fs";

import { decodeEvent } from "../src/exact.js";
import { type Dealer, Outbox } from "../src/index.js";
import { decodeSigned, type SignedEvent } from "../src/signing.js";
import { readReceipts, type Receipt } from "../src/verifier.js";
import { diamond } from "./support.js";

process.chdir(process.argv[2]);
const unfinished = decodeSigned(fs.readFileSync("outbox/unfinished.event"));
const { ledgerId, party } = decodeEvent(unfinished.event);

// A real dealer would dial the fixed port in the archive's genesis. This one signs nothing, and knows one receipt.
const dealer = {
  ledgerId,
  party,
  demandOpen() {},
  async send(events: SignedEvent[]) {
    assert.deepEqual(events, [unfinished]);
    return readReceipts(events, fs.readFileSync("unfinished.receipt", "utf8"));
  },
} as unknown as Dealer;

const print = (name: string, receipts: Receipt[]) => console.log(`${name} at ${receipts.map(({ index }) => index)}`);
const outbox = await Outbox.open("outbox", dealer, { onFinal: (name, receipts) => print(`sent again: ${name}`, receipts) });
print("register T/1", [await outbox.record("register T/1", diamond("0.31"))]);
print("invoice-75", await outbox.recordGroup("invoice-75", [diamond("0.32"), diamond("0.33")]));
print("unfinished", [await outbox.record("unfinished", diamond("0.34"))]);
await assert.rejects(outbox.record("register T/1", diamond("0.32")), /signed with other values/);
