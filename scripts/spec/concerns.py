"""Sections 22.8 and 22.11: the concerns that amendments, corrections and downgrades raise."""
import collections
import datetime
import json

from amendments import UNLISTED, lot_exposure
from changes import (PLACES, TABLES, Change, Goods, all_part_values, change, code, countries_of, has, is_parcel, item_values, listed,
                     material_word, part_values)
from edits import comparisons_of, edits_in, updated_changes
from routes import route_of
from stages import seller_of
from tables import DAY, Claim, Material, Nature, OriginKind, Stage
from timeline import places_of, restatement_of

NOTE, WARNING = 1, 2
CODES = ("origin-corrected", "downgraded", "upgraded", "lot-amended", "amended")
CONCEALED = ("form", "count", "total-weight", "numbers")
SHARED_FIELDS = ("countries", *PLACES, "nature", "treatments")


def month_text(time):
    return datetime.datetime.fromtimestamp(time // 1000, datetime.timezone.utc).strftime("%Y-%m")


def day_of(event):
    return event.time - event.time % DAY + DAY // 2


def is_timely(event):
    if a := restatement_of(event):
        return a.is_undone or not a.exposure()
    return (event.type == "amend" or event.was_amendable) and not lot_exposure(event.items[0].lot, event)


def read_edits(part):
    """Adds to a part of the subject its values, and what the restatements in its history did."""
    goods = part.stage.goods
    part.values = part_values(goods, part.line) if part.line != UNLISTED else {}
    part.is_restated = any(a.is_restatement for a in part.amendments)
    part.edits = edits_in(part.history) if part.is_restated else []
    part.own_edits = [edit for edit in part.edits if edit.is_ancestor_of(part.own)]
    earlier = {}
    for edit in (edit for edit in part.edits if edit.amendment.is_restatement):
        earlier.setdefault(tuple(edit.before[field] for field in ("material", "nature", "treatments", "countries")), edit.old.matter)
    part.earlier_goods = list(earlier.values())[:64]


class Concerns:
    """Collects the concerns of a subject. Each is a dictionary with the fields of the message, and its event."""

    def __init__(self, subject):
        self.subject, self.found, self.number = subject, [], 0
        for stage in (stage for stage in subject.last_stages if stage.matter.piece):
            for a in (a for a in stage.amendments if a.is_restatement):
                self.add_restatement(a)
        for self.number, part in enumerate(subject.parts, 1):
            self.add_warnings(part)
            self.add_amendments(part)
            self.add_restatements(part)
            self.add_later_events(part)
            self.add_sibling_corrections(part)

    def add(self, name, event, is_note=False, **values):
        rank = NOTE if is_note or name in TABLES["notes"] or values.get("scope") else WARNING
        self.found.append(dict(values, code=name, rank=rank, part=self.number, event=event))

    def add_warnings(self, part):
        """Step 2."""
        for e in {c.warning for c in part.history if c.warning}:
            if e.type == "downgrade":
                found = dict(nature=code(Nature, e.body.nature), treatments=e.body.treatments and e.body.treatments.codes)
                self.add("downgraded", e, is_timely(e), found=found)
                continue
            old, new = (e.items[0].version_at(index).matter.origin.items() for index in (e.index - 1, e.index))
            self.add("origin-corrected", e, is_timely(e), at=day_of(e), was=only_in(old, new), found=only_in(new, old))

    def add_amendments(self, part):
        """Step 4."""
        own = [a for stage in part.stages for a in stage.amendments]
        for lot, stage in {stage.item.lot: stage for stage in part.stages if stage.item.lot}.items():
            for a in (e.amendment for e in lot.lot_events if e.type == "amend" and not e.amendment.is_undone):
                if a not in own:
                    changes, seconds = updated_changes(a, self.subject.version)
                    self.add_lot_amended(a.event, stale_changes(part, stage, a, changes), seconds)
                elif not a.is_restatement and (a in part.amendments or part.stage.matter.piece):
                    self.add_plain_amendment(part, a)

    def add_lot_amended(self, event, changes, seconds=(), **values):
        changes = [each for c in changes for each in (c, *([seconds[c]] if c in seconds else ()))]
        if changes:
            self.add("lot-amended", event, changes=changes, **values)

    def add_plain_amendment(self, part, a):
        at, exposure, upgrades = day_of(a.event), a.exposure(), [c for c in a.changes if c.upgrade]
        self.add("amended", a.event, at=at, changes=a.changes)
        if crossed_border(part, a):
            self.add("upgraded", a.event, ground="border", at=at, changes=a.changes)
        for c in a.changes if exposure and a in part.amendments else ():
            refill = change(c.of, c.field, c.was, part.values.get(c.field, ""))
            if not c.now and not c.upgrade and has(part.values, "material", c.of) and refill.upgrade:
                upgrades.append(refill)
            if c.field == "countries" and c.was and c.now:
                self.add("origin-corrected", a.event, at=at, was=dict(countries=c.was.split()), found=dict(countries=c.now.split()))
        if exposure and upgrades:
            self.add("upgraded", a.event, self.only_restamps(a, upgrades), ground=exposure, at=at, changes=upgrades)

    def only_restamps(self, a, upgrades):
        """Section 24.5."""
        def claims_more(d):
            return any(c.claim not in (Claim.ORIGIN, Claim.PRODUCER) for c in d.body.claims)

        return self.subject.version == 2 and all(c.field == "fineness" for c in upgrades) and not a.exposure(claims_more)

    def add_restatement(self, a):
        """Rows 1 and 2."""
        self.add("amended", a.event, ground="owner", detail=month_text(a.event.time), changes=a.changes)
        self.add_upgrades(a, a.changes)

    def add_upgrades(self, a, changes):
        exposure, upgrades = a.exposure(), [c for c in changes if c.upgrade]
        if exposure and upgrades:
            only_corrects = a.was_amendable and not a.had_other_owner and a.leaves_whole_unchanged
            is_note = only_corrects or self.only_restamps(a, upgrades) or takes_back_sizing(a, upgrades)
            self.add("upgraded", a.event, is_note, ground=exposure.replace("work", ""), detail=month_text(a.event.time), changes=upgrades)

    def add_restatements(self, part):
        for a in (a for a in part.amendments if a.is_restatement and not a.is_undone):
            self.add_restatement(a)
            if crossed_border(part, a):
                self.add("upgraded", a.event, ground="border", detail=month_text(a.event.time), changes=a.changes)
        for c, a, spans_unknown in limited_comparisons(part):
            if spans_unknown:
                self.add_upgrades(a, [c])
            holders = [other for other in self.subject.parts if a in other.amendments and has(other.values, c.field, c.now)]
            if (row := row_4_or_5(c, a)) and a.exposure() and (part in holders or not holders):
                self.add(row.pop("code"), a.event, **row)

    def add_later_events(self, part):
        """Step 7, (b) and (c)."""
        for stage in part.stages:
            follows_restatement = False
            for e in stage.later_events:
                if a := restatement_of(e):
                    follows_restatement = True
                    self.add_sellers_restatement(part, a)
                changes = on_earlier_goods(part, lambda matter, e=e: self.later_changes(part, matter, e))
                if follows_restatement and e.type == "correct":
                    changes = without_old_values(part, changes)
                if stage.item is part.item or stage.spans and stage.spans[-1].owners[0] == e.party:
                    self.add_lot_amended(e, changes)
                else:
                    self.add_lot_amended(e, [c for c in changes if c.of], scope="related")

    def add_sellers_restatement(self, part, a):
        is_hidden = a.item is part.item and a.index > part.stage.horizon and not a.is_undone and not a.is_of_lot
        if is_hidden and a.event.party == seller_of(part.item, part.stage.end - 1):
            changes, seconds = updated_changes(a, self.subject.version)
            changes = [c for c in changes if c.field in ("material", "nature", "treatments", "countries", "fineness")]
            changes = [c for c in changes if not c.upgrade and (c.was or c.field == "treatments") and has_old_value(part.values, c)]
            self.add_lot_amended(a.event, changes, seconds)

    def add_sibling_corrections(self, part):
        """Step 7 (d)."""
        items = {stage.item for stage in part.stages}
        for e in (e for item in items for e in item.lot_events if e.type != "amend" and e.items[0] not in items):
            def changes(matter, e=e):
                found = self.later_changes(part, matter, e)
                return [c for c in found if e.type == "downgrade" or (c.field, c.was) == ("countries", countries_of(matter))]

            self.add_lot_amended(e, on_earlier_goods(part, changes), scope="related" if e.type == "downgrade" else "")

    def later_changes(self, part, matter, e):
        if e.type not in ("downgrade", "correct"):
            return []
        of, body, found = material_word(matter), e.body, []
        before, after = (e.items[-1].version_at(index).matter for index in (e.index - 1, e.index))
        if e.type == "downgrade":
            goods = after.bill[body.bill_line - 1] if body.bill_line else after
            if body.nature and matter.nature == Nature.NATURAL:
                found.append(Change(of, "nature", "natural", code(Nature, body.nature)))
            if body.treatments and set(body.treatments.codes) - matter.treatments:
                found.append(Change(of, "treatments", listed(matter.treatments), listed(goods.treatments)))
            return found if material_word(goods) == of else []
        if countries_of(after) not in (countries_of(before), countries_of(matter)):
            found.append(Change(of, "countries", countries_of(before), countries_of(after)))
        route = route_of(self.subject.timeline, part.stages)
        for field, was, now in zip(PLACES, e.correction.before.places, places_of(body)):
            if now not in ("", was, *route[field.replace("-", "_")], *route["replaced"]):
                found.append(Change("", field, was, now))
        return found

    def concealed(self):
        """Step 8, and the order and limit of 22.3."""
        parts, distinct = self.subject.parts, {}
        own_items = [] if self.subject.is_portion else [part.item for part in parts]
        for c in self.found:
            e, hidden = c["event"], CONCEALED
            for goods in (e.amendment.before, e.amendment.after) if e.type == "amend" else ():
                if is_parcel(goods) or not goods.matter.piece and e.items[0] not in own_items:
                    hidden += ("weight",)
            c = dict(c, changes=[each._asdict() for each in c.get("changes", ()) if each.field not in hidden], event=None)
            distinct[c["rank"], c["part"], key_of(c)] = c
        counts = collections.Counter()
        for _, number, key in distinct:
            counts[key] += 1 if number else len(parts)
        placed = {}
        for (rank, number, key), c in distinct.items():
            number = number if counts[key] < len(parts) else 0
            material = material_word(parts[number - 1].matter) if number else ""
            placed[-rank, CODES.index(c["code"]), number, key] = dict(c, part=number, material=material)
        return without_repeats([placed[order] for order in sorted(placed)])


def pruned(value):
    """Returns a value without empty fields, as the encoding leaves them out."""
    if isinstance(value, dict):
        return {name: kept for name, inner in value.items() if (kept := pruned(inner))}
    return [pruned(inner) for inner in value] if isinstance(value, (list, tuple)) else value


def key_of(c):
    findings = {name: dict(c.get(name, {})) for name in ("found", "was")}
    findings = {name: {"origin_kind": f.pop("kind", ""), **f} for name, f in findings.items()}
    rest = dict({name: c.get(name) for name in ("scope", "ground", "detail")}, **findings, at_ms=c.get("at"), changes=c["changes"])
    return json.dumps({"code": c["code"], "rank": "", **pruned(rest)}, separators=(",", ":"))


def without_repeats(concerns):
    kept, earlier = [], collections.defaultdict(list)
    for c in concerns:
        found, was = pruned(c.get("found", {})), c.get("was", {})
        values = {c.get("ground"), found.get("nature"), *found.get("treatments", ())}
        values |= {*found.get("countries", ()), *was.get("countries", ())}
        values |= {word for each in c["changes"] if each["field"] in SHARED_FIELDS for word in f"{each['was']} {each['now']}".split()}
        same = earlier[c["code"], c["rank"], c["part"]]
        if len(same) < 8 or values - {"", None}.union(*same):
            kept.append(c)
        same.append(values)
    return kept


def only_in(components, others):
    sources = [source for source, micrograms in components if (source, micrograms) not in others]
    kind = next((code(OriginKind, source.kind) for source in sources if not source.countries), "")
    return dict(kind=kind, countries=sorted({country for source in sources for country in source.countries}))


def has_old_value(values, c):
    return has(values, "material", c.of) and has(values, c.field, c.was)


def is_stale(c, a, goods, values, is_line):
    """The table of stale changes in step 4."""
    if c.field in (*CONCEALED, "hs-code", "parts-list") or c.field == "weight" and not is_line:
        return False
    if c.field == "material" and not (c.was and c.now):
        return is_line and len(goods.matter.bill) == len(a.before.matter.bill) and (not c.was or has(values, "material", c.was))
    if not c.was and (c.field != "treatments" or c.now == "N"):
        return False
    if c.of:
        return has_old_value(values, c)
    registered = a.item.lot
    following = next((other for other in registered.amendments if other.index > a.index), None)
    record = following.before.record if following and following.had_other_owner else registered.record
    places = tuple(own or other for own, other in zip(goods.record.places, record.places))
    return has(item_values(Goods(goods.matter, goods.record._replace(places=places), ())), c.field, c.was)


def stale_changes(part, stage, a, changes):
    if a.leaves_whole_unchanged:
        changes = [c for c in changes if c.field in SHARED_FIELDS]
    kept = set()
    for r in (r for s in part.stages for r in s.amendments if r.is_restatement and not r.is_of_lot and r.index > a.index):
        kept |= {c for c in changes for values in all_part_values(r.before) if is_stale(c, a, r.before, values, r.before.matter.piece)}
        kept = {c for c in kept if not is_accepted(c, r)}
    return [c for c in changes if c in kept or is_stale(c, a, stage.goods, part.values, part.line > 0)]


def is_accepted(c, restatement):
    if any((made.field, made.now) == (c.field, c.now) for made in restatement.changes):
        return True
    finenesses = [int(values["fineness"] or 0) for values in all_part_values(restatement.after) if values["material"] == c.of]
    return c.field == "fineness" and not c.upgrade and bool(finenesses) and all(0 < each < int(c.now or 0) for each in finenesses)


def crossed_border(part, a):
    def is_rough(m):
        return (m.material, m.nature, m.stage) == (Material.DIAMOND, Nature.NATURAL, Stage.ROUGH)

    was_rough, items = is_rough(a.before.matter), [a.item]
    for item in items if not a.item.lot and not was_rough else ():
        items += [source for source, _ in item.inputs if source not in items]
    crossings = []
    for stage in part.stages:
        item = stage.item
        if item in items or item.lot and item.lot is a.item.lot or any(source in items for source, _ in item.inputs):
            items.append(item)
            crossings += [e for _, events in stage.with_pieces() for e in events if e.type == "border_cross" and not e.body.certificate]
    return was_rough != is_rough(a.after.matter) and any((e.index > a.index) == was_rough for e in crossings)


def takes_back_sizing(a, upgrades):
    loss = a.item.version_at(a.index - 1)
    if not a.is_restatement or not getattr(loss.event.body, "line_loss", None) or loss.event.party != a.event.party:
        return False
    spans = zip(a.item.spans, a.item.spans[1:])
    changed_owners = any(loss.event.index < span.index < a.index and span.owners != before.owners for before, span in spans)
    was, now = loss.sources[0].matter, a.after.matter
    has_same_lines = len(a.continued) == len(was.bill) == len(now.bill) and was.count == now.count
    is_no_heavier = all(new.mass <= old.mass for new, old in zip((now, *now.bill), (was, *was.bill)))
    return all(c.field == "weight" for c in upgrades) and not changed_owners and has_same_lines and is_no_heavier


def row_4_or_5(c, a):
    added = [word for word in c.now.split() if word not in (*c.was.split(), "N")]
    if c.field == "countries" and c.was:
        was, found = dict(countries=c.was.split()), dict(countries=c.now.split())
        return dict(code="origin-corrected", detail=month_text(a.event.time), was=was, found=found)
    if (c.field, c.was) == ("nature", "natural"):
        return dict(code="downgraded", found=dict(nature=c.now))
    return dict(code="downgraded", found=dict(treatments=added)) if c.field == "treatments" and added else None


def limited_comparisons(part):
    found, sorts = [], collections.defaultdict(set)
    for edit in part.edits:
        for comparison in comparisons_of(edit, part.edits):
            c, a, spans_unknown = comparison
            present, rows = part.values.get(c.field), (bool(c.now and row_4_or_5(c, a)), spans_unknown and c.upgrade)
            if any(rows) and a.exposure() and len(sorts[c.field, rows]) < 16:
                sorts[c.field, rows].add(comparison)
            if c.now and (edit in part.own_edits or comparison in sorts[c.field, rows]):
                found.append(comparison)
            elif edit in part.own_edits and present not in (None, "", c.was) and has(part.values, "material", c.of):
                found.append((change(c.of, c.field, c.was, present), a, True))
    return found


def on_earlier_goods(part, changes_for):
    """Returns the changes that an event raises for a part or else for its earlier goods."""
    def is_taken(values, c):
        if c.field == "treatments":
            return set(c.now.split()) <= set(values.get(c.field, "").split())
        return values and has(values, c.field, c.now)

    stated = [part.values, *(edit.after for edit in part.own_edits if edit.amendment.is_restatement)]
    results = ([c for c in changes_for(matter) if not any(is_taken(values, c) for values in stated)] for matter in part.earlier_goods)
    return changes_for(part.matter) or next(filter(None, results), [])


def without_old_values(part, changes):
    found = []
    for c in changes:
        was = part.values.get(c.field, "")
        now = listed({*was.split(), *set(c.now.split()) - set(c.was.split())}) if c.field == "countries" and c.now else c.now
        found += [c._replace(was=was, now=now)] * (was != now)
    return found
