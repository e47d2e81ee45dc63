// A party's connection to the ledger.
import { readFileSync } from "node:fs";

import { parseBundle, type Summary } from "#verifier";
import type { AppendGroupResponse__Output } from "../generated/custody/v1/AppendGroupResponse.js";
import type { AppendResponse__Output } from "../generated/custody/v1/AppendResponse.js";
import type { Event } from "../generated/custody/v1/Event.js";
import type { GetItemResponse__Output } from "../generated/custody/v1/GetItemResponse.js";
import type { ItemView__Output } from "../generated/custody/v1/ItemView.js";
import type { ListItemsResponse__Output } from "../generated/custody/v1/ListItemsResponse.js";
import type { WatchResponse__Output } from "../generated/custody/v1/WatchResponse.js";
import { answerOf, CALL_MS, type Connection, membersProofOf, METADATA, within } from "./connection.js";
import { classify, OutcomeUnknown, Refused, Temporary, Unreachable, WrongProof } from "./errors.js";
import { type Key, openKey } from "./keyfile.js";
import { Nodes, type Retries } from "./nodes.js";
import { type SignedEvent, Signer } from "./signing.js";
import { fetchSummaries, summaryFile } from "./summaries.js";
import { type Receipt, Verifier } from "./verifier.js";

export type Options = Retries & {
  /** The path of the ledger's genesis.json. */
  genesis: string;
  /** The path of the key file. */
  key: string;
  /** The path of the file with the key's passphrase. */
  passphraseFile: string;
  /** The published keys of witnesses, all of which must have signed what counts as final. */
  witnesses?: string[];
  /** A saved verifier.membersProof, with which the dealer finds the nodes when those of the genesis are gone. */
  membersProof?: Buffer;
};

/** file is what 'custody verify' reads. Nothing is known of the missing items, whose summaries the node left out. */
export type Summaries = { summaries: Summary[]; missing: Buffer[]; file?: Buffer };

const GROUP_MS_PER_EVENT = 20;

export class Dealer extends Signer {
  readonly verifier: Verifier;
  readonly #nodes: Nodes;
  readonly #finalSizes: number[] = []; // of the newest receipt, by the number of recoveries, which may shorten the ledger

  private constructor(genesisFile: Buffer, key: Key, options: Options) {
    super(genesisFile, key);
    this.verifier = new Verifier(genesisFile, options.witnesses);
    this.#nodes = new Nodes(this, this.verifier, options);
  }

  /** Opens the key, logs in at a node, and learns today's members. */
  static async open(options: Options): Promise<Dealer> {
    const dealer = new Dealer(readFileSync(options.genesis), await openKey(options.key, options.passphraseFile), options);
    try {
      if (options.membersProof) await dealer.verifier.learn(options.membersProof);
      await dealer.#nodes.read(async () => undefined);
    } catch (error) {
      dealer.close();
      throw error;
    }
    return dealer;
  }

  /** Signs and sends one event. A program that must survive a crash calls sign, saves the event, and calls send. */
  async record(body: Event): Promise<Receipt> {
    const [receipt] = await this.send([this.sign(body)]);
    return receipt;
  }

  /** Sends one event or one whole group until it is final, and verifies the receipts. Sending it again is safe. */
  async send(events: SignedEvent[]): Promise<Receipt[]> {
    if (events.length === 0) return [];
    const receipts = await this.#nodes.write(async (node) => {
      const proofs = await append(node, events);
      if (proofs.length !== events.length || proofs.includes("")) throw new OutcomeUnknown("the events are not final yet");
      const verified = await this.#verifyReceipts(node, events, proofs);
      if (!verified.every(({ size }) => this.verifier.isCurrent(size))) throw new OutcomeUnknown(`${node.nodeId} is behind`);
      const notes = new Set(proofs.map((proof) => proof.slice(proof.indexOf("\n\n") + 2)));
      for (const note of notes) await this.#nodes.checkFork(node, Buffer.from(note));
      return verified;
    }).catch((error: unknown) => {
      if (error instanceof Temporary) error.events = events;
      throw error;
    });
    const { recoveries } = this.verifier;
    this.#finalSizes[recoveries] = Math.max(this.#finalSizes[recoveries] ?? 0, ...receipts.map(({ size }) => size));
    return receipts;
  }

  /** Resolves to an item's state, which one node supplies without proof. */
  item(item: Buffer): Promise<ItemView__Output> {
    return this.#nodes.read(async ({ ledger }) => {
      const answer = await answerOf<GetItemResponse__Output>((done) => ledger.getItem({ item }, METADATA, within(CALL_MS), done));
      if (!answer.item) throw new Unreachable("the node answered without the item");
      return answer.item;
    });
  }

  /** Lists the party's items, which one node supplies without proof. Watch from size to miss no later change. */
  list(by: "owner" | "holder" | "registrant" | "offeredTo" | "had"): Promise<{ items: ItemView__Output[]; size: number }> {
    return this.#nodes.read(async ({ ledger }) => {
      const pages: ListItemsResponse__Output[] = [];
      let pageToken: Buffer | undefined;
      do {
        const request = { [by]: this.party, pageToken };
        pages.push(await answerOf((done) => ledger.listItems(request, METADATA, within(CALL_MS), done)));
        pageToken = pages.at(-1)?.nextPageToken;
      } while (pageToken?.length);
      return { items: pages.flatMap((page) => page.items), size: pages[0].readAt?.size ?? 0 };
    });
  }

  /** Yields the index of each entry that concerns the party, from an index on, until the dealer is closed. */
  async *watch(fromIndex: number): AsyncGenerator<number, void> {
    const { signal } = this.#nodes.closing;
    for (let next = fromIndex; !signal.aborted; ) {
      const index = await this.#nodes.read((node) => nextEntry(node, next, signal)).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
      if (index === undefined) continue;
      yield index;
      next = index + 1;
    }
  }

  /** Resolves to the verified summaries of up to 1,000 items, in the order of their ids. */
  summaries(items: Buffer[]): Promise<Summaries> {
    const finalSizes = [...this.#finalSizes];
    return this.#nodes.read(async (node) => {
      const { note, statements } = await fetchSummaries(node, items);
      if (statements.length === 0) return { summaries: [], missing: items };
      const membersProof = await membersProofOf(node, note);
      const file = summaryFile(membersProof, await this.verifier.learn(membersProof), statements);
      const summaries = await this.verifier.verifySummaries(file);

      const asked = new Set(items.map((item) => item.toString("hex")));
      if (summaries.some(({ id }) => !asked.has(id))) throw new WrongProof(`wrong proof: ${node.nodeId} sent the summary of another item`);
      const finalSize = finalSizes[this.verifier.recoveries] ?? 0;
      if (summaries.some(({ size }) => size < finalSize || !this.verifier.isCurrent(size))) throw new Unreachable(`${node.nodeId} is behind`);
      await this.#nodes.checkFork(node, parseBundle(membersProof).note);
      const found = new Set(summaries.map(({ id }) => id));
      return { summaries, missing: items.filter((item) => !found.has(item.toString("hex"))), file };
    });
  }

  close() {
    this.#nodes.close();
  }

  async #verifyReceipts(node: Connection, events: SignedEvent[], proofs: string[]): Promise<Receipt[]> {
    const verifyAll = async () => {
      const receipts: Receipt[] = [];
      for (const [i, event] of events.entries()) receipts.push(await this.verifier.verifyReceipt(event, proofs[i]));
      return receipts;
    };
    try {
      return await verifyAll();
    } catch (error) {
      if (!(error instanceof WrongProof)) throw error;
    }
    // The keys may have changed. A refusal to prove that is no refusal of the events.
    await this.#nodes.readMembers(node).catch((error: unknown) => {
      throw classify(error) instanceof Refused ? new OutcomeUnknown(`${node.nodeId} does not prove who the members are`) : error;
    });
    return verifyAll();
  }
}

async function append({ ledger }: Connection, events: SignedEvent[]): Promise<string[]> {
  const wait = "WAIT_FINAL";
  const options = within(CALL_MS + GROUP_MS_PER_EVENT * events.length);
  if (events.length === 1) {
    const answer = await answerOf<AppendResponse__Output>((done) => ledger.append({ event: events[0], wait }, METADATA, options, done));
    return [answer.proof];
  }
  const group = { events: events.map((event) => ({ event })), wait } as const;
  return (await answerOf<AppendGroupResponse__Output>((done) => ledger.appendGroup(group, METADATA, options, done))).proofs;
}

// Resolves to undefined after a quiet minute, so that a watch's patience begins anew once a node has served it.
function nextEntry({ ledger }: Connection, fromIndex: number, closing: AbortSignal): Promise<number | undefined> {
  const stream = ledger.watch({ fromIndex, concerningMe: true }, METADATA);
  const cancel = () => stream.cancel();
  let quiet: NodeJS.Timeout;
  closing.addEventListener("abort", cancel);
  return new Promise<number | undefined>((resolve, reject) => {
    quiet = setTimeout(resolve, 60_000, undefined);
    stream.on("data", ({ entry }: WatchResponse__Output) => resolve(entry?.index));
    stream.on("error", reject);
    stream.on("end", () => reject(new Unreachable("the node has ended the watch")));
    if (closing.aborted) cancel();
  }).finally(() => {
    clearTimeout(quiet);
    closing.removeEventListener("abort", cancel);
    cancel();
  });
}
