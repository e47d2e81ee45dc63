"""Sections 22.5 and 22.6, with the horizon of 22.11: the subject of a summary, its parts and their stages."""
import copy
import dataclasses
from types import SimpleNamespace

from changes import Goods
from matter import carve
from state import CONSUMED, Outside
from timeline import NEVER, Version, is_undo, restatement_of

CORRECTING = ("correct", "downgrade", "specify")


@dataclasses.dataclass(eq=False)
class Stage:
    item: object
    end: int
    horizon: int = None  # only of a last stage, as is the next field
    version: Version = None
    inputs: list = ()
    override: object = None  # an amendment
    documents: list = ()  # that support the goods, if the stage is on a path

    @property
    def last_entry(self):
        """The last entry whose amendment counts."""
        return self.horizon if self.version else self.end

    @property
    def amendments(self):
        return [a for a in self.item.amendments if a.index <= self.last_entry]

    @property
    def undone(self):
        return [a for a in self.item.undone if a.index <= self.last_entry]

    @property
    def next_amendment(self):
        return next((a for a in self.item.amendments if a.index > self.last_entry), None)

    @property
    def records_end(self):
        return self.end if not self.version else self.next_amendment.index if self.next_amendment else NEVER

    @property
    def records(self):
        return self.item.records_before(self.records_end)

    @property
    def matter(self):
        if self.version:
            return self.version.matter
        later = self.next_amendment
        return later.before.matter if later and later.is_restatement else self.item.versions[-1].matter

    @property
    def goods(self):
        return Goods(self.matter, self.records[-1], self.version.descriptions if self.version else ())

    @property
    def spans(self):
        return [span for span in self.item.spans if span.index < self.end]

    @property
    def is_consumed(self):
        """Whether the item was consumed at the end of the stage, which is not a last stage."""
        return not self.version and self.item.state.status == CONSUMED and self.end == self.item.outputs[-1][1]

    @property
    def later_events(self):
        return [e for e in self.item.events if e.index >= self.end]

    def with_pieces(self):
        """Yields the stage and each piece around it, each with its events."""
        yield self, [e for e in self.item.events if e.index < self.end]
        for span, end in zip(self.spans, [*(span.index for span in self.spans[1:]), self.end]):
            for piece in span.pieces:
                yield Stage(piece, self.end), [e for e in piece.events if span.index <= e.index < end]

    def all(self):
        """Returns the stage and those upstream, by the entry that made their item."""
        found = [self]
        for stage in found:
            found += [other for other in stage.inputs if other not in found]
        return sorted(found, key=lambda s: (s.item.made_by.index, s.item.position, s.end))


def seller_of(item, cut_off):
    for before, span in zip(item.spans, item.spans[1:]):
        buyer = span.owners[0]
        if span.index == cut_off and isinstance(buyer, Outside) and before.owners == (buyer.by,):
            return buyer.by
    return None


def horizon_of(item, cut_off):
    horizon, seller = cut_off, seller_of(item, cut_off)
    for n, e in enumerate(e for e in item.events if e.index > cut_off):
        is_revision = is_undo(e) or restatement_of(e)
        if is_revision and e.party == seller or is_undo(e) and n == 0:
            horizon = e.index
        elif is_revision or item.version_at(e.index).event is e and e.type not in CORRECTING:
            break
    return horizon


def last_stage(timeline, item, cut_off, horizon, portion=False):
    version = item.version_at(cut_off)
    for later in item.versions[item.versions.index(version) + 1:]:
        if later.event.index > horizon and later.event.type not in CORRECTING:
            break
        version = later
    if portion:
        offer = next(e for e in item.events if e.index == cut_off)
        acceptance = SimpleNamespace(type="accept", body=offer.body, index=cut_off)
        version = Version(item, acceptance, carve(version.matter, offer.body.part)[0], [version], version.descriptions)
        timeline.derive(version)
    return Stage(item, cut_off + 1, horizon, version)


class Subject:
    def __init__(self, timeline, item, cut_off, portion, version):
        self.timeline, self.is_portion, self.version = timeline, portion, version
        self.stage = last_stage(timeline, item, cut_off, cut_off if portion else horizon_of(item, cut_off), portion)
        self.last_stages, self.parts = [], []
        self.add_parts(self.stage, [])

    def add_parts(self, stage, from_pieces):
        self.last_stages.append(stage)
        self.parts += [SubjectPart(part, stage, from_pieces) for part in stage.version.parts]
        for child in stage.matter.children:
            inner = last_stage(self.timeline, self.timeline.items[child.id], stage.end - 1, stage.horizon)
            self.add_parts(inner, stage.version.for_set_items + from_pieces)


class SubjectPart:
    def __init__(self, part, stage, from_pieces):
        self.own, self.line, self.matter, self.item = part, part.line, part.matter, stage.item
        self.components = [copy.copy(c) for c in part.components]
        for c in self.components:
            for replaced in from_pieces:
                c.become_heir(replaced)
        self.history = history_of(self.components)
        self.documents = documents_in(self.history)
        self.supporting = supporting_documents(self.components)
        self.amendments = {c.amendment for c in self.history if c.amendment}
        self.stage = with_inputs(copy.copy(stage), part.components)
        self.stages = self.stage.all()


def history_of(components, *crosses):
    return list(dict.fromkeys(earlier for c in components for earlier in c.history(*crosses)))


def documents_in(history):
    return sorted({d for c in history for d in c.documents if not d.is_unconfirmed}, key=lambda d: d.index)


def supporting_documents(components):
    unreplaced = history_of(components, lambda c, earlier: not earlier.amendment)
    unchanged = history_of(components, lambda c, earlier: not earlier.amendment and not c.keeps_only_origin)
    return [d for d in documents_in(unreplaced) if d.stands and (not d.is_superseded_by_change or d in documents_in(unchanged))]


def with_inputs(stage, components=None):
    """Completes a stage with its inputs, or returns the final stage of the path that replaces it."""
    item, made = stage.item, stage.item.made_by
    is_sorted = made.type == "transform" and made.body.outputs[item.position].allocation
    is_amended = stage.amendments or not stage.version and any(not a.is_restatement for a in item.amendments)
    if stage.matter.piece or is_sorted or item.versions[0].taken_line or is_amended:
        if components is None:
            components = [c for part in item.version_at(stage.end - 1).parts if part.line == 0 for c in part.components]
        return path_to(stage, components)
    stage.inputs = [with_inputs(Stage(source, index)) for source, index in item.inputs if index < stage.end]
    stage.documents = [d for d in item.documents if d.stands and (d.index < stage.end or stage.is_consumed)]
    return stage


def path_to(final, components):
    items = {c.version.item for c in history_of(components) if c.version} - {final.item}
    path = sorted([final, *(Stage(item, 0) for item in items)], key=lambda s: (s.item.made_by.index, s.item.position))
    supporting, earlier = supporting_documents(components), {}
    for stage in path:
        links = [(earlier[source], index) for source, index in stage.item.inputs if source in earlier and index < final.end]
        stage.inputs, stage.documents = [source for source, _ in links], [d for d in supporting if d.version.item is stage.item]
        for source, index in links:
            source.end = max(source.end, index)
        earlier[stage.item] = stage
    for stage in reversed(path):
        outputs = [other for other in path if stage in other.inputs]
        if outputs and all(other.override for other in outputs):
            stage.override = outputs[0].override
        elif stage.amendments:
            stage.override = stage.amendments[-1]
    return final
