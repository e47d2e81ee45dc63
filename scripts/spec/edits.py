"""Section 22.11, "Changes and edits" and "Follow-ups"."""
import dataclasses
from typing import NamedTuple

from amendments import UNLISTED
from changes import (PLACES, Change, Goods, Record, added_line, all_part_values, change, compare, dropped_line, has, item_values,
                     material_word, pair, part_values)

FOLLOW_UPS_MAX = 256


class Edit:
    def __init__(self, amendment, old):
        self.amendment, self.old, self.before = amendment, old, part_values(amendment.before, old.line)
        after, line = amendment.after.matter, None
        if old.line in amendment.continued:
            line = amendment.continued.index(old.line) + 1
        elif not after.piece and len(amendment.before.matter.bill) <= 1:
            line = 0
        elif old.line == 0:
            line = next((n for n, new in enumerate(after.bill, 1) if material_word(new) == material_word(old.matter)), None)
        self.became = None if line is None else after.bill[line - 1] if line else after
        self.after = part_values(amendment.after, line) if self.became else {}
        self.changes = compare(self.before, self.after) if self.became else []

    def is_ancestor_of(self, part):
        return bool({(self.amendment, self.old.line), (self.amendment, 0)} & lines_before(part.version, part.line))


def lines_before(v, line):
    """Returns each amendment that a part went through, with the part's line before it. Line 0 stands for all parts."""
    found, line = set(), max(line, 0)
    if a := v.amendment:
        line = 0 if not line or not a.before.matter.piece else a.old_line(line)
        if line is None:
            return found
        found.add((a, line))
    else:
        line = v.line_before(line)
    return found.union(*(lines_before(source, line) for source in v.sources if line <= len(source.matter.bill)))


def edits_in(history):
    """Returns the edits of a history, by entry and line."""
    parts = {(c.amendment.index, old.line): (c.amendment, old) for c in history if c.amendment and not c.amendment.is_undone
             for old in c.replaced if old.line != UNLISTED}
    return [Edit(*parts[key]) for key in sorted(parts)]


class Comparison(NamedTuple):
    change: Change
    amendment: object  # for which it raises concerns
    spans_unknown: bool = False


def comparisons_of(edit, edits):
    """Returns the changes of an edit that can raise concerns. now is empty if no later edit has a next value."""
    found = []
    for c in edit.changes:
        later = [e for e in edits if not c.now and e.before["material"] == c.of and edit.is_ancestor_of(e.old)]
        values = [(values.get(c.field), by) for e in later for values, by in ((e.before, edit.amendment), (e.after, e.amendment))]
        value, by = next(((value, by) for value, by in values if value), ("", None))
        if value and value != c.was:
            found.append(Comparison(change(c.of, c.field, c.was, value), by, True))
        elif not value and edit.amendment.is_restatement:
            found.append(Comparison(c, edit.amendment))
    return found


class Fix(NamedTuple):
    event: object
    before: Goods
    after: Goods
    is_of_lot: bool
    amendment: object = None

    @property
    def pairing(self):
        old, new = all_part_values(self.before), all_part_values(self.after)
        return old, new, *pair(old, new, self.amendment.positions if self.amendment else range(len(old)))


def fixes_of(item):
    fixes = [Fix(a.event, a.before, a.after, a.is_of_lot, a) for a in item.amendments]
    for e in item.events:
        if e.type == "correct" or e.type == "downgrade" and not e.body.part:
            records = (e.correction.before, e.correction.after) if e.type == "correct" else (Record(), Record())
            versions = item.version_at(e.index - 1), item.version_at(e.index)
            before, after = (Goods(v.matter, record, v.descriptions) for v, record in zip(versions, records))
            fixes.append(Fix(e, before, after, bool(item.lot) and not item.had_other_owner(e.party, e.index)))
    return sorted(fixes, key=lambda fix: fix.event.index)


def follow_ups(first, item, previous):
    """Returns the follow-ups in an item and in what was parted from it, each with the previous fix of the same goods."""
    chain = [previous]
    for fix in (fix for fix in fixes_of(item) if fix.event.index > first.event.index):
        if (fix.event.party, fix.is_of_lot) == (first.event.party, first.is_of_lot):
            chain.append(fix)
        elif fix.amendment:
            break
    found = list(zip(chain[1:], chain))
    for output, index in item.outputs:
        if first.is_of_lot and output.parted_from is item and index > first.event.index:
            found += follow_ups(first, output, [fix for fix in chain if fix.event.index < index][-1])
    return found


@dataclasses.dataclass(eq=False)
class Followed:
    """A part, or the item, from an amendment on."""
    was: dict  # None for an added line
    states: list
    was_dropped: bool = False
    is_off_bill: bool = False

    def update(self, before, after):
        first, latest = self.states[0], self.states[-1]
        taken = {field: after[field] for field in latest if before[field] != after[field] or not latest[field] and not first[field]}
        self.states.append({**latest, **taken})


def follow(first, later):
    old, new, pairs, dropped, added = first.pairing
    start = {Followed(old[a], [new[b]]): b for a, b in pairs}
    start |= {Followed(old[n], [], True, True): None for n in dropped} | {Followed(None, [new[n]]): n for n in added}
    whole, positions = Followed(None, [item_values(first.after)]), {first.event: start}
    for fix, previous in later:
        whole.update(item_values(fix.before), item_values(fix.after))
        old, new, pairs, _, free = fix.pairing
        is_shorter = len(old) < len(all_part_values(previous.after))
        moved = positions[fix.event] = {}
        for part, at in ({} if is_shorter else positions[previous.event]).items():
            moved[part] = dict(pairs).get(at)
            if moved[part] is not None:
                part.update(old[at], new[moved[part]])
            elif fitting := [n for n in free if not part.was or part.was["material"] == new[n]["material"]]:
                moved[part], part.is_off_bill = fitting[0], False
                part.states.append(new[fitting[0]])
                free.remove(fitting[0])
            elif at is not None:
                part.is_off_bill = True
    return whole, list(start)


def updated_changes(a, version):
    """Returns the changes of an amendment after its follow-ups, and the second change that follows some of them."""
    first = next(fix for fix in fixes_of(a.item) if fix.amendment is a)
    later = sorted(follow_ups(first, a.item, first), key=lambda pair: pair[0].event.index)[:FOLLOW_UPS_MAX]
    if not later or not any(fix.amendment and fix.amendment.is_restatement for fix in (first, *(fix for fix, _ in later))):
        return a.changes, {}
    whole, parts = follow(first, later)
    changes, seconds = [], {}

    def add(c, part):
        latest = part.states[-1]
        adverse = next((state for state in part.states if is_adverse(c, state, latest, version)), None)
        if not adverse and has(latest, c.field, c.was):
            return
        state = adverse or latest
        changes.append(c if has(state, c.field, c.now) else change(c.of, c.field, c.was, state[c.field]))
        if adverse:
            seconds[changes[-1]] = change(c.of, c.field, state[c.field], latest[c.field])
        elif part.is_off_bill:
            seconds[changes[-1]] = Change(c.of, "material", c.of, "")

    for part in parts:
        if not part.was:
            changes += [] if part.is_off_bill else [added_line(part.states[-1])]
        elif part.was_dropped and part.is_off_bill:
            changes.append(dropped_line(part.was, a.after))
        else:
            for c in compare(part.was, part.states[0]):
                add(c, part)
    for c in a.changes:
        if not c.of and c.field != "material":
            add(c, whole)
    return changes, seconds


def is_adverse(c, state, latest, version):
    second = change(c.of, c.field, state[c.field], latest[c.field])
    if has(state, c.field, c.was) or has(latest, c.field, second.was):
        return False
    if not second.now or not second.was:
        return not second.now
    if c.field in ("nature", "treatments", "material"):
        return second.upgrade and (c.field != "material" or not latest["fineness"])
    return c.field in (*PLACES, "state-ownership") or version == 1 and c.field in ("countries", "producer", "refiner")
