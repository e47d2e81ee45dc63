// Verifies receipts and summaries, with the check page's verifier.
import * as page from "../generated/verifier/index.js";
import { bigEndian, sha256, sized } from "./bytes.js";
import { NotWitnessed, WrongProof } from "./errors.js";
import { jsonOf } from "./keyfile.js";
import { checkValue } from "./options.js";
import type { SignedEvent } from "./signing.js";

/** A signed event, the index of its entry, and the proof that a final checkpoint of the size covers the entry. */
export type Receipt = SignedEvent & { index: number; size: number; proof: string };

const RECEIPT = /^c2sp\.org\/tlog-proof@v1\nextra (\S+)\nindex (0|[1-9]\d{0,14})\n((?:\S{44}\n)*)\n([^]+)$/;
const ENTRY_HEADER_BYTES = 52; // and 8 for each link

/** Knows a ledger's members and keys: those of its genesis, until it learns of changes. It needs no connection. */
export class Verifier {
  /** The last proof that learn has taken. */
  membersProof?: Buffer;
  readonly #trust: { ledger: string };
  readonly #witnesses?: page.NotePolicy;
  #members: Omit<page.Members, "note"> & { note?: page.Note };
  #handoverIndexes: number[] = [];
  #lastFinalNote = ""; // the receipts of a group share a checkpoint

  /** witnesses are the published keys of witnesses, all of which must have signed. */
  constructor(genesisFile: Buffer, witnesses: string[] = []) {
    checkValue(genesisFile, "genesis", "bytes");
    checkValue(witnesses, "witnesses", "an array of texts");
    const { name, quorum, nodes } = jsonOf(Buffer.from(genesisFile).toString()) ?? {};
    if (!Array.isArray(nodes)) throw new Error("the file that is given as genesis is not a ledger's genesis.json");
    this.#trust = { ledger: sha256(genesisFile).toString("hex") };
    this.#members = { policy: { origin: name, quorum, nodes }, since: 0, handovers: [], recoveries: [] };
    if (witnesses.length > 0) this.#witnesses = witnessPolicy(this.#members.policy, witnesses);
  }

  get nodes(): page.Node[] {
    return this.#members.policy.nodes;
  }

  /** How many recoveries of the ledger are known. */
  get recoveries(): number {
    return this.#members.recoveries.length;
  }

  /** Reports whether the newest known keys are the ones that sign a checkpoint of the size. */
  isCurrent(size: number): boolean {
    return size > this.#members.since;
  }

  /** Follows the changes in a proof from GetPolicyProof. An older proof changes nothing. Resolves to the proof's node ids. */
  async learn(proof: Buffer): Promise<string[]> {
    const members = await verified(() => page.verifyBundle(proof, this.#trust));
    const nodeIds = members.policy.nodes.map(({ id }) => id);
    const known = this.#members;
    // A recovery can shorten the ledger.
    const advance = members.recoveries.length - known.recoveries.length || members.note.size - (known.note?.size ?? 0);
    if (advance < 0) return nodeIds;
    const isRollback = members.recoveries.length === known.recoveries.length && members.since < known.since;
    if (isRollback) throw new WrongProof("wrong proof: a checkpoint is signed by keys that were replaced before it");
    const handovers = page.parseBundle(proof).entries.filter(({ kind }) => kind === page.HANDOVER || kind === page.RECOVERY);
    this.#handoverIndexes = handovers.map(({ index }) => index);
    this.#members = members;
    this.#lastFinalNote = "";
    this.membersProof = proof;
    return nodeIds;
  }

  /** Verifies a receipt (SPEC.md, section 15) with the keys that were in force at its checkpoint. */
  verifyReceipt(signed: SignedEvent, proof: string): Promise<Receipt> {
    return verified(async () => {
      const [, extra, indexText, path, noteText] = RECEIPT.exec(proof) ?? [];
      if (!extra) throw new Error("the receipt cannot be read");
      const index = Number(indexText);
      const note = page.parseNote(Buffer.from(noteText));
      const hashes = path.split("\n").filter(Boolean).map(decodeBase64);
      if (!page.included(entryOf(decodeBase64(extra), index, signed), index, hashes, note)) {
        throw new Error("the event is not under the receipt's checkpoint");
      }
      if (noteText !== this.#lastFinalNote) {
        const handover = this.#members.handovers[this.#handoverIndexes.findIndex((at) => note.size <= at)];
        await page.demandFinal(note, handover?.before ?? page.notePolicy(this.#members.policy));
        await this.#demandWitnesses(note);
        this.#lastFinalNote = noteText;
      }
      return { event: signed.event, signatures: signed.signatures, index, size: note.size, proof };
    });
  }

  /** Verifies a file of summaries (SPEC.md, section 22), which has its own proof of the members. */
  verifySummaries(file: Buffer): Promise<page.Summary[]> {
    return verified(async () => {
      const { members, summaries } = await page.verifySummaries(file, this.#trust);
      await this.#demandWitnesses(members.note);
      if (this.#witnesses && summaries.some(({ size }) => size !== members.note.size)) {
        throw new NotWitnessed("a demanded witness has signed only another size of the ledger");
      }
      return summaries;
    });
  }

  async #demandWitnesses(note: page.Note) {
    if (this.#witnesses) await page.demandCosigned(note, this.#witnesses, "a demanded witness has not signed the checkpoint", "unwitnessed");
  }
}

/** Takes apart the proofs of events, which were verified earlier and saved one after the other. */
export function readReceipts(events: SignedEvent[], text: string): Receipt[] {
  const proofs = text.split(/^(?=c2sp\.org\/tlog-proof@v1$)/m);
  return events.map(({ event, signatures }, position) => {
    const [proof, , index, , note] = RECEIPT.exec(proofs[position] ?? "") ?? [];
    if (!proof) throw new Error("a saved receipt cannot be read; delete its file to get it again");
    return { event, signatures, index: Number(index), size: page.parseNote(Buffer.from(note)).size, proof };
  });
}

// Gives any failure of a check its kind.
async function verified<Result>(check: () => Promise<Result>): Promise<Result> {
  try {
    return await check();
  } catch (cause) {
    if (cause instanceof NotWitnessed) throw cause;
    if (cause instanceof page.Refusal && cause.kind === "unwitnessed") throw new NotWitnessed(cause.message);
    if (cause instanceof page.Refusal && cause.kind === "unable") throw new Error(`this package cannot check that: ${cause.message}`, { cause });
    throw new WrongProof(`wrong proof: ${(cause as Error).message}`, { cause });
  }
}

function entryOf(header: Buffer, index: number, { event, signatures }: SignedEvent): Buffer {
  const hasItsLength = header.length >= ENTRY_HEADER_BYTES && header.length === ENTRY_HEADER_BYTES + 8 * header.readUInt16BE(50);
  const isOfEvent = header[0] === 1 && (header[1] === 2 || header[1] === 3);
  if (!hasItsLength || !isOfEvent || header.readBigUInt64BE(2) !== BigInt(index)) {
    throw new Error("the receipt's extra line is not the header of an event's entry at its index");
  }
  return Buffer.concat([header, bigEndian(signatures.length, 1), ...signatures.map((signature) => sized(signature, 2)), sized(event, 4)]);
}

function decodeBase64(text: string): Buffer {
  const bytes = Buffer.from(text, "base64");
  if (bytes.toString("base64") !== text) throw new Error("a line of the receipt is not base64");
  return bytes;
}

// The page reads witnesses from a policy file, which must also name a log.
function witnessPolicy(policy: page.Policy, witnesses: string[]): page.NotePolicy {
  const [log] = page.notePolicy(policy).keys;
  if (witnesses.some((key) => !/^\S+$/.test(key.trim()))) throw new Error("a witness's key is one line without spaces");
  const lines = [
    `log ${log.name}+${log.id}+${Buffer.from([log.type, ...log.key]).toString("base64")}`,
    ...witnesses.map((key, i) => `witness w${i} ${key.trim()}`),
    `group witnesses all ${witnesses.map((_, i) => `w${i}`).join(" ")}`,
    "quorum witnesses",
  ];
  try {
    return page.parsePolicyFile(lines.join("\n"));
  } catch (cause) {
    throw new Error("a witness's key cannot be read; copy the whole line that the witness publishes", { cause });
  }
}
