"""Section 14, "Goods" and "Origin": the matter that a registration, an output or a bill line describes."""
import re
from fractions import Fraction

from matter import GROUPS, GROWN, MINED, STONES, WITH_COUNTRIES, Matter, Source, pool, weigh
from tables import (CLOCK_SKEW, COUNTRIES, CountBasis, Form, Material, Metal, Nature, OriginKind, OutsideIdKind,
                    ascending, need, rows)

UNITS = {int(name.split()[0]): (Fraction(int(size), 100), metal == "yes") for name, size, metal in rows("| unit |")}
TREATMENTS = {code: (materials.split(", "), natures.split(", ")) for code, materials, natures in rows("| code | of materials |")}
PEARLS = {"saltwater", "freshwater", "abalone", "conch", "melo"}


def read_goods(g, line=False):
    """Returns the matter without origin, bill and children."""
    m = Matter(g.material, g.form, g.nature, g.stage, g.description.species if g.description else "", read_mass(g.mass, g.material),
               g.count, g.count_basis or g.count and CountBasis.COUNTED, bool(getattr(g, "equal_pieces", 0)),
               {c.metal: c.micrograms for c in g.composition})
    need(bool(m.material) != m.piece, "FORM_INVALID" if m.piece else "MISSING_FIELD")
    need(m.form != Form.PART or m.material in (Material.METAL, Material.OTHER), "FORM_INVALID")
    need(m.mass or m.piece or line, "MISSING_FIELD")
    natures = bool(m.nature) + (line and g.nature_unknown)
    need(natures == (m.material in STONES), "NATURE_MISMATCH" if natures else "MISSING_FIELD")
    check_nature(m)
    check_count(m)
    check_description(m, g.description)
    if line and (g.metal or not m.mass):
        need(bool(g.metal) == (m.material == Material.METAL) and not g.composition,
             "MISSING_FIELD" if m.material == Material.METAL and not g.metal else "COMPOSITION_INVALID")
        m = m._replace(unweighed=True, metal=g.metal, fineness=g.fineness_permyriad)
    else:
        need(not line or not g.fineness_permyriad, "MISSING_FIELD" if m.material == Material.METAL else "FINENESS_INVALID")
        check_composition(m, g)
    treatments = getattr(g, "treatments", None)
    return m._replace(treatments=read_treatments(m, treatments)) if treatments else m


def read_mass(mass, material):
    if not mass:
        return 0
    if mass.declared or mass.unit:
        need(mass.unit and re.fullmatch(r"(0|[1-9]\d*)(\.\d+)?", mass.declared), "UNIT_MISMATCH")
        size, of_metal = UNITS[mass.unit]
        need(round(Fraction(mass.declared) * size) == mass.micrograms and (of_metal or material != Material.METAL), "UNIT_MISMATCH")
    return mass.micrograms


def check_nature(m):
    need(m.nature != (Nature.LAB_GROWN if m.material == Material.PEARL else Nature.CULTURED), "NATURE_MISMATCH")
    if m.material in (Material.DIAMOND, Material.GEM):
        need(m.stage or m.nature in (Nature.IMITATION, Nature.COMPOSITE), "MISSING_FIELD")
    else:
        need(not m.stage, "DESCRIPTION_INVALID")


def check_count(m):
    need(m.count != 1 and bool(m.count) == bool(m.count_basis) and (not m.mass or m.count <= m.mass), "COUNT_INVALID")
    fits = {Form.SINGLE: not m.count, Form.COUNTED_PARCEL: m.count, Form.BULK: not m.counted}
    need(fits.get(m.form, m.counted or not m.count), "COUNT_INVALID")
    need(not m.equal or m.form == Form.COUNTED_PARCEL and m.counted, "COUNT_INVALID")
    need(not m.alike or m.mass % m.count == 0, "COUNT_INVALID")


def check_description(m, description):
    groups = {GROUPS[word] for word in m.species.split()} - {"other"}
    fits = {Material.GEM: m.species and not groups & PEARLS, Material.PEARL: groups <= PEARLS}
    need(len(groups) <= 1 and fits.get(m.material, not m.species), "DESCRIPTION_INVALID")
    if description:
        need(not description.growth or m.nature == Nature.LAB_GROWN, "DESCRIPTION_INVALID")
        need(not description.grade or (m.material, m.nature) == (Material.DIAMOND, Nature.LAB_GROWN), "DESCRIPTION_INVALID")


def check_composition(m, g):
    need(ascending([c.metal for c in g.composition]), "NON_CANONICAL")
    need(sum(m.composition.values()) == (m.mass if m.material == Material.METAL else 0), "COMPOSITION_INVALID")
    precious = [amount for metal, amount in m.composition.items() if metal <= Metal.RUTHENIUM]
    fineness = g.fineness_permyriad
    need(not fineness or any(abs(amount * 10000 - fineness * m.mass) < m.mass for amount in precious), "FINENESS_INVALID")


def read_treatments(m, treatments):
    need(ascending(treatments.codes), "NON_CANONICAL")
    need(1981 <= treatments.list <= 2099, "TREATMENT_INVALID")
    check_codes(m, treatments.codes)
    return frozenset(treatments.codes)


def check_codes(m, codes):
    need("N" not in codes or len(codes) == 1, "TREATMENT_INVALID")
    for code in codes:
        materials, natures = TREATMENTS.get(code, ([], []))
        need(str(int(m.material)) in materials and (natures == ["any"] or str(int(m.nature)) in natures), "TREATMENT_INVALID")
    need("FH" not in codes or m.group == "corundum", "TREATMENT_INVALID")
    need("F" not in codes or m.group != "corundum" or m.nature in (Nature.IMITATION, Nature.COMPOSITE), "TREATMENT_INVALID")


def treated(m, treatments):
    codes = read_treatments(m, treatments)
    need("N" not in codes and codes - m.treatments, "TREATMENT_INVALID")
    return m._replace(treatments=m.treatments - {"N"} | codes)


def check_countries(countries):
    need(set(countries) <= COUNTRIES, "COUNTRY_INVALID")
    need(ascending(countries), "NON_CANONICAL")


def check_places(*countries):
    need(set(countries) - {""} <= COUNTRIES, "COUNTRY_INVALID")


def check_refiner(name, refiner_id, of_metal):
    need(not name or of_metal, "MATERIAL_MISMATCH")
    need(not refiner_id or name and re.fullmatch(r"CID\d{6}", refiner_id), "INVALID_FIELD" if name else "MISSING_FIELD")


def check_kind(m, kind):
    """Checks a kind of origin against the nature of the goods."""
    if kind in GROWN:
        need(m.nature in (Nature.LAB_GROWN, Nature.COMPOSITE), "NATURE_MISMATCH")
    need(m.nature != Nature.LAB_GROWN or kind in (*GROWN, OriginKind.UNKNOWN), "NATURE_MISMATCH")
    need(kind != OriginKind.FARMED_IN or m.nature == Nature.CULTURED, "NATURE_MISMATCH")
    need(kind not in MINED or m.material not in STONES or m.nature in (Nature.NATURAL, Nature.COMPOSITE), "NATURE_MISMATCH")


def read_source(m, c, now):
    need(bool(c.metal) == (m.material == Material.METAL), "COMPOSITION_INVALID" if c.metal else "MISSING_FIELD")
    check_kind(m, c.kind)
    check_countries(c.countries)
    need(c.kind == OriginKind.GRANDFATHERED or bool(c.countries) == (c.kind in WITH_COUNTRIES), "COUNTRY_INVALID")
    need(not c.mine or c.kind in MINED, "NATURE_MISMATCH")
    need(bool(c.state_ownership) == bool(c.ownership_as_of_ms) and (c.producer or not c.state_ownership), "MISSING_FIELD")
    need(c.ownership_as_of_ms <= now + CLOCK_SKEW, "OCCURRED_AHEAD")
    check_refiner(c.refiner, c.refiner_id, c.metal)
    return Source(c.metal, c.kind, tuple(c.countries), c.mine, c.producer,
                  (c.state_ownership, c.ownership_as_of_ms), (c.refiner, c.refiner_id))


def with_origin(m, components, now):
    origin = pool((read_source(m, c, now), c.micrograms) for c in components)
    need(len(origin) == len(components), "REPEATED_FIELD")
    if m.unweighed:
        need(list(origin.values()) == [0], "UNWEIGHED")
        need(components[0].metal == m.metal, "COMPOSITION_INVALID")
    else:
        need(origin and all(origin.values()), "MISSING_FIELD")
        need(pool((source.metal, amount) for source, amount in origin.items()) == (m.composition or {0: m.mass}), "MASS_MISMATCH")
    return m._replace(origin=origin)


def read_line(line, now, pieces=0):
    """Returns a line of the bill of so many equal pieces, or an addition."""
    m = read_goods(line, line=True)
    check_divides(m, pieces)
    if line.origin:
        return weigh(with_origin(m, line.origin, now))
    amounts = {m.metal: 0} if m.unweighed else m.composition or {0: m.mass}
    return weigh(m._replace(origin={Source(metal): amount for metal, amount in amounts.items()}))


def check_divides(line, pieces):
    need(not pieces or line.form != Form.SINGLE and line.mass % pieces == 0 and line.count % pieces == 0, "COUNT_INVALID")


def read_outside_ids(m, ids):
    single, metal = m.form == Form.SINGLE, m.material == Material.METAL
    for o in ids:
        need(o.kind == OutsideIdKind.SGTIN or re.fullmatch("[A-Z0-9]+", o.number), "OUTSIDE_ID_INVALID")
        fits = {
            OutsideIdKind.INSCRIPTION: single and not metal,
            OutsideIdKind.BAR_SERIAL: single and metal,
            OutsideIdKind.HUID: o.issuer == "BIS" and len(o.number) == 6,
            OutsideIdKind.SGTIN: is_gtin(o.issuer) and len(o.number) <= 20,
        }
        need(fits.get(o.kind, True), "OUTSIDE_ID_INVALID")
        need(ids.count(o) == 1, "REPEATED_FIELD")
    return list(ids)


def is_gtin(text):
    return re.fullmatch(r"\d{14}", text) and int(text) and sum(int(d) * w for d, w in zip(text, (3, 1) * 7)) % 10 == 0
