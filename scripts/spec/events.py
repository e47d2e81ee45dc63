"""Section 5: events, and the parties and items that they name."""
import string
from types import SimpleNamespace

from ed25519 import holds
from ids import item_id, key_id, sha256
from tables import EVENT_MAX, FIELDS, NEWEST, WORDS, Refused, ascending, need

WORD = set(string.ascii_letters + string.digits + " -+./()")
LATIN = {*range(0xC0, 0x17F), *range(0x218, 0x21C), *range(0x1EA0, 0x1EFA)} - {0xD7, 0xF7, 0x132, 0x133, 0x13F, 0x140, 0x149}
ALPHABETS = {
    "word": WORD,
    "term": WORD,
    "name": WORD | set("&',") | set(map(chr, LATIN)),
    "code": set(string.ascii_uppercase + string.digits),
    "serial": set(string.ascii_letters + string.digits + "!\"%&'()*+,-./:;<=>?_"),
    "text": set(map(chr, range(0x21, 0x7F))),
    "country": set(string.ascii_uppercase),
    "node": set(string.ascii_lowercase + string.digits + "-"),
    "digits": set(string.digits),
    "decimal": set(string.digits + "."),
}
NUMERIC = ("number", "flag", "choice")
BODIES = {"Event": range(16, 64), "Motion": range(1, 4)}

ABOUT = ("attest", "attest_withdraw", "attest_review", "dispute", "ruling", "hold", "hold_release", "recall", "dismiss")
GOVERNANCE = ("policy_propose", "policy_approve", "members_propose", "proposal_withdraw", "node_endpoint", "governance_keys")
PARTY_FIELDS = {
    "party_sponsor": ["party"], "party_suspend": ["party"], "party_object": ["party"], "party_recover": ["party"],
    "offer": ["to", "agent"], "accept": ["from"], "attest_withdraw": ["attestor"], "reclaim": ["from", "association"],
    "correct": ["holder"], "ruling": ["second"], "hold": ["second"], "hold_release": ["second"],
    "accredit": ["party", "second"], "accredit_revoke": ["party"], "recall": ["second"], "dismiss": ["second"],
}


class Event:
    """An event that section 5 accepts under a version, with signatures that hold."""

    def __init__(self, raw, signatures, version):
        need(len(raw) <= EVENT_MAX, "TOO_LARGE")
        self.raw, self.signatures = raw, signatures
        self.envelope = walk(raw, "Event", version)
        self.type, self.body = self.envelope.type, getattr(self.envelope, self.envelope.type)
        self.party, self.id = self.envelope.party, sha256(signing_bytes(raw))
        self.committed = [c.field for c in self.envelope.commitments]
        self.check_form()
        for signer, signature in zip(self.envelope.signers, signatures):
            need(holds(signer, signing_bytes(raw), signature), "BAD_SIGNATURE", "signatures")

    def check_form(self):
        signers, group = self.envelope.signers, self.envelope.group
        need(len(self.signatures) == len(signers), "WRONG_SIGNERS", "signatures")
        for i, signature in enumerate(self.signatures):
            need(len(signature) == 64, "BAD_SIGNATURE", "signatures")
            need(i == 0 or key_id(signers[i - 1]) < key_id(signers[i]), "NON_CANONICAL", "signers")
        if group:
            need(group.count >= 2, "INVALID_FIELD", "group.count")
            need(group.position < group.count, "INVALID_FIELD", "group.position")
        need(ascending(self.committed), "NON_CANONICAL", "commitments")
        if self.type == "transform":
            items = self.named()
            need(len(items) + len(self.body.outputs) <= 500, "TOO_LARGE", "transform")
            need(len(set(items)) == len(items), "REPEATED_FIELD", "transform.inputs")

    def advanced(self):
        """Returns the ItemRefs of the items that the event advances."""
        body = self.body
        if self.type == "transform":
            return body.inputs + body.removed + [filing.item for filing in body.filings]
        if self.type == "downgrade" and body.part:
            return [body.item, body.part]
        if self.type == "amend" and body.revision:
            return [body.item, *body.revision.pieces]
        return [body.item] if hasattr(body, "item") and self.type not in ABOUT else []

    def named(self):
        if self.type in ABOUT:
            return [self.body.item] if self.body.item else []
        return [ref.item for ref in self.advanced()]

    def created(self):
        if self.type == "transform":
            return [item_id(self.id, i) for i in range(len(self.body.outputs))]
        creates = self.type == "item_register" or self.type == "accept" and self.body.received
        return [item_id(self.id, 0)] if creates else []

    def parties(self):
        """Returns the parties to whose records the entry links (section 6)."""
        others = [getattr(self.body, name) for name in PARTY_FIELDS.get(self.type, [])]
        if self.type == "share":
            others = [owner.party for owner in self.body.owners] + self.body.leaving
        if self.type == "party_recover" and self.body.succession:
            others.append(self.body.succession.successor)
        return list(dict.fromkeys(party for party in [self.party] + others if party))


def dsse(payload_type, payload):
    return b"DSSEv1 %d %s %d %s" % (len(payload_type), payload_type, len(payload), payload)


def signing_bytes(event):
    return dsse(b"application/vnd.custody.event.v1+protobuf", event)


def walk(b, message, version, path=""):
    """Returns a message with an attribute for every field of the newest version, empty where it is left out."""
    table, last, found, body, at = FIELDS[version][message], 0, {}, None, 0
    while at < len(b):
        tag = varint(b, at)
        need(tag and 1 <= tag[0] >> 3 < 2**29, "MALFORMED", path)
        number, wire, at = tag[0] >> 3, tag[0] & 7, tag[1]
        need(number in table, "UNKNOWN_EVENT_TYPE" if number in BODIES.get(message, ()) else "UNKNOWN_FIELD", path)
        field = table[number]
        here, values = join(path, field.name), found.setdefault(number, [])
        need(number >= last, "NON_CANONICAL", here)
        need(len(values) < field.most, "REPEATED_FIELD" if field.most == 1 else "TOO_LARGE", here)
        if field.required == "body":
            need(body is None, "REPEATED_FIELD", here)
            body = field.name
        last = number
        value, at = read_value(b, at, wire, field, version, here)
        values.append(value)
    for number, field in sorted(table.items()):
        need(field.required != "yes" or number in found, "MISSING_FIELD", join(path, field.name))
    need(body or message not in BODIES, "MISSING_FIELD", path)
    values = {field.name: value_of(field, found.get(number, [])) for number, field in FIELDS[NEWEST][message].items()}
    return SimpleNamespace(type=body, **values)


def value_of(field, values):
    if field.most > 1:
        return values
    if values:
        return values[0]
    return 0 if field.kind in NUMERIC else "" if field.kind in ALPHABETS else None


def join(path, name):
    return path + "." + name if path else name


def varint(b, at):
    """Returns value and next position, or None if it is cut short, not minimal or too large."""
    value = 0
    for i, byte in enumerate(b[at:at + 10]):
        value |= (byte & 127) << 7 * i
        if byte < 128:
            return (value, at + i + 1) if value < 2**64 and (byte or i == 0) else None
    return None


def read_value(b, at, wire, field, version, here):
    need(wire == (0 if field.kind in NUMERIC else 2), "MALFORMED", here)
    head = varint(b, at)
    need(head, "NON_CANONICAL", here)
    value, at = head
    if field.kind in NUMERIC:
        need(value == 1 if field.kind == "flag" else value > 0, "NON_CANONICAL", here)
        need(field.kind == "flag" or value <= field.limit, "INVALID_FIELD", here)
        return value, at
    need(value <= len(b) - at, "MALFORMED", here)
    body, at = b[at:at + value], at + value
    if table := FIELDS[version].get(field.kind):
        need(body or any(f.required != "no" for f in table.values()), "NON_CANONICAL", here)
        return walk(body, field.kind, version, here), at
    need(field.kind != "key" or len(body) == 33 and body[0] == 1, "BAD_KEY", here)
    need(not field.exact or len(body) == field.limit, "INVALID_FIELD", here)
    need(body, "NON_CANONICAL", here)
    need(len(body) <= field.limit, "TOO_LARGE", here)
    return (read_text(body, field, version, here) if field.kind in ALPHABETS else body), at


def read_text(body, field, version, here):
    try:
        text = body.decode("utf-8")
    except UnicodeDecodeError:
        raise Refused("INVALID_FIELD", here) from None
    words = text.split(" ")
    need(set(text) <= ALPHABETS[field.kind] and "" not in words, "INVALID_FIELD", here)
    need(field.kind != "term" or set(words) <= WORDS[version][field.name], "INVALID_FIELD", here)
    need(field.name != "code" or len(words) == 1, "INVALID_FIELD", here)
    return text
