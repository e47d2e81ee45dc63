"""Section 14, "Every event", 3 to 6: who acts, who countersigns, and with which keys."""
from ed25519 import registrable
from ids import key_id
from policies import keys_of
from state import ADMINISTER, ATTEST, HAND_OVER, PASS_TITLE, RECEIVE, REGISTER, TRANSFORM
from tables import Mode, OutsideReason, need

DEALER_SCOPES = {
    "key_add": ADMINISTER, "key_revoke": ADMINISTER, "item_register": REGISTER, "correct": REGISTER, "item_void": REGISTER,
    "specify": REGISTER, "downgrade": REGISTER, "transform": TRANSFORM, "reweigh": TRANSFORM, "offer": None, "withdraw": None,
    "accept": RECEIVE, "decline": RECEIVE, "reclaim": RECEIVE, "release": None, "repair": None, "reenter": REGISTER | RECEIVE,
    "share": PASS_TITLE, "border_cross": HAND_OVER, "incident": HAND_OVER, "attest": ATTEST, "attest_review": ATTEST,
    "amend": REGISTER,
}
EITHER_SCOPES = {"attest_withdraw": ATTEST, "dispute": ATTEST, "ruling": ATTEST, "accredit_revoke": ADMINISTER, "party_object": 0}
# The rule of accept asks about suspension itself, since that depends on the offer.
WHILE_SUSPENDED = {"key_add", "key_revoke", "item_void", "accept", "decline", "withdraw", "incident", "downgrade", *EITHER_SCOPES}


def check(s, e):
    """Checks the acting party, the new keys and the signers, and notes the id of the acting party's key in e.acting_key."""
    need(e.party in s.parties, "UNKNOWN_PARTY")
    party = s.parties[e.party]
    need(not party.left, "FORMER_MEMBER")
    if e.type in DEALER_SCOPES:
        need(not party.association, "ASSOCIATION_EXCLUDED")
    elif e.type not in EITHER_SCOPES:
        need(party.association, "NOT_ASSOCIATION")
    new = introduced(e)
    for key in new:
        need(registrable(key), "BAD_KEY")
        need(key_id(key) not in s.keys and new.count(key) == 1, "KEY_IN_USE")
    wanted = [(e.party, party.association, scopes_needed(s, e, party))] + countersigners(e)
    known = [key_id(key) for key in e.envelope.signers if key not in new]
    need(len(known) == len(wanted) == len(e.envelope.signers) - len(new), "WRONG_SIGNERS")
    need(all(key in s.keys for key in known), "UNKNOWN_KEY")
    by_party = {s.keys[key].party: key for key in known}
    need(len({signer for signer, _, _ in wanted}) == len(wanted), "WRONG_SIGNERS")
    for signer, association, scopes in wanted:
        need(signer in by_party, "FOREIGN_KEY")
        need(s.parties[signer].association == association, "NOT_ASSOCIATION" if association else "ASSOCIATION_EXCLUDED")
        key = s.keys[by_party[signer]]
        need(not key.revoked, "KEY_REVOKED")
        need(key.scopes & scopes == scopes, "MISSING_SCOPE")
    e.acting_key = by_party[e.party]
    gives_back = e.type == "offer" and e.body.mode == Mode.RETURN or e.type == "repair" and e.body.hand_back
    need(party.association or e.type in WHILE_SUSPENDED or gives_back or not s.suspended(e.party), "PARTY_SUSPENDED")


def introduced(e):
    body, keys = e.body, []
    match e.type:
        case "party_admit" | "party_recover":
            keys = [body.key, body.recovery_key]
        case "key_add":
            keys = [body.key]
        case "policy_propose" if body.node:
            keys = keys_of(body.node)
        case "members_propose":
            newcomer = [body.add_association.governance_key, body.add_association.recovery_key] if body.add_association else []
            keys = [*newcomer, *(keys_of(body.add_node) if body.add_node else ()), body.recovery_key]
        case "governance_keys":
            keys = [body.add, body.recovery_key]
        case "vote":
            keys = [body.recovery_key]
    return [key for key in keys if key]


def offer_scopes(mode):
    return {Mode.SALE: HAND_OVER | PASS_TITLE, Mode.MEMO_TO_SALE: PASS_TITLE, Mode.TITLE: PASS_TITLE}.get(mode, HAND_OVER)


def scopes_needed(s, e, party):
    match e.type:
        case "governance_keys" | "party_object":
            return 0
        case "offer":
            return offer_scopes(e.body.mode)
        case "withdraw":
            item = s.items.get(e.body.item.item)
            return next((offer_scopes(o.mode) for o in (item.offers if item else []) if o.event == e.body.offer), 0)
        case "release":
            return HAND_OVER | (PASS_TITLE if e.body.reason in (OutsideReason.SOLD, OutsideReason.CONSUMER) else 0)
        case "repair":
            return HAND_OVER if e.body.hand_back else RECEIVE
    return ADMINISTER if party.association else (DEALER_SCOPES | EITHER_SCOPES)[e.type]


def countersigners(e):
    """Returns for each its party id, whether it is an association, and the scopes of its key."""
    body, found = e.body, []
    match e.type:
        case "correct":
            found = [(body.holder, False, RECEIVE)]
        case "reclaim":
            found = [(body.association, True, ADMINISTER)]
        case "share":
            found = [(party, False, PASS_TITLE) for party in e.parties()[1:]]
        case "ruling" | "hold" | "hold_release" | "recall" | "dismiss":
            found = [(body.second, True, ADMINISTER)]
        case "accredit":
            found = [(body.party, False, ADMINISTER), (body.second, True, ADMINISTER)]
        case "party_recover" if body.succession:
            found = [(body.succession.successor, False, ADMINISTER), (body.succession.agreed and body.party, False, ADMINISTER)]
    return [row for row in found if row[0]]
