"""Section 14, "Events on items": custody, title and terms."""
import dataclasses
from fractions import Fraction

from customs import check_code
from goods import check_places
from items import reweighed
from matter import carve, check_portion, rest_of, tolerance
from state import (BEFALLS, CHANGES, COMES_BACK, CROSSES, DESTROYED, DESTROYS, GIVES_BACK, MOVES_CUSTODY, MOVES_TITLE,
                   Outside, Term)
from tables import DAY, DocumentKind, Identity, IncidentKind, Material, Mode, Nature, OutsideReason, Stage, ascending, need


@dataclasses.dataclass
class Offer:
    event: bytes
    index: int
    giver: bytes
    body: object  # the Offer message
    declined: bool = False

    @property
    def mode(self):
        return self.body.mode

    @property
    def moves_custody(self):
        return self.mode not in (Mode.MEMO_TO_SALE, Mode.TITLE)

    @property
    def moves_title(self):
        return self.mode in (Mode.SALE, Mode.MEMO_TO_SALE, Mode.TITLE)

    @property
    def lends(self):
        return self.mode in (Mode.MEMO, Mode.SERVICE, Mode.CARRIER, Mode.LOAN)

    def lapsed(self, now):
        return now > self.body.expires_at_ms and not self.body.goods_left

    def misfit(self, item):
        """Returns why the offer does not fit an item, or None."""
        to, givers = self.body.to, [term.giver for term in item.terms]
        if self.mode == Mode.RETURN and to not in [item.owner] + givers[-1:]:
            return "RECEIVER_NOT_OWNER"
        if self.mode == Mode.MEMO_TO_SALE and to != item.custody:
            return "RECEIVER_NOT_HOLDER"
        if self.mode == Mode.TITLE and (item.outside or item.custody in (to, self.giver)):
            return "ITEM_OUTSIDE" if item.outside else "RECEIVER_IS_HOLDER" if item.custody == to else "OWN_GOODS"
        if self.mode == Mode.TITLE and on_memo(item) and to not in givers:
            return "ON_MEMO"
        if self.lends and (self.giver != item.owner and not givers or to in [item.owner] + givers):
            return "MAY_NOT_LEND"
        return None

    def check(self, item):
        need(not self.misfit(item), self.misfit(item))
        if self.moves_custody:
            item.permits(GIVES_BACK if self.mode == Mode.RETURN else MOVES_CUSTODY)
        if self.moves_title:
            item.permits(MOVES_TITLE)
        if self.body.part:
            item.permits(CHANGES)

    def move(self, item):
        to, item.amendable = self.body.to, False
        if self.moves_custody:
            item.custody = to
        if self.mode == Mode.RETURN:
            item.terms = () if to == item.owner else item.terms[:-1]
        if self.lends:
            item.terms += (Term(self.mode, self.giver, self.body.until_ms, self.body.may_memo_on),)
        if self.moves_title:
            pass_title(item, ((to, 1),))


def on_memo(item):
    return any(term.mode == Mode.MEMO for term in item.terms)


def pass_title(item, title):
    item.title = title
    if not item.terms or item.custody == item.owner or isinstance(item.owner, Outside):
        item.terms = ()
        return
    first = next((i for i, term in enumerate(item.terms) if term.giver == item.owner), 0)
    item.terms = (item.terms[first]._replace(giver=item.owner),) + item.terms[first + 1:]


def drop_misfits(item):
    item.offers = [o for o in item.offers if o.body.goods_left or not o.misfit(item)]


def offer(s, e, item):
    body, o = e.body, Offer(e.id, s.index, e.party, e.body)
    need(body.to != e.party, "SELF_TRANSFER")
    receiver = s.dealer(body.to)
    need(o.mode == Mode.RETURN or not s.suspended(body.to), "PARTY_SUSPENDED")
    need(o.mode == Mode.RETURN or receiver.takes_goods(), "TAKES_NO_GOODS")
    need(s.now < body.expires_at_ms <= s.now + 31622400000, "EXPIRY_INVALID")
    need(o.mode == Mode.CARRIER or bool(body.until_ms) == o.lends, "MEMO_TERM_INVALID")
    need(not body.until_ms or body.expires_at_ms <= body.until_ms <= s.now + 158112000000, "MEMO_TERM_INVALID")
    need(not body.may_memo_on or o.mode == Mode.MEMO, "MEMO_TERM_INVALID")
    need(not body.goods_left or o.moves_custody, "GOODS_LEFT_INVALID")
    need(not body.agent or s.dealer(body.agent).id not in (e.party, body.to), "SELF_TRANSFER")
    if o.moves_custody:
        item.check_holder(e.party)
    check_right_to_offer(o, item)
    o.check(item)
    if body.part:
        need(o.mode != Mode.TITLE, "PORTION_INVALID")
        check_portion(item.matter, body.part)
    item.drop_lapsed(s.now)
    need(not any(x.moves_custody and o.moves_custody or x.moves_title and o.moves_title for x in item.offers), "OFFER_OPEN")
    item.offers.append(o)
    item.offered = True


def check_right_to_offer(o, item):
    if o.mode == Mode.RETURN:
        need(item.owner != o.giver, "OWN_GOODS")
    elif not o.lends:
        item.check_owner(o.giver)
        need(o.moves_custody or item.custody != o.giver, "OWN_GOODS")
    elif item.owner != o.giver:
        need(1 <= len(item.terms) <= 7, "MAY_NOT_LEND" if item.terms else "NOT_OWNER")
        last = item.terms[-1]
        need(last.mode == o.mode != Mode.LOAN and (last.mode != Mode.MEMO or last.may_memo_on), "MAY_NOT_LEND")
        need(not last.until or 0 < o.body.until_ms <= last.until, "MEMO_TERM_INVALID")


def take_offer(s, e, item):
    """Removes the offer that an event names, and all that have lapsed."""
    o = next((o for o in item.offers if o.event == e.body.offer), None)
    need(o, "UNKNOWN_OFFER")
    need(not o.lapsed(s.now), "OFFER_EXPIRED")
    if e.type == "withdraw":
        need(o.giver == e.party, "NOT_OFFERER")
    else:
        need(o.body.to == e.party, "NOT_OFFERED")
        need(not o.declined, "OFFER_DECLINED")
    item.offers.remove(o)
    item.drop_lapsed(s.now)
    return o


def accept(s, e, item):
    o, received = take_offer(s, e, item), e.body.received
    need(o.giver == getattr(e.body, "from"), "NOT_OFFERER")
    need(o.mode == Mode.RETURN or not s.suspended(e.party), "PARTY_SUSPENDED")
    need(not o.moves_title or o.body.goods_left or not s.suspended(o.giver), "PARTY_SUSPENDED")
    o.check(item)
    moved, offered = item, o.body.part
    if received:
        check_portion(item.matter, received)
    if offered:
        need(received, "MISSING_FIELD")
        need(received.micrograms <= offered.micrograms and received.count <= offered.count, "PORTION_INVALID")
        need(o.mode != Mode.MEMO_TO_SALE or received == offered, "PORTION_INVALID")
        portion, item.matter = carve(item.matter, received)
        moved = carved = s.add_item(e, 0, portion, like=item)
    elif received:
        need(o.moves_custody, "PORTION_INVALID")
        item.permits(CHANGES)
        missing, item.matter = carve(item.matter, rest_of(item.matter, received))
        carved = s.add_item(e, 0, missing, like=item)
    if received:
        carved.damaged = item.damaged
    o.move(moved)
    drop_misfits(item)


def decline(s, e, item):
    o = take_offer(s, e, item)
    if o.body.goods_left:
        o.declined = True
        item.offers = sorted(item.offers + [o], key=lambda each: each.index)


def withdraw(s, e, item):
    take_offer(s, e, item)


def release(s, e, item):
    body, sold = e.body, e.body.reason in (OutsideReason.SOLD, OutsideReason.CONSUMER)
    check_places(body.country)
    need(body.reason == OutsideReason.CONSUMER or 4 in e.committed, "MISSING_FIELD")
    if not (sold and item.outside and item.custody.by == e.party == item.owner):
        item.check_holder(e.party)
    item.check_owner(e.party)
    item.check_no_offer(s.now)
    item.permits(MOVES_CUSTODY)
    item.voidable_until = 0 if item.outside or s.version >= 4 and sold and len(item.title) > 1 else s.now + 7 * DAY
    item.custody, item.offered = Outside(body.reason, body.country, s.index, e.party), True
    if sold:
        item.permits(MOVES_TITLE)
        pass_title(item, ((item.custody, 1),))


def reenter(s, e, item):
    need(item.outside, "ITEM_NOT_OUTSIDE")
    need(item.custody.by == e.party, "NOT_RELEASER")
    item.permits(COMES_BACK)
    if e.body.never_left:
        need(e.body.identity == Identity.STATED and not e.body.mass and not e.body.count, "INVALID_FIELD")
        need(s.now <= item.voidable_until, "GOODS_HAD_LEFT")
    item.matter, item.custody = reweighed(item.matter, e.body.mass, e.body.count), e.party
    if isinstance(item.owner, Outside):
        item.title = ((e.party, 1),)


def repair(s, e, item):
    need(isinstance(item.owner, Outside) and item.owner.by == e.party, "NOT_IN_REPAIR")
    if e.body.hand_back:
        need(item.custody == e.party, "NOT_IN_REPAIR" if item.outside else "NOT_HOLDER")
        item.check_no_offer(s.now)
        item.permits(GIVES_BACK)
        item.custody, item.terms = item.owner, ()
    else:
        need(item.outside, "ITEM_NOT_OUTSIDE")
        item.permits(COMES_BACK)
        item.custody, item.terms = e.party, (Term(Mode.SERVICE, e.party),)
        item.voidable_until = 0


def incident(s, e, item):
    kind, owner = IncidentKind(e.body.kind), item.owner
    if s.version >= 2 and isinstance(owner, Outside) and kind in (IncidentKind.LOST, IncidentKind.STOLEN, IncidentKind.RECOVERED):
        owner = owner.by
    need(e.party in (item.custody, owner), "ITEM_OUTSIDE" if item.outside else "NOT_HOLDER")
    item.permits(DESTROYS if kind == IncidentKind.DESTROYED else BEFALLS)
    match kind:
        case IncidentKind.RECOVERED:
            need(item.lost or item.stolen, "INCIDENT_INVALID")
            need(not item.stolen or e.party == owner, "NOT_OWNER")
            item.lost = item.stolen = False
        case IncidentKind.REPAIRED:
            need(item.damaged, "INCIDENT_INVALID")
            item.damaged = False
        case IncidentKind.DESTROYED:
            need(e.party == owner, "NOT_OWNER")
            item.status, item.offers = DESTROYED, []
        case _:
            need(not getattr(item, kind.name.lower()), "INCIDENT_INVALID")
            setattr(item, kind.name.lower(), True)


def reclaim(s, e, item):
    holder = getattr(e.body, "from")
    item.check_owner(e.party)
    need(item.custody != e.party, "OWN_GOODS")
    item.check_holder(holder)
    need(item.terms, "NOT_LENT")
    need(0 < (item.terms[0].until or item.terms[-1].until) < s.now, "NOT_OVERDUE")
    need(s.answers(e.body.association, s.parties[holder], vouches=True), "COUNTERSIGNER_INVALID")
    item.permits(GIVES_BACK)
    item.custody, item.terms, item.offers = e.party, (), [o for o in item.offers if not o.moves_custody]
    item.drop_lapsed(s.now)
    drop_misfits(item)


def fractions(title):
    return {owner: Fraction(parts, sum(p for _, p in title)) for owner, parts in title}


def share(s, e, item):
    title, leaving = tuple((o.party, o.parts) for o in e.body.owners), e.body.leaving
    old, new = fractions(item.title), fractions(title)
    need(len(new) == len(title), "SHARES_INVALID")
    need(ascending(leaving), "NON_CANONICAL")
    need(e.party in old, "ITEM_OUTSIDE" if isinstance(item.owner, Outside) else "NOT_OWNER")
    need(set(leaving) == old.keys() - new.keys(), "SHARES_INVALID")
    need(old != new or item.owner != title[0][0], "SHARES_INVALID")
    for party in {*old, *new}:
        need(party in old or s.dealer(party).takes_goods(), "TAKES_NO_GOODS")
        need(not s.suspended(party) or old.get(party) == new.get(party), "PARTY_SUSPENDED")
        need(party in old or not on_memo(item) or party in [item.custody] + [t.giver for t in item.terms], "ON_MEMO")
    item.drop_lapsed(s.now)
    need(not any(o.moves_title for o in item.offers), "OFFER_OPEN")
    item.permits(MOVES_TITLE)
    item.amendable = False
    pass_title(item, title)
    drop_misfits(item)


def border_cross(s, e, item):
    body, m = e.body, item.matter
    item.check_holder(e.party)
    check_places(getattr(body, "from"), body.to)
    need(getattr(body, "from") != body.to, "COUNTRY_INVALID")
    item.permits(CROSSES)
    check_code(body.hs_code, m)
    rough = (m.material, m.nature, m.stage) == (Material.DIAMOND, Nature.NATURAL, Stage.ROUGH)
    need(bool(body.certificate) == rough, "CERTIFICATE_REQUIRED" if rough else "PAPER_MISMATCH")
    if rough:
        a = s.attestations.get(body.certificate)
        need(a and a.body.item == item.id, "UNKNOWN_ATTESTATION")
        need(a.body.kind == DocumentKind.KIMBERLEY_CERTIFICATE, "CERTIFICATE_REQUIRED")
        need(not a.withdrawn, "ATTESTATION_WITHDRAWN")
        need(a.index > item.amended, "PAPER_MISMATCH")
        need(a.body.expires_ms >= s.now, "PAPER_EXPIRED")
        need(a.body.drawn.micrograms >= m.mass - tolerance(m.mass), "PAPER_SPENT")
