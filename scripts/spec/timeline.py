"""What the entries of a ledger say about each item over time: its versions (19.5), records (22.5) and spans (22.6)."""
import dataclasses
from typing import NamedTuple

from amendments import Amendment
from changes import Goods, Record
from documents import Document
from ids import key_id, party_id
from origins import derive
from state import Outside
from tables import Process, RevisionKind

NEVER = 2**64


class Span(NamedTuple):
    index: int
    custody: object
    owners: tuple
    terms: tuple
    pieces: tuple  # around the item, from the inside


class Correction(NamedTuple):
    """A correct event, with the records before and after it."""
    event: object
    before: Record
    after: Record


@dataclasses.dataclass(eq=False)
class Version:
    item: "Item"
    event: object
    matter: object
    sources: list  # the versions that went into it
    descriptions: tuple = ()  # of its lines
    taken_line: int = 0  # the line of sources[0] that it was
    amendment: Amendment = None
    undone: "Version" = None  # for an undo: the version of the restatement
    documents: list = dataclasses.field(default_factory=list)  # on the version, or on a piece around it

    def line_before(self, line):
        """Returns the number that a part had in the previous version, unless an amendment made this version."""
        removal = getattr(self.event.body, "line_removal", None)
        moves_up = removal and not (removal.count or removal.micrograms) and line >= removal.bill_line
        return self.taken_line or line + bool(moves_up)


class Item:
    def __init__(self, state, event, position, inputs):
        self.state, self.made_by, self.position = state, event, position
        self.inputs, self.outputs = [], []  # of (item, entry)
        self.events, self.versions, self.spans, self.voided, self.documents = [event], [], [], [], []
        self.amendments, self.undone, self.corrections = [], [], []
        self.record, self.inherited_records = Record(), []
        is_parted = event.type == "accept" or event.type == "transform" and event.body.process == Process.SPLIT
        self.parted_from = inputs[0] if is_parted else None
        self.lot = self if event.type == "item_register" else self.parted_from and self.parted_from.lot
        self.lot_events = []  # of a registered item: the amendments, corrections and downgrades in its lot
        self.link(inputs, event)

    def link(self, inputs, event):
        for item in inputs:
            self.inputs.append((item, event.index))
            item.outputs.append((self, event.index))

    def version_at(self, index):
        return [v for v in self.versions if v.event.index <= index][-1]

    def had_other_owner(self, party, before):
        if any(span.index < before and span.owners != (party,) for span in self.spans):
            return True
        return bool(self.parted_from) and self.parted_from.had_other_owner(party, self.made_by.index)

    def records_before(self, end):
        """Returns the records that the item has had, up to the one just before an entry."""
        replaced = [(c.event.index, c.before) for c in self.corrections] + [(a.index, a.before.record) for a in self.amendments]
        replaced = [*sorted(replaced, key=lambda pair: pair[0]), (NEVER, self.record)]
        count = sum(index < end for index, _ in replaced[:-1])
        return self.inherited_records + [record for _, record in replaced[:count + 1]]


class Timeline:
    """Call add with each event, directly after the rules have applied it to the state."""

    def __init__(self, state):
        self.state, self.items, self.versions, self.documents = state, {}, [], {}
        self.parties = {}  # the admission of each dealer

    def weigh(self):
        """Gives every version its parts. Call it once, after the last event."""
        for version in self.versions:
            self.derive(version)

    def derive(self, version):
        derive(version)

    def add(self, e):
        e.index, e.time = self.state.index, self.state.now
        e.items = [self.items[item] for item in e.named()]
        for item in e.items:
            item.events.append(e)
        versions = [self.make(e, position, item) for position, item in enumerate(e.created())]
        versions += [self.next_version(e, item) for item in e.items if self.writes_matter(e, item)]
        for v in versions:
            v.item.versions.append(v)
        self.versions += versions
        if handle := getattr(self, "on_" + e.type, None):
            handle(e, e.body)
        self.follow_spans(e)

    def make(self, e, position, item_id):
        process, output = getattr(e.body, "process", 0), e.body.outputs[position] if e.type == "transform" else None
        inputs = e.items[:1] if not output or output.bill_line else e.items[:len(e.body.inputs)]
        item = self.items[item_id] = Item(self.state.items[item_id], e, position, inputs)
        v = Version(item, e, item.state.matter, [] if process == Process.ASSEMBLE else [i.versions[-1] for i in inputs])
        v.taken_line = output.bill_line if output else 0
        if e.type == "item_register":
            item.record, v.descriptions = record_of(e.body), descriptions_of(e.body.bill)
        elif output:
            item.record = Record(output.description, numbers_of(output.outside_ids), output.hs_code)
        else:
            item.record = inputs[0].record._replace(numbers=())
            item.inherited_records = inputs[0].inherited_records + [c.before for c in inputs[0].corrections]
        if process == Process.ASSEMBLE:
            v.descriptions = descriptions_of(e.body.additions)
        elif item.parted_from:
            v.descriptions = v.sources[0].descriptions
        return v

    def writes_matter(self, e, item):
        is_first = item is e.items[0]
        match e.type:
            case "amend":
                return is_first or item.state.matter.mass != item.versions[-1].matter.mass
            case "accept":
                return bool(e.body.received)
            case "correct":
                return bool(e.body.origin) or item.state.matter.species != item.versions[-1].matter.species
            case "downgrade":
                return item is e.items[-1]
            case "transform":
                return is_first and e.body.process in (Process.REWORK, Process.TREAT)
        return e.type in ("specify", "reweigh")

    def next_version(self, e, item):
        previous = item.versions[-1]
        v = Version(item, e, item.state.matter, [previous], previous.descriptions)
        if is_undo(e):
            v.sources, v.descriptions = previous.sources, previous.sources[0].descriptions
        elif e.type == "amend" and item is e.items[0]:
            v.descriptions = descriptions_of(e.body.goods.bill)
        elif e.type in ("specify", "transform"):
            added = descriptions_of(e.body.added if e.type == "specify" else e.body.additions)
            v.descriptions = tuple((previous.descriptions + added)[v.line_before(n + 1) - 1] for n in range(len(v.matter.bill)))
        return v

    def on_party_admit(self, e, body):
        self.parties[party_id(key_id(body.key))] = body

    def on_transform(self, e, body):
        if body.process == Process.REWORK:
            e.items[0].link(e.items[1:len(body.inputs)], e)

    def on_amend(self, e, body):
        item, v = e.items[0], e.items[0].versions[-1]
        if is_undo(e):
            a = item.amendments.pop()
            a.is_undone, item.record, v.undone = True, a.own_record, item.versions[-2]
            item.undone.append(a)
            return
        # The replaced record counts as having had the places of the goods that the item was parted from.
        record, places, child = record_of(body.goods), item.record.places, item
        while child.parted_from:
            places = tuple(own or (given and other) for own, given, other in zip(places, record.places, self.places_of_parent(child)))
            child = child.parted_from
        before = Goods(v.sources[0].matter, item.record._replace(places=places), v.sources[0].descriptions)
        dropped = body.revision and [d.line for d in body.revision.dropped]
        a = v.amendment = e.amendment = Amendment(e, item, before, Goods(v.matter, record, v.descriptions), dropped)
        a.own_record, item.record = item.record, record
        item.amendments.append(a)
        if a.is_of_lot:
            item.lot.lot_events.append(e)

    def places_of_parent(self, child):
        return child.parted_from.record.places

    def on_correct(self, e, body):
        item, old = e.items[0], e.items[0].record
        places = tuple(new or kept for new, kept in zip(places_of(body), old.places))
        item.record = Record(body.description or old.description, numbers_of(body.outside_ids) or old.numbers,
                             body.hs_code or old.hs_code, places)
        e.correction = Correction(e, old, item.record)
        item.corrections.append(e.correction)
        self.on_downgrade(e, body)

    def on_downgrade(self, e, body):
        e.was_amendable = len(e.items) == 1 and e.items[0].state.amendable
        if e.items[0].state.amendable:
            e.items[0].lot.lot_events.append(e)

    def on_attest(self, e, body):
        item = e.items[0]
        inside = [] if body.bill_line else self.set_items(item.versions[-1])
        d = self.documents[e.id] = Document(e, item.versions[-1], [i.versions[-1] for i in inside], self.state.parties[e.party])
        item.documents.append(d)
        for v in [d.version, *d.inner_versions]:
            v.documents.append(d)

    def on_attest_review(self, e, body):
        raise NotImplementedError("a review of a document")

    def on_attest_withdraw(self, e, body):
        self.documents[body.attestation].withdrawal = e

    def on_dismiss(self, e, body):
        if body.event in self.documents:
            self.documents[body.event].dismissal = e

    def set_items(self, version):
        children = [self.items[child.id] for child in version.matter.children]
        return [inner for child in children for inner in (child, *self.set_items(child.versions[-1]))]

    def follow_spans(self, e):
        for item in self.items.values():
            pieces, outermost = [], item.state
            while outermost.within:
                outermost = outermost.within
                pieces.append(self.items[outermost.id])
            if e.type == "reenter" and e.body.never_left and e.items[0].state is outermost:
                while isinstance(item.spans[-1].custody, Outside):
                    item.voided.append(item.spans.pop())
            span = Span(e.index, outermost.custody, tuple(owner for owner, _ in outermost.title), outermost.terms, tuple(pieces))
            if not item.spans or item.spans[-1][1:] != span[1:]:
                item.spans.append(span)


def is_undo(e):
    return e.type == "amend" and bool(e.body.revision) and e.body.revision.kind == RevisionKind.UNDO


def restatement_of(e):
    """Returns the restatement of an event, even an undone one, or None."""
    a = getattr(e, "amendment", None)
    return a if a and a.is_restatement else None


def places_of(body):
    return body.processed_in, body.customs_origin, body.exported_from


def numbers_of(ids):
    return tuple((o.kind, o.issuer, o.number) for o in ids)


def descriptions_of(bill):
    return tuple(line.description for line in bill)


def record_of(goods):
    return Record(goods.description, numbers_of(goods.outside_ids), goods.hs_code, places_of(goods))
