// Keeps signed events and their receipts on disk, so that a crash loses nothing and repeats nothing.
import { randomUUID } from "node:crypto";
import fs from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";

import type { Event } from "../generated/custody/v1/Event.js";
import { sha256 } from "./bytes.js";
import { checkSendOptions, type Dealer, type SendOptions } from "./dealer.js";
import { Refused } from "./errors.js";
import { arrayOf, decodeEvent, encodeEvent, wrongValue } from "./exact.js";
import { checkOptions } from "./options.js";
import { decodeSigned, encodeSigned, type SignedEvent } from "./signing.js";
import { readReceipts, type Receipt } from "./verifier.js";

export type OutboxOptions = {
  /** Is told of each step that has become final, before its receipt is saved. After a crash, it may be told twice. */
  onFinal?: (name: string, receipts: Receipt[]) => void;
  /** Is told of each step that an earlier run has left unfinished, and that is now refused. */
  onRefused?: (name: string, error: Refused) => void;
};

/** A value, or a function that is asked for the value only if the step is new. */
type OrLater<Value> = Value | (() => Value | Promise<Value>);

const GROUP_HEADING = "custody-group/v1\n";
const STEM_BYTES_MAX = 255 - ".receipt".length; // a file's name has at most 255 bytes

/**
 * A folder with up to two files for each named step of the work. STEM.event has the signed event or group, and is on disk
 * before any node sees it. STEM.receipt has the verified proofs that the step is final. The Go library has the same format.
 */
export class Outbox {
  private stems = new Map<string, string>(); // of the files that were there at the start, by the step's name

  private constructor(private folder: string, private dealer: Dealer, private options: OutboxOptions) {}

  /** Opens or creates the folder, and finishes the steps that an earlier run has begun. */
  static async open(folder: string, dealer: Dealer, options: OutboxOptions = {}): Promise<Outbox> {
    checkOptions(options, { onFinal: "a function", onRefused: "a function" });
    const outbox = new Outbox(resolve(folder), dealer, options);
    await fs.mkdir(folder, { mode: 0o700, recursive: true });
    // An earlier run may have been killed before its last file's name was on disk.
    await syncFolder(dirname(outbox.folder));
    await syncFolder(folder);

    const files = new Set(await fs.readdir(folder));
    const stems = [...files].filter((file) => file.endsWith(".event")).map((file) => basename(file, ".event"));
    outbox.stems = new Map(stems.map((stem) => [nameOf(stem), stem]));
    for (const name of stems.filter((stem) => !files.has(`${stem}.receipt`)).map(nameOf)) {
      try {
        await outbox.finish(name, await outbox.load(name));
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        options.onRefused?.(name, error);
      }
    }
    return outbox;
  }

  /** Records one event, once. If a step of this name is already recorded, it resolves to that step's receipt. */
  async record(name: string, body: OrLater<Event>, options?: SendOptions): Promise<Receipt> {
    const events = await this.save(name, typeof body === "function" ? async () => [await body()] : [body], options);
    if (events.length > 1) throw new Error(`the step "${name}" is a group of ${events.length} events; give the new step another name`);
    const [receipt] = await this.finish(name, events, options);
    return receipt;
  }

  /** Is like record, for up to 1,000 events that the ledger records together or not at all. */
  async recordGroup(name: string, bodies: OrLater<Event[]>, options?: SendOptions): Promise<Receipt[]> {
    const events = await this.save(name, bodies, options);
    return events.length === 0 ? [] : this.finish(name, events, options);
  }

  /** Resolves to a step's events, which it signs and saves if the step is new. A later run sends what is saved, so it checks first. */
  private async save(name: string, bodies: OrLater<Event[]>, options?: SendOptions): Promise<SignedEvent[]> {
    checkSendOptions(options);
    const path = this.path(name, ".event");
    this.dealer.demandOpen();
    if (!(await readIfExists(path))) {
      const signed = this.dealer.signGroup(typeof bodies === "function" ? await bodies() : bodies);
      if (signed.length === 0) return [];
      await writeOnce(path, encodeStep(signed));
    }
    // The file decides, because another call may have saved a step of this name first.
    const events = await this.load(name);
    const isOtherStep = typeof bodies !== "function" && gistOf(arrayOf(bodies, "the events").map(encodeEvent)) !== gistOf(events.map(({ event }) => event));
    if (isOtherStep) throw new Error(`the step "${name}" was signed with other values; give the new step another name`);
    return events;
  }

  private async load(name: string): Promise<SignedEvent[]> {
    const events = decodeStep(await fs.readFile(this.path(name, ".event")));
    const { ledgerId, party } = decodeEvent(events[0].event);
    if (!ledgerId.equals(this.dealer.ledgerId) || !party.equals(this.dealer.party)) {
      throw new Error(`${this.folder} is the outbox of another party or ledger; use one folder for each`);
    }
    return events;
  }

  /** Sends the saved events, unless they have their receipts. */
  private async finish(name: string, events: SignedEvent[], options?: SendOptions): Promise<Receipt[]> {
    const saved = await readIfExists(this.path(name, ".receipt"));
    if (saved) return readReceipts(events, saved.toString());
    let receipts: Receipt[];
    try {
      receipts = await this.dealer.send(events, options);
    } catch (error) {
      // A refused step frees its name, and no later run sends it unasked. The refusal may be one of the login,
      // however, so the step stays unless the ledger is known to lack it.
      const isVoid = error instanceof Refused && !(await this.dealer.isRecorded(events[0]).catch(() => true));
      if (isVoid) await fs.rm(this.path(name, ".event"), { force: true }).then(() => syncFolder(this.folder));
      throw error;
    }
    this.options.onFinal?.(name, receipts);
    await writeOnce(this.path(name, ".receipt"), receipts.map(({ proof }) => proof).join(""));
    return receipts;
  }

  private path(name: string, extension: string): string {
    return join(this.folder, (this.stems.get(name) ?? stemOf(name)) + extension);
  }
}

/** A stock number may contain a slash, and Windows forbids a star. The hash keeps names apart on file systems that ignore case. */
function stemOf(name: string): string {
  const isText = typeof name === "string" && name !== "" && name.isWellFormed();
  if (!isText) throw wrongValue("the step's name", name, "text, such as the number of its invoice");
  const escaped = encodeURIComponent(name).replace(/[!'()*]/g, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
  const stem = `${escaped}@${sha256(Buffer.from(name)).toString("hex", 0, 6)}`;
  if (stem.length > STEM_BYTES_MAX) throw wrongValue("the step's name", name, "a shorter text");
  return stem;
}

/** Release 0.9.0 added no hash, and its examples in other languages wrote a plus for a space. */
const nameOf = (stem: string) => decodeURIComponent(stem.split("@")[0].replaceAll("+", " "));

/** Returns what events say, without the values that differ when a program builds the same step again later. */
function gistOf(events: Buffer[]): string {
  const envelope = { ledgerId: null, party: null, signers: null, nonce: null, group: null, commitments: null };
  const bodies = events.map((event) => ({ ...decodeEvent(event), ...envelope }));
  return JSON.stringify(bodies, (name, value) => (name === "prev" || name.endsWith("Ms") ? undefined : value));
}

// One event is saved as the examples in other languages save it. A group has a heading, and a line for each event.
function encodeStep(events: SignedEvent[]): Buffer | string {
  const encoded = events.map(encodeSigned);
  return events.length === 1 ? encoded[0] : GROUP_HEADING + encoded.map((bytes) => bytes.toString("base64")).join("\n");
}

function decodeStep(file: Buffer): SignedEvent[] {
  const text = file.toString("latin1");
  if (!text.startsWith(GROUP_HEADING)) return [decodeSigned(file)];
  return text.slice(GROUP_HEADING.length).split("\n").map((line) => decodeSigned(Buffer.from(line, "base64")));
}

function ignoring(code: string) {
  return (error: NodeJS.ErrnoException) => {
    if (error.code !== code) throw error;
    return undefined;
  };
}

const readIfExists = (path: string) => fs.readFile(path).catch(ignoring("ENOENT"));

/** Leaves an existing file as it is. After a crash, the file is complete or absent. */
async function writeOnce(path: string, data: Buffer | string) {
  const draft = join(dirname(path), `.${randomUUID()}.tmp`);
  await fs.writeFile(draft, data, { flag: "wx", flush: true });
  await fs.link(draft, path).catch(ignoring("EEXIST"));
  await fs.unlink(draft);
  await syncFolder(dirname(path));
}

async function syncFolder(folder: string) {
  if (process.platform === "win32") return; // Windows cannot sync a folder
  await using handle = await fs.open(folder, "r");
  await handle.sync();
}
