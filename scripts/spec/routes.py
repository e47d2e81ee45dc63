"""Section 22.6, with "Goods and stages" of 22.11: routes, chains, tariff codes and locations."""
import collections
import datetime

from changes import code, material_word
from stages import Stage
from state import Outside
from tables import Acquisition, Claim, DocumentKind, OutsideReason, Process, Role
from timeline import NEVER, is_undo

PLACE_FIELDS = ("processed_in", "customs_origin", "exported_from")


def month_of(time):
    moment = datetime.datetime.fromtimestamp(time // 1000, datetime.timezone.utc)
    return int(moment.replace(day=1, hour=0, minute=0, second=0).timestamp()) * 1000


def owner_of(timeline, owner):
    if isinstance(owner, Outside):
        return "consumer" if owner.reason == OutsideReason.CONSUMER else "non-member", owner.country
    return code(Role, timeline.parties[owner].role), timeline.parties[owner].country


def route_of(timeline, stages):
    """Returns the lists of a route as sets, without those of a past."""
    route = collections.defaultdict(set)
    for stage in stages:
        owners = [owner_of(timeline, owner) for span in stage.spans for owner in span.owners]
        route["businesses"] |= {country for role, country in owners if role != "consumer"}
        for around, events in stage.with_pieces():
            add_places(route, around, is_own=around is stage)
            for e in events:
                if e.type == "border_cross":
                    route["exported_from"].add(getattr(e.body, "from"))
                    route["imported_to"].add(e.body.to)
                elif e.type == "transform":
                    route["processed_in"].add(e.body.country)
                    route["businesses"].add(timeline.parties[e.party].country)
    return route


def add_places(route, stage, is_own):
    places = stage.records[-1].places
    has_correction = any(c.event.index < stage.records_end for c in stage.item.corrections)
    old = {place for record in stage.records[0 if has_correction else -1:] for place in record.places}
    old.update(*(a.before.record.places for a in stage.amendments if is_own or a.is_restatement))
    old.update(*(set(a.after.record.places) - set(a.before.record.places) for a in stage.undone))
    if (a := stage.override) and a.item is not stage.item and a.item.lot:
        places = [given or own for given, own in zip(a.after.record.places, places)]
    for field, place in zip(PLACE_FIELDS, places):
        route[field].add(place)
    route["replaced"] |= old - set(places)


def full_route(timeline, part):
    route = route_of(timeline, part.stages)
    for d in (d for d in part.documents if d.past):
        lists = {field: getattr(d.past, field) for field in (*PLACE_FIELDS, "imported_to")}
        for field, countries in dict(lists, businesses=[o.country for o in d.past.owners if not o.consumer]).items():
            route[field if d in part.supporting else "replaced"].update(countries)
    return {field: sorted(countries - {""}) for field, countries in route.items()}


def joined(chains):
    found = {}
    for chain in chains:
        key = repr([chain[field] for field in ("gap", "earlier", "pooled", "owners")])
        found[key] = dict(chain, acquired=sorted({*chain["acquired"], *found.get(key, chain)["acquired"]}))
    return list(found.values())


def chains_of(timeline, stage):
    made = stage.item.made_by
    chains = joined(chain for source in stage.inputs for chain in chains_of(timeline, source))
    title = stage.inputs[-1].spans[-1].owners if stage.inputs else ()
    if not chains:
        acquired = code(Acquisition, getattr(made.body, "acquisition", 0)) or "added"
        is_whole = acquired == "produced" and not stage.matter.piece and not stage.item.versions[0].matter.piece
        chains = [dict(gap=not is_whole, earlier=([], False), pooled=[], owners=[], acquired=[acquired])]
    elif getattr(made.body, "process", 0) in (Process.MELT, Process.REFINE) or len(chains) > 8:
        added, earlier = bool(getattr(made.body, "additions", ())), sorted({o for c in chains for o in c["earlier"][0]})
        chains, title = [dict(gap=added or any(c["gap"] for c in chains), earlier=(earlier, bool(earlier)), owners=[],
                              pooled=sorted({o for c in chains for o in c["pooled"] + c["owners"]}),
                              acquired=sorted({*(a for c in chains for a in c["acquired"]), *["added"] * added}))], ()
    owners = []
    for span in stage.spans:
        owners, title = owners + [owner_of(timeline, owner) for owner in span.owners if owner not in title], span.owners
    chains = [dict(c, owners=c["owners"] + owners) for c in chains]
    for past in [d.past for d in stage.documents if d.past and d.past.owners][-1:]:
        earlier = [("consumer" if o.consumer else code(Role, o.role), o.country) for o in past.owners]
        chains = [dict(c, earlier=(earlier, bool(past.owners_unordered)), gap=not past.from_source) for c in chains]
    return chains


def adds_material(edit):
    """Reports whether an edit gives all chains a gap."""
    a, old, new = edit.amendment, edit.old.matter, edit.became
    if a.was_amendable or kept_origin(a, edit.old):
        return False
    if a.before.matter.piece != a.after.matter.piece:
        return True
    is_finer = int(edit.after.get("fineness") or 0) > int(edit.before["fineness"] or 0)
    return bool(new) and (new.mass > old.mass or is_finer or material_word(new) != material_word(old))


def kept_origin(a, old):
    """Reports whether a part from before an amendment kept its origin."""
    return any(a.old_line(part.line) == old.line and a.keeps(part.line) for part in a.item.version_at(a.index).parts)


def part_chains(timeline, part):
    chains = chains_of(timeline, part.stage)
    if any(map(adds_material, part.edits)):
        chains = joined(dict(chain, gap=True) for chain in chains)

    def owners(pairs):
        return [dict(role=role, country=country) for role, country in pairs]

    return [dict(c, earlier=dict(owners=owners(c["earlier"][0]), unordered=c["earlier"][1]), pooled=owners(c["pooled"]),
                 owners=owners(c["owners"])) for c in chains]


def crossing_code(stage):
    item = stage.item
    found = crossing_code(Stage(item.parted_from, item.made_by.index)) if item.made_by.type == "accept" else ""
    for e in item.events:
        is_later, a = e.index >= stage.end, getattr(e, "amendment", None)
        if is_undo(e) or a and (a.is_undone or a.keeps_whole and a.before.record.hs_code == a.after.record.hs_code):
            continue
        if is_later and (not stage.version or e.type == "transform" or a and a not in stage.amendments):
            break
        if e.type == "border_cross" and not is_later:
            found = e.body.hs_code or found
        elif a or e.type == "transform" or e.type == "correct" and e.body.hs_code or e.type == "downgrade" and e.body.nature:
            found = ""
    return found


def tariff_of(stage, present):
    codes = {record.hs_code for record in stage.records} | {a.after.record.hs_code for a in stage.undone}
    return dict(code=present, earlier=sorted(codes - {present}))


def documents_of_line(v, line):
    """Returns the documents on a line, or on its whole piece, since the line was listed."""
    own = [d for d in v.documents if d.version is v and d.line in (0, line)]
    a = v.amendment
    old = v.line_before(line) if not a else a.keeps(line) and a.old_line(line)
    has_earlier = old and len(v.sources) == 1 and old <= len(v.sources[0].matter.bill)
    return (documents_of_line(v.sources[0], old) if has_earlier else []) + own


def locations_in(documents, after, before):
    documents = [d for d in documents if d.body.kind == DocumentKind.LOCATION_AT_DATE and after < d.index < before]
    return [dict(country=d.body.country, level=d.gives(Claim.LOCATION), issued=month_of(d.body.issued_ms), recorded=month_of(d.event.time))
            for d in documents if d.gives(Claim.LOCATION)]


def distinct(values):
    return [value for n, value in enumerate(values) if value not in values[:n]]


def stage_groups(stage, after):
    item, first = stage.item, stage.item.versions[0]
    amended = max((a.index for a in stage.amendments if not a.keeps_whole), default=0)
    documents = [d for d in item.documents if not d.line and (d.index < stage.end or stage.is_consumed)]
    documents += documents_of_line(first.sources[0], first.taken_line) if first.taken_line else []
    own = locations_in(documents, max(after, amended), stage.end if stage.version else NEVER)
    inputs = [] if first.taken_line or amended else [stage_groups(Stage(i, index), after) for i, index in item.inputs if index < stage.end]
    groups = [group for each in inputs for group in each] if inputs and all(inputs) else [[]] * bool(own)
    return distinct([distinct(group + own) for group in groups])


def location_groups(part, after=0):
    """Returns dates.lots from the locations after an entry. The limit on locations is not applied."""
    if part.line <= 0:
        return [dict(locations=group) for group in stage_groups(part.stage, after)]
    own = locations_in(documents_of_line(part.own.version, part.line), after, part.stage.end)
    return [dict(locations=distinct(own))] * bool(own)
