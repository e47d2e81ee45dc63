// Makes one transfer for each line of its input, through the same two dealers, which demand a witness.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";

import { acceptance, Dealer, madeItem, sale } from "custodyledger";

import { diamond } from "./support.js";

const [genesis, sellerKey, buyerKey, passphraseFile, witness] = process.argv.slice(2);
const options = { genesis, passphraseFile, witnesses: [witness], onRetry: (error: Error) => console.error(error.message) };
const seller = await Dealer.open({ ...options, key: sellerKey });
const buyer = await Dealer.open({ ...options, key: buyerKey });

for await (const step of createInterface({ input: process.stdin })) {
  const stone = madeItem(await seller.record(diamond("0.5")));
  await seller.record(sale(stone, buyer.party));
  const offered = await buyer.item(stone.item);
  await buyer.record(acceptance(offered, offered.openOffers[0]));
  assert.deepEqual((await buyer.summaries([stone.item])).summaries.map((summary) => summary?.version), [4]);
  console.log(`${step}: traded with ${buyer.verifier.nodes.length} nodes`);
}
seller.close();
buyer.close();
