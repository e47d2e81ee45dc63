"""Section 14: the events that register goods, or change what is recorded of them."""
from typing import NamedTuple

import goods
from customs import check_code
from matter import MASS_MAX, STONES, Source, pool, take, tolerance, weigh
from state import CHANGES, VOIDED, Outside
from tables import Acquisition, CountBasis, Form, Nature, OriginKind, RevisionKind, ascending, need


def item_register(s, e):
    body, m = e.body, stated(s, e, e.body)
    need(not body.earlier_item or body.acquisition == Acquisition.TRADE_IN, "INVALID_FIELD")
    s.add_item(e, 0, m, reference=body.reference).outside_ids = goods.read_outside_ids(m, body.outside_ids)


def amend(s, e, item, *pieces):
    need(s.parties[e.party].takes_goods(), "TAKES_NO_GOODS")
    if e.body.revision and e.body.revision.kind == RevisionKind.UNDO:
        undo_restatement(s, e, [item, *pieces])
        return
    need(e.body.goods, "MISSING_FIELD")
    if e.body.revision:
        restate(s, e, [item, *pieces])
        return
    item.matter, item.amended = stated(s, e, e.body.goods), s.index
    item.outside_ids = goods.read_outside_ids(item.matter, e.body.goods.outside_ids)
    item.check_owner(e.party)
    item.permits(CHANGES)
    need(item.amendable, "BUILT_ON")
    item.check_holder(e.party)
    item.check_no_offer(s.now)


class Restatement(NamedTuple):
    """A restatement, and what it replaced."""
    index: int
    party: bytes
    number: int  # among those that the party has made in a row
    matters: list  # of the item, and then of the pieces around it
    outside_ids: list
    amended: int


def check_revisable(s, e, named):
    outermost = named[-1]
    is_seller = isinstance(outermost.owner, Outside) and outermost.owner.by == e.party
    if not outermost.within and not is_seller:
        outermost.check_owner(e.party)
    outermost.permits(CHANGES)
    outermost.check_no_offer(s.now)
    for inner, outer in reversed(list(zip(named, named[1:]))):
        need(inner.within is outer, "NOT_PART")
        inner.permits(CHANGES, while_set=True)


def restate(s, e, named):
    check_revisable(s, e, named)
    item, body = named[0], e.body.goods
    old, last = item.matter, item.restatement
    number = last.number + 1 if last and last.party == e.party else 1
    need(number <= 16, "TOO_LARGE")
    need(not old.children or body.form == Form.PIECE and not body.count, "FORM_INVALID")
    new = stated(s, e, body, old.children)
    need(new.model <= old.model or item.amendable, "INVALID_FIELD")
    dropped = [d.line for d in e.body.revision.dropped]
    need(ascending(dropped), "NON_CANONICAL")
    need(max(dropped, default=0) <= len(old.bill), "NOT_PART")
    need(len(new.bill) >= len(old.bill) - len(dropped), "MISSING_FIELD")
    item.restatement = Restatement(s.index, e.party, number, [i.matter for i in named], item.outside_ids, item.amended)
    item.outside_ids, item.amended = goods.read_outside_ids(new, body.outside_ids), s.index
    replace_matter(item, new)


def replace_matter(item, new):
    """Gives an item new matter, and the pieces around it the mass that follows."""
    old, piece = item.matter, item.within and item.within.matter
    was_exact = piece and piece.exact
    item.matter = new
    if not piece or old.mass == new.mass:
        return
    if was_exact or not piece.mass:
        piece = piece._replace(mass=0)
    elif old.mass and new.mass:
        piece = piece._replace(mass=piece.mass - old.mass + new.mass)
    else:
        need(not piece.exact or piece.mass - piece.book <= tolerance(piece.book), "MASS_MISMATCH")
    need(piece.mass <= MASS_MAX, "MASS_MISMATCH")
    replace_matter(item.within, piece.within_mass())


def undo_restatement(s, e, named):
    need(not e.body.goods and not e.body.revision.dropped, "INVALID_FIELD")
    check_revisable(s, e, named)
    last = named[0].restatement
    need(last and last.party == e.party and all(item.last_index == last.index for item in named), "BUILT_ON")
    named[0].outside_ids, named[0].amended = last.outside_ids, last.amended
    for item, matter in zip(named, last.matters):
        item.matter = matter


def stated(s, e, body, children=()):
    """Returns the matter that a registration or an amendment states."""
    need(s.parties[e.party].takes_goods(), "TAKES_NO_GOODS")
    m = goods.read_goods(body)._replace(model=body.model, children=children)
    goods.check_places(body.processed_in, body.customs_origin, body.exported_from)
    if m.piece:
        need(not body.origin, "FORM_INVALID")
        need(body.bill or children or body.bill_incomplete, "MISSING_FIELD")
        bill = tuple(goods.read_line(line, s.now, m.count) for line in body.bill)
        m = m._replace(bill=bill, incomplete=bool(body.bill_incomplete)).within_mass()
        need(not m.exact or m.mass == m.book, "MASS_MISMATCH")
    else:
        need(not body.bill and not body.bill_incomplete, "FORM_INVALID")
        m = goods.with_origin(m, body.origin, s.now)
    check_code(body.hs_code, m)
    return m


def item_void(s, e, item):
    need(item.registrant == e.party, "NOT_REGISTRANT")
    need(not item.offered, "ALREADY_OFFERED")
    need(s.version < 3 or [party for party, _ in item.title] == [e.party], "ALREADY_OFFERED")
    item.permits(CHANGES)
    item.status = VOIDED


def reweigh(s, e, item):
    item.check_holder(e.party)
    item.permits(CHANGES)
    item.matter, item.offered = reweighed(item.matter, e.body.mass, e.body.count), True


def reweighed(m, given, count):
    mass = goods.read_mass(given, m.material)
    if m.piece and not m.exact:
        need(count in (0, m.count), "COUNT_INVALID")
        need(not mass or m.mass, "UNWEIGHED")
        need(not mass or abs(mass - m.mass) <= tolerance(m.mass), "DIFFERENCE_TOO_LARGE")
        return m
    if mass:
        need(abs(mass - m.book) <= tolerance(m.book), "DIFFERENCE_TOO_LARGE")
        m = m._replace(mass=mass, composition=take(mass, dict(m.composition)))
    if count not in (0, m.count):
        need(m.count >= 2 and count >= 2 and m.form not in (Form.PART, Form.PIECE), "COUNT_INVALID")
        need(not m.counted or abs(count - m.count) <= max(m.count * 5 // 1000, 1), "DIFFERENCE_TOO_LARGE")
    if count:
        m = m._replace(count=count, count_basis=CountBasis.COUNTED if m.form == Form.COUNTED_PARCEL else m.count_basis)
    m = m._replace(equal=m.equal and m.mass % m.count == 0)
    goods.check_count(m)
    return m


def correct(s, e, item):
    body, m = e.body, item.matter
    need(item.registrant == e.party, "NOT_REGISTRANT")
    item.permits(CHANGES)
    need(body.holder == (item.custody if item.custody != e.party else None), "COUNTERSIGNER_INVALID" if body.holder else "BUILT_ON")
    places = body.processed_in, body.customs_origin, body.exported_from
    other_ids = any(o not in item.outside_ids for o in body.outside_ids) or 0 < len(body.outside_ids) < len(item.outside_ids)
    need(body.description or other_ids or any(places) or body.hs_code or body.origin, "CORRECTION_INVALID")
    goods.check_places(*places)
    if body.description:
        m = m._replace(species=body.description.species)
        goods.check_description(m, body.description)
        need(item.matter.group in ("", m.group), "CORRECTION_INVALID")
    check_code(body.hs_code, m)
    item.outside_ids = goods.read_outside_ids(m, body.outside_ids) or item.outside_ids
    need(ascending([c.component for c in body.origin]), "NON_CANONICAL")
    sources = list(m.origin)
    for c in body.origin:
        need(c.component <= len(sources), "CORRECTION_INVALID")
        old = sources[c.component - 1]
        goods.check_countries(c.countries)
        new = old._replace(countries=tuple(c.countries), mine="") if c.countries else Source(old.metal)
        need(old.countries and set(old.countries) < set(c.countries) if c.countries else new != old, "CORRECTION_INVALID")
        sources[c.component - 1] = new
    item.matter = m._replace(origin=pool(zip(sources, m.origin.values())))


def specify(s, e, item):
    body, m = e.body, item.matter
    item.check_owner(e.party)
    item.permits(CHANGES)
    need(m.piece, "FORM_INVALID")
    need(body.mass or body.lines or body.added or body.bill_complete, "MISSING_FIELD")
    need(not (body.mass and m.mass) and (m.incomplete or not (body.added or body.bill_complete)), "ALREADY_KNOWN")
    need(ascending([details.line for details in body.lines]), "NON_CANONICAL")
    bill = list(m.bill)
    for details in body.lines:
        need(details.line <= len(bill), "NOT_PART")
        bill[details.line - 1] = filled_in(bill[details.line - 1], details, m.count)
    bill += [goods.read_line(line, s.now, m.count) for line in body.added]
    need(len(bill) <= 256, "TOO_LARGE")
    m = m._replace(mass=m.mass or goods.read_mass(body.mass, 0), bill=tuple(bill), incomplete=m.incomplete and not body.bill_complete)
    need(m.parts or m.incomplete, "MISSING_FIELD")
    goods.check_count(m)
    if not item.matter.exact:
        m = m.within_mass()
        if m.exact and m.mass - m.book > tolerance(m.book):
            need(not body.bill_complete, "MASS_MISMATCH")
            m = m._replace(incomplete=True)
    item.matter = m


def filled_in(line, details, pieces):
    need(details.mass or details.count or details.fineness_permyriad or details.nature, "MISSING_FIELD")
    need(not (details.mass and line.mass) and not (details.nature and line.nature), "ALREADY_KNOWN")
    need(not details.fineness_permyriad or line.metal and not line.fineness, "ALREADY_KNOWN")
    need(not details.count or line.form == Form.BULK and not line.count, "ALREADY_KNOWN")
    need(not details.nature or line.material in STONES, "ALREADY_KNOWN")
    line = line._replace(mass=line.mass or goods.read_mass(details.mass, line.material), nature=line.nature or details.nature,
                         fineness=line.fineness or details.fineness_permyriad)
    if details.count == 1:
        line = line._replace(form=Form.SINGLE)
    elif details.count:
        line = line._replace(form=Form.COUNTED_PARCEL, count=details.count, count_basis=CountBasis.COUNTED)
    if details.nature:
        goods.check_nature(line)
        for source in line.origin:
            goods.check_kind(line, source.kind)
    goods.check_count(line)
    goods.check_divides(line, pieces)
    return weigh(line)


def downgrade(s, e, item, part=None):
    body = e.body
    if not (s.version >= 4 and isinstance(item.owner, Outside) and item.owner.by == e.party):
        item.check_owner(e.party)
    item.permits(CHANGES)
    if part:
        need(part.within is item, "NOT_PART")
        part.permits(CHANGES, while_set=True)
    target = part or item
    if body.bill_line:
        bill = list(target.matter.bill)
        need(body.bill_line <= len(bill), "NOT_PART")
        bill[body.bill_line - 1] = downgraded(bill[body.bill_line - 1], body)
        target.matter = target.matter._replace(bill=tuple(bill))
    else:
        target.matter = downgraded(target.matter, body)


def downgraded(m, body):
    need(m.material in STONES, "MATERIAL_MISMATCH")
    need(body.nature or body.treatments, "CORRECTION_INVALID")
    if body.nature:
        need(m.nature == Nature.NATURAL != body.nature, "CORRECTION_INVALID")
        m = m._replace(nature=body.nature, treatments=m.treatments if body.nature == Nature.CULTURED else m.treatments - {"N"})
        goods.check_nature(m)
        if body.nature != Nature.COMPOSITE:
            kind = OriginKind.LAB_GROWN if body.nature == Nature.LAB_GROWN else OriginKind.UNKNOWN
            m = m._replace(origin={Source(kind=kind): m.book})
    return goods.treated(m, body.treatments) if body.treatments else m
