// Sends the signed events of TestProgramsRefuseTheSameGoods. For each line of JSON, it prints the codes that stop the event.
// It then accepts those codes, so the event must become final.
import { createInterface } from "node:readline";

import { Dealer, Stopped } from "../src/index.js";

const [genesis, passphraseFile] = process.argv.slice(2);
const dealers = new Map<string, Dealer>();
for await (const line of createInterface(process.stdin)) {
  const { key, event, signature } = JSON.parse(line) as Record<string, string>;
  const dealer = dealers.get(key) ?? (await Dealer.open({ genesis, key, passphraseFile }));
  dealers.set(key, dealer);
  const events = [{ event: Buffer.from(event, "base64"), signatures: [Buffer.from(signature, "base64")] }];
  const accept = await dealer.send(events).then(() => [], (error: unknown) => {
    if (!(error instanceof Stopped)) throw error;
    return error.stops.map(({ code }) => code);
  });
  await dealer.send(events, { accept });
  console.log(accept.join(" "));
}
for (const dealer of dealers.values()) dealer.close();
