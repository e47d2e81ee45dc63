"""Sections 14 and 18.7: dealers, their keys, their recovery and their accreditation."""
import dataclasses

from ids import key_id, party_id
from papers import KINDS
from state import ADMINISTER, READ
from tables import COUNTRIES, DAY, ascending, need


@dataclasses.dataclass
class Accreditation:
    kinds: list
    by: list
    revoked: bool = False
    for_cause: bool = False


def changed(s, dealer_id):
    """Returns the dealer whose record this entry changes."""
    dealer = s.dealer(dealer_id)
    dealer.last_index = s.index
    return dealer


def party_admit(s, e):
    need(e.body.scopes & ADMINISTER, "INVALID_FIELD")
    need(e.body.country in COUNTRIES, "COUNTRY_INVALID")
    need(1 in e.committed, "MISSING_LEGAL_NAME")
    dealer = s.add_party(party_id(key_id(e.body.key)), association=False)
    dealer.role, dealer.memberships = e.body.role, {e.party: False}
    s.add_key(dealer, e.body.key, e.body.scopes)
    s.add_key(dealer, e.body.recovery_key, ADMINISTER, recovery=True)


def party_sponsor(s, e):
    memberships = changed(s, e.body.party).memberships
    need(memberships.get(e.party, True), "ALREADY_SPONSOR")
    memberships[e.party] = False


def party_suspend(s, e):
    memberships = changed(s, e.body.party).memberships
    need(not memberships.get(e.party, True), "NOT_SPONSOR")
    memberships[e.party] = True


def key_add(s, e):
    dealer = s.parties[e.party]
    need(len(dealer.keys) < (72 if s.version >= 2 and s.keys[e.acting_key].recovery else 64), "TOO_LARGE")
    s.add_key(dealer, e.body.key, e.body.scopes)


def key_revoke(s, e):
    dealer, key = s.parties[e.party], s.keys.get(e.body.key_id)
    need(key and key.party == e.party, "UNKNOWN_REVOKED_KEY")
    need(not key.revoked, "KEY_REVOKED_ALREADY")
    need(not key.recovery or e.acting_key == e.body.key_id, "MISSING_SCOPE")
    s.revoke_keys(dealer, [e.body.key_id])
    need(any(s.keys[other].scopes & ADMINISTER for other in dealer.keys), "LAST_ADMINISTER_KEY")


def open_notice(s, dealer):
    need(dealer.notice and s.now <= dealer.notice[1] + 30 * DAY, "NO_NOTICE")
    return dealer.notice


def party_recover(s, e):
    body, dealer = e.body, changed(s, e.body.party)
    need(s.answers(e.party, dealer, vouches=True), "NOT_SPONSOR")
    successor = body.succession and body.succession.successor
    if successor:
        need(successor != dealer.id, "COUNTERSIGNER_INVALID")
        need(not s.suspended(successor), "PARTY_SUSPENDED")
        need(s.parties[successor].takes_goods(), "TAKES_NO_GOODS")
    content = e.party, body.key, body.recovery_key, successor
    if not body.complete:
        dealer.notice = content, s.now + 14 * DAY
        return
    if not (successor and body.succession.agreed):
        noticed, due = open_notice(s, dealer)
        need(noticed == content, "NO_NOTICE")
        need(s.now >= due, "NOTICE_RUNNING")
    dealer.notice, dealer.successor = None, successor or dealer.successor
    s.revoke_keys(dealer, dealer.keys)
    s.add_key(dealer, body.key, 127)
    s.add_key(dealer, body.recovery_key, ADMINISTER, recovery=True)


def party_object(s, e):
    dealer = changed(s, e.body.party)
    need(e.party == dealer.id or s.answers(e.party, dealer), "NOT_CONCERNED")
    need(s.keys[e.acting_key].scopes & ~READ, "MISSING_SCOPE")
    open_notice(s, dealer)
    dealer.notice = None


def accredit(s, e):
    s.two_bodies(e)
    dealer, kinds = changed(s, e.body.party), [k.kind for k in e.body.kinds]
    need(not s.suspended(dealer.id), "PARTY_SUSPENDED")
    need(ascending(kinds), "NON_CANONICAL")
    need(all(KINDS[kind].issued_by != "a copy only" for kind in kinds), "NOT_ISSUER")
    dealer.accreditation = Accreditation(kinds, [party for party in (e.party, e.body.second) if party])


def accredit_revoke(s, e):
    dealer, for_cause = changed(s, e.body.party), bool(e.body.for_cause)
    a = dealer.accreditation
    need(a and (not a.revoked or for_cause and not a.for_cause), "NOT_ACCREDITED")
    orphaned = all(s.parties[party].left for party in a.by)
    need(e.party != dealer.id or not for_cause, "NOT_ASSOCIATION")
    need(e.party == dealer.id or e.party in a.by or orphaned and s.policy.node_of(e.party), "NOT_CONCERNED")
    a.revoked, a.for_cause = True, for_cause
