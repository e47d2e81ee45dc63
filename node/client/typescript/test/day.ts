// A wholesaler's day against the demo, with made-up goods. The last argument names the file of summaries to write.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";

import { acceptance, Dealer, gradingReport, madeItem, micrograms, Refused, sale, split } from "custodyledger";

import { diamond } from "./support.js";

const [genesis, sellerKey, buyerKey, passphraseFile, summariesPath] = process.argv.slice(2);
const seller = await Dealer.open({ genesis, key: sellerKey, passphraseFile });
const buyer = await Dealer.open({ genesis, key: buyerKey, passphraseFile });
const goods = (number: string, carats: string, count?: number) => diamond(carats, { count, reference: seller.stockReference(number) });
const refusal = (reason: string) => (error: unknown) => error instanceof Refused && error.reason === reason;

// 500 stones and a parcel are registered at once, and a group with one duplicate is refused as a whole.
const list = Array.from({ length: 500 }, (_, i) => goods(`DAY-${i}`, "0.29"));
const [parcel, ...stones] = (await seller.send(seller.signGroup([goods("DAY-P", "10", 100), ...list]))).map((receipt) => madeItem(receipt));
await assert.rejects(seller.send(seller.signGroup([goods("DAY-NEW", "1"), list[0]])), { reason: "REFERENCE_TAKEN", position: 1 });
await seller.record(goods("DAY-NEW", "1"));
await seller.record(diamond("1.01", { origin: [{ micrograms: micrograms("1.01"), kind: "ORIGIN_KIND_MINED", countries: ["BW"] }] }));
await assert.rejects(seller.record(diamond("1", { description: { clarity: "VS9" } })), refusal("INVALID_FIELD"));

// A report, and a corrected weight.
await seller.record(gradingReport(stones[0].item, Buffer.from("a made-up report"), { issuer: "Example Laboratory", number: "1234567890" }));
await seller.record({ reweigh: { item: stones[499], mass: { micrograms: micrograms("0.289"), basis: "MASS_BASIS_WEIGHED" } } });

// 40 stones and a part of the parcel are sold. The buyer learns of them by watching.
const { size } = await buyer.list("offeredTo");
const watching = buyer.watch(size).next();
const sold = await Promise.all(stones.slice(0, 40).map(({ item }) => seller.item(item)));
const part = sale(parcel, buyer.party, { part: { micrograms: micrograms("2"), count: 20 } });
const offers = await seller.send(seller.signGroup([...sold.map((stone) => sale(stone, buyer.party)), part]));
assert.equal((await watching).value, offers[0].index);
const offered = (await buyer.list("offeredTo")).items.filter((item) => item.openOffers[0].index >= size);
assert.equal((await buyer.send(buyer.signGroup(offered.map((item) => acceptance(item, item.openOffers[0]))))).length, 41);

// The parcel has kept its reference, which a split then ends.
await assert.rejects(seller.record(goods("DAY-P", "10", 100)), refusal("REFERENCE_TAKEN"));
const parts = await seller.record(split(await seller.item(parcel.item), [{ carats: "7.9", count: 79 }, { carats: "0.1", count: 1 }]));
assert.equal((await seller.item(madeItem(parts, 1).item)).matter?.micrograms, micrograms("0.1"));

// An offer is withdrawn, with the body that the README gives.
await seller.record(sale(stones[99], buyer.party));
const item = await seller.item(stones[99].item);
await seller.record({ withdraw: { item: { item: item.item, prev: item.prev }, offer: item.openOffers[0].eventId } });
assert.deepEqual((await seller.item(item.item)).openOffers, []);

// A memo goes out and comes back.
const memo = stones[100];
await seller.record(sale(memo, buyer.party, { mode: "MODE_MEMO", untilMs: Date.now() + 30 * 24 * 3600 * 1000 }));
const lent = await buyer.item(memo.item);
await buyer.record(acceptance(lent, lent.openOffers[0]));
await buyer.record(sale(await buyer.item(memo.item), seller.party, { mode: "MODE_RETURN" }));
const returned = await seller.item(memo.item);
await seller.record(acceptance(returned, returned.openOffers[0]));

// The buyer gets summaries of what it has bought, and none of an item that does not exist.
const unknown = Buffer.alloc(20, 1);
const { summaries, missing, file } = await buyer.summaries([...sold.map(({ item }) => item), unknown]);
assert.deepEqual([summaries.pop(), summaries.length, missing], [undefined, 40, [unknown]]);
for (const summary of summaries) {
  const { version, matter, parts } = summary!;
  assert.deepEqual([version, matter.mass, parts[0].origin[0].makers], [4, micrograms("0.29"), []]); // only metal has makers
}
writeFileSync(summariesPath, file!);

const idle = buyer.watch((await buyer.list("owner")).size).next();
seller.close();
buyer.close();
assert.ok((await idle).done);
