"""Section 10: signed checkpoints and policy files."""
import base64
import re
from typing import NamedTuple

from ed25519 import holds
from ids import sha256
from tables import Refused, need

LOG, COSIGNER = 1, 4
VALIDATOR = "/custody-validator"


class Key(NamedTuple):
    name: str
    type: int
    public: bytes

    @property
    def line(self):
        """The name and key id by which a signature line refers to the key."""
        return self.name, sha256(self.name.encode(), b"\n", bytes([self.type]), self.public)[:4]


def unbase64(text):
    try:
        raw = base64.b64decode(text, validate=True)
    except ValueError:
        raise Refused("invalid base64") from None
    need(base64.b64encode(raw).decode() == text, "invalid base64")
    return raw


class Note:
    """A signed checkpoint in its one form."""

    def __init__(self, b):
        try:
            match = re.fullmatch(r"((.+)\n(0|[1-9][0-9]{0,19})\n(.+)\n)\n((?:\u2014 [^\s+]+ \S{1,8192}\n){1,100})", b.decode())
        except UnicodeDecodeError:
            match = None
        need(match and len(b) <= 131072 and not re.search(b"[\x00-\x09\x0b-\x1f]", b), "a note cannot be read")
        self.text, self.origin, self.size, self.root = match[1].encode(), match[2], int(match[3]), unbase64(match[4])
        need(self.size < 2**64 and len(self.root) == 32, "a note cannot be read")
        self.lines, self.signatures = [], []
        for _, name, encoded in (line.split(" ") for line in match[5][:-1].split("\n")):
            raw = unbase64(encoded)
            need(len(raw) > 4 and len(name.encode()) <= 256, "a note cannot be read")
            self.lines.append((name, raw[:4]))
            self.signatures.append(raw[4:])

    def verdicts(self, key):
        """Returns for each line of a key whether it holds."""
        return [self.holds(key, signature) for line, signature in zip(self.lines, self.signatures) if line == key.line]

    def holds(self, key, signature):
        need(key.type in (LOG, COSIGNER), "this verifier knows Ed25519 witnesses only")
        message = self.text
        if key.type == COSIGNER:
            time, signature = int.from_bytes(signature[:8], "big"), signature[8:]
            message = b"cosignature/v1\ntime %d\n%s" % (time, self.text)
            if time >= 2**63:
                return False
        return holds(b"\x01" + key.public, message, signature)


class Group(NamedTuple):
    threshold: int
    members: tuple  # keys and groups


def filled(quorum, cosigners):
    if isinstance(quorum, Key):
        return quorum in cosigners
    return sum(filled(member, cosigners) for member in quorum.members) >= quorum.threshold


class Signers(NamedTuple):
    """Whose signatures make a checkpoint final: a policy, or a policy file."""
    logs: tuple
    witnesses: tuple
    quorum: Group
    without_demand: Group

    def final(self, note):
        verdicts = {key: note.verdicts(key) for key in self.logs + self.witnesses}
        signed = {key for key in verdicts if verdicts[key]}
        return (all(map(all, verdicts.values())) and filled(self.quorum, signed)
                and any(key in signed and key.name == note.origin for key in self.logs))

    def is_of(self, policy):
        """Reports whether this file, without its demand, is of a policy (section 13)."""
        own, other = self.without_demand, policy.quorum
        return (set(self.logs) == set(policy.logs) and isinstance(own, Group)
                and (own.threshold, set(own.members)) == (other.threshold, set(other.members)))


def read_vkey(text):
    match = re.fullmatch(r"([^+]+)\+([0-9a-f]{8})\+(.{4,})", text)
    need(match, "a key of the policy file cannot be read")
    raw = unbase64(match[3])
    key = Key(match[1], raw[0], raw[1:])
    need(key.line[1].hex() == match[2], "a key of the policy file has a wrong id")
    return key


def read_policy_file(text):
    logs, named, quorum = [], {"none": Group(0, ())}, None
    for line in text.splitlines():
        match line.split():
            case ["log", vkey, *_]:
                logs.append(read_vkey(vkey))
            case ["witness", name, vkey, *_] if name not in named:
                named[name] = read_vkey(vkey)
            case ["group", name, threshold, *members] if name not in named and set(members) <= named.keys():
                threshold = {"any": "1", "all": str(len(members))}.get(threshold, threshold)
                need(threshold.isdecimal() and 1 <= int(threshold) <= len(set(members)) == len(members), "invalid group " + name)
                named[name] = Group(int(threshold), tuple(named[member] for member in members))
            case ["quorum", name] if quorum is None and name in named:
                quorum = named[name]
            case words:
                need(not words or words[0].startswith("#"), "invalid line in the policy file: " + line)
    need(logs and quorum, "the policy file lacks a log or a quorum")
    associations = named.get("associations")
    demands = isinstance(quorum, Group) and quorum.threshold == len(quorum.members) and associations in quorum.members
    witnesses = tuple(key for key in named.values() if isinstance(key, Key))
    return Signers(tuple(logs), witnesses, quorum, associations if demands else quorum)
