"""Section 19: the components of each version, with their levels, reports and histories."""
import copy
import dataclasses
from typing import NamedTuple

from amendments import UNLISTED, are_alike
from changes import main_metal
from documents import DOCUMENTED, STATED, UNLISTED_MATTER, differ, family, fits, names_of
from matter import Source
from tables import Claim, DocumentKind, Material, Nature, OriginKind, Process


class Part(NamedTuple):
    version: object
    line: int  # 0 for loose goods, or UNLISTED
    matter: object
    components: list


@dataclasses.dataclass(eq=False)
class Component:
    """A component of a version. Nodes without a source only connect a history."""
    version: object = None
    source: Source = None
    micrograms: int = 0
    made_of: list = ()
    inherited: list = ()  # the replaced histories that it is heir to, in the order of the walk of 19.6
    documents: list = ()
    is_main: bool = True
    level: int = 0
    report: Source = None
    mixed_in: frozenset = frozenset()
    alternatives: list = ()
    is_disputed: bool = False
    is_revised: bool = False  # by a document on this version (22.7)
    is_corrected: bool = False  # it or something that it is made of
    warning: object = None  # the correct or downgrade that made it
    went_through: frozenset = frozenset()  # amendments
    keeps_only_origin: bool = False  # a restatement changed the part here
    is_reset: bool = False  # by the event that made its version (19.5)
    # Only version 4 (version4.py) sets these four.
    second_report: Source = None
    shares: list = ()  # pairs of a report or None, and micrograms
    gain: int = 0
    has_grown: bool = False
    # Only a replaced history has these two.
    amendment: object = None
    replaced: list = ()

    @property
    def shown(self):
        """The field source of 22.7."""
        s, r = self.source, self.report
        if not r:
            return s
        s = s._replace(kind=r.kind, countries=r.countries) if r.kind else s
        return s._replace(producer=s.producer or r.producer, refiner=s.refiner if s.refiner[0] else r.refiner)

    def history(self, crosses=lambda component, earlier: True):
        """Returns the component and its history, in the order of the walk of 19.6."""
        found, waiting, seen = [], [self], {self}
        while waiting:
            found.append(waiting.pop())
            for earlier in [*found[-1].made_of, *reversed(found[-1].inherited)]:
                if earlier not in seen and crosses(found[-1], earlier):
                    seen.add(earlier)
                    waiting.append(earlier)
        return found

    def replacements(self):
        return sorted((c for c in self.history() if c.amendment), key=lambda c: c.amendment.index)

    def add_alternatives(self, *sources):
        sources = [s for s in sources if s.countries or s.producer or s.refiner[0]]
        self.alternatives = list(dict.fromkeys([*self.alternatives, *sources]))

    def become_heir(self, replaced):
        self.inherited = [replaced, *self.inherited]
        self.is_disputed |= replaced.is_disputed
        self.went_through |= replaced.went_through
        self.add_alternatives(*replaced.alternatives)

    def reset(self):
        self.report, self.level = None, 0 if self.source.kind == OriginKind.UNKNOWN else STATED


def ever_stated(history):
    names = names_of(*(c.source for c in history if c.source))
    return names.union(*(d.new_names for c in history if c.is_main for d in c.documents if not d.is_unconfirmed))


def derive(v):
    """Gives a version its parts. The versions that went into it must have theirs."""
    make_parts(v)
    apply_documents(v)


def make_parts(v):
    m = v.matter
    lines = [*enumerate(m.bill, 1), *[(UNLISTED, UNLISTED_MATTER)] * m.incomplete] if m.piece else [(0, m)]
    v.parts = [Part(v, line, matter, []) for line, matter in lines]
    for part in v.parts:
        inputs = inputs_of(part)
        part.components.extend(new_component(part, source, micrograms, inputs) for source, micrograms in part.matter.origin.items())

    # A piece without parts of its own passes replaced histories to its set items, and to its next own parts.
    previous = v.sources[0] if v.sources and m.piece and v.sources[0].matter.piece else None
    new = pass_on(v) if v.amendment else restore(v) if v.undone else []
    waiting = (v.sources[0].waiting if v.sources else []) + new
    v.for_set_items = (previous.for_set_items if previous else []) + ([] if v.parts else new)
    v.waiting = [] if v.parts else waiting
    for replaced in waiting:
        give(replaced, v.parts)


def apply_documents(v):
    for part in v.parts:
        for d in v.documents:
            for c in part.components if d.version is not v or d.line in (0, part.line) else ():
                c.documents = [*c.documents, d]
                apply(d, c, part, is_own=d.version is v)


def inputs_of(part):
    """Returns the components that went into a part."""
    v, a = part.version, part.version.amendment
    if a and not a.keeps(part.line):
        return []
    line = a.old_line(part.line) if a else part.line if part.line == UNLISTED else v.line_before(part.line)
    return [c for source in v.sources for old in source.parts if old.line == line for c in old.components]


def new_component(part, source, micrograms, inputs):
    v, e, body = part.version, part.version.event, part.version.event.body
    c = Component(v, source, micrograms, is_main=source.metal == main_metal(part.matter))
    allocation = getattr(body, "process", 0) == Process.SPLIT and not v.matter.piece and body.outputs[v.item.position].allocation
    is_downgraded = e.type == "downgrade" and part.line == body.bill_line
    is_reset = False
    if e.type == "correct" and part.line == 0:
        inputs, is_reset = corrected_into(source, inputs, body)
    elif is_downgraded and body.nature not in (0, Nature.COMPOSITE):
        is_reset = True
    elif allocation and len(inputs) > 1:
        inputs, is_reset = same_source(source, [inputs[a.component - 1] for a in allocation], part), True
    elif not is_parted(part) or part.matter.material == Material.METAL:
        inputs = same_source(source, inputs, part)
    c.reset()
    if inputs:
        inherit(c, inputs)
    if is_reset:
        c.reset()
        c.is_reset = True
    if is_downgraded or is_reset and e.type == "correct":
        c.warning, c.is_corrected = e, c.is_corrected or e.type == "correct"
    if c.report and not fits(c.report.kind, part.matter):
        c.reset()
    return c


def is_parted(part):
    """Reports whether a part was cut, split or accepted, or is a share of a divided line."""
    e = part.version.event
    removal = getattr(e.body, "line_removal", None)
    is_divided_line = removal and (removal.count or removal.micrograms) and part.line in (0, removal.bill_line)
    return e.type == "accept" or getattr(e.body, "process", 0) in (Process.CUT, Process.SPLIT) or is_divided_line


def same_source(source, inputs, part):
    """The last row of the table in 19.5."""
    alike = [c for c in inputs if c.source[:2] == source[:2]]
    same = [c for c in alike if c.source == source]
    return same if same and all(c.source in part.matter.origin for c in alike) else alike


def corrected_into(source, inputs, body):
    found, is_changed = [], False
    countries = {o.component: tuple(o.countries) for o in body.origin}
    for number, old in enumerate(inputs, 1):
        new = old.source
        if number in countries:
            new = new._replace(countries=countries[number], mine="") if countries[number] else Source(new.metal)
        if new == source and number in countries:
            stand_in, is_changed = copy.copy(old), True
            stand_in.add_alternatives(old.shown)
            found.append(stand_in)
        elif new == source:
            found.append(old)
    return found, is_changed


def inherit(c, inputs):
    c.made_of = inputs
    c.is_disputed, c.is_corrected = any(i.is_disputed for i in inputs), any(i.is_corrected for i in inputs)
    c.alternatives = [s for s in inputs[0].alternatives if all(s in i.alternatives for i in inputs)]
    c.went_through = frozenset.intersection(*(i.went_through for i in inputs))
    reported = [i.report.countries for i in inputs if i.report and len(inputs) > 1]
    c.mixed_in = frozenset().union(*(i.mixed_in for i in inputs), *reported)
    if c.source.kind != OriginKind.UNKNOWN:
        c.level = max(STATED, min(i.level for i in inputs))
    elif report := combined([i.report for i in inputs]):
        c.report, c.level = report, STATED if report.kind else 0


def combined(reports):
    if not all(reports):
        return None

    def shared(name, otherwise):
        return getattr(reports[0], name) if len({getattr(r, name) for r in reports}) == 1 else otherwise

    families = {family(r.kind) for r in reports}
    kind = shared("kind", families.pop() if len(families) == 1 else 0)
    countries = sorted({country for r in reports for country in r.countries}) if kind and all(r.countries for r in reports) else ()
    report = Source(0, kind, tuple(countries), "", shared("producer", ""), (0, 0), shared("refiner", ("", "")))
    return report if report != Source(kind=0) else None


def apply(d, c, part, is_own):
    """Sections 19.3, 19.4 and 22.7, for one document and one component."""
    c.is_disputed |= c.is_main and d.contradicts and d.is_effective
    if not is_own:
        return
    if c.is_main and not d.has_several_parts:
        if d.is_effective and (d.contradicts or not d.names_recorded_countries or names_of(d.stated) - d.recorded):
            c.add_alternatives(d.stated)
        if c.source.kind == OriginKind.UNKNOWN and d.stands and d.by_owner and not d.contradicts and d.stated != Source(kind=0):
            report(d, c, part)
    is_comparable = c.source.kind != OriginKind.UNKNOWN and bool(c.source.countries) == bool(d.body.countries)
    if d.bears_out and is_comparable and d.body.origin_kind in (0, c.source.kind):
        most = STATED if not part.matter.weighed else DOCUMENTED if d.has_several_parts else d.gives(Claim.ORIGIN)
        c.level = max(c.level, min(d.gives(Claim.ORIGIN), most))


def report(d, c, part):
    new, old = d.stated, c.report
    if old and not d.dismissal and new.countries and old.countries and new.countries != old.countries:
        c.is_revised |= d.body.kind == DocumentKind.SUPPLIER_DECLARATION or not set(new.countries) < set(old.countries)
    mixed = c.mixed_in.union(*(s.countries for s in part.matter.origin if s.metal == c.source.metal))
    if new.kind and not mixed <= set(new.countries):
        return
    if old and differ(old, new):
        c.is_disputed |= not d.dismissal
    elif old:
        new = new if new.kind else new._replace(kind=old.kind, countries=old.countries)
        new = new._replace(producer=new.producer or old.producer, refiner=new.refiner if new.refiner[0] else old.refiner)
    c.report, c.level = new, STATED if new.kind else 0


def give(replaced, heirs):
    for part in heirs:
        for c in part.components:
            c.become_heir(replaced)


def pass_on(v):
    """Gives the heirs of an amendment the history of the replaced parts. Returns that history if there is no heir."""
    a, old_parts = v.amendment, v.sources[0].parts
    kept = {a.old_line(part.line): part for part in v.parts if a.keeps(part.line)}
    for old in old_parts if a.is_restatement else ():
        part = kept.get(old.line)
        if part and part.line != UNLISTED and (part.line == 0 or not a.has_same_line(old.line, part.line)):
            give(Component(amendment=a, replaced=[old], went_through=frozenset([a])), [part])
            for c in part.components:
                c.keeps_only_origin = not a.is_unchanged(part.line)

    replaced = [old for old in old_parts if old.line not in kept]
    heirs = [part for part in v.parts if not a.keeps(part.line)]
    if replaced and all(part.line == UNLISTED for part in heirs):
        heirs = v.parts
    if not heirs:
        return [replaced_history(v, replaced, [])] if replaced else []
    drops_a_line = a.is_restatement and len(a.continued) < len(a.before.matter.bill)
    keeps_materials = len(old_parts) == len(v.parts) and all(are_alike(x.matter, y.matter) for x, y in zip(old_parts, v.parts))
    while heirs:
        def belongs(part, first=heirs[0]):
            return drops_a_line or not keeps_materials or are_alike(part.matter, first.matter)

        group, heirs = list(filter(belongs, heirs)), [part for part in heirs if not belongs(part)]
        give(replaced_history(v, list(filter(belongs, replaced)), group), group)
    return []


def replaced_history(v, replaced, heirs):
    olds = [c for part in replaced for c in part.components]
    history = Component(amendment=v.amendment, replaced=replaced, made_of=olds or history_of_piece(v.sources[0]))
    history.is_disputed = any(c.is_disputed for c in olds)
    history.went_through = frozenset([v.amendment]).union(*(c.went_through for c in olds))
    recorded = {c.source for part in heirs for c in part.components}
    for c in olds:
        history.add_alternatives(*c.alternatives, *[c.shown] * (c.shown not in recorded))
    return history


def history_of_piece(v):
    own = Component(v, documents=[d for d in v.documents if d.version is v and not d.line])
    return [own, *(history_of_piece(v.sources[0]) if v.sources else ())]


def restore(v):
    """Keeps what an undone restatement said. Returns the history of its added parts, which has no particular heir."""
    a, restored, added = v.undone.amendment, {part.line: part for part in v.parts}, []

    def history(parts):
        sources = [Component(v.undone, c.source) for part in parts for c in part.components]
        return Component(amendment=a, replaced=parts, made_of=sources, went_through=frozenset([a]))

    for part in v.undone.parts:
        if part.line == UNLISTED or a.keeps(part.line):
            continue
        if heir := restored.get(a.old_line(part.line)):
            replaced = history([part])
            replaced.add_alternatives(*(source for source in part.matter.origin if source not in heir.matter.origin))
            give(replaced, [heir])
        else:
            added.append(part)
    return [history(added)] if added else []
