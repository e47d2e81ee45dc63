"""Sections 12 and 13: statements and bundles. The numbers are the steps of section 13."""
import re
from typing import NamedTuple

import entries
import governance
import rules
import tree
from checkpoints import VALIDATOR, Note, filled
from ed25519 import holds
from entries import Reader, read_entry, uint
from events import dsse
from genesis import first_entry
from resolutions import Resolution
from state import Outside, State
from tables import Refused, ascending, need

MAGIC = b"custody-bundle/v1\n"


class Change(NamedTuple):
    """A handover or a recovery."""
    before: object  # the policy
    note: Note
    size: int  # where its consistency proof begins
    root: bytes


class Bundle:
    """A bundle that holds against a genesis file or a policy file; exactly one of them is given."""

    def __init__(self, file, genesis=None, policy_file=None):
        self.read(file)
        self.check_entries(genesis, policy_file)
        self.changes, self.needed, self.events = [], {0}, {}
        for entry in self.entries[1:]:
            try:
                self.judge(entry)
            except Refused as refused:
                raise Refused(f"entry {entry.index}: {refused}") from None
        self.check_changes()
        self.demanded = self.check_final(policy_file)
        self.check_lineage()
        for subject, (payload, signatures) in zip(self.subjects, self.statements):
            self.check_statement(self.state.items[subject], payload)
            self.check_signed(b"application/vnd.custody.statement.v1", payload, signatures)

    def read(self, file):  # 1
        r = Reader(file)
        need(file.startswith(MAGIC) and len(file) <= 33554432, "this is no bundle")
        r.take(len(MAGIC))
        self.subjects = r.each(2, 0, 1000, lambda: r.take(20))
        self.note = Note(r.sized(2))
        self.proven = r.each(2, 1, 65535, lambda: (r.sized(2), r.hashes(64)))
        self.handovers = r.each(2, 0, 1000, lambda: r.hashes(64))
        self.statements = r.each(2, 0, 1000, lambda: (r.sized(2), r.each(1, 1, 64, lambda: (r.uint(1), r.take(64)))))
        r.end()
        need(ascending(self.subjects), "the subjects do not ascend")
        need(len(self.statements) in (0, len(self.subjects)), "some subjects lack a statement")

    def check_entries(self, genesis, policy_file):  # 2, 3, 4, 7
        self.entries = [read_entry(raw) for raw, _ in self.proven]
        for entry, (raw, proof) in zip(self.entries, self.proven):
            need(tree.included(tree.leaf_hash(raw), entry.index, self.note.size, self.note.root, proof),
                 f"entry {entry.index} is not proven")
        file = self.entries[0].payload
        need(first_entry(file).encode() == self.proven[0][0], "the first entry is not entry 0")
        need(genesis in (None, file), "it is of another ledger")
        need(all(a.index < b.index and a.time <= b.time for a, b in zip(self.entries, self.entries[1:])), "entries are out of order")
        self.state = State(file, partial=True)
        origin = re.escape(self.state.genesis["name"]) + "(/[1-9][0-9]*)?"
        need(not policy_file or all(re.fullmatch(origin, log.name) for log in policy_file.logs), "the policy file is of another log")

    def judge(self, entry):  # 5, 8
        s, before = self.state, self.state.policy
        need(entry.kind != entries.GENESIS, "a second genesis")
        rules.begin(s, entry.index, entry.time)
        if entry.kind == entries.HANDOVER:
            adopted, note = s.adopted, governance.handover(s, entry.payload)
            self.changes.append(Change(before, note, note.size, note.root))
            self.needed |= {i for i, e in self.events.items() if adopted.event == (e.body.proposal if e.type == "policy_approve" else e.id)}
            kind, links = entries.HANDOVER, []
        elif entry.kind in (entries.ACTIVATION, entries.RECOVERY):
            resolution = Resolution(entry.payload)
            kind, links = rules.apply_resolution(s, resolution, None)
            if record := resolution.motion.recover:
                need(record.at_ms <= entry.time, "it was recorded before its time")
                self.changes.append(Change(before, Note(record.kept_note), record.size, record.root))
        else:
            self.events[entry.index], kind, links = rules.apply_event(s, entry.payload, entry.signatures)
        need((kind, links) == (entry.kind, entry.links), "the rules give it another kind or other links")
        if kind == entries.HANDOVER or kind != entries.EVENT and s.version >= 2:
            self.needed.add(entry.index)

    def check_changes(self):  # 7
        need(len(self.handovers) == len(self.changes), "there is not one proof for each handover and recovery")
        for change, proof in zip(self.changes, self.handovers):
            need(tree.consistent(change.size, self.note.size, change.root, self.note.root, proof), "a consistency proof does not hold")

    def check_final(self, file):  # 6
        """Returns the policy file if the statements have to fill its quorum too."""
        policy, lines = self.state.policy, list(self.note.lines)
        while lines and self.state.version >= 2 and is_outside(lines[-1], policy):
            lines.pop()
        need(lines == [line for line in policy.lines() if line in lines], "the checkpoint has lines that are foreign or out of order")
        need(policy.signers().final(self.note), "the checkpoint is not final under the policy in force")
        if not file:
            return None
        if not self.leads_on(file):
            need(file.final(self.note), "the checkpoint is not final under the policy file")
            return file
        if file.quorum != file.without_demand:
            verdicts = {key: self.note.verdicts(key) for key in file.witnesses}
            signed = {key for key in verdicts if verdicts[key] and all(verdicts[key])}
            demand = [member for member in file.quorum.members if member != file.without_demand]
            need(all(filled(member, signed) for member in demand), "a demanded witness has not signed")
        return None

    def leads_on(self, file):
        members, signed = file._replace(quorum=file.without_demand), False
        for change in self.changes:
            signed = signed or members.final(change.note)
            if signed and file.is_of(change.before.signers()):
                return True
        return file.is_of(self.state.policy.signers())

    def check_lineage(self):  # 9
        need(all(subject in self.state.items for subject in self.subjects), "no entry makes a subject")
        self.needed |= {self.state.items[subject].last_index for subject in self.subjects}
        for entry in reversed(self.entries):
            need(entry.index in self.needed, f"entry {entry.index} is about something else")
            self.needed.update(entry.links)

    def check_statement(self, item, payload):  # 10
        time, last = int.from_bytes(payload[-8:], "big"), self.entries[-1]
        need(time == last.time if last.index == self.note.size - 1 else time >= last.time, "a statement has another time")
        head = uint(self.note.size, 8) + self.note.root + uint(time, 8)
        need(any(payload == self.state.id + stated(item, contested) + head for contested in (False, True)),
             "a statement differs from what the entries give")

    def check_signed(self, payload_type, payload, signatures):  # 10
        policy, file, places = self.state.policy, self.demanded, [place for place, _ in signatures]
        need(ascending(places) and places[-1] < len(policy.nodes) and len(places) >= policy.quorum, "a statement lacks its quorum")
        message = dsse(payload_type, payload)
        need(all(holds(policy.nodes[place].keys[2], message, signature) for place, signature in signatures),
             "a signature of a statement does not hold")
        need(not file or filled(file.without_demand, {policy.cosigner(policy.nodes[place]) for place in places}),
             "a statement lacks the quorum of the policy file")


def is_outside(line, policy):
    name, key_id = line
    return name != policy.origin and not name.endswith(VALIDATOR) and all(key_id != known for _, known in policy.lines())


def stated(item, contested):
    """Returns the payload of a statement from the item id to the index of its last entry."""
    def holder(h):
        return bytes([2, h.reason]) + h.country.encode() + uint(h.since, 8) + h.by if isinstance(h, Outside) else b"\x01" + h

    def flags(*bits):
        return bytes([sum(bool(bit) << i for i, bit in enumerate(bits))])

    def listed(values):
        return bytes([len(values)]) + b"".join(values)

    def offer(o):
        body, part = o.body, uint(o.body.part.micrograms, 8) + uint(o.body.part.count, 4) if o.body.part else bytes(12)
        return (o.event + uint(o.index, 8) + o.giver + body.to + bytes([o.mode]) + uint(body.expires_at_ms, 8)
                + flags(body.goods_left, o.declined, body.may_memo_on) + uint(body.until_ms, 8) + part + (body.agent or bytes(20)))

    return b"".join([
        item.id, bytes([item.status]), holder(item.custody),
        listed([uint(parts, 4) + holder(owner) for owner, parts in item.title]),
        listed([bytes([t.mode]) + t.giver + uint(t.until, 8) + flags(0, 0, t.may_memo_on) for t in item.terms]),
        item.within.id if item.within else bytes(20),
        flags(contested, item.lost, item.stolen, item.damaged, item.disputes, item.holds),
        uint(item.matter.mass, 8), uint(item.matter.count, 4), listed([offer(o) for o in item.offers]),
        uint(item.first_index, 8), item.last_event, uint(item.last_index, 8),
    ])
