// A wholesaler's whole service, which may be killed at any moment. It registers the stones in stock.json, sells the first
// 20 as one group, accepts a supplier's offers, and keeps the ids of the goods that a web shop may sell in shop.json.
import { readFileSync, renameSync, writeFileSync } from "node:fs";

import { acceptance, Dealer, idText, madeItem, naturalDiamond, Outbox, parseId, Refused, sale } from "custodyledger";

const [genesis, key, passphraseFile, buyer, supplier] = process.argv.slice(2);
const dealer = await Dealer.open({ genesis, key, passphraseFile, patienceMs: Infinity });
const outbox = await Outbox.open("outbox", dealer);
const skipRefusal = (error: Error) => (error instanceof Refused ? console.error(error.message) : Promise.reject(error));

const stock: { number: string; carats: string }[] = JSON.parse(readFileSync("stock.json", "utf8"));
const acquisition = "ACQUISITION_BOUGHT_FROM_NON_MEMBER";
const goods = stock.map(({ number, carats }) => naturalDiamond(carats, { reference: dealer.stockReference(number), acquisition }));
const receipts = [];
for (let at = 0; at < goods.length; at += 10) receipts.push(...(await outbox.recordGroup(`stock-${at}`, goods.slice(at, at + 10))));
await outbox.recordGroup("invoice-1", receipts.slice(0, 20).map((receipt) => sale(madeItem(receipt), buyer))).catch(skipRefusal);

const shop = new Set<string>();
for (let { items, size } = await dealer.list("owner"); ; { items, size } = await dealer.changed(size)) {
  for (const item of (await dealer.list("offeredTo")).items) {
    const offer = item.openOffers.find(({ from, mode }) => parseId("party", supplier).equals(from) && mode === "MODE_SALE");
    if (offer) await outbox.record(`accept-${offer.index}`, acceptance(item, offer)).catch(skipRefusal);
  }
  for (const { item, status, title, stops, openOffers } of items) {
    const isOurs = status === "ITEM_STATUS_LIVE" && title?.managingOwner?.party?.equals(dealer.party);
    if (isOurs && stops.length === 0 && openOffers.length === 0) shop.add(idText("item", item));
    else shop.delete(idText("item", item));
  }
  writeFileSync("shop.tmp", JSON.stringify([...shop]));
  renameSync("shop.tmp", "shop.json");
  await dealer.watch(size).next();
}
