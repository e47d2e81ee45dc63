"""CUSTOMS.md: which goods a customs code fits. The conditions of its table are evaluated as they are written."""
import collections

from matter import STONES
from tables import CUSTOMS, Form, Material, Metal, Nature, Stage, need, rows

CONDITIONS = {code: compile(text.strip("`"), code, "eval") for code, _, text in rows("| code | goods |", CUSTOMS)}
PLATINUM_GROUP = (Metal.PLATINUM, Metal.PALLADIUM, Metal.RHODIUM, Metal.IRIDIUM, Metal.RUTHENIUM)
GOLD_PLATINUM = (Metal.GOLD, *PLATINUM_GROUP)
BIG_THREE = {"ruby", "sapphire", "padparadscha", "emerald"}
NAMES = {value.name.lower(): value for choice in (Material, Form, Nature, Stage) for value in choice}
NAMES |= {metal.name.lower(): (metal,) for metal in Metal}
NAMES |= dict(parcel=Form.COUNTED_PARCEL, labGrown=Nature.LAB_GROWN, platinumGroup=PLATINUM_GROUP,
              goldPlatinum=GOLD_PLATINUM, precious=(Metal.SILVER, *GOLD_PLATINUM))


def check_code(code, m):
    if not code:
        return
    need(code in CONDITIONS, "HS_CODE_INVALID")
    undecided = m.incomplete or any(p.piece or not p.weighed or p.material in STONES and not p.nature for p in m.parts)
    need(undecided or eval(CONDITIONS[code], {"__builtins__": {}}, NAMES | conditions(m)), "HS_CODE_INVALID")


def conditions(m):
    """Returns the meaning of each condition for these goods."""
    parts = m.parts or [m]
    metals = sum((collections.Counter(p.composition) for p in parts), collections.Counter())
    real = {p.material for p in parts if p.material in STONES and p.nature != Nature.IMITATION}
    metal, species = m.material == Material.METAL, set(m.species.split())
    mineral = m.group not in ("amber", "coral", "jet")

    def amount(group):
        return sum(metals[one] for one in group)

    def counts_as(*groups):
        for group in (PLATINUM_GROUP, (Metal.GOLD,), (Metal.SILVER,)):
            if amount(group) and 50 * amount(group) >= sum(metals.values()):
                return max(group, key=metals.__getitem__) in sum(groups, ())
        return False

    def loose(material, *more):
        return m.material == material and all(more)

    def natures(*values):
        return m.nature in values

    def forms(*values):
        return m.form in values

    def man_made(*more):
        imitation = loose(Material.DIAMOND, natures(Nature.IMITATION))
        return all(more) and (imitation or loose(Material.GEM, mineral, not natures(Nature.NATURAL)))

    return dict(
        loose=loose, natures=natures, forms=forms, mineral=mineral, countsAs=counts_as, manMadeStones=man_made,
        alloy=lambda *more: metal and all(more),
        article=lambda *more: (metal or m.piece) and all(more),
        stage=lambda stage: m.stage == stage,
        group=lambda group: m.group == group,
        bigThree=species & (BIG_THREE | {"corundum", "beryl", "other"}) and not species & {"aquamarine", "morganite", "heliodor"},
        notBigThree=not species & BIG_THREE,
        countsNotAs=lambda *groups: not counts_as(*groups),
        holds=amount,
        clad=lambda group: (metal and forms(Form.SINGLE, Form.BULK, Form.PART) and 0 < 2 * amount(group) <= m.mass
                            and not (group == (Metal.SILVER,) and amount(GOLD_PLATINUM))),
        waste=lambda group: (m.piece or metal and forms(Form.BULK, Form.PART)) and amount(group),
        ofSilver=metals[Metal.SILVER] and amount(GOLD_PLATINUM) <= metals[Metal.SILVER],
        costume=not counts_as(NAMES["precious"]) and not real,
        ofPearls=Material.PEARL in real,
        ofStones=real - {Material.PEARL} and (m.piece or loose(Material.GEM, mineral, m.stage == Stage.POLISHED)),
    )
