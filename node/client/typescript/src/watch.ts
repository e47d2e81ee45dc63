// Waits at one node for an entry that concerns a party, or for other changes of its goods and of those offered to it.
import { setTimeout } from "node:timers/promises";

import type { ListChangedResponse__Output } from "../generated/custody/v1/ListChangedResponse.js";
import type { ListChangedSummariesResponse__Output } from "../generated/custody/v1/ListChangedSummariesResponse.js";
import type { WatchResponse__Output } from "../generated/custody/v1/WatchResponse.js";
import { answerOf, CALL_MS, type Connection, METADATA, STREAM_MS, within } from "./connection.js";
import { Unreachable } from "./errors.js";

const NEWS_INTERVAL_MS = 2_000; // no stream tells of changed summaries or of entries that the party is not shown, so a watch asks
const QUIET_INTERVALS = 30;

/** The first entries that a watch has not looked at: for entries that concern the party, and for changed summaries. */
export type Position = { entries: number; news: number };

/**
 * Resolves to the index of the next entry that concerns the party or, if goods have changed otherwise, to that of the ledger's last
 * entry, and moves the position on. After a quiet minute it resolves to undefined, so that the dealer can read the members anew.
 */
export async function nextIndex(node: Connection, party: Buffer, position: Position, closing: AbortSignal): Promise<number | undefined> {
  const answered = new AbortController();
  const signal = AbortSignal.any([closing, answered.signal]);
  try {
    const { index, passed } = await Promise.race([nextEntry(node, position.entries, signal), nextNews(node, party, position, signal)]);
    Object.assign(position, passed);
    return index;
  } finally {
    answered.abort();
  }
}

type Step = { index?: number; passed: Partial<Position> };

function nextEntry({ ledger }: Connection, fromIndex: number, signal: AbortSignal): Promise<Step> {
  signal.throwIfAborted();
  const stream = ledger.watch({ fromIndex, concerningMe: true }, METADATA);
  signal.addEventListener("abort", () => stream.cancel(), { once: true });
  return new Promise((resolve, reject) => {
    stream.on("data", ({ entry }: WatchResponse__Output) => entry && resolve({ index: entry.index, passed: { entries: entry.index + 1 } }));
    stream.on("error", reject);
    stream.on("end", () => reject(new Unreachable("the node has ended the watch")));
  });
}

async function nextNews(node: Connection, party: Buffer, position: Position, signal: AbortSignal): Promise<Step> {
  let since = position.news;
  for (let interval = 0; interval < QUIET_INTERVALS; interval++) {
    await setTimeout(NEWS_INTERVAL_MS, undefined, { signal });
    const { items, all, size } = await changesOf(node, party, since, Math.max(since, position.entries));
    if (all || items.length > 0) return { index: size - 1, passed: { news: size } };
    since = size;
  }
  return { passed: { news: since } };
}

async function changedSummaries({ summaries }: Connection, party: Buffer, since: number): Promise<ListChangedSummariesResponse__Output> {
  const answer = await answerOf<ListChangedSummariesResponse__Output>((done) => {
    summaries.listChangedSummaries({ party, since }, METADATA, within(STREAM_MS), done);
  });
  const wasShortened = answer.size < since; // by a recovery of the ledger
  return { ...answer, all: answer.all || wasShortened };
}

/**
 * Resolves to the party's items whose state or summary may have changed from an index on. With all, any item may have.
 * The items' own entries count only from entriesFrom on.
 */
export async function changesOf(node: Connection, party: Buffer, from: number, entriesFrom = from): Promise<ListChangedSummariesResponse__Output> {
  const changes = await changedSummaries(node, party, from);
  for (let fromIndex = entriesFrom; fromIndex < changes.size; ) {
    const page = await answerOf<ListChangedResponse__Output>((done) => node.ledger.listChanged({ party, fromIndex }, METADATA, within(CALL_MS), done));
    if (page.nextIndex <= fromIndex) throw new Unreachable(`${node.nodeId} sent a list of changes that does not advance`);
    changes.items = changes.items.concat(page.items);
    fromIndex = page.nextIndex;
  }
  return changes;
}
