// Verifies the signatures and facts of a declaration's archive (SPEC.md sections 18.9 and 23.4).
import { Reader, demand, hex, same, signingBytes, u32, unhex, unique } from './bytes.js';
import { cosignerKey, placeOfLine, rawKey } from './checkpoint.js';
import { signatureHolds } from './ed25519.js';
import { declarationFacts, differingFacts, factsShape } from './facts.js';
import { keyId, parseBundle } from './format.js';
import { parseStrictJSON, shaped } from './json.js';
import { ITEM_ID, PARTY_ID, idText } from './link.js';
import { sha256 } from './sha2.js';
import { demandContinues, splitSigned, summariesMagic, verifySummaries } from './summary.js';
import { demandStatementSigned, verifyBundle, verifyLists } from './verify.js';
/** @import { Archive } from './archive.js' */
/** @import { Members, Summary } from './summarytypes.js' */

/**
 * @typedef {object} Line A declared item. It has a summary, a verified bundle or both.
 * @property {string} id as people read it
 * @property {Members} members
 * @property {Summary} [summary]
 * @property {any} [state] of the bundle
 * @property {any} [subject] the item in that state
 */

/** @typedef {Awaited<ReturnType<typeof verifyDeclaration>>} Declaration */

const runGoods = 2000, relationCodes = ['unrelated', 'owner', 'holder', 'offered', 'seller', 'former-owner', 'outdated'];

/** @type {(members: Members) => number} Returns the time of the nodes' earliest cosignature. */
function cosignedAt({ note, policy }) {
  const keys = policy.nodes.map(cosignerKey), lines = note.lines.filter(line => placeOfLine(line, keys) >= 0);
  return 1000 * Math.min(...lines.map(line => new Reader(line.signature, 'a cosignature').number(8)));
}

/** @type {(archive: Archive) => string} Returns the id of the ledger that an archive claims to be of. */
export function claimedLedger({ batches: [{ bundle, summaries = new Uint8Array() }] }) {
  return hex(sha256(parseBundle(bundle ?? splitSigned(summaries, summariesMagic).proof).entries[0].content));
}

/**
 * Replays a bundle only if a summary is missing, or if an item may be set in another declared one.
 * @type {(batch: Archive['batches'][0], trust: object, claimed: Set<string>) => Promise<Line[]>}
 */
async function verifyBatch({ items, bundle, lists, summaries: file }, trust, claimed) {
  const signed = file && await verifySummaries(file, trust), listed = new Set(items);
  const summaries = new Map(signed?.summaries.map(summary => [idText(summary.id, ITEM_ID), summary])), ids = [...summaries.keys()];
  demand(bundle ? ids.every(id => listed.has(id)) : same(ids, items), 'changed', 'the summaries are of other goods than those declared');
  const isLoose = (/** @type {Summary | undefined} */ s) => s && (s.goods.form === 'piece' || !s.parts[0].screening.set);
  /** @type {any} */
  const state = bundle && !items.every(id => claimed.has(id) && isLoose(summaries.get(id))) ? await verifyBundle(bundle, trust) : undefined;
  if (state && lists) await verifyLists(lists, state);
  const subjects = new Map(state?.subjects.map((/** @type {{id: string}} */ item) => [idText(item.id, ITEM_ID), item]));
  return items.map(id => {
    const summary = summaries.get(id), subject = subjects.get(id);
    demand((summary ?? subject)?.status === 'live', 'missing', 'a declared item is not in the proof, or no longer exists');
    return { id, summary, subject, state, members: summary ? signed?.members : state };
  });
}

/** @type {(archive: Archive, lines: Line[], trust: object) => Promise<{time: number, relations: string[]} | undefined>} */
async function verifySeal({ manifest, seal }, lines, trust) {
  if (!seal) return undefined;
  const holds = await signatureHolds(rawKey(manifest.key), signingBytes('declaration-manifest.v1+json', manifest.bytes), seal.signature);
  demand(holds, 'changed', 'the manifest is not what the declarant signed');
  /** @type {(holds: unknown) => void} */
  const demandFits = holds => demand(holds, 'quorum', 'the associations confirmed another declarant, key or declaration');
  const goods = lines.flatMap(line => line.summary ?? []), hash = sha256(manifest.bytes);
  const { proof, statements } = splitSigned(seal.endorsement, 'custody-endorsement/v1\n');
  demandFits(goods.length === lines.length && statements.length === Math.ceil(goods.length / runGoods));
  const members = /** @type {Members} */ (/** @type {unknown} */ (await verifyBundle(proof, trust)));
  /** @type {string[]} */
  const relations = [];
  let moment = { ledger: '', size: 0, root: new Uint8Array(), time: 0 };
  for (const statement of statements) {
    await demandStatementSigned(members, statement, 'endorsement.v1');
    const r = new Reader(statement.payload, 'the endorsement'), first = relations.length, run = goods.slice(first, first + runGoods);
    moment = { ledger: r.hex(32), size: r.number(8), root: r.take(32), time: r.number(8) };
    demandContinues(moment, members);
    demandFits(idText(r.hex(20), PARTY_ID) === manifest.own_word.party && r.hex(20) === keyId(manifest.key) && same(r.take(32), hash));
    demandFits(r.number(4) === goods.length && r.number(4) === first);
    const goodsHash = r.take(32), values = r.take(run.length);
    r.end();
    const subjects = run.flatMap(({ id, cutOff, portion }, i) => [...unhex(id), ...u32(cutOff / 2 ** 32), ...u32(cutOff), portion, values[i]]);
    demandFits(same(goodsHash, sha256(subjects)));
    for (const value of values) relations.push(relationCodes[value]);
  }
  demandFits(goods.every(({ ledger, size }) => ledger === moment.ledger && size <= moment.size));
  /** @type {(relation: string, index: number) => boolean} */
  function isAllowed(relation, i) {
    if (!relation || relation === 'unrelated') return false;
    // This relation does not tell an owner from a holder.
    if (relation === 'outdated') return manifest.own_word.as_shipped && goods[i].version >= 4;
    return manifest.bundles.length > 0 || (relation === 'owner') === manifest.claimsToOwn(lines[i].id);
  }
  demand(relations.every(isAllowed), 'quorum', 'the goods, or their owner, were not as declared when it was signed');
  return { time: Math.max(moment.time, cosignedAt(members)), relations };
}

/**
 * Returns what an archive proves, or throws. `facts` is absent unless every item has a summary. `differing` names the
 * facts in which a JSON that rests on entries departs from the summaries; only the entries can decide those.
 * @param {Archive} archive
 * @param {object} trust
 */
export async function verifyDeclaration(archive, trust) {
  const { manifest, batches } = archive, byEntries = manifest.bundles.length > 0, all = /** @type {Line[]} */ ([]);
  const claimed = shaped(parseStrictJSON(archive.json, 'declaration.json'), factsShape);
  const claimedItems = new Set(claimed.items.map(({ item }) => item));
  for (const batch of batches) all.push(...await verifyBatch(batch, trust, claimedItems));
  const declared = new Set(all.map(line => line.id)), [{ members }] = all;
  demand(declared.size === all.length, 'form', 'an item is declared twice');
  demand(all.every(line => line.members.ledger === members.ledger), 'form', 'the proofs are of two ledgers');
  for (const [i, line] of manifest.summaries.flatMap(file => file.lines).entries()) {
    const { mass = 0, count = 0 } = all[i].summary?.matter ?? {};
    demand(line.micrograms === mass && line.count === count, 'false', 'another quantity is declared than the record has');
  }
  const signature = await verifySeal(archive, all, trust), signed = Boolean(signature), { fingerprint } = manifest;
  demand(claimed.fingerprint === fingerprint && claimed.signed === signed, 'changed', 'the declaration was made with another manifest');

  /** @type {(item: any) => boolean} */
  const isInside = item => item?.within && (declared.has(idText(item.within.id, ITEM_ID)) || isInside(item.within));
  const lines = all.filter(line => !isInside(line.subject)), summaries = lines.flatMap(line => line.summary ?? []);
  const cosigned = new Map(unique(lines.map(line => line.members)).map(proof => [proof, cosignedAt(proof)]));
  const time = lines.reduce((least, line) => Math.min(least, Math.max(line.summary?.time ?? 0, cosigned.get(line.members) ?? 0)), Infinity);
  const heading = {
    format: 'custody-declaration/v1', fingerprint, ledger: members.ledger, basis: byEntries ? 'entries' : 'signatures',
    proof_day: new Date(time).toISOString().slice(0, 10), signed, declarant: manifest.own_word,
  };
  const facts = summaries.length === lines.length ? declarationFacts(heading, summaries) : undefined;
  const differing = facts ? differingFacts(claimed, facts) : [];
  demand(byEntries || !differing.length, 'false', `the file declaration.json differs from the record in: ${differing.join(', ')}`);
  return { manifest, members, signature, time, lines, summaries, facts, differing };
}
