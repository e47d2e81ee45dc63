// Registers a stone, sends it and verifies the receipt. dealer.ts also survives timeouts and crashes.
import { readFileSync } from "node:fs";

import { answerOf, connectTo, METADATA } from "./connection.js";
import type { AppendRequest } from "./generated/custody/v1/AppendRequest.js";
import type { AppendResponse__Output } from "./generated/custody/v1/AppendResponse.js";
import type { LedgerServiceClient } from "./generated/custody/v1/LedgerService.js";
import { openKey } from "./keyfile.js";
import { type Genesis, verifyReceipt } from "./receipt.js";
import { idText, ITEM, naturalDiamond, parseParty, sale, Signer } from "./signing.js";

async function main(args: string[], passphrasePath?: string) {
  if (args.length !== 5 || !passphrasePath) {
    throw new Error("usage: CUSTODY_PASSPHRASE_FILE=FILE node first.js GENESIS KEY BUYER STOCK-NUMBER CARATS");
  }
  const [genesisPath, keyPath, buyer, stockNumber, carats] = args;
  const genesisFile = readFileSync(genesisPath);
  const genesis: Genesis = JSON.parse(genesisFile.toString());
  const key = await openKey(keyPath, passphrasePath);
  const signer = new Signer(genesisFile, key);

  const stone = signer.sign({ itemRegister: naturalDiamond(key, stockNumber, carats) });
  const terms = sale(stone, parseParty(buyer));
  const offer = signer.sign({ offer: terms });

  const node = await connect(genesis);
  await append(node, { event: stone });
  const { proof } = await append(node, { event: offer, wait: "WAIT_FINAL" });
  const index = verifyReceipt(genesis, offer, proof);
  console.log(`item ${idText(ITEM, terms.item.item)} is sent: entry ${index} is final`);
  node.close();
}

// Connects to the first node that answers.
async function connect(genesis: Genesis): Promise<LedgerServiceClient> {
  for (const node of genesis.nodes) {
    const client = await connectTo(node);
    if (client) return client;
  }
  throw new Error("no node of the genesis answers");
}

function append(node: LedgerServiceClient, request: AppendRequest): Promise<AppendResponse__Output> {
  return answerOf((done) => node.append(request, METADATA, { deadline: Date.now() + 30_000 }, done));
}

main(process.argv.slice(2), process.env.CUSTODY_PASSPHRASE_FILE).catch((error: Error) => {
  console.error(error.message);
  process.exit(1);
});
