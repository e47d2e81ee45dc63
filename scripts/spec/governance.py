"""Sections 6 and 18.3 to 18.4: proposals, handovers and an association's own events."""
import dataclasses

from checkpoints import Note
from genesis import is_association
from ids import key_id
from policies import Actions, read_endpoint, read_node
from state import ADMINISTER
from tables import COUNTRIES, DAY, need


@dataclasses.dataclass
class Proposal:
    event: bytes
    proposer: bytes
    actions: Actions
    time: int  # of the proposal, and once it is adopted of the adoption
    approvals: dict  # the key that signed, by association
    adopted_index: int = 0


def expire(s):
    if s.version >= 2:
        s.proposals = {event: p for event, p in s.proposals.items() if s.now <= p.time + 90 * DAY}
        if s.adopted and s.now > s.adopted.time + 7 * DAY:
            s.adopted = None


def end_proposals(s, ends):
    s.proposals = {event: p for event, p in s.proposals.items() if not ends(p)}


def drop_approvals(s, drops):
    for p in s.proposals.values():
        p.approvals = {party: key for party, key in p.approvals.items() if not drops(party, key)}


def own_node(s, e):
    node = s.policy.node_of(e.party)
    need(node, "NO_NODE")
    return node


def count_quota(s, e, recovery=False):
    until, used = s.quotas.get((e.party, recovery), (0, 0))
    if s.now > until:
        until, used = s.now + 30 * DAY, 0
    need(used < 32, "QUOTA_USED")
    s.quotas[e.party, recovery] = until, used + 1


def policy_propose(s, e):
    node, body = own_node(s, e), e.body
    need(s.version >= 2 or not s.adopted, "POLICY_PENDING")
    need(body.base == s.policy.id(s.version), "POLICY_STALE")
    s.policy._replace(quorum=body.quorum).check_quorum()
    need(body.node or body.quorum != s.policy.quorum, "POLICY_UNCHANGED")
    need(not body.node or body.node.node_id == node.id, "UNKNOWN_NODE")
    if s.version == 1:
        end_proposals(s, lambda p: p.proposer == e.party)
    propose(s, e, Actions(node_keys=body.node, quorum=body.quorum if body.quorum != s.policy.quorum else 0))


def members_propose(s, e):
    own_node(s, e)
    body = e.body
    if newcomer := body.add_association:
        need(is_association(newcomer.name), "INVALID_FIELD")
        need(newcomer.country in COUNTRIES, "COUNTRY_INVALID")
    actions = Actions(newcomer, body.remove_association, body.add_node and read_node(body.add_node), body.remove_node,
                      quorum=body.quorum, rules=body.rules, recovery_key=body.recovery_key, confidential=bool(body.confidential))
    need(not body.rules or body.rules.version == s.version + 1, "CHANGE_INVALID")
    need(actions != Actions(quorum=s.policy.quorum), "POLICY_UNCHANGED")
    need(not (actions.confidential and s.confidential), "POLICY_UNCHANGED")
    propose(s, e, actions)


def propose(s, e, actions):
    if s.version >= 2:
        actions.applied_to(s.policy)
        need(sum(p.proposer == e.party for p in s.proposals.values()) < 4, "QUOTA_USED")
        count_quota(s, e)
    s.proposals[e.id] = Proposal(e.id, e.party, actions, s.now, {})
    approve(s, e, s.proposals[e.id])


def open_proposal(s, event):
    need(not s.adopted or s.adopted.event != event, "POLICY_PENDING")
    need(event in s.proposals, "UNKNOWN_PROPOSAL")
    return s.proposals[event]


def policy_approve(s, e):
    own_node(s, e)
    approve(s, e, open_proposal(s, e.body.proposal))


def approve(s, e, p):
    again = e.party in p.approvals
    p.approvals.setdefault(e.party, e.acting_key)
    if len(p.approvals) < s.policy.quorum:
        need(not again, "ALREADY_APPROVED")
        return
    joining = s.adopted and s.adopted.actions.add_node
    need(not s.adopted or joining and joining.association == p.actions.remove_association, "POLICY_PENDING")
    p.actions.applied_to(s.policy)
    s.reserve_keys(p.actions.keys(), p.proposer)
    end_proposals(s, lambda other: other is p or s.version == 1)
    s.adopted, p.time, p.adopted_index = p, s.now, s.index


def proposal_withdraw(s, e):
    if s.adopted and (s.adopted.event, s.adopted.proposer) == (e.body.proposal, e.party) and s.adopted.actions.add_node:
        s.adopted = None
    elif (p := open_proposal(s, e.body.proposal)).proposer == e.party:
        del s.proposals[p.event]
    else:
        need(p.approvals.pop(e.party, None), "NOT_CONCERNED")
    count_quota(s, e)


def node_endpoint(s, e):
    old = own_node(s, e)
    node = old._replace(**read_endpoint(e.body))
    need(node != old, "POLICY_UNCHANGED")
    proposed = [p.actions.add_node for p in [*s.proposals.values(), s.adopted] if p and p.actions.add_node]
    need(not any(map(node.collides, [*s.policy.nodes, *proposed])), "CHANGE_INVALID")
    count_quota(s, e)
    s.policy = s.policy.with_changed(node)


def governance_keys(s, e):
    party, body = s.parties[e.party], e.body
    need(s.keys[e.acting_key].recovery, "MISSING_SCOPE")
    others = set(party.keys) - {e.acting_key}
    need(set(body.revoke) <= others and len(set(body.revoke)) == len(body.revoke), "UNKNOWN_REVOKED_KEY")
    left = len(others) - len(body.revoke) + bool(body.add)
    need(left >= 1, "LAST_ADMINISTER_KEY")
    need(left <= 8, "TOO_LARGE")
    count_quota(s, e, recovery=True)
    s.revoke_keys(party, body.revoke)
    if body.revoke:
        drop_approvals(s, lambda _, key: key in body.revoke)
        s.quotas.pop((e.party, False), None)
    if body.add:
        s.add_key(party, body.add, ADMINISTER)
    if body.recovery_key:
        s.replace_recovery_key(party, body.recovery_key)
    end_proposals(s, lambda p: p.proposer == e.party and p.actions.recovery_key)


def handover(s, raw_note):
    """Brings the adopted policy into force, and returns the note. The caller checks its consistency proof."""
    expire(s)
    need(s.adopted, "HANDOVER_INVALID")
    note, actions = Note(raw_note), s.adopted.actions
    new = actions.applied_to(s.policy)
    policies = [s.policy, new] if s.version >= 2 else [s.policy]
    known = {line for policy in policies for line in policy.lines()}
    need(set(note.lines) <= known and len(set(note.lines)) == len(note.lines), "HANDOVER_INVALID")
    need(all(policy.signers().final(note) for policy in policies), "HANDOVER_INVALID")
    need(not actions.add_node or note.verdicts(new.cosigner(actions.add_node)), "HANDOVER_INVALID")
    need(s.adopted.adopted_index < note.size <= s.index, "HANDOVER_INVALID")
    enact(s, s.adopted, new)
    bring_into_force(s, new)
    return note


def bring_into_force(s, policy):
    s.previous_policy, s.policy, s.policy_index, s.adopted = s.policy, policy, s.index, None


def enact(s, done, new):
    actions = done.actions
    if newcomer := actions.add_association:
        party = s.add_party(new.associations[newcomer.name], association=True)
        s.add_key(party, newcomer.governance_key, ADMINISTER)
        s.add_key(party, newcomer.recovery_key, 0, recovery=True)
    for key in actions.add_node.keys if actions.add_node else ():
        s.keys[key_id(key)].party = new.associations[actions.add_node.association]
    if actions.recovery_key:
        s.replace_recovery_key(s.parties[done.proposer], actions.recovery_key)
    if actions.remove_association:
        former = s.parties[s.policy.associations[actions.remove_association]]
        former.left = s.now
        s.revoke_keys(former, former.keys)
    s.confidential = s.confidential or actions.confidential
    s.next_rules = actions.rules or s.next_rules
    drop_approvals(s, lambda party, _: not new.node_of(party))
    end_proposals(s, lambda p: overtaken(p, done, new))


def overtaken(p, done, new):
    a, b = p.actions, done.actions
    return (a.misnamed(new)
            or a.add_node and a.add_node.association == b.remove_association
            or a.node_keys and b.node_keys and a.node_keys.node_id == b.node_keys.node_id
            or a.rules and b.rules
            or a == Actions(confidential=True) and b.confidential
            or a.recovery_key and (b.recovery_key and p.proposer == done.proposer or not new.node_of(p.proposer))
            or a == Actions(quorum=a.quorum) and b.quorum)
