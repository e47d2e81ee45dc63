// A complete program for both sides of a sale. It can be killed at any moment and started again.
// docs/developer/clients.md explains it.
import { readFileSync } from "node:fs";

import type { ItemView__Output } from "./generated/custody/v1/ItemView.js";
import { openKey } from "./keyfile.js";
import { Nodes } from "./nodes.js";
import { Outbox } from "./outbox.js";
import { idText, ITEM, naturalDiamond, parseParty, PARTY, sale, Signer } from "./signing.js";

const USAGE = `usage, with CUSTODY_PASSPHRASE_FILE set:
  dealer.js sell   GENESIS KEY OUTBOX BUYER STOCK-LIST   register the listed stones and offer them
  dealer.js accept GENESIS KEY OUTBOX SELLER             accept the seller's open offers
  dealer.js follow GENESIS KEY OUTBOX SELLER             accept them, and keep accepting new offers`;

async function main(args: string[], passphrasePath?: string) {
  const [command, genesisPath, keyPath, folder, partner, listPath] = args;
  const sells = args.length === 6 && command === "sell";
  const buys = args.length === 5 && (command === "accept" || command === "follow");
  if (!(sells || buys) || !passphrasePath) throw new Error(USAGE);

  const genesisFile = readFileSync(genesisPath);
  const signer = new Signer(genesisFile, await openKey(keyPath, passphrasePath));
  const nodes = new Nodes(JSON.parse(genesisFile.toString()), signer);
  const outbox = new Outbox(folder, nodes);

  if (sells) await sell(signer, outbox, parseParty(partner), listPath);
  else await buy(signer, outbox, nodes, parseParty(partner), command === "follow");
  nodes.close();
  if (outbox.refusals > 0) {
    throw new Error(`refused events: ${outbox.refusals}; they stay in ${folder}, and a run with the same values sends them again`);
  }
}

// Registers and offers each stone of a list, whose lines have a stock number, a comma and a weight in carats.
async function sell(signer: Signer, outbox: Outbox, buyer: Buffer, listPath: string) {
  for (const line of readFileSync(listPath, "utf8").split("\n").filter((line) => line.trim())) {
    const [number, ...rest] = line.split(",").map((field) => field.trim());
    const carats = rest.join(",");
    const goods = naturalDiamond(signer.key, number, carats);
    await outbox.skipRefusal(number, async () => {
      // A step's name has all of its values. With another weight or buyer it is a new step, which the ledger judges.
      const stone = await outbox.record(`register-${number}-${carats}ct`, () => signer.sign({ itemRegister: goods }));
      await outbox.record(`offer-${number}-to-${idText(PARTY, buyer)}`, () => signer.sign({ offer: sale(stone, buyer) }));
    });
  }
}

// Accepts the seller's open offers. With follow, it does so again whenever an entry concerns us.
async function buy(signer: Signer, outbox: Outbox, nodes: Nodes, seller: Buffer, follow: boolean) {
  // An acceptance that was recorded just before a crash has closed its offer, but still lacks its receipt.
  await outbox.resume();
  for (;;) {
    const { items, size } = await nodes.listOffered();
    for (const item of items) await accept(signer, outbox, seller, item);
    if (!follow) return;
    await nodes.awaitEntry(size);
  }
}

// Accepts the item if the seller offers all of it for sale. It leaves any other offer for a person to answer.
async function accept(signer: Signer, outbox: Outbox, seller: Buffer, item: ItemView__Output) {
  const offer = item.openOffers.find((offer) => {
    const isOurs = seller.equals(offer.from) && signer.party.equals(offer.to);
    const isWholeSale = offer.mode === "MODE_SALE" && !offer.part;
    return isOurs && isWholeSale && !offer.expired && !offer.declined;
  });
  if (!offer) return;
  const acceptance = { item: { item: item.item, prev: item.prev }, offer: offer.eventId, from: seller };
  // If the item changes first, the ledger refuses this acceptance, and the next one gets a new name.
  const name = `accept-${idText(ITEM, item.item)}-${item.lastIndex}`;
  await outbox.skipRefusal(name, () => outbox.record(name, () => signer.sign({ accept: acceptance })));
}

main(process.argv.slice(2), process.env.CUSTODY_PASSPHRASE_FILE).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
