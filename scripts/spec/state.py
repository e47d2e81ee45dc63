"""Section 14, "State": what the rules know, and the questions that several of them ask."""
import dataclasses
from dataclasses import field
from typing import NamedTuple

from genesis import read_genesis
from ids import key_id, sha256
from policies import first_policy
from tables import DAY, Role, need

REGISTER, RECEIVE, HAND_OVER, PASS_TITLE, TRANSFORM, ATTEST, ADMINISTER, READ = (1 << bit for bit in range(8))
LIVE, VOIDED, CONSUMED, DESTROYED = 1, 2, 3, 4


@dataclasses.dataclass
class Key:
    party: bytes
    scopes: int = 0
    recovery: bool = False
    revoked: bool = False


@dataclasses.dataclass
class Party:
    id: bytes
    association: bool
    last_index: int
    role: int = 0
    keys: list = field(default_factory=list)  # ids of the live ones
    memberships: dict = field(default_factory=dict)  # by association: whether it is suspended
    left: int = 0
    notice: tuple = None
    successor: bytes = None
    accreditation: object = None

    def takes_goods(self):
        return self.role != Role.AUDITOR and not self.successor

    def accredited(self, kind):
        return self.accreditation and not self.accreditation.revoked and kind in self.accreditation.kinds


class Outside(NamedTuple):
    """A holder or owner who is no party."""
    reason: int
    country: str
    since: int
    by: bytes


class Term(NamedTuple):
    mode: int
    giver: bytes
    until: int = 0
    may_memo_on: int = 0


# What each state stops; see the table "Events on items".
MOVES_CUSTODY, MOVES_TITLE, GIVES_BACK, COMES_BACK, CHANGES, CROSSES, BEFALLS, DESTROYS = range(8)


@dataclasses.dataclass(eq=False)
class Item:
    id: bytes
    matter: object
    registrant: bytes
    first_index: int
    born: int
    custody: object  # a party id or an Outside
    title: tuple  # of (owner, parts), the managing owner first
    terms: tuple = ()
    status: int = LIVE
    offered: bool = False
    offers: list = field(default_factory=list)
    within: "Item" = None
    lost: bool = False
    stolen: bool = False
    damaged: bool = False
    disputes: dict = field(default_factory=dict)  # who opened it, by event
    holds: set = field(default_factory=set)
    outside_ids: list = field(default_factory=list)
    last_event: bytes = b""
    last_index: int = 0
    occurred: int = 0
    amendable: bool = False
    amended: int = 0
    voidable_until: int = 0
    restatement: tuple = None  # the last one

    @property
    def owner(self):
        return self.title[0][0]

    @property
    def outside(self):
        return isinstance(self.custody, Outside)

    def owned_by(self, party):
        return any(owner == party for owner, _ in self.title)

    def check_holder(self, party):
        need(self.custody == party, "ITEM_OUTSIDE" if self.outside else "NOT_HOLDER")

    def check_owner(self, party):
        need(self.owner == party, "ITEM_OUTSIDE" if isinstance(self.owner, Outside) else "NOT_OWNER")

    def check_live(self):
        need(self.status == LIVE, {VOIDED: "ITEM_VOIDED", CONSUMED: "ITEM_CONSUMED", DESTROYED: "ITEM_DESTROYED"}.get(self.status))

    def permits(self, *actions, while_set=False):
        for action in actions:
            need(while_set or not self.within, "SET_IN_PIECE")
            need(not self.stolen or action in (BEFALLS, DESTROYS), "ITEM_STOLEN")
            need(not self.lost or action in (BEFALLS, DESTROYS), "ITEM_LOST")
            need(not self.holds or action in (COMES_BACK, BEFALLS), "ITEM_HELD")
            need(not self.disputes or action not in (MOVES_TITLE, CHANGES, DESTROYS), "ITEM_DISPUTED")

    def drop_lapsed(self, now):
        self.offers = [offer for offer in self.offers if not offer.lapsed(now)]

    def check_no_offer(self, now):
        self.drop_lapsed(now)
        need(not self.offers, "OFFER_OPEN")

    def take_registers(self, other):
        self.custody, self.title, self.terms = other.custody, other.title, other.terms


class State:
    """The state after a genesis. A partial one is made of a bundle (section 13, step 8)."""

    def __init__(self, file, partial=False):
        self.genesis, self.id, self.partial = read_genesis(file), sha256(file), partial
        self.version = self.genesis["rules_version"]
        self.index, self.now = 0, self.genesis["created_ms"]  # of the entry that is being judged
        self.parties, self.keys, self.items, self.recorded = {}, {}, {}, set()
        self.attestations, self.documents, self.references = {}, {}, {}
        self.policy, self.previous_policy, self.policy_index = first_policy(self.genesis), None, 0
        self.proposals, self.adopted, self.quotas, self.next_rules = {}, None, {}, None
        self.confidential = self.genesis["format"] == "custody-genesis/v3"
        self.cluster, self.governance_index = 1, 0
        for a in self.genesis["associations"]:
            party = self.add_party(self.policy.associations[a["name"]], association=True)
            for key in a["governance_keys"]:
                self.add_key(party, bytes.fromhex(key), ADMINISTER)
            if "recovery_key" in a:
                self.add_key(party, bytes.fromhex(a["recovery_key"]), 0, recovery=True)
        for node in self.policy.nodes:
            self.reserve_keys(node.keys, self.policy.associations[node.association])

    def add_party(self, party_id, association):
        self.parties[party_id] = Party(party_id, association, self.index)
        return self.parties[party_id]

    def add_key(self, party, key, scopes, recovery=False):
        self.keys[key_id(key)] = Key(party.id, scopes, recovery)
        party.keys.append(key_id(key))
        party.last_index = self.index

    def revoke_keys(self, party, ids):
        for revoked in list(ids):
            self.keys[revoked].revoked = True
            party.keys.remove(revoked)
        party.last_index = self.index

    def replace_recovery_key(self, association, key):
        self.revoke_keys(association, [k for k in association.keys if self.keys[k].recovery])
        self.add_key(association, key, 0, recovery=True)

    def reserve_keys(self, keys, owner):
        """Takes unused keys into use, without a scope."""
        for key in keys:
            need(key_id(key) not in self.keys, "KEY_IN_USE")
            self.keys[key_id(key)] = Key(owner)

    def dealer(self, party_id):
        need(party_id in self.parties, "UNKNOWN_PARTY")
        need(not self.parties[party_id].association, "ASSOCIATION_EXCLUDED")
        return self.parties[party_id]

    def suspended(self, dealer_id):
        """Reports whether no membership of a dealer stands (section 18.6)."""
        def stands(association, suspended):
            left = self.parties[association].left
            return not suspended and (not left or self.now <= left + 90 * DAY)

        return not any(stands(*membership) for membership in self.parties[dealer_id].memberships.items())

    def answers(self, association, dealer, vouches=False):
        """Reports whether an association answers, or vouches, for a dealer (section 18.6)."""
        present = {a: suspended for a, suspended in dealer.memberships.items() if not self.parties[a].left}
        if not present:
            return self.policy.node_of(association) is not None
        return association in present and (not vouches or not present[association] or all(present.values()))

    def two_bodies(self, event):
        need(self.parties[event.party].association, "NOT_ASSOCIATION")
        need(event.body.second or len(self.policy.nodes) == 1, "TWO_BODIES_REQUIRED")

    def add_item(self, event, position, matter, like=None, reference=None):
        """Creates an item of an event, with the registers of another or as the acting party's."""
        item = Item(event.created()[position], matter, event.party, self.index, event.envelope.occurred_at_ms,
                    event.party, ((event.party, 1),), offered=like is not None, amendable=like is None)
        if like:
            item.take_registers(like)
        if reference and not self.partial:
            earlier = self.references.get((event.party, reference))
            need(not earlier or earlier.status != LIVE, "REFERENCE_TAKEN")
            self.references[event.party, reference] = item
        self.items[item.id] = item
        return item
