// Verifies a bundle (SPEC.md section 13). README.md says which rules are left to the associations' signatures.
import { Refusal, demand, hex, same, signingBytes, utf8 } from './bytes.js';
import { cosignerKey, demandCosigned, demandFinal, filled, isOutside, keysOfGroup, notePolicy, parseNote, placeOfLine, rawKey, samePolicy, splitPolicy } from './checkpoint.js';
import { applyToItems, itemsOf } from './custody.js';
import { signatureHolds } from './ed25519.js';
import { ACTIVATION, EVENT, GENESIS, GOVERNANCE, HANDOVER, RECOVERY, parseBundle, parseLists, parseStatement } from './format.js';
import { NEWEST_RULES, activateAtGenesis, activateRules, governanceLinks, handOver, recover } from './handover.js';
import { dropExpired, memberEffects } from './members.js';
import { included } from './merkle.js';
import { demandSigners, foundingState, partiesOf, partyEffects, signedEvent } from './parties.js';
import { policyEffects } from './policy.js';
import { sha256 } from './sha2.js';
import { needsSummary } from './version4.js';

const ascending = values => values.every((value, i) => i === 0 || values[i - 1] < value);

/** `trust` has either the id of a `ledger` or a parsed `policy` file. Gives the state that the bundle proves, or throws. */
export async function verifyBundle(bytes, trust) {
  const bundle = parseBundle(bytes), note = parseNote(bundle.note);
  demandIncluded(bundle, note);
  const state = { ...readGenesis(bundle.entries[0], trust), note, handoverProofs: bundle.handovers, handovers: [], recoveries: [], needed: new Set([0]) };
  const handovers = bundle.entries.filter(entry => entry.kind === HANDOVER || entry.kind === RECOVERY);
  demand(handovers.length === bundle.handovers.length, 'missing', 'a change of policy or its proof is missing');
  for (const entry of bundle.entries.slice(1)) {
    try {
      await replayEntry(state, entry);
    } catch (error) {
      throw new Refusal(error.kind ?? 'form', `entry ${entry.index}: ${error.message}`);
    }
  }
  await demandTrusted(state, trust);
  state.subjects = bundle.subjects.map(id => state.items.get(id));
  demandLineage(state, bundle.entries);
  demand([0, bundle.subjects.length].includes(bundle.statements.length), 'missing', 'an item lacks its statement');
  for (const [i, statement] of bundle.statements.entries()) {
    await demandStatementSigned(state, statement);
    readStatement(state, state.subjects[i], parseStatement(statement.payload), bundle.entries.at(-1));
  }
  return state;
}

/** Gives each subject of a verified bundle the `list` that a file has for it, or throws and gives none (SPEC.md section 21.2). */
export async function verifyLists(bytes, state) {
  const { ledger, note, subjects } = state, verified = [];
  for (const list of parseLists(bytes)) {
    const item = subjects.find(({ id }) => id === list.item);
    if (!item) continue;
    demand(list.ledger === ledger, 'trust', 'it is of another ledger');
    demand(list.cutOff === item.events.at(-1).index && list.size >= note.size, 'missing', 'it was made at another time than the proof');
    demand(list.size > note.size || same(list.root, note.root), 'changed', 'it is about other entries than the proof');
    await demandStatementSigned(state, list, 'advisories.v1');
    verified.push([item, list]);
  }
  for (const [item, list] of verified) item.list = list;
  return verified.length;
}

function demandIncluded({ subjects, entries }, note) {
  for (const [i, entry] of entries.entries()) {
    const where = `entry ${i + 1} of ${entries.length} in the file`;
    demand(included(entry.bytes, entry.index, entry.proof, note), 'changed', `${where} is not what the associations signed`);
    demand(i === 0 || entry.kind !== GENESIS && entry.time >= entries[i - 1].time, 'form', `${where} is out of order`);
  }
  demand(ascending(subjects) && ascending(entries.map(entry => entry.index)), 'form', 'items or entries are out of order');
}

function readGenesis(entry, trust) {
  demand(entry?.kind === GENESIS && entry.index === 0, 'missing', "the ledger's first entry is missing");
  const ledger = hex(sha256(entry.content));
  demand(trust.policy || ledger === trust.ledger, 'trust', `it belongs to another ledger, whose id begins with ${ledger.slice(0, 12)}`);
  const genesis = JSON.parse(utf8(entry.content));
  const confidential = genesis.format === 'custody-genesis/v3';
  const activated = confidential || genesis.format === 'custody-genesis/v2', version = genesis.rules_version;
  const known = activated ? version >= (confidential ? 4 : 3) && version <= NEWEST_RULES : genesis.format === 'custody-genesis/v1' && version === 1;
  demand(known, 'form', 'the ledger has newer rules than this page');
  demand(genesis.associations.every(({ recovery_key }) => Boolean(recovery_key) === activated), 'form', 'the first entry is malformed');
  demand(entry.time === genesis.created_ms && !entry.links.length && /^0+$/.test(entry.prev), 'form', 'the first entry is malformed');
  const state = { ...foundingState(ledger, genesis), name: genesis.name, confidential };
  if (activated) activateAtGenesis(state);
  return state;
}

async function replayEntry(state, entry) {
  const step = { [EVENT]: replay, [GOVERNANCE]: replay, [HANDOVER]: handOver, [ACTIVATION]: activateRules, [RECOVERY]: recover }[entry.kind];
  demand(step, 'form', 'it is of an unknown kind');
  if (state.council) dropExpired(state, entry.time);
  await step(state, entry);
  if (state.council && entry.kind !== EVENT) state.needed.add(entry.index);
}

async function replay(state, entry) {
  const event = await signedEvent(state, entry), { type } = event, { council } = state, governs = type in memberEffects;
  demand(governs === (entry.kind === GOVERNANCE) && type !== 'vote', 'form', 'it is of the wrong kind');
  const isNew = governs && !(type in policyEffects) || type === 'party_recover' || type === 'party_object';
  demand(council || !isNew, 'missing', 'it needs rules that are not in force');
  const isVersion4 = needsSummary(event) || event.body.never_left || event.body.confidential;
  demand(council?.version >= 4 || !isVersion4, 'missing', 'it needs rules that are not in force');
  demand(council?.version >= 5 || !event.body.revision, 'missing', 'it needs rules that are not in force');
  const links = [
    ...partiesOf(event).map(id => state.parties.get(id)?.lastIndex),
    ...itemsOf(event).map(({ item }) => state.items.get(item)?.events.at(-1).index),
    ...governs && council ? governanceLinks(state) : [],
  ];
  demand(same(links, entry.links), 'missing', 'it builds on an entry that was left out');
  demandSigners(state, event);
  (partyEffects[type] ?? (council ? memberEffects : policyEffects)[type])?.(state, event);
  if (governs && council) council.last = entry.index;
  applyToItems(state, event);
  state.events.set(event.id, event);
}

async function demandTrusted(state, trust) {
  const policy = notePolicy(state.policy), lines = [...state.note.lines];
  while (state.council && lines.length && isOutside(lines.at(-1), policy)) lines.pop();
  const places = lines.map(line => placeOfLine(line, policy.keys));
  demand(ascending([-1, ...places]), 'quorum', "the checkpoint has a stranger's signature, or one twice or out of order");
  const signers = await demandFinal(state.note, policy);
  state.confirmedBy = state.policy.nodes.filter(node => filled(cosignerKey(node), signers)).map(node => node.association);
  if (!trust.policy) return;
  const { own, outside } = splitPolicy(trust.policy);
  state.demandsWitness = Boolean(outside) && !filled(outside, state.policy.nodes.map(cosignerKey));
  if (!samePolicy(policy, own) && !await leadsOn(state, own)) {
    await demandFinal(state.note, own);
    state.readersQuorum = trust.policy.quorum;
  }
  if (!outside) return;
  const lacking = 'a witness that the policy file demands has not signed the checkpoint';
  const cosigners = await demandCosigned(state.note, { ...own, quorum: outside }, lacking, 'unwitnessed');
  if (state.demandsWitness) state.witnesses = keysOfGroup(outside).filter(key => filled(key, cosigners)).map(key => key.name);
}

/** An earlier policy leads on only if its keys signed for this tree: a forger's recovery can name any keys. */
async function leadsOn({ handovers }, file) {
  let signed = false;
  for (const { before, note } of handovers) {
    signed = signed || await demandFinal(note, file).catch(() => false);
    if (signed && samePolicy(before, file)) return true;
  }
  return false;
}

function demandLineage({ subjects, needed, items }, entries) {
  demand(subjects.every(Boolean), 'missing', 'no entry makes the item that the file is about');
  for (const item of subjects) {
    item.isSubject = true;
    needed.add(item.events.at(-1).index);
  }
  for (const item of items.values()) item.isPartial = !item.isSubject;
  for (const entry of [...entries].reverse()) {
    demand(needed.has(entry.index), 'form', `entry ${entry.index} has nothing to do with the items`);
    for (const link of entry.links) needed.add(link);
  }
}

/** Returns the associations that signed. */
export async function demandStatementSigned({ policy, readersQuorum }, { payload, signatures }, type = 'statement.v1') {
  const nodes = signatures.map(({ node }) => policy.nodes[node]), signed = signingBytes(type, payload);
  demand(nodes.every(Boolean) && ascending(signatures.map(({ node }) => node)), 'quorum', "a statement has a stranger's signature");
  for (const [i, node] of nodes.entries()) {
    const holds = await signatureHolds(rawKey(node.statement_key), signed, signatures[i].bytes);
    demand(holds, 'changed', `the statement is not what ${node.association} signed`);
  }
  const enough = nodes.length >= policy.quorum && (!readersQuorum || filled(readersQuorum, nodes.map(cosignerKey)));
  demand(enough, 'quorum', 'too few associations signed the statement');
  return nodes.map(node => node.association);
}

const CONTESTED = 1, LOST = 2, STOLEN = 4, DISPUTED = 16, HELD = 32;

function readStatement({ ledger, note }, item, stated, lastEntry) {
  const fits = stated.ledger === ledger && stated.item === item.id && stated.size === note.size && same(stated.root, note.root);
  const timely = lastEntry.index === note.size - 1 ? stated.time === lastEntry.time : stated.time >= lastEntry.time;
  demand(fits && timely, 'changed', 'the statement is about another item, checkpoint or time');
  demand(stated.lastIndex === item.events.at(-1).index, 'missing', 'the last entries on the item were left out');
  const flags = (item.lost && LOST) | (item.stolen && STOLEN) | (item.disputes.size && DISPUTED) | (item.holds.size && HELD);
  const agrees = ['status', 'holder', 'last'].every(field => stated[field] === item[field]) && same(stated.owners, item.owners) &&
    stated.within === (item.within?.id ?? '00'.repeat(20)) && (stated.flags & (LOST | STOLEN | DISPUTED | HELD)) === flags;
  demand(agrees, 'rules', 'the statement contradicts the entries');
  item.statedAt = stated.time;
  item.contested = Boolean(stated.flags & CONTESTED);
}
