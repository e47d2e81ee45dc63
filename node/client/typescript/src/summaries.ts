// Fetches signed summaries from a node, and packs them into the file of SPEC.md, section 22.
import { summariesMagic } from "../generated/verifier/index.js";
import type { FinalStatement__Output } from "../generated/custody/v1/FinalStatement.js";
import { bigEndian, sized } from "./bytes.js";
import { type Connection, METADATA, STREAM_MS, within } from "./connection.js";
import { WrongProof } from "./errors.js";

type Answer = { note?: Buffer; statements: FinalStatement__Output[] };

/** Only the newest version is accepted, because older versions lack warnings. */
const VERSION = 4;

export async function fetchSummaries(node: Connection, items: Buffer[]): Promise<Answer> {
  const answer: Answer = { statements: [] };
  for await (const { note, summaries } of node.summaries.getSummaries({ version: VERSION, items }, METADATA, within(STREAM_MS))) {
    if (note.length > 0) answer.note = note;
    answer.statements.push(...summaries);
  }
  if (answer.statements.some(({ payload }) => payload[0] !== VERSION)) {
    throw new WrongProof(`wrong proof: ${node.nodeId} sent a summary of another version than ${VERSION}`);
  }
  return answer;
}

/** nodeIds are those of the members that the proof shows, in their order. */
export function summaryFile(membersProof: Buffer, nodeIds: string[], statements: FinalStatement__Output[]): Buffer {
  // A payload begins with the version, the ledger and the item, so this sorts by item.
  const sorted = [...statements].sort((a, b) => a.payload.compare(b.payload));
  const packed = sorted.flatMap(({ payload, signatures }) => {
    const signed = signatures.map(({ nodeId, signature }) => Buffer.from([nodeIds.indexOf(nodeId), ...signature]));
    return [sized(payload, 4), bigEndian(signed.length, 1), ...signed.sort(Buffer.compare)];
  });
  return Buffer.concat([Buffer.from(summariesMagic), sized(membersProof, 4), bigEndian(sorted.length, 4), ...packed]);
}
