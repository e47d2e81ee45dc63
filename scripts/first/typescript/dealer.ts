// A complete program for both sides of a sale. It can be killed at any moment and started again.
// docs/developer/clients.md explains it.
import { readFileSync } from "node:fs";

import { acceptance, Dealer, idText, type Item, madeItem, naturalDiamond, Outbox, OutcomeUnknown, parseId, Refused, sale } from "custodyledger";

const USAGE = `usage, with CUSTODY_PASSPHRASE_FILE set:
  dealer.ts sell   GENESIS KEY OUTBOX BUYER STOCK-LIST   register the listed stones and offer them
  dealer.ts accept GENESIS KEY OUTBOX SELLER             accept the seller's open offers
  dealer.ts follow GENESIS KEY OUTBOX SELLER             accept them, and keep accepting new offers`;

async function main(args: string[], passphraseFile?: string) {
  const [command, genesis, key, folder, partnerId, listPath] = args;
  const sells = args.length === 6 && command === "sell";
  const buys = args.length === 5 && (command === "accept" || command === "follow");
  if (!(sells || buys) || !passphraseFile) throw new Error(USAGE);

  const partner = parseId("party", partnerId);
  const dealer = await Dealer.open({ genesis, key, passphraseFile, patienceMs: Infinity, onRetry });
  const onFinal = (name: string, [{ index }]: { index: number }[]) => console.log(`${name}: entry ${index} is final`);
  const outbox = await Outbox.open(folder, dealer, { onFinal, onRefused });

  if (sells) await sell(dealer, outbox, partner, listPath);
  else await buy(dealer, outbox, partner, command === "follow");
  dealer.close();
}

// Reports a refusal, so that one stone does not hold up the others. It throws any other error.
function onRefused(subject: string, error: unknown) {
  if (!(error instanceof Refused)) throw error;
  console.error(`${subject}: ${error.message}`);
  process.exitCode = 1;
}

function onRetry(error: Error) {
  console.error(`${error instanceof OutcomeUnknown ? "outcome unknown" : "not reachable"}, trying again: ${error.message}`);
}

// Registers and offers each stone of a list, whose lines have a stock number, a comma and a weight in carats.
async function sell(dealer: Dealer, outbox: Outbox, buyer: Buffer, listPath: string) {
  for (const line of readFileSync(listPath, "utf8").split("\n").filter((line) => line.trim())) {
    const [number, ...rest] = line.split(",").map((field) => field.trim());
    const carats = rest.join(",");
    const goods = naturalDiamond(carats, { reference: dealer.stockReference(number), acquisition: "ACQUISITION_BOUGHT_FROM_NON_MEMBER" });
    try {
      // A step's name has all of its values. With another weight or buyer it is a new step, which the ledger judges.
      const stone = await outbox.record(`register-${number}-${carats}ct`, goods);
      await outbox.record(`offer-${number}-to-${idText("party", buyer)}`, sale(madeItem(stone), buyer));
    } catch (error) {
      onRefused(number, error);
    }
  }
}

// Accepts the seller's open offers. With follow, it does so again whenever our goods or offers change.
// The dealer refuses to accept goods with a stop, such as a recall or a ban on their import.
async function buy(dealer: Dealer, outbox: Outbox, seller: Buffer, follow: boolean) {
  for (let { items, size } = await dealer.list("offeredTo"); ; { items, size } = await dealer.changed(size)) {
    for (const item of items) {
      for (const { rank, code } of item.concerns) if (rank !== "note") console.log(`item ${idText("item", item.item)} has a ${rank}: ${code}`);
      await accept(dealer, outbox, seller, item);
    }
    if (!follow) return;
    await dealer.watch(size).next();
  }
}

// Accepts the item if the seller offers all of it for sale. It leaves any other offer for a person to answer.
async function accept(dealer: Dealer, outbox: Outbox, seller: Buffer, item: Item) {
  const offer = item.openOffers.find((offer) => {
    const isOurs = seller.equals(offer.from) && dealer.party.equals(offer.to);
    const isWholeSale = offer.mode === "MODE_SALE" && !offer.part;
    return isOurs && isWholeSale && !offer.expired && !offer.declined;
  });
  if (!offer) return;
  // If the item changes first, the ledger refuses this acceptance, and the next one gets a new name.
  const name = `accept-${idText("item", item.item)}-${item.lastIndex}`;
  await outbox.record(name, acceptance(item, offer)).catch((error: unknown) => onRefused(name, error));
}

main(process.argv.slice(2), process.env.CUSTODY_PASSPHRASE_FILE).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
