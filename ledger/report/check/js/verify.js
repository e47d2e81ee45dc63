// Verifies a bundle (SPEC.md section 13). README.md says which rules are left to the associations' signatures.
import { Refusal, demand, hex, same, signingBytes, unique, utf8 } from './bytes.js';
import { cosignerKey, demandFinal, filled, notePolicy, parseNote, placeOfLine, rawKey, samePolicy } from './checkpoint.js';
import { applyToItems, itemsOf } from './custody.js';
import { signatureHolds } from './ed25519.js';
import { GENESIS, GOVERNANCE, HANDOVER, parseBundle, parseEvent, parseStatement } from './format.js';
import { consistent, included } from './merkle.js';
import { demandSigners, foundingState, partiesOf, partyEffects } from './parties.js';
import { sha256 } from './sha2.js';

const ascending = values => values.every((value, i) => i === 0 || values[i - 1] < value);

/** `trust` has either the id of a `ledger` or a parsed `policy` file. Gives the state that the bundle proves, or throws. */
export async function verifyBundle(bytes, trust) {
  const bundle = parseBundle(bytes), note = parseNote(bundle.note);
  demandIncluded(bundle, note);
  const state = { ...readGenesis(bundle.entries[0], trust), note, policiesBefore: [], needed: new Set([0]) };
  const handovers = bundle.entries.filter(entry => entry.kind === HANDOVER);
  demand(handovers.length === bundle.handovers.length, 'missing', 'a change of policy or its proof is missing');
  for (const entry of bundle.entries.slice(1)) {
    try {
      await (entry.kind === HANDOVER ? handOver(state, entry, bundle.handovers.shift()) : replay(state, entry));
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
  demand(genesis.format === 'custody-genesis/v1' && genesis.rules_version === 1, 'form', 'the ledger has newer rules than this page');
  demand(entry.time === genesis.created_ms && !entry.links.length && /^0+$/.test(entry.prev), 'form', 'the first entry is malformed');
  return { ...foundingState(ledger, genesis), name: genesis.name };
}

async function replay(state, entry) {
  const event = parseEvent(entry);
  demand(event.signers.length === entry.signatures.length, 'signer', 'a signature is missing');
  for (const [i, key] of event.signers.entries()) {
    demand(await signatureHolds(rawKey(key), event.signed, entry.signatures[i]), 'changed', 'its signature does not hold');
  }
  demand(event.ledger_id === state.ledger, 'trust', 'it is signed for another ledger');
  demand(event.type.startsWith('policy_') === (entry.kind === GOVERNANCE), 'form', 'it is of the wrong kind');
  demand(!state.events.has(event.id) && entry.time <= event.not_after_ms, 'rules', 'it was recorded twice or too late');
  const links = [
    ...partiesOf(event).map(id => state.parties.get(id)?.lastIndex),
    ...itemsOf(event).map(({ item }) => state.items.get(item)?.events.at(-1).index),
  ];
  demand(same(links, entry.links), 'missing', 'it builds on an entry that was left out');
  demandSigners(state, event);
  partyEffects[event.type]?.(state, event);
  applyToItems(state, event);
  state.events.set(event.id, event);
}

async function handOver(state, entry, proof) {
  const { adopted } = state, note = parseNote(entry.content), before = notePolicy(state.name, state.policy);
  demand(adopted, 'missing', 'a proposal or an approval was left out');
  const signers = await demandFinal(note, before);
  demand(unique(signers).length === note.lines.length && !entry.links.length, 'form', 'it has lines or links that do not belong');
  demand(note.size > adopted.index && note.size <= entry.index, 'rules', 'its checkpoint does not cover the new policy');
  demand(consistent(note, state.note, proof), 'changed', 'its checkpoint is of another history');
  for (const index of [entry.index, ...adopted.approvals.values()]) state.needed.add(index);
  state.policiesBefore.push(before);
  state.policy = adopted.policy;
  state.adopted = null;
}

async function demandTrusted(state, trust) {
  const policy = notePolicy(state.name, state.policy);
  const places = state.note.lines.map(line => placeOfLine(line, policy.keys));
  demand(ascending([-1, ...places]), 'quorum', "the checkpoint has a stranger's signature, or one twice or out of order");
  const signers = await demandFinal(state.note, policy);
  state.confirmedBy = state.policy.nodes.filter(node => filled(cosignerKey(node), signers)).map(node => node.association);
  if (trust.policy && ![policy, ...state.policiesBefore].some(known => samePolicy(known, trust.policy))) {
    await demandFinal(state.note, trust.policy);
    state.readersQuorum = trust.policy.quorum;
  }
}

function demandLineage({ subjects, needed }, entries) {
  demand(subjects.every(Boolean), 'missing', 'no entry makes the item that the file is about');
  for (const item of subjects) needed.add(item.events.at(-1).index);
  for (const entry of [...entries].reverse()) {
    demand(needed.has(entry.index), 'form', `entry ${entry.index} has nothing to do with the items`);
    for (const link of entry.links) needed.add(link);
  }
}

async function demandStatementSigned({ policy, readersQuorum }, { payload, signatures }) {
  const nodes = signatures.map(({ node }) => policy.nodes[node]), signed = signingBytes('statement.v1', payload);
  demand(nodes.every(Boolean) && ascending(signatures.map(({ node }) => node)), 'quorum', "a statement has a stranger's signature");
  for (const [i, node] of nodes.entries()) {
    const holds = await signatureHolds(rawKey(node.statement_key), signed, signatures[i].bytes);
    demand(holds, 'changed', `the statement is not what ${node.association} signed`);
  }
  const enough = nodes.length >= policy.quorum && (!readersQuorum || filled(readersQuorum, nodes.map(cosignerKey)));
  demand(enough, 'quorum', 'too few associations signed the statement');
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
