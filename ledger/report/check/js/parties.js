// Parties, their keys and the policy: who may sign an event (SPEC.md sections 6 and 14).
import { demand, hex, same, u32, unhex, unique } from './bytes.js';
import { movesCustody, movesTitle, sellsOutside } from './custody.js';
import { keyId, partyId } from './format.js';
import { sha256 } from './sha2.js';

const REGISTER = 1, RECEIVE = 2, HAND_OVER = 4, PASS_TITLE = 8, TRANSFORM = 16, ATTEST = 32, ADMINISTER = 64;

const dealerScopes = {
  key_add: ADMINISTER, key_revoke: ADMINISTER, item_register: REGISTER, item_void: REGISTER, correct: REGISTER,
  transform: TRANSFORM, reweigh: TRANSFORM, accept: RECEIVE, decline: RECEIVE, reclaim: RECEIVE, reenter: REGISTER | RECEIVE,
  share: PASS_TITLE, border_cross: HAND_OVER, incident: HAND_OVER, attest: ATTEST, attest_withdraw: ATTEST, dispute: ATTEST, ruling: ATTEST,
};
const associationEvents = [
  'party_admit', 'party_sponsor', 'party_suspend', 'policy_propose', 'policy_approve', 'hold', 'hold_release',
  'attest_withdraw', 'dispute', 'ruling', 'key_add', 'key_revoke',
];

export function foundingState(ledger, genesis) {
  const state = {
    ledger, parties: new Map(), keys: new Map(), items: new Map(), events: new Map(),
    policy: { quorum: genesis.quorum, nodes: genesis.nodes }, proposals: new Map(), adopted: null,
  };
  for (const { name, country, governance_keys: keys } of genesis.associations) {
    const id = partyId(keys[0]);
    state.parties.set(id, { association: name, country, lastIndex: 0 });
    for (const key of keys) addKey(state, key, id, ADMINISTER);
  }
  return state;
}

function addKey(state, key, party, scopes) {
  demand(!state.keys.has(keyId(key)), 'rules', 'it adds a key that is in use');
  state.keys.set(keyId(key), { party, scopes });
}

function countersigners({ body }) {
  return [body.association, ...body.owners?.map(owner => owner.party) ?? [], ...body.leaving ?? [], body.holder, body.second];
}

/** The parties that an event names, in the order of its entry's links. */
export function partiesOf(event) {
  const { party, to, agent, from, attestor } = event.type === 'border_cross' ? {} : event.body;
  return unique([event.party, party, to, agent, from, attestor, ...countersigners(event)].filter(Boolean));
}

/** Gives nothing if such a party may not sign the event at all. */
function scopesNeeded(state, { type, body, party }, signer) {
  if (state.parties.get(signer).association) return (signer !== party || associationEvents.includes(type)) && ADMINISTER;
  if (signer !== party) return { correct: RECEIVE, share: PASS_TITLE }[type];
  if (type === 'release') return HAND_OVER | (sellsOutside(body) && PASS_TITLE);
  const offer = { offer: body, withdraw: state.events.get(body.offer)?.body }[type];
  return offer ? (movesCustody(offer) && HAND_OVER) | (movesTitle(offer) && PASS_TITLE) : dealerScopes[type];
}

const keysOfNode = node => node ? [node.log_key, node.cosigner_key, node.statement_key] : [];

export function demandSigners(state, event) {
  const introduced = [event.body.key, event.body.recovery_key, ...keysOfNode(event.body.node)].filter(Boolean);
  demand(introduced.every(key => event.signers.includes(key)), 'signer', 'a key that it introduces has not signed');
  const keys = event.signers.filter(key => !introduced.includes(key)).map(key => state.keys.get(keyId(key)));
  demand(keys.every(key => key && !key.revoked), 'signer', 'it is signed by an unknown or revoked key');
  const parties = unique([event.party, ...countersigners(event)].filter(Boolean));
  demand(same(keys.map(key => key.party).sort(), parties.sort()), 'signer', 'it is not signed by the parties that must sign it');
  for (const key of keys) {
    const needed = scopesNeeded(state, event, key.party);
    demand(needed && (key.scopes & needed) === needed, 'signer', 'its key has no right to sign it');
  }
}

const policyId = ({ quorum, nodes }) => hex(sha256('custody/policy/v1\n', u32(quorum), ...nodes.flatMap(keysOfNode).map(unhex)));

function nodeOf(state, party) {
  const node = state.policy.nodes.find(node => node.association === state.parties.get(party).association);
  demand(node && !state.adopted, 'rules', 'this association cannot change the policy now');
  return node;
}

function approve(state, event, id) {
  const proposal = state.proposals.get(id), node = nodeOf(state, event.party);
  demand(proposal && !proposal.approvals.has(node.id), 'missing', 'it approves a proposal that is not open');
  proposal.approvals.set(node.id, event.index);
  if (proposal.approvals.size < state.policy.quorum) return;
  state.adopted = { ...proposal, index: event.index };
  state.proposals.clear();
}

function changeMembership(state, { body, index }) {
  state.parties.get(body.party).lastIndex = index;
}

/** What events do to parties, keys and the policy, by type. */
export const partyEffects = {
  party_admit(state, { body, index }) {
    const id = partyId(body.key);
    addKey(state, body.key, id, body.scopes);
    addKey(state, body.recovery_key, id, ADMINISTER);
    state.parties.set(id, { role: body.role, country: body.country, lastIndex: index });
  },
  party_sponsor: changeMembership,
  party_suspend: changeMembership,
  key_add(state, { body, party, index }) {
    addKey(state, body.key, party, body.scopes);
    state.parties.get(party).lastIndex = index;
  },
  key_revoke(state, { body, party, index }) {
    const key = state.keys.get(body.key_id);
    demand(key?.party === party && !key.revoked, 'rules', 'it revokes a key that the party does not have');
    key.revoked = true;
    state.parties.get(party).lastIndex = index;
  },
  policy_propose(state, event) {
    const { base, quorum, node: keys } = event.body, own = nodeOf(state, event.party);
    const nodes = state.policy.nodes.map(node => node === own ? { ...node, ...keys } : node);
    demand(base === policyId(state.policy), 'missing', 'it builds on a policy that is not in force');
    demand(2 * quorum > nodes.length && quorum <= nodes.length, 'rules', 'it proposes an impossible quorum');
    demand(!keys || keys.node_id === own.id, 'rules', "it proposes keys for another association's node");
    for (const [id, open] of state.proposals) if (open.by === event.party) state.proposals.delete(id);
    state.proposals.set(event.id, { by: event.party, policy: { quorum, nodes }, approvals: new Map() });
    approve(state, event, event.id);
  },
  policy_approve: (state, event) => approve(state, event, event.body.proposal),
};
