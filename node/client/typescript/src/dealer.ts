// A party's connection to the ledger.
import { readFile } from "node:fs/promises";

import type { AppendGroupResponse__Output } from "../generated/custody/v1/AppendGroupResponse.js";
import type { AppendResponse__Output } from "../generated/custody/v1/AppendResponse.js";
import type { Event } from "../generated/custody/v1/Event.js";
import type { GetItemResponse__Output } from "../generated/custody/v1/GetItemResponse.js";
import type { GetPartyResponse__Output } from "../generated/custody/v1/GetPartyResponse.js";
import type { GetReceiptResponse__Output } from "../generated/custody/v1/GetReceiptResponse.js";
import type { ItemView__Output } from "../generated/custody/v1/ItemView.js";
import type { ListItemsResponse__Output } from "../generated/custody/v1/ListItemsResponse.js";
import { type Concern, parseBundle, type Summary } from "../generated/verifier/index.js";
import { answerOf, CALL_MS, type Connection, membersProofOf, METADATA, within } from "./connection.js";
import { classify, OutcomeUnknown, Refused, Stopped, Temporary, Unreachable, WrongProof } from "./errors.js";
import { arrayOf, wholeNumber, wrongValue } from "./exact.js";
import { eventId, type Id, parseId } from "./ids.js";
import { importStops } from "./importrules.js";
import { checkedItem, type Item, movedItem, stopsAmong } from "./items.js";
import { decodeText, type Key, openKey } from "./keyfile.js";
import { Nodes, type Retries } from "./nodes.js";
import { checkOptions, checkValue } from "./options.js";
import { encodeSigned, type SignedEvent, Signer } from "./signing.js";
import { fetchSummaries, summaryFile } from "./summaries.js";
import { type Receipt, Verifier } from "./verifier.js";
import { changesOf, nextIndex } from "./watch.js";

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

export type Summaries = {
  /** One element for each id, in the order given. It is undefined for a missing item. */
  summaries: (Summary | undefined)[];
  /** Returns the summary of an item, by any form of its id. */
  summaryOf: (id: Id) => Summary | undefined;
  /** The items whose summaries the node left out. Nothing is known of them. */
  missing: Buffer[];
  /** What 'custody verify' reads. */
  file?: Buffer;
};

/** Verified summaries by their hexadecimal ids. */
type Found = { found: Map<string, Summary>; file?: Buffer };

/** size is where watch and changed must begin, to miss no later change. */
export type Items = { items: Item[]; size: number };

export type SendOptions = {
  /** The codes of the stops that a person has accepted, such as "recalled", or the id of an import rule, such as "us-1ct". */
  accept?: string[];
};

export const checkSendOptions = (options: SendOptions = {}) => checkOptions(options, { accept: "an array of texts" });

const LISTS = ["owner", "holder", "registrant", "offeredTo", "had"] as const;
type List = (typeof LISTS)[number];

const GROUP_MS_PER_EVENT = 20;
const REQUEST_BYTES_MAX = 1 << 20;
const FRAME_BYTES_MAX = 8; // that a request adds to each event
const ITEMS_PER_CALL_MAX = 1_000;

const hex = (id: Buffer) => id.toString("hex");
const distinct = (ids: Buffer[]) => [...new Map(ids.map((id) => [hex(id), id])).values()];
const isRefusal = (error: unknown, reason: string) => {
  const kind = classify(error);
  return kind instanceof Refused && kind.reason === reason;
};

export class Dealer extends Signer {
  readonly verifier: Verifier;
  readonly #nodes: Nodes;
  readonly #finalSizes: number[] = []; // of the newest receipt, by the number of recoveries, which may shorten the ledger
  #itemsByReference = new Map<string, Buffer>(); // as find last listed them
  #country?: string; // of the party, which one node supplies without proof

  private constructor(genesisFile: Buffer, key: Key, verifier: Verifier, options: Options) {
    super(genesisFile, key);
    this.verifier = verifier;
    this.#nodes = new Nodes(this, this.verifier, options);
  }

  /** Opens the key, logs in at a node, and learns today's members. */
  static async open(options: Options): Promise<Dealer> {
    checkOptions(options, {
      genesis: "the path of a file",
      key: "the path of a file",
      passphraseFile: "the path of a file",
      witnesses: "an array of texts",
      membersProof: "bytes",
      patienceMs: "a number of milliseconds",
      onRetry: "a function",
    });
    checkValue(options.genesis, "genesis", "the path of a file");
    const genesisFile = Buffer.from(decodeText(await readFile(options.genesis)));
    const verifier = new Verifier(genesisFile, options.witnesses);
    const dealer = new Dealer(genesisFile, await openKey(options.key, options.passphraseFile), verifier, options);
    try {
      if (options.membersProof) await dealer.verifier.learn(options.membersProof);
      await dealer.#nodes.read(async () => undefined);
    } catch (error) {
      dealer.close();
      throw error;
    }
    return dealer;
  }

  /** Signs and sends one event. A program that must survive a crash uses an Outbox. */
  async record(body: Event, options?: SendOptions): Promise<Receipt> {
    const [receipt] = await this.send([this.sign(body)], options);
    return receipt;
  }

  /**
   * Sends one event or one whole group until it is final, and verifies the receipts. Sending it again is safe.
   * It throws Stopped instead of sending an offer, an acceptance or a release of goods that have a stop.
   */
  async send(events: SignedEvent[], options: SendOptions = {}): Promise<Receipt[]> {
    checkSendOptions(options);
    for (const [position, signed] of arrayOf(events, "the events").entries()) {
      if (!Array.isArray(signed?.signatures)) throw wrongValue(`the event at position ${position}`, signed, "a signed event");
    }
    if (events.length === 0) return [];
    const bytes = events.reduce((sum, event) => sum + encodeSigned(event).length + FRAME_BYTES_MAX, 0);
    if (bytes > REQUEST_BYTES_MAX) {
      throw new Refused("TOO_LARGE", `the request has ${bytes} bytes, nodes take at most ${REQUEST_BYTES_MAX}; send fewer or smaller events`);
    }
    let isChecked = false; // once the events have gone out, only the ledger can say what became of them
    const receipts = await this.#nodes.write(async (node) => {
      if (!isChecked) await this.#refuseStopped(node, events, options.accept ?? []);
      isChecked = true;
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

  /** Reports whether the ledger has an event by now. One node answers, without proof. */
  isRecorded(event: SignedEvent): Promise<boolean> {
    return this.#nodes.read((node) => isRecorded(node, event));
  }

  /** Resolves to an item with its concerns. */
  async item(id: Id): Promise<Item> {
    const [item] = await this.#checked([await this.#view(parseId("item", id))]);
    return item;
  }

  /** Resolves to the live item that the party has registered under a stock number, or to undefined. It may have been sold. */
  async find(stockNumber: string): Promise<Item | undefined> {
    const reference = hex(this.stockReference(stockNumber));
    const known = this.#itemsByReference.get(reference);
    const item = known && (await this.item(known));
    if (item?.status === "ITEM_STATUS_LIVE") return item;

    // Nodes cannot search by reference, so one list serves all later searches.
    this.#itemsByReference = new Map();
    for (const view of (await this.#views("registrant")).views) {
      const goods = view.registration ?? view.output;
      if (goods) this.#itemsByReference.set(hex(goods.reference), view.item);
    }
    const listed = this.#itemsByReference.get(reference);
    return listed && this.item(listed);
  }

  /** Lists the party's items with their concerns. */
  async list(by: List): Promise<Items> {
    if (!LISTS.includes(by)) throw new TypeError(`there is no list "${by}"; expected one of ${LISTS.join(", ")}`);
    const { views, size } = await this.#views(by);
    return { items: await this.#checked(views), size };
  }

  /** Lists the party's items, and those offered to it, whose state or concerns may have changed from an index on. */
  async changed(fromIndex: number): Promise<Items> {
    const from = wholeNumber(fromIndex, "fromIndex");
    const { items, all, size } = await this.#nodes.read((node) => changesOf(node, this.party, from));
    const views = new Map<string, ItemView__Output>();
    for (const by of all ? LISTS : []) {
      for (const view of (await this.#views(by)).views) views.set(hex(view.item), view);
    }
    for (const id of distinct(items).filter((id) => !views.has(hex(id)))) {
      try {
        views.set(hex(id), await this.#view(id));
      } catch (error) {
        if (!isRefusal(error, "NOT_FOUND")) throw error; // an offer may have been withdrawn meanwhile
      }
    }
    return { items: await this.#checked([...views.values()]), size };
  }

  /**
   * Yields the index of each entry that concerns the party, from an index on, until the dealer is closed. It outlasts any
   * outage. If the party's goods, or those offered to it, change through an entry that it is not shown, such as the recall of
   * a producer, it yields the index of the ledger's last entry.
   */
  async *watch(fromIndex: number): AsyncGenerator<number, void> {
    const { signal } = this.#nodes.closing;
    const from = wholeNumber(fromIndex, "fromIndex");
    const position = { entries: from, news: from };
    while (!signal.aborted) {
      const index = await this.#nodes.read((node) => nextIndex(node, this.party, position, signal), Infinity).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      });
      if (index !== undefined) yield index;
    }
  }

  /** Resolves to the verified summaries of up to 1,000 items. */
  async summaries(ids: Id[]): Promise<Summaries> {
    const given = arrayOf(ids, "the ids").map((id) => parseId("item", id));
    const items = distinct(given);
    const { found, file } = await this.#nodes.read((node) => this.#summariesAt(node, items));
    const summaryOf = (id: Id) => found.get(hex(parseId("item", id)));
    return { summaries: given.map(summaryOf), summaryOf, missing: items.filter((item) => !summaryOf(item)), file };
  }

  /** Throws if the dealer is closed. */
  demandOpen() {
    this.#nodes.demandOpen();
  }

  close() {
    this.#nodes.close();
  }

  #view(item: Buffer): Promise<ItemView__Output> {
    return this.#nodes.read(async ({ ledger }) => {
      const answer = await answerOf<GetItemResponse__Output>((done) => ledger.getItem({ item }, METADATA, within(CALL_MS), done));
      if (!answer.item) throw new Unreachable("the node answered without the item");
      return answer.item;
    });
  }

  #views(by: List): Promise<{ views: ItemView__Output[]; size: number }> {
    return this.#nodes.read(async ({ ledger }) => {
      const pages: ListItemsResponse__Output[] = [];
      let pageToken: Buffer | undefined;
      do {
        const request = { [by]: this.party, pageToken };
        pages.push(await answerOf((done) => ledger.listItems(request, METADATA, within(CALL_MS), done)));
        pageToken = pages.at(-1)?.nextPageToken;
      } while (pageToken?.length);
      return { views: pages.flatMap((page) => page.items), size: pages[0].readAt?.size ?? 0 };
    });
  }

  async #checked(views: ItemView__Output[]): Promise<Item[]> {
    const items: Item[] = [];
    for (let start = 0; start < views.length; start += ITEMS_PER_CALL_MAX) {
      const batch = views.slice(start, start + ITEMS_PER_CALL_MAX);
      const concerns = await this.#nodes.read((node) => this.#concernsAt(node, batch.map(({ item }) => item)));
      items.push(...batch.map((view) => checkedItem(view, concerns.get(hex(view.item)))));
    }
    return items;
  }

  async #refuseStopped(node: Connection, events: SignedEvent[], accept: string[]) {
    const moved = events.map(movedItem);
    const concerns = await this.#concernsAt(node, distinct(moved.filter((item) => item !== undefined)));
    for (const [position, item] of moved.entries()) {
      if (!item) continue;
      const stops = stopsAmong(concerns.get(hex(item))).filter(({ code }) => !accept.includes(code));
      if (stops.length === 0) continue;
      // Events that were recorded before the stop must still get their receipts when they are sent again.
      if (await isRecorded(node, events[0])) return;
      throw new Stopped(item, stops, position);
    }
  }

  /** Resolves to the concerns of those items that have a summary, by their hexadecimal ids. */
  async #concernsAt(node: Connection, items: Buffer[]): Promise<Map<string, Concern[]>> {
    try {
      const { found } = await this.#summariesAt(node, items);
      if (found.size === 0) return new Map();
      const country = (this.#country ??= await countryOf(node, this.party));
      return new Map(found.values().map((summary) => [summary.id, [...importStops(summary, country, Date.now()), ...summary.concerns]]));
    } catch (error) {
      if (!isRefusal(error, "TOO_LARGE")) throw error;
    }
    // One item whose history is too large to summarize must not hide the concerns of the others.
    if (items.length === 1) return new Map();
    const half = items.length >> 1;
    return new Map([...(await this.#concernsAt(node, items.slice(0, half))), ...(await this.#concernsAt(node, items.slice(half)))]);
  }

  async #summariesAt(node: Connection, items: Buffer[]): Promise<Found> {
    if (items.length === 0) return { found: new Map() };
    const finalSizes = [...this.#finalSizes];
    const { note, statements } = await fetchSummaries(node, items);
    if (statements.length === 0) return { found: new Map() };
    const membersProof = await membersProofOf(node, note);
    const file = summaryFile(membersProof, await this.verifier.learn(membersProof), statements);
    const summaries = await this.verifier.verifySummaries(file);

    const asked = new Set(items.map(hex));
    if (summaries.some(({ id }) => !asked.has(id))) throw new WrongProof(`wrong proof: ${node.nodeId} sent the summary of another item`);
    const finalSize = finalSizes[this.verifier.recoveries] ?? 0;
    if (summaries.some(({ size }) => size < finalSize || !this.verifier.isCurrent(size))) throw new Unreachable(`${node.nodeId} is behind`);
    await this.#nodes.checkFork(node, parseBundle(membersProof).note);
    return { found: new Map(summaries.map((summary) => [summary.id, summary])), file };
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

async function countryOf({ ledger }: Connection, party: Buffer): Promise<string> {
  const answer = await answerOf<GetPartyResponse__Output>((done) => ledger.getParty({ party }, METADATA, within(CALL_MS), done));
  if (!answer.party?.country) throw new Unreachable("the node answered without the party's country");
  return answer.party.country;
}

async function isRecorded({ ledger }: Connection, signed: SignedEvent): Promise<boolean> {
  const request = { eventId: eventId(signed), event: signed.event };
  const { receipt } = await answerOf<GetReceiptResponse__Output>((done) => ledger.getReceipt(request, METADATA, within(CALL_MS), done));
  return receipt !== null;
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
