"""Section 22.7, with "Origins" and "Adopted findings" of 22.11: the origins of a part, and its former records."""
from amendments import UNLISTED
from changes import code, main_metal
from concerns import is_timely
from documents import names_of
from edits import Edit
from matter import MASS_MAX, STONES
from origins import ever_stated
from routes import distinct, kept_origin, location_groups, month_of, tariff_of
from stages import Stage
from tables import CountBasis, Form, Material, Nature, OriginKind
from timeline import NEVER

FORMERS_MAX = 8


def source_message(s):
    return dict(metal=s.metal, kind=s.kind, countries=" ".join(s.countries), mine=s.mine, producer=s.producer, refiner=s.refiner[0])


def mentions(names):
    return {sort: sorted(name for other, name in names if other == sort) for sort, _ in names}


def origin_of(c):
    """Returns the fields that a present and a former origin both have."""
    return dict(source=source_message(c.shown), recorded=c.report and source_message(c.source), level=c.level, disputed=c.is_disputed,
                alternatives=list(map(source_message, c.alternatives)), earlier=mentions(ever_stated(c.history()) - names_of(c.shown)))


def slips_of(part, c):
    def is_mistaken(d):
        spans = [span for stage in part.stages for span in stage.spans]
        return d.is_mistaken_paperwork and not d.contradicts and not any(
            d.index < span.index < d.withdrawal.index and span.owners[0] != d.event.party for span in spans)

    def is_firm_way(later, earlier):
        if earlier.amendment:
            return not is_timely(earlier.amendment.event)
        return not (later.warning and later.warning.type == "downgrade" and is_timely(later.warning))

    history = c.history()
    if not (part.amendments or any(map(is_mistaken, part.documents)) or any(each.warning for each in history)):
        return {}
    documents = [d for each in history if each.is_main for d in each.documents if not d.is_unconfirmed and not is_mistaken(d)]
    firm = names_of(*(each.source for each in c.history(is_firm_way) if each.source), *(d.stated for d in documents))
    firm = firm.union(*(d.past_names for d in documents))
    if any(each.amendment and each.amendment.is_undone for each in history):
        firm &= ever_stated(c.history(lambda later, earlier: not (earlier.amendment and earlier.amendment.is_undone)))
    return mentions(ever_stated(history) - names_of(c.shown) - firm)


def stone_of(m, micrograms):
    """Returns low and high before high is raised."""
    if m.material not in STONES:
        return 0, 0
    components, surplus = len(m.origin), m.mass - m.book
    high = m.mass if components == 1 else min(m.mass, micrograms + max(surplus, 0))
    if not m.mass:
        return 1, MASS_MAX
    if m.form == Form.SINGLE or m.equal:
        return m.mass // max(m.count, 1), m.mass // max(m.count, 1)
    if not m.count or m.count_basis == CountBasis.ESTIMATED:
        return 1, high
    if components == 1:
        return -(-m.mass // m.count), high
    low = max(max(micrograms - max(-surplus, 0), 0) // (m.count - components + 1), 1) if m.count >= components else 1
    return low, max(low, high)


def raised(low, high):
    return dict(low=low, high=next(bound for bound in (99999, 199999, MASS_MAX) if bound >= high) if low < high else high)


def former_records(subject, part, c, present):
    """Returns the former records of a component. present is its origin as the summary has it."""
    def keeps_dates(a, old):
        return a.is_undone or kept_origin(a, old)

    replaced = [(r.amendment, old) for r in c.replacements() for old in r.replaced]
    begun = max((month_of(a.event.time) for a, old in replaced if not keeps_dates(a, old)), default=0)
    found = []
    for a, old in replaced:
        m, is_own_item = old.matter, a.item is part.item
        if keeps_dates(a, old) and not a.is_undone:
            became = Edit(a, old).became
            if raised(*stone_of(m, m.mass)) == raised(*stone_of(became, became.mass)):
                continue
        stage = part.stage if is_own_item else Stage(a.item, NEVER)
        tariff = old.line <= 0 and tariff_of(stage, (a.after if a.is_undone else a.before).record.hs_code)
        dates = (begun, 0) if keeps_dates(a, old) else (month_of(a.event.time), a.index)
        is_exact = not a.is_restatement or is_own_item and not subject.is_portion and (old.line > 0 or m.form == Form.SINGLE)
        for component in old.components:
            low, high = stone_of(m, component.micrograms)
            if low and not is_exact:
                low = min(max(low - low % 2000, 1), 200000)
                high = max(high, low + 1)
            origin = origin_of(component)
            if part.is_restated:
                is_other_sort = old.line > 0 and (m.material == Material.METAL) != (part.matter.material == Material.METAL)
                gain_countries(origin, present, with_source=not is_other_sort)
            found.append(dict(
                matter=dict(material=m.material, form=m.form, nature=m.nature, stage=m.stage, species=m.species), origin=origin,
                stone=raised(low, high), on_bill=old.line > 0, unlisted=old.line == UNLISTED, tariff=tariff,
                dates=dict(begun=dates[0], lots=location_groups(part, dates[1])), partly=a not in c.went_through))
    return distinct(found)


def gain_countries(origin, present, with_source):
    source = [present["source"]] * with_source
    countries = {*present.get("earlier", {}).get("countries", ()), *(c for s in source for c in s.get("countries", "").split())}
    countries = countries - set(origin["source"]["countries"].split()) | set(origin["earlier"].get("countries", ()))
    origin["earlier"] = {sort: names for sort, names in dict(origin["earlier"], countries=sorted(countries)).items() if names}
    for s in source + present.get("alternatives", []):
        known = [other["countries"] for other in (origin["source"], *origin["alternatives"])]
        if s.get("countries") and s.get("kind") != OriginKind.UNKNOWN and s["countries"] not in known:
            origin["alternatives"].append(dict(metal=0, kind=s.get("kind", 0), countries=s["countries"], mine="", producer="", refiner=""))


def has_adopted(part, found):
    """Reports whether a part has adopted the field found of a concern. Findings of laboratory growth in a country are not handled."""
    revised = {c.field for edit in part.own_edits if edit.amendment.is_restatement for c in edit.changes}
    if found.get("nature"):
        return "nature" in revised and part.values.get("nature") == found["nature"]
    if not revised & {"nature", "origin", "countries", "producer", "refiner"}:
        return False
    sources, countries = [s for s in part.matter.origin if s.metal == main_metal(part.matter)], found.get("countries")
    became_grown = found.get("kind") == "lab-grown" and "nature" in revised and part.matter.nature == Nature.LAB_GROWN
    if found.get("kind") and not became_grown and any(code(OriginKind, s.kind) != found["kind"] for s in sources):
        return False
    if countries and (not all(s.countries for s in sources) or {c for s in sources for c in s.countries} != set(countries)):
        return False
    if countries and any(d.is_effective and d.body.countries == countries and d.contradicts_place_of(part.matter) for d in part.documents):
        return False
    recorded = dict(producer=[s.producer for s in sources], refiner=[s.refiner[0] for s in sources])
    return all(name.casefold() == found[field].casefold() or not name and field not in revised
               for field, names in recorded.items() if found.get(field) for name in names)
