// Parties and their keys: who may sign an event (SPEC.md sections 6 and 14).
import { demand, same, unique } from './bytes.js';
import { rawKey } from './checkpoint.js';
import { movesCustody, movesTitle, sellsOutside } from './custody.js';
import { signatureHolds } from './ed25519.js';
import { keyId, parseEvent, partyId } from './format.js';

const REGISTER = 1, RECEIVE = 2, HAND_OVER = 4, PASS_TITLE = 8, TRANSFORM = 16, ATTEST = 32, SIGNING = 127;
export const ADMINISTER = 64, DAY = 86400000;

const dealerScopes = {
  key_add: ADMINISTER, key_revoke: ADMINISTER, item_register: REGISTER, item_void: REGISTER, correct: REGISTER,
  transform: TRANSFORM, reweigh: TRANSFORM, accept: RECEIVE, decline: RECEIVE, reclaim: RECEIVE, reenter: REGISTER | RECEIVE,
  share: PASS_TITLE, border_cross: HAND_OVER, incident: HAND_OVER, attest: ATTEST, attest_withdraw: ATTEST, dispute: ATTEST, ruling: ATTEST,
  amend: REGISTER, specify: REGISTER, downgrade: REGISTER, attest_review: ATTEST, accredit_revoke: ADMINISTER,
};
const associationEvents = [
  'party_admit', 'party_sponsor', 'party_suspend', 'policy_propose', 'policy_approve', 'hold', 'hold_release',
  'attest_withdraw', 'dispute', 'ruling', 'members_propose', 'proposal_withdraw', 'node_endpoint', 'vote', 'party_recover',
  'accredit', 'accredit_revoke', 'recall', 'dismiss',
];
const version3Events = ['specify', 'downgrade', 'repair', 'attest_review', 'accredit', 'accredit_revoke', 'recall', 'dismiss'];

export function foundingState(ledger, genesis) {
  const state = {
    ledger, genesis, parties: new Map(), keys: new Map(), items: new Map(), events: new Map(),
    policy: { origin: genesis.name, quorum: genesis.quorum, nodes: genesis.nodes }, proposals: new Map(), adopted: null,
    since: 0, council: null, // the entry that brought the policy into force, and the governance of rules version 2
  };
  for (const { name, country, governance_keys: keys } of genesis.associations) {
    const id = partyId(keys[0]);
    state.parties.set(id, { association: name, country, lastIndex: 0 });
    for (const key of keys) addKey(state, key, id, ADMINISTER);
  }
  for (const key of genesis.nodes.flatMap(keysOfNode)) addKey(state, key);
  return state;
}

/** A key without a party signs no event, and is only kept from being used again. */
export function addKey(state, key, party, scopes) {
  demand(!state.keys.has(keyId(key)), 'rules', 'it adds a key that is in use');
  state.keys.set(keyId(key), { party, scopes });
}

export const liveKeys = (state, party) => [...state.keys.values()].filter(key => key.party === party && !key.revoked);

/** Revokes the chosen keys of a party, and notes that an entry changed its record. */
export function revokeKeys(state, party, index, chosen) {
  for (const key of liveKeys(state, party)) key.revoked = chosen(key);
  state.parties.get(party).lastIndex = index;
}

/** An association's recovery key is its one key without a scope. */
export function setRecoveryKey(state, association, index, key) {
  revokeKeys(state, association, index, ({ scopes }) => scopes === 0);
  addKey(state, key, association, 0);
}

function countersigners({ type, body }) {
  if (type === 'accredit') return [body.party, body.second];
  if (body.succession) return [body.succession.successor, body.succession.agreed && body.party];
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
  if (signer !== party) return { correct: RECEIVE, share: PASS_TITLE, party_recover: ADMINISTER, accredit: ADMINISTER }[type];
  if (type === 'repair') return body.hand_back ? HAND_OVER : RECEIVE;
  if (type === 'release') return HAND_OVER | (sellsOutside(body) && PASS_TITLE);
  const offer = { offer: body, withdraw: state.events.get(body.offer)?.body }[type];
  return offer ? (movesCustody(offer) && HAND_OVER) | (movesTitle(offer) && PASS_TITLE) : dealerScopes[type];
}

export const keysOfNode = node => node ? [node.log_key, node.cosigner_key, node.statement_key] : [];

function maySign(state, event, { party, scopes }) {
  if (event.type === 'governance_keys') return state.parties.get(party).association && scopes === 0;
  if (event.type === 'party_object') return scopes & SIGNING;
  const needed = scopesNeeded(state, event, party);
  return needed && (scopes & needed) === needed;
}

export function introducedKeys({ type, body }) {
  const { governance_key, recovery_key } = body.add_association ?? {};
  const added = type === 'governance_keys' ? body.add : body.key;
  return [added, body.recovery_key, governance_key, recovery_key, ...keysOfNode(body.node ?? body.add_node)].filter(Boolean);
}

/** Gives the event of an entry or a vote, if its signatures hold for this ledger and time. */
export async function signedEvent(state, entry) {
  const event = parseEvent(entry);
  demand(event.signers.length === entry.signatures.length, 'signer', 'a signature is missing');
  for (const [i, key] of event.signers.entries()) {
    demand(await signatureHolds(rawKey(key), event.signed, entry.signatures[i]), 'changed', 'its signature does not hold');
  }
  demand(event.ledger_id === state.ledger, 'trust', 'it is signed for another ledger');
  demand(!state.events.has(event.id) && entry.time <= event.not_after_ms, 'rules', 'it was recorded twice or too late');
  return event;
}

/** Notes in the event the `actingKey` of its party. */
export function demandSigners(state, event) {
  demand(state.council?.version >= 3 || !version3Events.includes(event.type), 'missing', 'it needs rules that are not in force');
  const introduced = introducedKeys(event);
  demand(introduced.every(key => !state.keys.has(keyId(key))), 'rules', 'it adds a key that is in use');
  demand(introduced.every(key => event.signers.includes(key)), 'signer', 'a key that it introduces has not signed');
  const keys = event.signers.filter(key => !introduced.includes(key)).map(key => state.keys.get(keyId(key)));
  demand(keys.every(key => key && !key.revoked), 'signer', 'it is signed by an unknown or revoked key');
  const parties = unique([event.party, ...countersigners(event)].filter(Boolean));
  demand(same(keys.map(key => key.party).sort(), parties.sort()), 'signer', 'it is not signed by the parties that must sign it');
  demand(keys.every(key => maySign(state, event, key)), 'signer', 'its key has no right to sign it');
  event.actingKey = keys.find(key => key.party === event.party);
}

const noticeOpen = ({ notice }, time) => notice && time <= notice.due + 30 * DAY;

function changeMembership(state, { body, index }) {
  state.parties.get(body.party).lastIndex = index;
}

/** What events do to parties and keys, by type. */
export const partyEffects = {
  party_admit(state, { body, party, index }) {
    const id = partyId(body.key);
    addKey(state, body.key, id, body.scopes);
    addKey(state, body.recovery_key, id, ADMINISTER);
    state.parties.set(id, { role: body.role, country: body.country, admittedBy: state.parties.get(party).association, lastIndex: index });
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
  party_recover(state, { body, party: association, index, time }) {
    const party = state.parties.get(body.party), names = [association, body.key, body.recovery_key, body.succession?.successor].join();
    demand(!party.association, 'rules', 'it replaces the keys of an association');
    const served = party.notice?.names === names && time >= party.notice.due && noticeOpen(party, time);
    demand(!body.complete || body.succession?.agreed || served, 'rules', 'it replaces keys without due notice');
    Object.assign(party, { lastIndex: index, notice: body.complete ? null : { names, due: time + 14 * DAY } });
    if (!body.complete) return;
    revokeKeys(state, body.party, index, () => true);
    addKey(state, body.key, body.party, SIGNING);
    addKey(state, body.recovery_key, body.party, ADMINISTER);
  },
  accredit(state, { body, party, index }) {
    const associations = [party, body.second].filter(Boolean).map(id => state.parties.get(id).association);
    const accreditation = { issuer: { party: body.party, name: body.name, associations }, kinds: body.kinds.map(({ kind }) => kind) };
    Object.assign(state.parties.get(body.party), { lastIndex: index, accreditation });
  },
  accredit_revoke(state, { body, party, index }) {
    demand(party === body.party && !body.for_cause || state.parties.get(party).association, 'rules', 'its signer may not revoke this');
    Object.assign(state.parties.get(body.party), { lastIndex: index, accreditation: null });
  },
  party_object(state, { body, party: by, index, time }) {
    const party = state.parties.get(body.party);
    demand(noticeOpen(party, time) && (by === body.party || state.parties.get(by).association), 'rules', 'its signer has nothing to object to');
    Object.assign(party, { lastIndex: index, notice: null });
  },
};
