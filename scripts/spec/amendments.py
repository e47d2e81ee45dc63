"""Sections 19.10 and 19.12: which parts an amendment keeps, and whether anybody may have relied on the old record."""
import functools

from changes import changes_between, main_metal
from matter import Source
from tables import Form, Material, OutsideIdKind

LINE_VALUES = ("material", "form", "nature", "stage", "species", "mass", "count", "metal", "fineness", "composition")
UNLISTED = -1  # in place of a line number; loose goods have line 0


class Amendment:
    """A plain amendment or a restatement. dropped is None for a plain amendment."""

    def __init__(self, event, item, before, after, dropped):
        self.event, self.index, self.item, self.before, self.after = event, event.index, item, before, after
        self.is_restatement, self.is_undone = dropped is not None, False
        self.was_amendable = item.state.amendable
        self.had_other_owner = self.is_restatement and item.had_other_owner(event.party, event.index)
        self.is_of_lot = bool(item.lot) and not self.had_other_owner
        old_lines = range(1, len(before.matter.bill) + 1)
        self.continued = [line for line in old_lines if line not in (dropped or ())][:len(after.matter.bill)]

    def old_line(self, line):
        """Returns the part that a new part continues, or None."""
        if line == UNLISTED:
            return UNLISTED if self.before.matter.incomplete else None
        if line == 0:
            return None if self.before.matter.piece else 0
        return self.continued[line - 1] if line <= len(self.continued) else None

    def has_same_line(self, old, new):
        a, b = self.before.matter.bill[old - 1], self.after.matter.bill[new - 1]
        is_same_origin = list(a.origin.items()) == list(b.origin.items())
        return self.has_same_setting(old, new) and same_values(a, b) and a.treatments == b.treatments and is_same_origin

    def has_same_setting(self, old, new):
        is_same_count = self.before.matter.count == self.after.matter.count
        return is_same_count and self.before.descriptions[old - 1] == self.after.descriptions[new - 1]

    def keeps(self, line):
        """Reports whether a part of the new goods is kept, or keeps its origin."""
        before, after, old = self.before.matter, self.after.matter, self.old_line(line)
        if old is None:
            return False
        if line == UNLISTED:
            may_grow = self.is_restatement and not before.bill and before.mass and not 0 < after.mass <= before.mass
            return before.count == after.count and not may_grow
        if not self.is_restatement:
            return line > 0 and self.has_same_line(old, line)
        if line == 0:
            return keeps_origin(before, after) and self.keeps_reports()
        has_more_pieces = not before.bill[old - 1].mass and after.count > max(before.count, 1)
        return keeps_origin(before.bill[old - 1], after.bill[line - 1]) and not has_more_pieces

    def keeps_reports(self):
        reports = {number for number in self.before.record.numbers if number[0] == OutsideIdKind.LABORATORY_REPORT}
        return reports <= set(self.after.record.numbers)

    def is_unchanged(self, line):
        if not self.is_restatement or not self.keeps(line):
            return self.keeps(line)
        if line == 0:
            return same_values(self.before.matter, self.after.matter)
        old = self.old_line(line)
        return self.has_same_setting(old, line) and same_values(self.before.matter.bill[old - 1], self.after.matter.bill[line - 1])

    @functools.cached_property
    def keeps_whole(self):
        before, after = self.before.matter, self.after.matter
        if not self.is_restatement or not (before.piece and after.piece):
            return not after.piece and self.keeps(0)
        lines = [*range(1, len(after.bill) + 1), *[UNLISTED] * after.incomplete]
        return self.keeps_reports() and len(self.continued) == len(before.bill) and all(map(self.keeps, lines))

    @property
    def leaves_whole_unchanged(self):
        before, after = self.before.matter, self.after.matter
        lines = range(1, len(after.bill) + 1) if after.piece else [0]
        return self.keeps_whole and (before.mass, before.count) == (after.mass, after.count) and all(map(self.is_unchanged, lines))

    @property
    def positions(self):
        """The pairs of 22.11 for changes.pair, or None if the three passes of 22.9 apply."""
        is_piece = self.before.matter.piece and self.after.matter.piece
        return [line - 1 for line in self.continued] if self.is_restatement and is_piece else None

    @functools.cached_property
    def changes(self):
        return changes_between(self.before, self.after, self.positions)

    def exposure(self, counts=lambda document: True):
        if self.was_amendable:
            return lot_exposure(self.item.lot, self.event, counts)
        item, earlier = self.item, [e for e in self.item.events[1:] if e.index < self.index]
        if self.had_other_owner:
            return "sale"
        if not item.lot or any(e.type == "transform" for e in earlier):
            return "work"
        if item.made_by.type != "item_register" or any(e.created() for e in earlier):
            return "split"
        return "document" if any(d.exposes(self.index) and counts(d) for d in item.documents) else ""


def lot_exposure(registered, event, counts=lambda document: True):
    items = [registered]
    for item in items:
        items += [output for output, index in item.outputs if index < event.index and output not in items]
    if any(span.index < event.index and span.owners != (event.party,) for item in items for span in item.spans):
        return "sale"
    return "document" if any(d.exposes(event.index) and counts(d) for item in items for d in item.documents) else ""


def same_values(a, b):
    return all(getattr(a, name) == getattr(b, name) for name in LINE_VALUES)


def are_alike(a, b):
    return (a.material, a.species, main_metal(a)) == (b.material, b.species, main_metal(b))


def keeps_origin(a, b):
    """Conditions 1 to 6 of 19.12."""
    def sources(m):
        return {s: amount for s, amount in m.origin.items() if s.metal == main_metal(m) or s != Source(s.metal)}

    def count(m):
        return m.count if m.form == Form.BULK else max(m.count, 1)

    def fineness(m):
        return m.composition[main_metal(m)] * 10000 // m.mass if m.composition else m.fineness

    def average(m):
        return count(m) and m.mass // count(m)

    old, new = sources(a), sources(b)
    is_treated_further = b.treatments and "N" not in b.treatments and a.treatments - {"N"} <= b.treatments
    if not are_alike(a, b) or (a.nature, a.stage) != (b.nature, b.stage) or old.keys() != new.keys():
        return False
    if a.treatments != b.treatments and not is_treated_further:
        return False
    if not a.weighed:
        return all(not value(a) or 0 < value(b) <= value(a) for value in (lambda m: m.mass, fineness, count))
    if not b.weighed or sum(max(new[s] - old[s], 0) for s in new) > max(a.mass - a.book, 0):
        return False
    return a.material == Material.METAL or b.mass <= a.mass and average(b) <= average(a)
