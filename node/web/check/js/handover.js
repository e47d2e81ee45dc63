// Entries without an event: handovers, activations and recoveries (SPEC.md sections 18.2, 18.3 and 18.5).
import { Refusal, demand, same, unhex, unique } from './bytes.js';
import { cosignerKey, demandFinal, filled, notePolicy, parseNote } from './checkpoint.js';
import { keyId, parseResolution, partyId } from './format.js';
import { demandSound, demandVoter, enact, endProposals, majority, nextPolicy } from './members.js';
import { consistent } from './merkle.js';
import { addKey, demandSigners, keysOfNode, setRecoveryKey, signedEvent } from './parties.js';
import { isSelfKept } from './selfkept.js';

export const NEWEST_RULES = 5;

/** What an entry of governance links to under version 2, so that none can be left out. */
export const governanceLinks = ({ council, since }) => [council?.last ?? 0, since];

/** `note` is what earlier nodes signed, and `head` continues it. */
function bringIntoForce(state, { index }, policy, note, head) {
  demand(consistent(head, state.note, state.handoverProofs.shift()), 'changed', 'its checkpoint is of another history');
  state.handovers.push({ before: notePolicy(state.policy), note });
  for (const key of policy.nodes.flatMap(keysOfNode)) if (!state.keys.has(keyId(key))) addKey(state, key);
  Object.assign(state, { policy, since: index, adopted: null });
}

export async function handOver(state, entry) {
  const { adopted, council } = state, note = parseNote(entry.content);
  demand(adopted, 'missing', 'a proposal or an approval was left out');
  const signers = await demandFinal(note, notePolicy(state.policy)), next = adopted.policy ?? nextPolicy(state.policy, adopted.actions);
  if (council) {
    const joining = adopted.actions.add_node;
    signers.push(...await demandFinal(note, notePolicy(next)));
    demand(!joining || filled(cosignerKey(joining), signers), 'quorum', 'the new node has not signed its checkpoint');
    enact(state, entry.index, next);
  } else {
    for (const index of [entry.index, ...adopted.approvals.values()]) state.needed.add(index);
  }
  demand(unique(signers.map(key => key.text)).length === note.lines.length && !entry.links.length, 'form', 'it has lines or links that do not belong');
  demand(note.size > adopted.index && note.size <= entry.index, 'rules', 'its checkpoint does not cover the new policy');
  bringIntoForce(state, entry, next, note, note);
}

function resolutionOf(state, entry, kind) {
  const resolution = parseResolution(entry);
  demand(same(['activate', 'recover', 'set_aside'].filter(name => resolution[name]), [kind]), 'form', 'it is of the wrong kind');
  demand(same(entry.links, governanceLinks(state)), 'missing', 'it builds on an entry that was left out');
  return resolution;
}

async function countVotes(state, { id, votes, activate }, needed) {
  const voters = new Set();
  for (const signed of votes) {
    const vote = await signedEvent(state, signed), { motion, recovery_key } = vote.body;
    demand(vote.type === 'vote' && motion === id && !vote.group && !recovery_key === !activate, 'rules', 'a vote is not for this motion');
    demandSigners(state, vote);
    voters.add(demandVoter(state, vote));
    if (activate) setRecoveryKey(state, vote.party, vote.index, recovery_key);
  }
  demand(voters.size === votes.length && voters.size >= needed, 'quorum', 'too few associations voted for it, or one twice');
}

export async function activateRules(state, entry) {
  const resolution = resolutionOf(state, entry, 'activate'), { version, release } = resolution.activate, { council } = state;
  demand(version === (council?.version ?? 1) + 1, 'rules', 'these rules cannot come into force here');
  if (!council) return activateVersion2(state, entry, resolution);
  const adopted = council.nextRules?.version === version && council.nextRules.release === release;
  const needsNoProposal = version >= 5 && isSelfKept(state.name) && state.policy.associations.length === 1;
  demand((adopted || needsNoProposal) && !resolution.votes.length, 'rules', 'these rules cannot come into force here');
  if (version > NEWEST_RULES) {
    throw new Refusal('unable', `the ledger follows rules version ${version} from here; use the page of release ${release} or later`);
  }
  endProposals(state, open => open.actions.rules);
  state.council = { version, last: entry.index };
}

async function activateVersion2(state, entry, resolution) {
  demand(!state.adopted, 'rules', 'these rules cannot come into force here');
  completePolicy(state);
  await countVotes(state, resolution, state.policy.quorum);
  state.proposals.clear();
  state.council = { version: 2, last: entry.index };
}

/** A genesis of the second format counts as the activation of its rules. */
export function activateAtGenesis(state) {
  completePolicy(state);
  for (const { governance_keys: [first], recovery_key } of state.genesis.associations) setRecoveryKey(state, partyId(first), 0, recovery_key);
  state.council = { version: state.genesis.rules_version, last: 0 };
}

/** Adds the associations and endpoints of the genesis to the policy. */
function completePolicy(state) {
  const associations = state.genesis.associations.map(({ name, governance_keys: [first] }) => ({ name, id: partyId(first) }));
  // A genesis has the fields of an endpoint in the node itself.
  state.policy = { ...state.policy, associations, nodes: state.policy.nodes.map(node => ({ ...node, endpoint: node })) };
}

export async function recover(state, entry) {
  const resolution = resolutionOf(state, entry, 'recover'), record = resolution.recover, { policy } = state;
  const follows = state.council && record.cluster === state.recoveries.length + 2 && record.size === entry.index && entry.time >= record.at_ms;
  demand(follows, 'rules', 'it does not continue this ledger');
  const kept = parseNote(unhex(record.kept_note)), head = { size: record.size, root: unhex(record.root) };
  demand(consistent(kept, head, record.kept_proof.map(unhex)), 'changed', 'its checkpoint is of another history');
  await demandFinal(kept, kept.size > state.since ? notePolicy(policy) : state.handovers.at(-1).before);
  const lost = record.lost_note && parseNote(unhex(record.lost_note));
  demand(!lost || lost.origin === policy.origin && lost.size > record.size, 'rules', 'what it calls lost is no later checkpoint');
  const identity = node => [node.id, node.association, ...keysOfNode(node)];
  const renewed = record.nodes.filter(node => !policy.nodes.some(old => same(identity(old), identity(node))));
  for (const key of renewed.flatMap(keysOfNode)) addKey(state, key);
  await countVotes(state, resolution, majority(policy.nodes));
  const origin = lost ? `${state.name}/${record.cluster}` : policy.origin;
  bringIntoForce(state, entry, demandSound({ ...policy, origin, nodes: record.nodes, quorum: record.quorum }), kept, head);
  state.proposals.clear();
  state.council.last = entry.index;
  state.recoveries.push({ time: entry.time, lost: lost ? lost.size - record.size : 0 });
}
