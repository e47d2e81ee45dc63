"""Builds and signs events, and converts ids. ledger/SPEC.md explains every byte."""

import hashlib
import hmac
import os
import re
import time
from decimal import Decimal

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from custody.v1 import event_pb2 as events

EVENT_TYPE = b"application/vnd.custody.event.v1+protobuf"
DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
ITEM, PARTY = 1, 2
WEEK_MS = 7 * 24 * 3600 * 1000


class Signer:
    """A key that signs for its party on one ledger."""

    def __init__(self, genesis_file, key):
        self.key = key
        self.ledger_id = hashlib.sha256(genesis_file).digest()
        self.party = parse_party(key["party"])
        self.public_key = bytes.fromhex(key["public_key"])
        self.private_key = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(key["seed"]))

    def sign(self, **body):
        """Returns a SignedEvent. Each call makes a different event, even of the same body."""
        event = events.Event(
            ledger_id=self.ledger_id, party=self.party, signers=[self.public_key], nonce=os.urandom(16),
            occurred_at_ms=now_ms(), not_after_ms=now_ms() + WEEK_MS, **body).SerializeToString()
        return events.SignedEvent(event=event, signatures=[self.private_key.sign(dsse(EVENT_TYPE, event))])


def dsse(payload_type, payload):
    """Returns the message that a signature covers."""
    return b"DSSEv1 %d %s %d %s" % (len(payload_type), payload_type, len(payload), payload)


def natural_diamond(key, stock_number, carats, acquisition):
    """Every field but the reference is required. That keeps a stone from being registered twice."""
    if not stock_number.strip() or not re.fullmatch(r"\d+(\.\d+)?", carats):
        raise ValueError(f"expected a stock number and a weight such as 1.01, got {stock_number!r} and {carats!r}")
    micrograms, rest = divmod(Decimal(carats) * 200_000, 1)
    if rest:
        raise ValueError(f"{carats} ct is not a whole number of micrograms")
    identity = b"stock\n" + stock_number.strip().encode()
    return events.ItemRegister(
        material=events.MATERIAL_DIAMOND, nature=events.NATURE_NATURAL,
        form=events.FORM_SINGLE, stage=events.STAGE_POLISHED,
        acquisition=acquisition,
        mass=events.Mass(micrograms=int(micrograms), basis=events.MASS_BASIS_STATED),
        origin=[events.OriginComponent(micrograms=int(micrograms), kind=events.ORIGIN_KIND_UNKNOWN)],
        reference=hmac.digest(bytes.fromhex(key["reference_secret"]), identity, "sha256")[:16])


def sale(registration, buyer):
    """Returns an offer of a newly registered stone, which the buyer has a week to accept."""
    event_id = hashlib.sha256(dsse(EVENT_TYPE, registration.event)).digest()
    item = hashlib.sha256(b"custody/item-id/v1\n" + event_id + bytes(4)).digest()[:20]
    return events.Offer(
        item=events.ItemRef(item=item, prev=event_id), to=buyer, mode=events.MODE_SALE, expires_at_ms=now_ms() + WEEK_MS)


def id_text(kind, raw):
    digits = [int.from_bytes(raw, "big") >> shift & 31 for shift in range(155, -1, -5)]
    check = 0
    for digit in [kind] + digits:
        check = (check ^ digit) << 1
        if check & 32:
            check ^= 0b100101
    return "".join(DIGITS[digit] for digit in digits + [check])


def parse_party(text):
    number = 0
    for character in text[:32].upper():
        number = number << 5 | DIGITS.find(character) & 31
    raw = number.to_bytes(20, "big")
    if id_text(PARTY, raw) != text.upper():
        raise ValueError(f"{text} is not a party id")
    return raw


def now_ms():
    return time.time_ns() // 1_000_000
