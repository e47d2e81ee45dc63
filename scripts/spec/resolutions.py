"""Sections 18.2 and 18.5: votes on a motion, activations, recoveries and orders."""
import signers
import tree
from checkpoints import Note
from entries import Reader
from events import Event, walk
from governance import bring_into_force, end_proposals, expire
from ids import sha256
from policies import read_node
from tables import DAY, NEWEST, Refused, need


class Resolution:
    def __init__(self, b):
        r = Reader(b)
        need(len(b) <= 65000, "MALFORMED")
        motion = r.sized(4)
        self.votes = r.each(1, 0, 64, lambda: (r.signatures(), r.sized(4)))
        r.end()
        self.id, self.motion = sha256(b"custody/motion/v1\n", motion), walk(motion, "Motion", 2)


def count_votes(s, resolution, needed):
    voters = set()
    for signatures, raw in resolution.votes:
        e = Event(raw, signatures, 2)
        need(e.envelope.ledger_id == s.id, "WRONG_LEDGER")
        need(e.type == "vote" and e.body.motion == resolution.id and not e.envelope.group, "RESOLUTION_INVALID")
        need(e.party not in voters, "ALREADY_APPROVED")
        need(s.now <= e.envelope.not_after_ms, "EVENT_EXPIRED")
        need(bool(e.body.recovery_key) == bool(resolution.motion.activate), "RESOLUTION_INVALID")
        signers.check(s, e)
        need(s.policy.node_of(e.party), "NO_NODE")
        if e.body.recovery_key:
            s.replace_recovery_key(s.parties[e.party], e.body.recovery_key)
        voters.add(e.party)
    need(len(voters) >= needed, "VOTES_MISSING")


def activate(s, resolution):
    rules = resolution.motion.activate
    need(rules.version == s.version + 1, "RESOLUTION_INVALID")
    if s.version == 1:
        need(not s.adopted, "POLICY_PENDING")
        count_votes(s, resolution, s.policy.quorum)
    else:
        alone = rules.version >= 5 and s.genesis["name"].startswith("self-kept.invalid") and len(s.policy.associations) == 1
        need((rules == s.next_rules or alone) and not resolution.votes, "RESOLUTION_INVALID")
        need(rules.version <= NEWEST, "RULES_UNKNOWN", rules.release)
    expire(s)
    end_proposals(s, lambda p: s.version == 1 or p.actions.rules)
    s.version, s.next_rules = rules.version, None


def recover(s, resolution, root):
    """Brings the nodes of a record into force. The root of the ledger up to here is None in a bundle."""
    record, old = resolution.motion.recover, s.policy
    need(s.version >= 2 and record.cluster == s.cluster + 1, "RESOLUTION_INVALID")
    need(record.size == s.index and root in (None, record.root), "RESOLUTION_INVALID")
    try:
        kept, lost = Note(record.kept_note), record.lost_note and Note(record.lost_note)
    except Refused:
        raise Refused("RESOLUTION_INVALID") from None
    need(kept.size > 0 and (old if kept.size > s.policy_index else s.previous_policy).signers().final(kept), "RESOLUTION_INVALID")
    need(tree.consistent(kept.size, record.size, kept.root, record.root, record.kept_proof), "RESOLUTION_INVALID")
    need(not lost or lost.origin == old.origin and lost.size > record.size, "RESOLUTION_INVALID")
    new = old._replace(origin=f"{s.genesis['name']}/{record.cluster}" if lost else old.origin, quorum=record.quorum, nodes=())
    for node in map(read_node, record.nodes):
        new, was = new.with_node(node, new.nodes), old.node(node.id)
        if not was or (was.association, was.keys) != (node.association, node.keys):
            s.reserve_keys(node.keys, new.associations[node.association])
    new.check_quorum()
    count_votes(s, resolution, old.majority())
    bring_into_force(s, new)
    s.cluster, s.proposals = record.cluster, {}


def check_order(s, resolution):
    order = resolution.motion.set_aside
    need(order, "RESOLUTION_INVALID")
    need(s.policy.node(order.node_id), "UNKNOWN_NODE")
    need(0 < order.until_ms - order.from_ms <= DAY, "RESOLUTION_INVALID")
    need(s.now <= order.until_ms, "EVENT_EXPIRED")
    count_votes(s, resolution, s.policy.quorum)
