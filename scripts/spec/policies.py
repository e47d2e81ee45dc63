"""Sections 6 and 18.1: a policy, its id, and the actions that change it (18.3)."""
import dataclasses
from typing import NamedTuple

from checkpoints import COSIGNER, LOG, VALIDATOR, Group, Key, Signers
from entries import sized, uint
from genesis import NODE_KEYS, is_address, is_association, is_node_id
from ids import key_id, party_id, sha256
from tables import need


class Node(NamedTuple):
    id: str
    association: str
    peer: str
    client: str
    tls: bytes
    keys: tuple  # log, cosigner, statement

    def collides(self, other):
        return self.id != other.id and (self.peer == other.peer or self.tls == other.tls)


def keys_of(record):
    return tuple(getattr(record, use) for use in NODE_KEYS)


def read_endpoint(e):
    need(is_address(e.peer_address) and is_address(e.client_address), "INVALID_FIELD")
    return dict(peer=e.peer_address, client=e.client_address, tls=e.tls_key_sha256)


def read_node(record):
    need(is_node_id(record.id) and is_association(record.association), "INVALID_FIELD")
    return Node(record.id, record.association, keys=keys_of(record), **read_endpoint(record.endpoint))


class Policy(NamedTuple):
    origin: str
    quorum: int
    associations: dict  # party ids by name, in their order
    nodes: tuple

    def id(self, version):
        if version == 1:
            return sha256(b"custody/policy/v1\n", uint(self.quorum, 4), *(key for n in self.nodes for key in n.keys))

        def record(*values):
            return sized(b"".join(sized(v.encode() if isinstance(v, str) else v) for v in values))

        associations = b"".join(record(name, party) for name, party in self.associations.items())
        nodes = b"".join(record(n.id, n.association, b"\x01", n.peer, n.client, n.tls, *n.keys) for n in self.nodes)
        return sha256(b"custody/members/v1\n", *map(sized, (self.origin.encode(), uint(self.quorum, 4), associations, nodes, b"")))

    def majority(self):
        return len(self.nodes) // 2 + 1

    def check_quorum(self):
        need(self.majority() <= self.quorum <= len(self.nodes), "QUORUM_INVALID")

    def node(self, node_id):
        return next((n for n in self.nodes if n.id == node_id), None)

    def node_of(self, party):
        return next((n for n in self.nodes if self.associations[n.association] == party), None)

    def cosigner(self, node):
        return Key(node.association + VALIDATOR, COSIGNER, node.keys[1][1:])

    def signers(self):
        quorum = Group(self.quorum, tuple(map(self.cosigner, self.nodes)))
        return Signers(tuple(Key(self.origin, LOG, n.keys[0][1:]) for n in self.nodes), quorum.members, quorum, quorum)

    def lines(self):
        """Returns the signature lines of all keys, in the order that a bundle has them."""
        signers = self.signers()
        return [key.line for pair in zip(signers.logs, signers.witnesses) for key in pair]

    def with_node(self, node, beside):
        """Appends a node that will run beside others."""
        need(node.association in self.associations and not self.node(node.id), "CHANGE_INVALID")
        need(not self.node_of(self.associations[node.association]) and not any(map(node.collides, beside)), "CHANGE_INVALID")
        return self._replace(nodes=self.nodes + (node,))

    def with_changed(self, node):
        return self._replace(nodes=tuple(node if n.id == node.id else n for n in self.nodes))


def first_policy(g):
    associations = {a["name"]: party_id(key_id(bytes.fromhex(a["governance_keys"][0]))) for a in g["associations"]}
    nodes = tuple(Node(n["id"], n["association"], n["peer_address"], n["client_address"], bytes.fromhex(n["tls_key_sha256"]),
                       tuple(bytes.fromhex(n[use]) for use in NODE_KEYS)) for n in g["nodes"])
    return Policy(g["name"], g["quorum"], associations, nodes)


@dataclasses.dataclass
class Actions:
    add_association: object = None  # NewAssociation
    remove_association: str = ""
    add_node: Node = None
    remove_node: str = ""
    node_keys: object = None  # NodeKeys
    quorum: int = 0
    rules: object = None  # RulesRelease
    recovery_key: bytes = None
    confidential: bool = False

    def keys(self):
        keys = [self.add_association.governance_key, self.add_association.recovery_key] if self.add_association else []
        keys += self.add_node.keys if self.add_node else keys_of(self.node_keys) if self.node_keys else ()
        return keys + ([self.recovery_key] if self.recovery_key else [])

    def misnamed(self, policy):
        """Returns the reason why check 1 fails, or None."""
        if (self.add_association and self.add_association.name in policy.associations
                or self.remove_association and self.remove_association not in policy.associations
                or self.add_node and policy.node(self.add_node.id)):
            return "CHANGE_INVALID"
        if self.remove_node and not policy.node(self.remove_node) or self.node_keys and not policy.node(self.node_keys.node_id):
            return "UNKNOWN_NODE"
        return None

    def applied_to(self, old):
        need(not self.misnamed(old), self.misnamed(old))
        associations = {name: party for name, party in old.associations.items() if name != self.remove_association}
        if self.add_association:
            associations[self.add_association.name] = party_id(key_id(self.add_association.governance_key))
        nodes = tuple(n for n in old.nodes if n.id != self.remove_node and n.association != self.remove_association)
        new = old._replace(associations=associations, nodes=nodes)
        if self.add_node:
            new = new.with_node(self.add_node, old.nodes)
        if self.node_keys:
            new = new.with_changed(old.node(self.node_keys.node_id)._replace(keys=keys_of(self.node_keys)))
        need(new.nodes and len(associations) <= 64, "CHANGE_INVALID")
        kept = new.majority() if old.quorum == old.majority() else min(old.quorum, len(new.nodes))
        new = new._replace(quorum=self.quorum or kept)
        new.check_quorum()
        return new
