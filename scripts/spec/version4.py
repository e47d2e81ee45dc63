"""Section 26: what version 4 changes in a summary.

It derives each origin's makers, source, level and earlier names, and each part's route, files and kimberley. It does so
twice, with and without the rules of section 26, so that each pair of vectors also shows that the rule makes the difference.
It was written from the text of section 26, without the Go code of those rules.

It has no advisory lists (21.3), and so lacks 26.2 and 26.9. Of section 24, it has only what 26.1, 26.6 and 26.10 need.
In a random ledger, it therefore leaves out each value that it cannot derive in version 3.
"""
import base64
import copy
import itertools

from changes import TABLES, code
from documents import STATED, family, fits, names_of
from formers import mentions, origin_of
from matter import Source
from origins import apply_documents, combined, is_parted, make_parts
from reports import keyed_hash
from restatements import pruned, read_payload, replay
from routes import full_route
from state import LIVE, Outside
from tables import DocumentKind, Material, OriginKind, OutsideIdKind, Process, ReviewOutcome
from timeline import Timeline, restatement_of

MAKERS_MAX = 48
GAIN_MICROGRAMS_MAX, GAIN_PERCENT_MAX = 2000, 2
FILES_OF_PART, FILES_OF_SUMMARY = 16, 1024

# These vectors need what this program lacks: the names of a predecessor (24.4), a denial, and an issuer's own document.
NOT_DERIVED = {"makers-of-a-traded-in-stone", "dropped-number-of-a-document", "shares-and-the-whole"}


class Version3Timeline(Timeline):
    """Adds the only review that the vectors have: an issuer confirms a copy that states no origin (19.2)."""

    def on_attest_review(self, e, body):
        d = self.documents[body.attestation]
        if body.outcome != ReviewOutcome.CONFIRMED or d.body.own or d.stated != Source(kind=0):
            raise NotImplementedError("a denial, or a review of an own document or of an origin")
        d.is_unconfirmed, d.by_issuer = False, True


class Version4Timeline(Version3Timeline):
    """Applies 26.3 to 26.6 and 26.10, and keeps what 26.1 needs."""

    def on_attest(self, e, body):
        super().on_attest(e, body)
        self.documents[e.id].was_live = outermost_of(e.items[0]).status == LIVE

    def on_dismiss(self, e, body):
        super().on_dismiss(e, body)
        if d := self.documents.get(body.event):
            d.outlasted_dismissal = outlasts_dismissal(d)

    def on_item_register(self, e, body):
        earlier = self.items.get(body.earlier_item)
        e.predecessor = earlier if earlier and isinstance(outermost_of(earlier).owner, Outside) else None

    def places_of_parent(self, child):
        """Section 26.5."""
        parent, parting = child.parted_from, child.made_by.index
        owners = [span for span in parent.spans if span.index < parting][-1].owners
        changes = [(c.event, c.before, c.after) for c in parent.corrections]
        changes += [(a.event, a.own_record, a.after.record) for a in parent.amendments]
        later = sorted((change for change in changes if change[0].index > parting), key=lambda change: change[0].index)
        places = []
        for n, at_parting in enumerate(later[0][1].places if later else parent.record.places):
            given = [new.places[n] for e, old, new in later if e.party in owners and new.places[n] not in ("", old.places[n])]
            places.append(at_parting or (given[-1] if given else ""))
        return places

    def weigh(self):
        for d in self.documents.values():
            if d.dismissal and not d.outlasted_dismissal and not outlasts_dismissal(d):
                d.is_unconfirmed = True
        super().weigh()

    def derive(self, version):
        make_parts(version)
        components = [(part, c) for part in version.parts for c in part.components]
        for part, c in components:
            c.second_report = second_report_of(part, c)
            c.shares = shares_of(part, c)
            c.gain = gain_of(part, c)
            c.has_grown = c.gain > max(GAIN_MICROGRAMS_MAX, scaled(c.micrograms - c.gain, GAIN_PERCENT_MAX, 100))
            if c.has_grown:
                c.gain, c.level = 0, min(c.level, STATED)
        inherited_reports = [c.report for _, c in components]
        apply_documents(version)
        for (_, c), inherited in zip(components, inherited_reports):
            if c.report is not inherited:
                c.second_report = c.report
            if any(d.version is version and is_about_lighter_goods(d) for d in c.documents):
                c.gain = max(c.gain, 0)


def outermost_of(item):
    """Returns the present state of the outermost piece around an item, or of the item."""
    state = item.state
    while state.within:
        state = state.within
    return state


def outlasts_dismissal(d):
    """Section 26.3."""
    return d.by_issuer or d.by_owner and d.was_live or only_agrees(d)


def only_agrees(d):
    """Section 26.3, the third case."""
    is_kimberley = d.body.kind == DocumentKind.KIMBERLEY_CERTIFICATE
    return not d.contradicts and names_of(d.stated) <= d.recorded and not d.past and (d.bears_out or is_kimberley)


def scaled(number, numerator, denominator):
    """Rounds toward zero."""
    return abs(number) * numerator // denominator * (-1 if number < 0 else 1)


def gain_of(part, c):
    """Section 26.4."""
    if not c.made_of:
        return 0
    gains, before = sum(i.gain for i in c.made_of), sum(i.micrograms for i in c.made_of)
    if (a := part.version.amendment) and a.is_restatement:
        old = next(old for old in part.version.sources[0].parts if old.line == a.old_line(part.line))
        if old.matter.weighed:
            return gains + c.micrograms - before
    return gains if c.micrograms >= before else scaled(gains, c.micrograms, before)


def is_about_lighter_goods(d):
    return d.stands and (d.stated != Source(kind=0) or d.body.kind == DocumentKind.KIMBERLEY_CERTIFICATE)


def second_report_of(part, c):
    """Section 26.6, and how second reports pass through changes of matter (24.2)."""
    if c.source.kind != OriginKind.UNKNOWN or not c.made_of or c.is_reset:
        return None
    reports = [i.second_report for i in c.made_of]
    if inherited := combined(reports):
        return inherited
    if not is_parted(part) or part.matter.material == Material.METAL or not any(r and r.kind for r in reports):
        return None
    sources = [r if r and r.kind else i.source for r, i in zip(reports, c.made_of)]
    if any(source.kind == OriginKind.UNKNOWN for source in sources):
        return None
    mix = combined(sources)
    return mix if mix and mix.kind else None


def has_kind(report):
    return bool(report and report.kind)


def shares_of(part, c):
    """Section 26.10, for melts without added metal."""
    e, is_metal = part.version.event, part.matter.material == Material.METAL
    if c.source.kind != OriginKind.UNKNOWN or not c.made_of or c.is_reset or not all(i.micrograms for i in c.made_of):
        return []
    total = sum(i.micrograms for i in c.made_of)
    keeps_stones = getattr(e.body, "process", 0) in (Process.MERGE, Process.TREAT) or c.micrograms == total and not is_parted(part)
    if not (is_metal or keeps_stones):
        return []
    portions = []
    for i in c.made_of:
        portions += [(i.second_report, i.micrograms)] if has_kind(i.second_report) else i.shares or [(None, i.micrograms)]
    shares = []
    for kind in sorted({family(report.kind) for report, _ in portions if report}):
        reports, weights = zip(*((report, weight) for report, weight in portions if report and family(report.kind) == kind))
        shares.append((combined(reports), sum(weights) * c.micrograms // total))
    if any(report is None for report, _ in portions):
        shares.append((None, 0))
    shares[-1] = shares[-1][0], c.micrograms - sum(weight for _, weight in shares[:-1])
    is_sound = all(weight and (not report or fits(report.kind, part.matter)) for report, weight in shares)
    return shares if len(shares) > 1 and is_sound else []


def makers_of_version(v):
    """Section 26.1."""
    item, e = v.item, v.event
    if e.type == "item_register":
        ids = list(e.body.outside_ids)
    elif e.type == "transform" and e is item.made_by:
        ids = list(e.body.outputs[item.position].outside_ids)
    else:
        ids = list(e.body.goods.outside_ids) if v.amendment else []
    ids += [o for c in item.corrections if item.version_at(c.event.index) is v for o in c.event.body.outside_ids]
    makers = {o.issuer for o in ids if o.kind == OutsideIdKind.BAR_SERIAL}
    return makers | makers_of_version(v.undone) if v.undone else makers


def lists_makers(part):
    return part.line < 0 or part.matter.material == Material.METAL


def makers_of(component):
    makers, found = set(), [component]
    for c in found:
        makers |= makers_of_version(c.version)
        # By 19.12, a part is no heir to its own earlier state, and the heir of an undone restatement gets only its sources.
        replaced = [part for history in c.inherited if history.made_of and not history.amendment.is_undone for part in history.replaced]
        earlier = [*c.made_of, *(old for part in replaced for old in part.components)]
        if c.version.amendment and any(history.made_of and history.amendment is c.version.amendment for history in c.inherited):
            earlier += [old for part in c.version.sources[0].parts if not lists_makers(part) for old in part.components]
        if c.version.event.type == "specify" and not c.made_of:
            earlier += [old for part in c.version.sources[0].parts if part.line < 0 for old in part.components]
        found += [other for other in earlier + traded_in_components(c) if other not in found]
    return sorted(makers)


def traded_in_components(c):
    """Returns the components of an earlier_item whose names a newly registered component takes (24.4)."""
    registration = c.version.event
    if not (predecessor := getattr(registration, "predecessor", None)):
        return []
    restatements = [v for v in predecessor.versions if v.event.index > registration.index and restatement_of(v.event)]
    version = predecessor.version_at(restatements[0].event.index - 1) if restatements else predecessor.versions[-1]
    if version.matter.piece:
        raise NotImplementedError("a piece as a predecessor")
    is_metal = version.matter.material == Material.METAL
    return [old for old in version.parts[0].components if is_metal and (old.source.metal == c.source.metal or old.is_main and c.is_main)]


def files_of(subject, part):
    """Sections 22.7 and 26.7."""
    most = max(FILES_OF_PART, FILES_OF_SUMMARY // len(subject.parts)) if subject.version >= 4 else FILES_OF_PART
    makings = [stage.item.made_by for stage in part.stages]
    melt = max((e.index for e in makings if getattr(e.body, "process", 0) in (Process.MELT, Process.REFINE)), default=0)
    latest = [d for d in part.supporting if d.version.item.made_by.index >= melt and not is_later_paperwork(d, part)][-most:]
    kinds = {keyed_hash(subject, d.body): d.body.kind for d in latest}
    return [dict(kind=kinds[file], hash=file) for file in sorted(kinds)]


def is_later_paperwork(d, part):
    is_commercial = code(DocumentKind, d.body.kind) in TABLES["commercial documents"]
    return is_commercial and d.index >= part.stage.end and d.version.item.made_by.index >= part.item.made_by.index


def is_certified(stage):
    """Sections 22.6 and 26.4, for certificates that each cover their subject."""
    end = stage.horizon + 1 if stage.version else stage.end
    versions = [v for v in stage.item.versions if v.event.index < end and not (v.amendment and v.amendment.is_undone)]
    grown = [v.event.index for v in versions for part in v.parts for c in part.components
             if c.has_grown and part.matter.material != Material.METAL]
    certificates = [d for d in stage.documents if d.body.kind == DocumentKind.KIMBERLEY_CERTIFICATE]
    if grown:
        return any(d.index > grown[-1] for d in certificates)
    return bool(certificates or stage.inputs and all(map(is_certified, stage.inputs)))


def shown_with(c, report):
    shown = copy.copy(c)
    if report:
        shown.report, shown.level = report, STATED if report.kind else 0
    return shown


def origins_with_makers(subject, part, c):
    """Returns the origin of a component, or its shares."""
    makers = makers_of(c) if subject.version >= 4 and lists_makers(part) else []
    makers, whole = makers if len(makers) <= MAKERS_MAX else [], c.second_report
    if has_kind(whole) or not c.shares:
        return [dict(origin_of(shown_with(c, whole)), makers=makers)]
    origins, elsewhere = [], set()
    for report, micrograms in c.shares:
        if report and whole:
            report = report._replace(producer=whole.producer or report.producer, refiner=whole.refiner if whole.refiner[0] else report.refiner)
        share = shown_with(c, report or whole)
        origins.append(dict(origin_of(share), makers=makers, micrograms=micrograms))
        is_mined = share.shown.kind in (OriginKind.MINED, OriginKind.BY_PRODUCT)
        elsewhere |= names_of(share.shown if is_mined else Source(refiner=share.shown.refiner))
    for origin in origins if part.matter.material == Material.METAL else ():
        origin["earlier"] = mentions({(sort, name) for sort, names in origin["earlier"].items() for name in names} - elsewhere)
    return origins


def values_of(timeline, payload):
    """Returns the derived value and the value in a payload, for each name of a value."""
    subject, body = read_payload(timeline, payload)
    values = {"lists_makers": (subject.version == 4, body.get("lists_makers"))}
    for number, (part, given) in enumerate(zip(subject.parts, body["parts"], strict=True), 1):
        derived = dict(route=full_route(timeline, part), files=files_of(subject, part), kimberley=is_certified(part.stage))
        values |= {f"part {number}: {field}": (value, given.get(field)) for field, value in derived.items()}
        components = [list(shares) for _, shares in itertools.groupby(given["origins"], lambda o: o.get("recorded") or o["source"])]
        for n, (c, shares) in enumerate(zip(part.components, components, strict=True), 1):
            derived = origins_with_makers(subject, part, c)
            values[f"part {number}: origin {n}: shares"] = len(derived), len(shares)
            for k, (own, share) in enumerate(zip(derived, shares)):
                name = f"part {number}: origin {n}: " + (f"share {k + 1}: " if k else "")
                values |= {name + field: (value, share.get(field)) for field, value in own.items()}
    return {name: (pruned(derived) or None, pruned(given) or None) for name, (derived, given) in values.items()}


def comparisons(new_log, case):
    """Yields the number of a payload, the name of a value, the derived value, and the value in the vector."""
    if case["name"] in NOT_DERIVED:
        return
    entries, payloads = (list(map(base64.b64decode, case[field])) for field in ("entries", "payloads"))
    timelines = replay(new_log(), entries, Version3Timeline), replay(new_log(), entries, Version4Timeline)
    is_random = case["name"].startswith("seed")
    for at in range(0, len(payloads), 2):
        yield at + 1, "versions of the pair", [3, 4], [payload[0] for payload in payloads[at:at + 2]]
        older, newer = map(values_of, timelines, payloads[at:at + 2])
        for name, (derived, given) in older.items():
            # Random ledgers have information that was reported after a sale. It shows as a difference in version 3.
            if not is_random or derived == given:
                yield at + 1, name, derived, given
                yield at + 2, name, *newer[name]
        if not is_random:
            yield from ((at + 2, name, *values) for name, values in newer.items() if name not in older)
