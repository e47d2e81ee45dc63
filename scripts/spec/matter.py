"""Section 14, "Matter": masses, origin components, and how they are pooled and parted.

The basis of a mass is left out: no verdict and no statement depends on it.
"""
import collections
from types import SimpleNamespace
from typing import NamedTuple

from tables import CountBasis, Form, Material, Metal, OriginKind, need, rows

MASS_MAX = 9 * 10**15
STONES = (Material.DIAMOND, Material.GEM, Material.PEARL)
MINED = (OriginKind.MINED, OriginKind.BY_PRODUCT)
GROWN = (OriginKind.LAB_GROWN, OriginKind.GROWN_IN)
WITH_COUNTRIES = (*MINED, OriginKind.FARMED_IN, OriginKind.GROWN_IN)
GROUPS = {word: group for group, words in rows("| group | species |") for word in words.split(", ")}


class Source(NamedTuple):
    metal: int = 0
    kind: int = OriginKind.UNKNOWN
    countries: tuple = ()
    mine: str = ""
    producer: str = ""
    ownership: tuple = (0, 0)  # with its date
    refiner: tuple = ("", "")  # with its id


class Matter(NamedTuple):
    material: int
    form: int
    nature: int = 0
    stage: int = 0
    species: str = ""
    mass: int = 0
    count: int = 0
    count_basis: int = 0
    equal: bool = False
    composition: dict = {}  # micrograms by metal
    treatments: frozenset = frozenset()
    origin: dict = {}  # micrograms by source, in their order
    bill: tuple = ()
    children: tuple = ()  # items
    incomplete: bool = False
    unweighed: bool = False  # of a bill line, which then may have the next two
    metal: int = 0
    fineness: int = 0
    model: int = 0

    @property
    def piece(self):
        return self.form == Form.PIECE

    @property
    def counted(self):
        return self.count >= 2 and self.count_basis != CountBasis.ESTIMATED

    @property
    def alike(self):
        return self.count >= 2 and (self.equal or self.form in (Form.PART, Form.PIECE))

    @property
    def things(self):
        """How many things these are known to be; 0 if they are not counted."""
        return self.count if self.counted else int(not self.count and self.form in (Form.SINGLE, Form.PART, Form.PIECE))

    @property
    def group(self):
        groups = {GROUPS[word] for word in self.species.split()}
        return min(groups - {"other"} or groups or {""})

    @property
    def parts(self):
        return [*self.bill, *(child.matter for child in self.children)]

    @property
    def exact(self):
        return not self.incomplete and all(part.mass for part in self.parts)

    @property
    def weighed(self):
        return self.mass > 0 and not self.unweighed

    @property
    def book(self):
        return sum(part.mass for part in self.parts) if self.piece else sum(self.origin.values())

    def substances(self):
        """Returns micrograms by material and metal."""
        if self.material == Material.METAL:
            return collections.Counter({(Material.METAL, metal): amount for metal, amount in self.composition.items()})
        return collections.Counter({(self.material, 0): self.mass})

    def sources(self):
        return [*self.origin, *(source for part in self.parts for source in part.sources())]

    def within_mass(self):
        """Checks the parts of a piece against its mass, which an exact piece gets if it has none."""
        need(sum(part.mass or 1 for part in self.parts) <= (self.mass or MASS_MAX), "MASS_MISMATCH")
        return self._replace(mass=self.book) if self.exact and not self.mass else self


def tolerance(mass):
    return max(mass * 5 // 1000, 2000)


def apportion(total, weights):
    weights = list(weights)
    whole = sum(weights)
    if not whole:
        return [0] * len(weights)
    shares = [total * w // whole for w in weights]
    for i in sorted(range(len(weights)), key=lambda i: -(total * weights[i] % whole))[:total - sum(shares)]:
        shares[i] += 1
    return shares


def take(amount, left):
    """Takes an amount out of a dictionary of micrograms in proportion, and returns what it took."""
    taken = dict(zip(left, apportion(amount, left.values())))
    for key in left:
        left[key] -= taken[key]
    return nonzero(taken)


def nonzero(amounts):
    return {key: amount for key, amount in amounts.items() if amount}


def pool(components):
    pooled = {}
    for source, amount in components:
        pooled[source] = pooled.get(source, 0) + amount
    return pooled


def mixed(sources):
    sources = list(sources)
    if len(sources) == 1:
        return sources[0]

    def common(name):
        values = {getattr(source, name) for source in sources}
        return values.pop() if len(values) == 1 else Source._field_defaults[name]

    kinds = {source.kind for source in sources}
    kind = OriginKind.MINED if kinds == set(MINED) else common("kind")
    countries = tuple(sorted({country for source in sources for country in source.countries}))
    ownership = common("ownership") if common("producer") else (0, 0)
    return Source(common("metal"), kind, countries, common("mine"), common("producer"), ownership, common("refiner"))


def bounded(origin):
    if len(origin) > 64:
        origin = pool((Source(*source[:3]), amount) for source, amount in origin.items())
    if len(origin) > 64:
        origin = pool((mixed(s for s in origin if s[:2] == source[:2]), amount) for source, amount in origin.items())
    need(len(origin) <= 64, "TOO_MANY_ORIGINS")
    return origin


def deal(origin, parts):
    """Gives the parts of loose goods or of metal their components."""
    masses = [part.mass for part in parts]
    if parts[0].material != Material.METAL:
        dealt = [nonzero({mixed(origin): amount}) for amount in apportion(sum(origin.values()), masses)]
    else:
        dealt = [{} for _ in parts]
        for metal in sorted({source.metal for source in origin}):
            left = {source: amount for source, amount in origin.items() if source.metal == metal}
            weights = [part.composition.get(metal, 0) for part in parts]
            for own, amount in zip(dealt, apportion(sum(left.values()), weights if any(weights) else masses)):
                own.update(take(amount, left))
    return [part._replace(origin=components) for part, components in zip(parts, dealt)]


def with_count(m, count):
    if count >= 2:
        return m._replace(count=count)
    form = m.form
    if form == Form.COUNTED_PARCEL:
        form = Form.SINGLE if m.counted else Form.BULK
    return m._replace(form=form, count=0, count_basis=0, equal=False)


def part(m, masses, counts):
    """Parts goods into masses and counts."""
    left = dict(m.composition)
    parts = [with_count(m, count)._replace(mass=mass, composition=take(mass, left)) for mass, count in zip(masses, counts)]
    if not m.piece:
        return parts if m.unweighed else deal(m.origin, parts)
    lines = [part(line, [line.mass // m.count * n for n in counts], [line.count // m.count * n for n in counts]) for line in m.bill]
    return [p._replace(bill=tuple(line[i] for line in lines)) for i, p in enumerate(parts)]


def divisible(m):
    return not m.children and (m.form in (Form.COUNTED_PARCEL, Form.BULK) or m.count >= 2)


def carve(m, portion):
    """Returns a portion and the rest."""
    masses = [portion.micrograms, m.mass - portion.micrograms]
    return part(m, masses, [portion.count, m.count - portion.count] if m.counted else apportion(m.count, masses))


def rest_of(m, portion):
    return SimpleNamespace(micrograms=m.mass - portion.micrograms, count=m.count - portion.count)


def check_portion(m, portion):
    p, c = portion.micrograms, portion.count
    need(divisible(m) and (0 < p < m.mass if m.mass else p == 0), "PORTION_INVALID")
    need(0 < c < m.count if m.counted else c <= m.count, "PORTION_INVALID")
    need(not m.counted or not m.mass or c <= p and m.count - c <= m.mass - p, "PORTION_INVALID")
    need(not m.alike or p == m.mass // m.count * c, "PORTION_INVALID")
    need(m.piece or all(each.book for each in carve(m, portion) + carve(m, rest_of(m, portion))), "PORTION_INVALID")


def weigh(line):
    """Returns a bill line with its composition and components, if its mass and fineness are known."""
    precious = 0 < line.metal <= Metal.RUTHENIUM
    need(not line.fineness or precious, "FINENESS_INVALID")
    if not line.unweighed or not line.mass or precious and not line.fineness:
        return line
    fine = line.mass * line.fineness // 10000 if precious else line.mass
    need(fine >= 1, "FINENESS_INVALID")
    origin = nonzero(pool([(next(iter(line.origin)), fine), (Source(Metal.OTHER), line.mass - fine)]))
    composition = {source.metal: amount for source, amount in origin.items() if source.metal}
    return line._replace(unweighed=False, metal=0, fineness=0, origin=origin, composition=composition)
