"""Sections 2 and 4: ids, commitments and their text form."""
import hashlib
import struct

ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
KINDS = {"item": 1, "party": 2, "key": 3}


def sha256(*parts):
    return hashlib.sha256(b"".join(parts)).digest()


def key_id(wire):
    return sha256(b"custody/key-id/v1\n", wire)[:20]


def party_id(first):
    return sha256(b"custody/party-id/v1\n", first)[:20]


def item_id(event, position):
    return sha256(b"custody/item-id/v1\n", event, struct.pack(">I", position))[:20]


def commitment(field, subject, salt, value):
    return sha256(b"custody/commitment/v1\n", struct.pack(">I", field), subject, salt, value)


def double(v):
    v *= 2
    return v ^ 37 if v >= 32 else v


def check_character(kind, digits):
    c = double(kind)
    for d in digits:
        c = double(c ^ d)
    return c


def text_of(kind, id_bytes):
    number = int.from_bytes(id_bytes, "big")
    digits = [number >> (155 - 5 * i) & 31 for i in range(32)]
    return "".join(ALPHABET[d] for d in digits + [check_character(KINDS[kind], digits)])


def parse_text(kind, text):
    text = text.replace("-", "").upper().replace("O", "0").replace("I", "1").replace("L", "1")
    if len(text) != 33 or any(c not in ALPHABET for c in text):
        return None
    digits = [ALPHABET.index(c) for c in text]
    if check_character(KINDS[kind], digits[:32]) != digits[32]:
        return None
    number = 0
    for d in digits[:32]:
        number = number << 5 | d
    return number.to_bytes(20, "big")
