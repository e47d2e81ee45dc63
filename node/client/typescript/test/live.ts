// Tries bad news, the outbox and wrong requests against the demo, after 'source demo/env'. The goods are made up.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { globSync, mkdtempDisposableSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import * as custody from "custodyledger";
import { acceptance, Dealer, type Event, type Item, madeItem, micrograms, Outbox, sale } from "custodyledger";

import { services } from "../src/protos.js";
import { diamond } from "./support.js";

const { CUSTODY_GENESIS: genesis, CUSTODY_PASSPHRASE_FILE: passphraseFile, DEMO, SELLER_KEY, BUYER_KEY } = process.env as Record<string, string>;
const open = (key: string) => Dealer.open({ genesis, key, passphraseFile });
const [seller, buyer, association] = await Promise.all([SELLER_KEY, BUYER_KEY, `${DEMO}/keys/antwerp.key`].map(open));
const second = await custody.openKey(`${DEMO}/keys/mumbai.key`, passphraseFile);
using folder = mkdtempDisposableSync(join(tmpdir(), "outboxes-"));

const origin = (producer: string) => [{ micrograms: micrograms("1"), kind: "ORIGIN_KIND_MINED" as const, countries: ["BW"], producer }];
const register = async (producer = "Another Mine") => madeItem(await seller.record(diamond("1", { origin: origin(producer) })));
const newProducer = () => `Example Mining ${randomUUID().slice(0, 8)}`;
const codesOf = ({ stops }: Pick<Item, "stops">) => stops.map(({ code }) => code);
const stopped = (code: string, position = 0) => (error: unknown) => {
  return error instanceof custody.Stopped && codesOf(error).includes(code) && error.position === position;
};

async function recall(what: Event["recall"]) {
  const body: Event = { recall: { ...what, ground: "RECALL_GROUND_SANCTIONS", second: custody.parseId("party", second.party!) } };
  await association.send([association.sign(body, second)]);
}

/** Makes news while a dealer watches, and resolves to the one item that has changed. */
async function changedBy(news: () => Promise<unknown>, dealer = seller): Promise<Item> {
  const { size } = await dealer.list("offeredTo");
  await Promise.all([dealer.watch(size).next(), news()]);
  const { items } = await dealer.changed(size);
  assert.equal(items.length, 1);
  return items[0];
}

await test("a watch wakes for the recall of a producer or an item, and for a theft", async () => {
  const producer = newProducer();
  const [first, next, last] = [await register(producer), await register(), await register()];
  assert.equal((await seller.item(first.item)).recalled, false);
  const recalled = await changedBy(() => recall({ producer }));
  const listed = (await seller.list("owner")).items.find(({ item }) => item.equals(first.item))!;
  for (const item of [recalled, listed, await seller.item(first.item)]) {
    assert.deepEqual([item.item, item.recalled, codesOf(item)], [first.item, true, ["recalled"]]);
  }
  assert.deepEqual(codesOf(await changedBy(() => recall({ item: next.item }))), ["recalled"]);
  const stolen = await changedBy(() => seller.record({ incident: { item: last, kind: "INCIDENT_KIND_STOLEN" } }));
  assert.deepEqual([stolen.stolen, stolen.recalled, codesOf(stolen)], [true, false, ["stolen"]]);
});

await test("a buyer's watch wakes for the theft of goods that it is offered", async () => {
  const stone = await register();
  await seller.record(sale(stone, buyer.party));
  const { item, prev } = await seller.item(stone.item);
  const stolen = await changedBy(() => seller.record({ incident: { item: { item, prev }, kind: "INCIDENT_KIND_STOLEN" } }), buyer);
  assert.deepEqual([stolen.item, codesOf(stolen)], [item, ["stolen"]]);
});

await test("a buyer's watch wakes for the recall of the producer of goods that it is offered", async () => {
  const producer = newProducer();
  const [offered] = [await register(producer), await register(producer)];
  await seller.record(sale(offered, buyer.party));
  const recalled = await changedBy(() => recall({ producer }), buyer);
  assert.deepEqual([recalled.item, codesOf(recalled)], [offered.item, ["recalled"]]);
});

await test("a watch outlasts the dealer's patience", async (t) => {
  const dealer = await Dealer.open({ genesis, key: SELLER_KEY, passphraseFile, patienceMs: 0 });
  t.after(() => dealer.close());
  const { index } = await seller.record(diamond("1"));
  const fail = () => assert.fail(new custody.Unreachable("a made-up outage"));
  const outage = t.mock.method(services.LedgerService.prototype, "watch", fail, { times: 3 });
  assert.deepEqual([(await dealer.watch(index).next()).value, outage.mock.callCount()], [index, 3]);
});

await test("summaries come in the order given", async () => {
  const stones = ["D", "E", "F"].map((colour) => diamond("1", { description: { colour, cut: null } }));
  const made = (await seller.send(seller.signGroup(stones))).map((receipt, at) => ({ id: madeItem(receipt).item, colour: "DEF"[at] }));
  const unknown = { id: Buffer.alloc(20, 1), colour: undefined };
  const asked = [unknown, ...made.toSorted((a, b) => b.id.compare(a.id)), made[0]];
  const { summaries, summaryOf, missing } = await seller.summaries(asked.map(({ id }) => id));
  assert.deepEqual(summaries.map((summary) => summary?.parts[0].description.colour), asked.map(({ colour }) => colour));
  assert.deepEqual(missing, [unknown.id]);
  assert.equal(summaryOf(custody.idText("item", made[0].id))?.parts[0].grading.grades.basis, custody.Basis.SELLER);
});

await test("a buyer's watch wakes for a late finding on the lot that its goods came from", async () => {
  const lot = madeItem(await seller.record(diamond("10", { count: 10 })));
  await seller.record(sale(lot, buyer.party, { part: { micrograms: micrograms("2"), count: 2 } }));
  const offered = await buyer.item(lot.item);
  const bought = madeItem(await buyer.record(acceptance(offered, offered.openOffers[0])));
  const { size } = await buyer.list("offeredTo");
  const finding: Event["attest"] = {
    item: lot.item, kind: "DOCUMENT_KIND_SUPPLIER_DECLARATION", documentSha256: Buffer.alloc(32, 1), issuer: "Example Supplies",
    countries: ["RU"], claims: [{ claim: "CLAIM_ORIGIN", level: "EVIDENCE_STATED" }],
  };
  await Promise.all([buyer.watch(size).next(), seller.record({ attest: finding })]);
  assert.deepEqual((await buyer.changed(size)).items.map(({ item }) => item), [bought.item]);
  assert.deepEqual((await buyer.summaries([bought.item])).summaries[0]?.parts[0].origin[0].countries, ["RU"]);
});

await test("goods with a stop are not offered, accepted or released, unless the caller accepts the stop", async () => {
  const producer = newProducer();
  const [clean, kept, sent] = [await register(), await register(producer), await register(producer)];
  const earlier = await seller.record(sale(sent, buyer.party));
  await recall({ producer });

  await assert.rejects(seller.record(sale(kept, buyer.party)), stopped("recalled"));
  await assert.rejects(seller.record(sale(kept, buyer.party), { accept: ["stolen"] }), stopped("recalled"));
  for (const options of [{ accept: "recalled" }, { accept: "not recalled" }, { accepts: ["recalled"] }, ["recalled"]]) {
    await assert.rejects(seller.record(sale(kept, buyer.party), options as never), TypeError);
  }
  await assert.rejects(seller.send(seller.signGroup([sale(clean, buyer.party), sale(kept, buyer.party)])), stopped("recalled", 1));
  await assert.rejects(seller.record({ release: { item: kept, reason: "OUTSIDE_REASON_CONSUMER", country: "US" } }), stopped("recalled"));
  await assert.rejects(seller.record(sale({ ...kept, item: Buffer.alloc(20, 1) }, buyer.party)), stopped("not-checked"));
  const offered = await buyer.item(sent.item);
  await assert.rejects(buyer.record(acceptance(offered, offered.openOffers[0])), stopped("recalled"));

  assert.equal((await seller.send([earlier]))[0].index, earlier.index);
  await buyer.record(acceptance(offered, offered.openOffers[0]), { accept: ["recalled"] });
});

await test("an item is found by its stock number, and by every form of its id", async () => {
  const [number, partNumber] = [randomUUID(), randomUUID()];
  const goods = (carats: string) => diamond(carats, { count: 10, reference: seller.stockReference(number) });
  assert.equal(await seller.find(number), undefined);
  const mistake = madeItem(await seller.record(goods("1")));
  assert.deepEqual((await seller.find(number))?.item, mistake.item);
  await seller.record({ itemVoid: { item: mistake, reason: "VOID_REASON_MISTAKE" } });
  const lot = madeItem(await seller.record(goods("2")));
  await seller.record({ amend: { item: lot, goods: { ...goods("3").itemRegister, reference: undefined, acquisition: undefined } } });
  const amended = await seller.find(number);
  assert.deepEqual(amended?.item, lot.item);

  const parts = [{ carats: "1", count: 1, reference: seller.stockReference(partNumber) }, { carats: "2", count: 9 }];
  const stone = madeItem(await seller.record(custody.split(amended, parts)));
  assert.equal(await seller.find(number), undefined);
  const summary = (await seller.summaries([stone.item])).summaries[0]!;
  for (const id of [summary.id, custody.idText("item", summary.id)]) assert.deepEqual((await seller.item(id)).item, stone.item);

  await seller.record(sale(stone, custody.idText("party", buyer.party)));
  const offered = await buyer.item(summary.id);
  await buyer.record(acceptance(offered, offered.openOffers[0]));
  const sold = await seller.find(partNumber);
  assert.deepEqual([sold?.item, sold?.title?.managingOwner?.party], [stone.item, buyer.party]);
});

await test("a request that can never succeed fails at once", async () => {
  const dealer = await Dealer.open({ genesis, key: SELLER_KEY, passphraseFile, onRetry: (error) => assert.fail(error) });
  const large = diamond("1", { origin: Array(8).fill(origin("x".repeat(128))[0]) });
  await assert.rejects(dealer.send(dealer.signGroup(Array(1000).fill(large))), { reason: "TOO_LARGE" });
  await assert.rejects(dealer.item("A-17"), /no item id/);
  await assert.rejects(dealer.list("mine" as never), /no list/);
  await assert.rejects(dealer.watch(undefined as never).next(), /fromIndex/);
  await assert.rejects(dealer.send([large as never]), /position 0.*a signed event/s);

  // The outbox must not save such a step, which the next run would send.
  const path = join(folder.path, "wrong");
  const outbox = await Outbox.open(path, dealer);
  await assert.rejects(outbox.record("x".repeat(300), diamond("1")), /the step's name/);
  await assert.rejects(outbox.record("step", diamond("1"), { accept: "recalled" as never }), /accept/);
  dealer.close();
  const isClosed = { name: "Error", message: /is closed/ };
  await assert.rejects(dealer.list("owner"), isClosed);
  await assert.rejects(dealer.record(diamond("1")), isClosed);
  await assert.rejects(outbox.record("step", diamond("1")), isClosed);
  assert.deepEqual(readdirSync(path), []);
});

await test("an outbox records each step once", async () => {
  const path = join(folder.path, "once");
  const outbox = await Outbox.open(path, seller);
  const stones = [diamond("1"), diamond("2")];
  const [receipts, repeated] = await Promise.all([outbox.recordGroup("A/1", stones), outbox.recordGroup("A/1", stones)]);
  assert.deepEqual(repeated.map(({ index }) => index), receipts.map(({ index }) => index));
  const saved = await outbox.recordGroup("A/1", () => assert.fail("a finished step needs no bodies"));
  assert.deepEqual(saved, await Promise.all(saved.map((receipt) => seller.verifier.verifyReceipt(receipt, receipt.proof))));
  await assert.rejects(outbox.recordGroup("A/1", stones.toReversed()), /other values/);
  await assert.rejects(outbox.record("A/1", () => stones[0]), /a group of 2 events/);
  await assert.rejects((await Outbox.open(path, buyer)).recordGroup("A/1", stones), /another party/);

  // A crash before the receipt was saved leaves the step to the next run.
  rmSync(globSync(join(path, "A%2F1@*.receipt"))[0]);
  const finished: unknown[] = [];
  await Outbox.open(path, seller, { onFinal: (name, [{ index }]) => finished.push(name, index) });
  assert.deepEqual(finished, ["A/1", receipts[0].index]);
});

await test("the files of steps differ in more than case, and have no star", async () => {
  const path = join(folder.path, "case");
  const outbox = await Outbox.open(path, seller);
  for (const name of ["a1*", "A1*"]) await outbox.record(name, () => diamond("1"));
  const files = readdirSync(path).filter((file) => !file.includes("*"));
  assert.equal(new Set(files.map((file) => file.toLowerCase())).size, 4);
});

await test("a refused step frees its name, and is not sent later", async () => {
  const path = join(folder.path, "refused");
  const outbox = await Outbox.open(path, seller);
  const stone = await register();
  await assert.rejects(outbox.record("sale", sale({ ...stone, prev: Buffer.alloc(32, 1) }, buyer.party)), { reason: "STALE_PREV" });
  assert.deepEqual(readdirSync(path), []);
  const { proof } = await outbox.record("sale", sale(stone, buyer.party));
  assert.equal(readFileSync(globSync(join(path, "sale@*.receipt"))[0], "utf8"), proof);
});

for (const dealer of [seller, buyer, association]) dealer.close();
