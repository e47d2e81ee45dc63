// Proposals and an association's own events from rules version 2 on (SPEC.md sections 18.1, 18.3 and 18.4).
import { concat, demand, hex, u32, unhex } from './bytes.js';
import { keyId, partyId } from './format.js';
import { ADMINISTER, DAY, addKey, introducedKeys, keysOfNode, liveKeys, revokeKeys, setRecoveryKey } from './parties.js';
import { sha256 } from './sha2.js';

export const majority = nodes => Math.floor(nodes.length / 2) + 1;
const memberNamed = (policy, name) => policy.associations.find(member => member.name === name);

function votingNode({ associations, nodes }, party) {
  return nodes.find(node => node.association === associations.find(member => member.id === party)?.name);
}

export function demandVoter({ policy }, { party }) {
  const node = votingNode(policy, party);
  demand(node, 'signer', 'its association has no vote');
  return node;
}

function tableId({ origin, quorum, associations, nodes }) {
  const row = (...cells) => concat(...cells.flatMap(cell => [u32(concat(cell).length), cell]));
  const nodeRow = ({ id, association, endpoint: at, ...keys }) =>
    row(id, association, [1], at.peer_address, at.client_address, unhex(at.tls_key_sha256), ...keysOfNode(keys).map(unhex));
  const members = associations.map(({ name, id }) => row(name, unhex(id)));
  return hex(sha256('custody/members/v1\n', row(origin, u32(quorum), row(...members), row(...nodes.map(nodeRow)), [])));
}

/** What is removed or changed is there, and what is added is not. */
function namesFit(policy, { add_association, remove_association, add_node, remove_node, node }) {
  const isNode = id => policy.nodes.some(known => known.id === id);
  return !memberNamed(policy, add_association?.name) && (!remove_association || memberNamed(policy, remove_association)) &&
    !isNode(add_node?.id) && [remove_node, node?.node_id].filter(Boolean).every(isNode);
}

export function demandSound(policy) {
  const { nodes, quorum } = policy, distinct = field => new Set(nodes.map(node => node[field])).size === nodes.length;
  const owned = nodes.every(node => memberNamed(policy, node.association));
  demand(owned && distinct('id') && distinct('association'), 'rules', "it names a stranger's node, or a member's second one");
  demand(quorum >= majority(nodes) && quorum <= nodes.length, 'rules', 'it leads to an impossible quorum');
  return policy;
}

export function nextPolicy(base, actions) {
  demand(namesFit(base, actions), 'rules', 'it does not fit the members');
  const { add_association: added, remove_association: removed, add_node = [], remove_node, node: keys } = actions;
  const associations = base.associations.filter(({ name }) => name !== removed);
  if (added) associations.push({ name: added.name, id: partyId(added.governance_key) });
  const nodes = base.nodes.filter(node => node.id !== remove_node && node.association !== removed)
    .map(node => node.id === keys?.node_id ? { ...node, ...keys } : node).concat(add_node);
  const quorum = actions.quorum ?? (base.quorum === majority(base.nodes) ? majority(nodes) : Math.min(base.quorum, nodes.length));
  return demandSound({ ...base, associations, nodes, quorum });
}

export function endProposals({ proposals }, ended) {
  for (const [id, proposal] of proposals) if (ended(proposal)) proposals.delete(id);
}

function dropApprovals({ proposals }, dropped) {
  for (const { approvals } of proposals.values()) for (const [party, key] of approvals) if (dropped(key)) approvals.delete(party);
}

export function dropExpired(state, time) {
  endProposals(state, proposal => time > proposal.ends);
  if (time > state.adopted?.lapses) state.adopted = null;
}

function propose(state, event, actions) {
  nextPolicy(state.policy, actions);
  const keys = introducedKeys(event);
  demand(Object.keys(actions).some(name => name !== 'quorum' || actions.quorum !== state.policy.quorum), 'rules', 'it changes nothing');
  state.proposals.set(event.id, { id: event.id, by: event.party, actions, keys, ends: event.time + 90 * DAY, approvals: new Map() });
  addApproval(state, event, event.id);
}

function openProposal(state, id) {
  demand(state.proposals.has(id), 'rules', 'it is about a proposal that is not open');
  return state.proposals.get(id);
}

function addApproval(state, event, id) {
  demandVoter(state, event);
  const proposal = openProposal(state, id), again = proposal.approvals.has(event.party);
  if (!again) proposal.approvals.set(event.party, event.actingKey);
  if (proposal.approvals.size >= state.policy.quorum) adopt(state, event, proposal);
  else demand(!again, 'rules', 'its association has approved it already');
}

function adopt(state, { index, time }, proposal) {
  const joining = state.adopted?.actions.add_node;
  demand(!state.adopted || joining && joining.association === proposal.actions.remove_association, 'rules', 'another change waits');
  nextPolicy(state.policy, proposal.actions);
  for (const key of proposal.keys) addKey(state, key);
  state.proposals.delete(proposal.id);
  state.adopted = { ...proposal, index, lapses: time + 7 * DAY };
}

function overtaken({ actions: a, by }, { actions: b, by: doneBy }, policy) {
  return !namesFit(policy, a) || a.add_node && a.add_node.association === b.remove_association ||
    a.node && a.node.node_id === b.node?.node_id || a.quorum && b.quorum && Object.keys(a).length === 1 || a.rules && b.rules ||
    a.confidential && b.confidential && Object.keys(a).length === 1 ||
    a.recovery_key && (!votingNode(policy, by) || b.recovery_key && by === doneBy);
}

/** Carries out the adopted proposal at its handover to the policy `next`. */
export function enact(state, index, next) {
  const { adopted } = state, { add_association: added, remove_association: removed, recovery_key, rules } = adopted.actions;
  const unreserved = key => state.keys.delete(keyId(key)) && key;
  if (added) {
    const id = partyId(added.governance_key);
    state.parties.set(id, { association: added.name, country: added.country });
    addKey(state, unreserved(added.governance_key), id, ADMINISTER);
    setRecoveryKey(state, id, index, unreserved(added.recovery_key));
  }
  if (recovery_key) setRecoveryKey(state, adopted.by, index, unreserved(recovery_key));
  if (removed) revokeKeys(state, memberNamed(state.policy, removed).id, index, () => true);
  if (adopted.actions.confidential) state.confidential = true;
  if (rules) state.council.nextRules = rules;
  endProposals(state, open => overtaken(open, adopted, next));
  dropApprovals(state, key => !votingNode(next, key.party));
}

export const memberEffects = {
  members_propose(state, event) {
    const { rules, confidential } = event.body;
    demand(!confidential || !state.confidential, 'rules', 'trade is confidential already');
    demand(!rules || rules.version === state.council.version + 1, 'rules', 'it does not propose the next version of the rules');
    propose(state, event, event.body);
  },
  policy_propose(state, event) {
    const { base, quorum, node } = event.body;
    demand(base === tableId(state.policy), 'missing', 'it builds on a policy that is not in force');
    demand(!node || node.node_id === demandVoter(state, event).id, 'rules', "it proposes keys for another association's node");
    propose(state, event, { ...node && { node }, ...quorum !== state.policy.quorum && { quorum } });
  },
  policy_approve: (state, event) => addApproval(state, event, event.body.proposal),
  proposal_withdraw(state, { party, body: { proposal: id } }) {
    if (state.adopted?.id === id && state.adopted.by === party && state.adopted.actions.add_node) state.adopted = null;
    else if (openProposal(state, id).by === party) state.proposals.delete(id);
    else demand(openProposal(state, id).approvals.delete(party), 'rules', 'its association has not approved the proposal');
  },
  node_endpoint(state, event) {
    demandVoter(state, event).endpoint = event.body;
  },
  governance_keys(state, { party, index, body }) {
    const governing = () => liveKeys(state, party).filter(key => key.scopes), revoked = body.revoke.map(id => state.keys.get(id));
    demand(revoked.every(key => governing().includes(key)), 'rules', 'it revokes a key that the association does not have');
    revokeKeys(state, party, index, key => revoked.includes(key));
    if (body.add) addKey(state, body.add, party, ADMINISTER);
    if (body.recovery_key) setRecoveryKey(state, party, index, body.recovery_key);
    demand(governing().length, 'rules', 'it leaves no governance key');
    dropApprovals(state, key => key.revoked);
    endProposals(state, open => open.by === party && open.actions.recovery_key);
  },
};
