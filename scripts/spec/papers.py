"""Section 14, "Events about items": documents, disputes, holds and recalls."""
import dataclasses
from typing import NamedTuple

from goods import check_countries, check_places, check_refiner, read_treatments
from matter import GROWN, WITH_COUNTRIES
from state import VOIDED
from tables import (CLOCK_SKEW, COUNTRIES, Claim, DocumentKind, Material, OriginKind, OutsideIdKind, ReviewOutcome, Role,
                    RulingOutcome, ascending, need, rows)

ISSUER_COMMITMENT, NUMBER_COMMITMENT = 9, 10


class Kind(NamedTuple):
    """A row of the table of documents."""
    issued_by: str
    number: str
    country: str
    quantity: str
    issued: str
    expires: str
    finds: str
    about: str
    shows: str

    def is_about(self, m):
        if self.about.startswith("material"):
            return all(getattr(m, name) == int(value) for name, value in map(str.split, self.about.split(", ")))
        return self.about == "all" or m.material in map(int, self.about.split(", "))

    def level(self, claim):
        return dict(map(int, pair.split(": ")) for pair in self.shows.split(", ")).get(claim, 0)


KINDS = {int(row[0].split()[0]): Kind(*row[1:]) for row in rows("| kind | issued by |")}


@dataclasses.dataclass
class Attestation:
    party: bytes
    body: object  # the Attest message
    index: int
    withdrawn: bool = False

    def document(self):
        """Returns what identifies the document."""
        return self.body.kind, self.party if self.body.own else self.body.issuer, self.body.country, self.body.number


def attest(s, e, item):
    body, party = e.body, s.parties[e.party]
    need(item.status != VOIDED, "ITEM_VOIDED")
    kind, m = KINDS[body.kind], subject(s, item, body)
    need(not body.own or kind.issued_by in ("any party", f"role {party.role}") or party.accredited(body.kind), "NOT_ISSUER")
    check_details(s, e, kind)
    check_claims(e, kind)
    if body.past:
        check_past(body.past, body.kind)
    need(kind.is_about(m), "PAPER_MISMATCH")
    check_against(s, body, m)
    s.attestations[e.id] = Attestation(e.party, body, s.index)
    if body.quantity:
        if s.version >= 3:
            need(not item.within, "SET_IN_PIECE")
            need(item.custody == e.party or item.owned_by(e.party), "NOT_HOLDER")
            need(m.weighed, "UNWEIGHED")
        need(body.drawn.micrograms <= m.mass and body.drawn.count <= (m.count or m.things), "PAPER_MISMATCH")
        need(body.quantity.count or not body.drawn.count, "PAPER_MISMATCH")
        draw(s, s.attestations[e.id])


def subject(s, item, body):
    if body.part:
        outer, depth = s.items.get(body.part), 0
        while outer and outer is not item:
            outer, depth = outer.within, depth + 1
        need(outer and 1 <= depth <= 8, "NOT_PART")
        item = s.items[body.part]
    need(body.bill_line <= len(item.matter.bill), "NOT_PART")
    return item.matter.bill[body.bill_line - 1] if body.bill_line else item.matter


def check_details(s, e, kind):
    body = e.body
    hidden_issuer, hidden_number = ISSUER_COMMITMENT in e.committed, NUMBER_COMMITMENT in e.committed
    need(body.own or body.issuer or hidden_issuer, "MISSING_FIELD")
    need(body.own + bool(body.issuer) + hidden_issuer <= 1 and not (body.number and hidden_number), "PAPER_INVALID")
    need(not body.quantity or not (hidden_issuer or hidden_number), "PAPER_INVALID")
    given = body.number or hidden_number, body.country, body.quantity, body.issued_ms, body.expires_ms
    for rule, value in zip(kind[1:6], given):
        need(rule != "must" or value, "MISSING_FIELD")
        need(rule != "no" or not value, "PAPER_INVALID")
    need(not body.quantity or body.number and body.drawn, "MISSING_FIELD")
    need(body.quantity or not body.drawn, "PAPER_INVALID")
    kimberley = body.kind == DocumentKind.KIMBERLEY_CERTIFICATE
    need(body.country in COUNTRIES | {"EU" if kimberley else ""}, "COUNTRY_INVALID")
    need(not kimberley or body.number.startswith(body.country), "PAPER_INVALID")
    need(body.issued_ms <= s.now + CLOCK_SKEW and (not body.expires_ms or body.issued_ms < body.expires_ms), "PAPER_INVALID")
    need(not body.expires_ms or body.expires_ms >= s.now, "PAPER_EXPIRED")
    need(bool(body.found_count) == bool(body.found_nature), "MISSING_FIELD")
    need(kind.finds == "yes" or not body.found_count, "PAPER_INVALID")


def check_claims(e, kind):
    body, claims = e.body, [c.claim for c in e.body.claims]
    hidden = ISSUER_COMMITMENT in e.committed or NUMBER_COMMITMENT in e.committed
    most = 1 if hidden else 4 if body.own else 2
    need(ascending(claims), "NON_CANONICAL")
    need(all(c.level <= min(kind.level(c.claim), most) for c in body.claims), "CLAIM_TOO_STRONG")
    check_countries(body.countries)
    need(Claim.ORIGIN in claims or not (body.countries or body.origin_kind or body.refiner), "PAPER_INVALID")
    for value, claim in (body.producer, Claim.PRODUCER), (body.treatments, Claim.TREATMENT):
        need(bool(value) == (claim in claims), "PAPER_INVALID" if value else "MISSING_FIELD")
    need(Claim.ORIGIN in claims or body.kind != DocumentKind.KIMBERLEY_CERTIFICATE, "MISSING_FIELD")
    if body.origin_kind not in (0, OriginKind.GRANDFATHERED):
        need(bool(body.countries) == (body.origin_kind in WITH_COUNTRIES), "COUNTRY_INVALID")


def check_past(past, kind):
    need(kind == DocumentKind.SUPPLIER_DECLARATION, "PAPER_INVALID")
    need(past.owners or not (past.owners_unordered or past.from_source), "MISSING_FIELD")
    for owner in past.owners:
        need(not (owner.consumer and owner.role), "PAPER_INVALID")
        check_places(owner.country)
    for countries in past.processed_in, past.customs_origin, past.exported_from, past.imported_to, past.stated_countries:
        check_countries(countries)
    need(ascending(past.stated_producers) and ascending(past.stated_refiners), "NON_CANONICAL")
    for concern in past.concerns:
        check_countries(concern.countries)
        need(not concern.treatments or ascending(concern.treatments.codes), "NON_CANONICAL")


def check_against(s, body, m):
    countries = sorted({country for source in m.sources() for country in source.countries})
    producers = {source.producer for source in m.origin} - {""}
    kimberley = body.kind == DocumentKind.KIMBERLEY_CERTIFICATE
    if any(c.claim == Claim.ORIGIN for c in body.claims):
        need(s.version >= 3 or items_in(m) <= 500, "PAPER_MISMATCH")
        binding = kimberley and countries if s.version >= 3 else kimberley or countries
        need(not binding or body.countries == countries, "PAPER_MISMATCH")
    need(s.version >= 3 or not body.producer or not producers or body.producer in producers, "PAPER_MISMATCH")
    if body.found_count:
        need(body.found_nature != m.nature and (m.piece or not m.things or body.found_count <= m.things), "PAPER_MISMATCH")
    if body.treatments and not m.piece:
        read_treatments(m, body.treatments)
    need(body.origin_kind != OriginKind.FARMED_IN or m.material == Material.PEARL, "PAPER_MISMATCH")
    need(body.origin_kind not in GROWN or m.material in (Material.DIAMOND, Material.GEM), "PAPER_MISMATCH")
    check_refiner(body.refiner, body.refiner_id, m.material == Material.METAL)


def items_in(m):
    return 1 + sum(items_in(child.matter) for child in m.children)


def draw(s, attestation):
    """Checks all that stands as drawn on the attestation's document. In a bundle, every draw is the first."""
    body = attestation.body
    earlier = [] if s.partial else s.documents.setdefault(attestation.document(), [])
    earlier.append(attestation)
    draws = [a.body for a in earlier if not a.withdrawn]
    need((draws[0].document_sha256, draws[0].quantity) == (body.document_sha256, body.quantity), "PAPER_DIFFERS")
    need(sum(d.drawn.micrograms for d in draws) <= body.quantity.micrograms, "PAPER_SPENT")
    need(sum(d.drawn.count for d in draws) <= body.quantity.count, "PAPER_SPENT")


def attestation_of(s, e):
    a = s.attestations.get(e.body.attestation)
    need(a and a.body.item == e.body.item, "UNKNOWN_ATTESTATION")
    return a


def attest_withdraw(s, e, _):
    a = attestation_of(s, e)
    need(not a.withdrawn, "ATTESTATION_WITHDRAWN")
    if e.body.attestor:
        need(e.body.attestor == a.party and s.answers(e.party, s.parties[a.party]), "NOT_ATTESTOR")
    else:
        need(e.party == a.party, "NOT_ATTESTOR")
    a.withdrawn = True


def attest_review(s, e, _):
    a = attestation_of(s, e)
    need(a.party != e.party, "NOT_CONCERNED")
    need(s.parties[e.party].accredited(a.body.kind), "NOT_ACCREDITED")
    need(not a.withdrawn or e.body.outcome == ReviewOutcome.DENIED, "ATTESTATION_WITHDRAWN")


def dispute(s, e, item):
    item.check_live()
    concerned = [item.registrant, item.custody, *(term.giver for term in item.terms)]
    concerned += [party for o in item.offers if not o.lapsed(s.now) for party in (o.giver, o.body.to)]
    need(s.parties[e.party].association or e.party in concerned or item.owned_by(e.party), "NOT_CONCERNED")
    need(e.party not in item.disputes.values() and len(item.disputes) < 16, "TOO_MANY_OPEN")
    item.disputes[e.id] = e.party


def ruling(s, e, item):
    body, party = e.body, s.parties[e.party]
    need(bool(body.dispute) != bool(body.outside_id), "INVALID_FIELD" if body.dispute else "MISSING_FIELD")
    if body.dispute:
        need(body.dispute in item.disputes, "UNKNOWN_DISPUTE")
        opener = item.disputes.pop(body.dispute)
        if body.outcome == RulingOutcome.SETTLED:
            need(opener == e.party, "NOT_CONCERNED")
        else:
            s.two_bodies(e)
        return
    need(body.outside_id in item.outside_ids, "UNKNOWN_CLAIM")
    need(body.outcome != RulingOutcome.SETTLED, "INVALID_FIELD")
    if party.association:
        s.two_bodies(e)
    else:
        need(body.outside_id.kind in (OutsideIdKind.LABORATORY_REPORT, OutsideIdKind.INSCRIPTION), "NOT_ASSOCIATION")
        accredited = party.accredited(DocumentKind.GRADING_REPORT) or party.accredited(DocumentKind.ORIGIN_REPORT)
        need(accredited if s.version >= 3 else party.role == Role.LABORATORY, "NOT_ACCREDITED" if s.version >= 3 else "NOT_ASSOCIATION")
        need(not s.suspended(e.party), "PARTY_SUSPENDED")
    if body.outcome == RulingOutcome.UPHELD:
        item.outside_ids.remove(body.outside_id)


def hold(s, e, item):
    item.check_live()
    s.two_bodies(e)
    need(len(item.holds) < 16, "TOO_MANY_OPEN")
    item.holds.add(e.id)


def hold_release(s, e, item):
    s.two_bodies(e)
    need(e.body.hold in item.holds, "UNKNOWN_HOLD")
    item.holds.remove(e.body.hold)


def recall(s, e, *_):
    s.two_bodies(e)
    named = sum(map(bool, (e.body.item, e.body.document_sha256, e.body.producer)))
    need(named == 1, "INVALID_FIELD" if named else "MISSING_FIELD")


def dismiss(s, e, *_):
    s.two_bodies(e)
    need(e.body.item or e.body.event in s.recorded, "NOT_RECORDED")
