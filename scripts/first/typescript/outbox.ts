// Keeps signed events and their receipts on disk, so that a crash loses nothing and repeats nothing.
import { randomUUID } from "node:crypto";
import fs from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

import { type Dealer, decodeSigned, encodeSigned, type Event, Refused, type SignedEvent } from "custodyledger";

// A folder with up to two files for each step of the work. NAME.event is the signed event, which is on disk before
// any node sees it. NAME.receipt is the verified proof that the event is final.
export class Outbox {
  refusals = 0;
  private folder: string;
  private dealer: Dealer;

  constructor(folder: string, dealer: Dealer) {
    this.folder = folder;
    this.dealer = dealer;
    if (!fs.existsSync(folder)) fs.mkdirSync(folder, 0o700);
    // An earlier run may have been killed before its last file's name was on disk.
    syncFolder(dirname(resolve(folder)));
    syncFolder(folder);
  }

  // Brings one step onto the ledger. It signs only if no earlier run has saved an event under this name.
  async record(name: string, body: Event): Promise<SignedEvent> {
    if (!fs.existsSync(this.path(name, ".event"))) {
      writeNew(this.path(name, ".event"), encodeSigned(this.dealer.sign(body)));
    }
    return this.send(name);
  }

  // Sends the saved bytes until they are final or refused, and resolves to the event.
  async send(name: string): Promise<SignedEvent> {
    const event = decodeSigned(fs.readFileSync(this.path(name, ".event")));
    if (!fs.existsSync(this.path(name, ".receipt"))) {
      const [{ index, proof }] = await this.dealer.send([event]);
      console.log(`${name}: entry ${index} is final`);
      writeNew(this.path(name, ".receipt"), proof);
    }
    return event;
  }

  // Sends the saved events that have no receipt yet.
  async resume() {
    for (const file of fs.readdirSync(this.folder).filter((file) => file.endsWith(".event"))) {
      const name = decodeURIComponent(basename(file, ".event"));
      await this.skipRefusal(name, () => this.send(name));
    }
  }

  // Reports and counts a refusal, so that one stone does not hold up the others.
  async skipRefusal(subject: string, work: () => Promise<unknown>) {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      console.error(`${subject}: ${error.message}`);
      this.refusals++;
    }
  }

  private path(name: string, extension: string): string {
    return join(this.folder, encodeURIComponent(name) + extension); // a stock number may contain a slash
  }
}

// Never replaces a file. After a crash, the file is complete or absent.
function writeNew(path: string, data: Buffer | string) {
  const draft = join(dirname(path), `.${randomUUID()}.tmp`);
  fs.writeFileSync(draft, data, { flag: "wx", flush: true });
  fs.linkSync(draft, path);
  fs.unlinkSync(draft);
  syncFolder(dirname(path));
}

function syncFolder(folder: string) {
  if (process.platform === "win32") return; // Windows cannot sync a folder
  const descriptor = fs.openSync(folder, "r");
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}
