"""Sections 22.9 and 22.10: the values of goods as texts, and the changes between two records."""
from typing import NamedTuple

from matter import Matter
from tables import LEDGER, Form, Material, Metal, Nature, OriginKind, Stage, choice, rows

TEXT = (LEDGER / "spec" / "summaries.md").read_text(encoding="utf-8")
TABLES = {name: values.split(", ") for name, values in rows("| table | values |", TEXT)}
NATURE_CODES = dict(pair.split() for pair in TABLES["codes of natures"])
PLACES = ("processed-in", "customs-origin", "exported-from")
Grade, Growth, StateOwnership = choice("Grade"), choice("Growth"), choice("StateOwnership")


class Record(NamedTuple):
    """What is recorded of an item beside its matter (22.5)."""
    description: object = None
    numbers: tuple = ()  # of (kind, issuer, number)
    hs_code: str = ""
    places: tuple = ("", "", "")  # in the order of PLACES


class Goods(NamedTuple):
    """All that is recorded of an item at one time."""
    matter: Matter
    record: Record
    descriptions: tuple  # of the lines


class Change(NamedTuple):
    of: str
    field: str
    was: str
    now: str
    upgrade: bool = False


def code(enumeration, value):
    return enumeration(value).name.lower().replace("_", "-") if value else ""


def decimal(number):
    return str(number) if number else ""


def listed(values, separator=" "):
    return separator.join(sorted(set(values) - {""}))


def main_metal(m):
    """Section 19.2."""
    if m.composition.get(Metal.GOLD, 0) * 10000 >= m.mass * 3325 and Metal.GOLD in m.composition:
        return Metal.GOLD
    precious = [metal for metal in m.composition if metal <= Metal.RUTHENIUM]
    return max(sorted(precious or m.composition), key=m.composition.get, default=m.metal)


def material_word(m):
    """Section 22.5."""
    if m.material == Material.GEM and m.species != "other":
        return m.species
    return code(Metal, main_metal(m)) if main_metal(m) not in (0, Metal.OTHER) else code(Material, m.material)


def description_values(d):
    if not d:
        return dict.fromkeys(("color", "clarity", "cut", "grade", "shape", "growth", "size", "depth", "table"), "")
    size = " ".join(str(side) for side in (d.length_um, d.width_um, d.height_um) if side)
    return dict(color=d.colour, clarity=d.clarity, cut=d.cut, grade=code(Grade, d.grade), shape=d.shape,
                growth=code(Growth, d.growth), size=size, depth=decimal(d.depth_permyriad), table=decimal(d.table_permyriad))


def countries_of(m):
    return listed(country for source in m.origin for country in source.countries)


def part_values(goods, line):
    """Returns the values of a line or, for line 0, of loose goods."""
    m = goods.matter.bill[line - 1] if line else goods.matter
    pieces, is_bulk, main = max(goods.matter.count, 1), m.form == Form.BULK, main_metal(m)
    has_stones = line and m.form in (Form.SINGLE, Form.COUNTED_PARCEL)
    return {
        "material": material_word(m),
        "species": "" if m.material == Material.GEM else m.species,
        "nature": code(Nature, m.nature),
        "stage": code(Stage, m.stage),
        "fineness": decimal((m.composition[main] * 20000 // m.mass + 1) // 2 if m.composition else m.fineness),
        "alloy": " ".join(code(Metal, metal) for metal in sorted(m.composition) if metal not in (main, Metal.OTHER)),
        "weight": decimal((line or not is_bulk) and m.mass // pieces),
        "total-weight": decimal(not line and (is_bulk or m.count) and m.mass),
        "stones": decimal(has_stones and max(m.count, 1) // pieces),
        "treatments": listed(m.treatments - {NATURE_CODES.get(code(Nature, m.nature))}),
        **description_values(goods.descriptions[line - 1] if line else goods.record.description),
        "origin": listed(code(OriginKind, s.kind) for s in m.origin if s.kind != OriginKind.UNKNOWN),
        "countries": countries_of(m),
        "mine": listed((s.mine for s in m.origin), "; "),
        "producer": listed((s.producer for s in m.origin), "; "),
        "refiner": listed((" ".join(s.refiner).strip() for s in m.origin), "; "),
        "state-ownership": listed(code(StateOwnership, s.ownership[0]) for s in m.origin),
    }


def all_part_values(goods):
    lines = range(1, len(goods.matter.bill) + 1) if goods.matter.piece else [0]
    return [part_values(goods, line) for line in lines]


def item_values(goods):
    m, record = goods.matter, goods.record
    count = m.count if m.form == Form.BULK else max(m.count, 1)
    return {
        "form": code(Form, m.form),
        "count": decimal(count),
        "weight": decimal(m.piece and m.mass // count),
        "parts-list": "incomplete" if m.incomplete else "complete",
        "numbers": listed((f"{issuer} {number}".strip() for _, issuer, number in record.numbers), "; "),
        **dict(zip(PLACES, record.places)),
        "hs-code": record.hs_code,
        "model": code(choice("Model"), m.model) if m.model else "",
        **description_values(m.piece and record.description),
    }


def has(values, field, value):
    own = values.get(field, "")
    return abs(int(own) - int(value)) <= 1 if field == "weight" and own and value else own == value


def tier(word):
    return next((n for n in (4, 3, 1, 0) if word in TABLES[f"tier {n}"]), 2 if word else 0)


def is_upgrade(field, was, now):
    """The table at the end of 22.9, without the rows that need more than the two values."""
    if was == now:
        return False
    if field == "material":
        return tier(now) > 0 and tier(now) >= tier(was)
    if field == "treatments":
        return now == "N" or bool(set(was.split()) - set(now.split()) - {"N"})
    if not was or not now:
        return False
    if field in ("weight", "fineness"):
        return int(now) > int(was)
    scale = TABLES.get("scale of " + field)
    if not scale:
        return False
    old, new = ([value] if value in scale else value.split() for value in (was, now))
    if not set(old + new) <= set(scale):
        return True
    old, new = [scale.index(word) for word in old], [scale.index(word) for word in new]
    return min(new) < min(old) or max(new) < max(old)


def change(of, field, was, now):
    return Change(of, field, was, now, is_upgrade(field, was, now))


def compare(old, new):
    """Returns the changes between the values of two parts, or of two items."""
    of = old.get("material", "")
    found = [change(of, field, was, new[field]) for field, was in old.items() if not has(new, field, was)]
    if of == new.get("material", ""):
        return found
    return [c._replace(upgrade=c.upgrade and c.field in ("material", "nature")) for c in found]


def pair(old, new, positions=None):
    """Returns the pairs, the dropped parts and the added parts, as positions in old and new.

    positions has the old position of each new part that continues one. Without it, the three passes decide.
    """
    pairs = list(zip(positions, range(len(new)))) if positions is not None else []
    passes = (lambda a, b: not compare(a, b), lambda a, b: a["material"] == b["material"], lambda a, b: True)
    for fits in passes if positions is None else ():
        for before in range(len(old)):
            free = (after for after in range(len(new)) if after not in dict(pairs).values() and fits(old[before], new[after]))
            if before not in dict(pairs) and (after := next(free, None)) is not None:
                pairs.append((before, after))
    paired = dict(pairs)
    return pairs, [n for n in range(len(old)) if n not in paired], [n for n in range(len(new)) if n not in paired.values()]


def dropped_line(values, after):
    return Change(values["material"], "material", values["material"], "", after.matter.incomplete)


def added_line(values):
    return change("", "material", "", values["material"])


def is_parcel(goods):
    return not goods.matter.piece and goods.matter.count > 1


def changes_between(before, after, positions):
    old, new = all_part_values(before), all_part_values(after)
    pairs, dropped, added = pair(old, new, positions)
    found = [c for a, b in pairs for c in compare(old[a], new[b])]
    found += [dropped_line(old[n], after) for n in dropped] + [added_line(new[n]) for n in added]
    if is_parcel(before) and is_parcel(after):
        found = [c._replace(upgrade=c.upgrade and int(c.now) > int(c.was) + int(c.was) // 50) if c.field == "weight" else c
                 for c in found]
    is_explained = any(c.field in ("weight", "material") for c in found)
    return found + [c for c in compare(item_values(before), item_values(after)) if c.field != "weight" or not is_explained]
