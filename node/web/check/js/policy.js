// Changes of the policy under rules version 1 (SPEC.md section 6).
import { demand, hex, u32, unhex } from './bytes.js';
import { keysOfNode } from './parties.js';
import { sha256 } from './sha2.js';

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

export const policyEffects = {
  policy_propose(state, event) {
    const { base, quorum, node: keys } = event.body, own = nodeOf(state, event.party);
    const nodes = state.policy.nodes.map(node => node === own ? { ...node, ...keys } : node);
    demand(base === policyId(state.policy), 'missing', 'it builds on a policy that is not in force');
    demand(2 * quorum > nodes.length && quorum <= nodes.length, 'rules', 'it proposes an impossible quorum');
    demand(!keys || keys.node_id === own.id, 'rules', "it proposes keys for another association's node");
    for (const [id, open] of state.proposals) if (open.by === event.party) state.proposals.delete(id);
    state.proposals.set(event.id, { by: event.party, policy: { ...state.policy, quorum, nodes }, approvals: new Map() });
    approve(state, event, event.id);
  },
  policy_approve: (state, event) => approve(state, event, event.body.proposal),
};
