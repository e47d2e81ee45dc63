// Remembers the one history that a running dealer has verified, and compares other final checkpoints with it.
import { consistent, type Note, parseNote } from "../generated/verifier/index.js";
import { Fork, Unreachable } from "./errors.js";

/** A verified checkpoint, its signed note, and the node that showed it. */
export type Shown = Note & { text: Buffer; nodeId: string };

/** Asks a node which root the tree of size to had at the size from, and for the proof of that root. */
export type Prover = (nodeId: string, from: number, to: number) => Promise<{ rootFrom: Uint8Array; proof: Uint8Array[] }>;

const CHECKPOINTS_MAX = 256; // that are recognized without a call

export function shownBy(nodeId: string, note: Uint8Array): Shown {
  const { size, root } = parseNote(note);
  return { size, root, text: Buffer.from(note), nodeId };
}

const keyOf = ({ size, root }: Note) => `${size} ${Buffer.from(root).toString("hex")}`;

export class History {
  #newest?: Shown;
  #proven: string[] = []; // the latest checkpoints that are known to be on the history of the newest
  #queue: Promise<unknown> = Promise.resolve(); // comparisons take turns

  /** recoveries is how many recoveries of the ledger came before this history. */
  constructor(readonly recoveries: number) {}

  /**
   * Throws Fork if a checkpoint provably contradicts the newest one. Without a proof, a smaller checkpoint passes, because its node
   * may be behind. The node of a larger one has all that the proof needs, so the call tries again: a liar could withhold the proof.
   */
  add(shown: Shown, prove: Prover): Promise<void> {
    if (this.#has(shown)) return Promise.resolve();
    const compared = this.#queue.then(() => this.#compare(shown, prove));
    this.#queue = compared.catch(() => undefined);
    return compared;
  }

  #has(note: Note): boolean {
    return this.#proven.includes(keyOf(note));
  }

  async #compare(shown: Shown, prove: Prover) {
    if (this.#has(shown)) return;
    const newest = this.#newest ?? shown;
    const agrees = await isOneHistory(shown, newest, prove);
    if (agrees === false) throw new Fork(newest.text, shown.text);
    if (agrees === undefined && shown.size < newest.size) return;
    if (agrees === undefined) throw new Unreachable(`${shown.nodeId} has not proved that its checkpoint continues the one before`);
    if (shown.size >= newest.size) this.#newest = shown;
    this.#proven = [...this.#proven.slice(1 - CHECKPOINTS_MAX), keyOf(shown)];
  }
}

/** Resolves to undefined if no node has proved either answer. */
async function isOneHistory(shown: Shown, newest: Shown, prove: Prover): Promise<boolean | undefined> {
  if (shown.size === newest.size) return keyOf(shown) === keyOf(newest);
  const [smaller, larger] = shown.size < newest.size ? [shown, newest] : [newest, shown];
  // The node that showed a smaller checkpoint may lack the newest entries.
  for (const nodeId of new Set([shown.nodeId, larger.nodeId])) {
    const answer = await prove(nodeId, smaller.size, larger.size).catch(() => undefined);
    const proven = answer && { size: smaller.size, root: answer.rootFrom };
    if (proven && consistent(proven, larger, answer.proof)) return keyOf(proven) === keyOf(smaller);
  }
  return undefined;
}
