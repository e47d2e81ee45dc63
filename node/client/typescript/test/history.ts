// Compares checkpoints of two made-up histories, which share their first two entries.
import assert from "node:assert/strict";
import { test } from "node:test";

import { sha256 } from "../src/bytes.js";
import { Fork, Unreachable } from "../src/errors.js";
import { History, type Prover, type Shown } from "../src/history.js";

const entriesOf: Record<string, string> = { honest: "abcdefg", rival: "abCDEFG", lagging: "abc" };

const splitOf = (size: number) => 2 ** Math.ceil(Math.log2(size) - 1);

function rootOf(entries: string): Buffer {
  if (entries.length === 1) return sha256(Buffer.from(`\0${entries}`));
  const split = splitOf(entries.length);
  return sha256(Buffer.concat([Buffer.of(1), rootOf(entries.slice(0, split)), rootOf(entries.slice(split))]));
}

// RFC 6962, section 2.1.2.
function proofOf(from: number, entries: string, isWhole = true): Buffer[] {
  if (from === entries.length) return isWhole ? [] : [rootOf(entries)];
  const split = splitOf(entries.length);
  const [left, right] = [entries.slice(0, split), entries.slice(split)];
  return from <= split ? [...proofOf(from, left, isWhole), rootOf(right)] : [...proofOf(from - split, right, false), rootOf(left)];
}

const at = (nodeId: string, size: number): Shown => ({ size, root: rootOf(entriesOf[nodeId].slice(0, size)), text: Buffer.from(nodeId), nodeId });

const prove: Prover = (nodeId, from, to) => {
  const entries = entriesOf[nodeId].slice(0, to);
  if (entries.length < to) return Promise.reject(new Unreachable("behind"));
  return Promise.resolve({ rootFrom: rootOf(entries.slice(0, from)), proof: proofOf(from, entries) });
};

await test("a checkpoint of another history is refused, whatever its size", async () => {
  for (const size of [3, 4, 5, 7]) {
    const history = new History(0);
    await history.add(at("honest", 5), prove);
    await assert.rejects(history.add(at("rival", size), prove), (error) => {
      return error instanceof Fork && error.known.toString() === "honest" && error.shown.toString() === "rival";
    });
    await history.add(at("honest", 6), prove);
  }
});

await test("answers of one history may cross, and each new checkpoint costs one proof", async () => {
  const history = new History(0);
  let calls = 0;
  const counting: Prover = (...question) => {
    calls++;
    return prove(...question);
  };
  await Promise.all([4, 7, 7, 2, 4, 2, 7].map((size) => history.add(at("honest", size), counting)));
  assert.equal(calls, 2);
  await history.add(at("lagging", 3), prove);
});

await test("a missing proof is no fork", async () => {
  const history = new History(0);
  const useless: Prover = () => Promise.resolve({ rootFrom: Buffer.alloc(32), proof: [] });
  await history.add(at("honest", 5), useless);
  await history.add(at("honest", 3), useless);
  await assert.rejects(history.add(at("honest", 7), useless), Unreachable);
  await history.add(at("honest", 7), prove);
});
