// Registers a stone, sends it and verifies the receipt. dealer.ts also survives crashes.
import { Dealer, idText, madeItem, naturalDiamond, parseId, sale } from "custodyledger";

async function main(args: string[], passphraseFile?: string) {
  if (args.length !== 5 || !passphraseFile) {
    throw new Error("usage: CUSTODY_PASSPHRASE_FILE=FILE node first.ts GENESIS KEY BUYER STOCK-NUMBER CARATS");
  }
  const [genesis, key, buyerId, stockNumber, carats] = args;
  const buyer = parseId("party", buyerId);
  const dealer = await Dealer.open({ genesis, key, passphraseFile });
  const goods = naturalDiamond(carats, { reference: dealer.stockReference(stockNumber), acquisition: "ACQUISITION_BOUGHT_FROM_NON_MEMBER" });
  const stone = madeItem(await dealer.record(goods));
  const { index } = await dealer.record(sale(stone, buyer));
  console.log(`item ${idText("item", stone.item)} is sent: entry ${index} is final`);
  dealer.close();
}

main(process.argv.slice(2), process.env.CUSTODY_PASSPHRASE_FILE).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
