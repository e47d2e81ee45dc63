"""Section 1: the genesis."""
import ipaddress
import json
import re

from ed25519 import registrable
from entries import GENESIS, Entry
from tables import COUNTRIES, NEWEST, Refused, need

NODE_KEYS = ("log_key", "cosigner_key", "statement_key")
NODE = dict.fromkeys(("id", "association", "peer_address", "client_address", "incarnation", "tls_key_sha256") + NODE_KEYS, str)
ASSOCIATION = {"name": str, "country": str, "governance_keys": list}
TOP = {"format": str, "name": str, "created_ms": int, "rules_version": int, "quorum": int, "associations": list, "nodes": list}


def check(condition):
    need(condition, "the genesis does not keep section 1")


def read_genesis(file):
    """Returns the JSON object of a valid genesis."""
    try:
        g = json.loads(file.decode("ascii"))
    except (ValueError, RecursionError):
        raise Refused("the genesis is no JSON text") from None
    check(len(file) <= 60000 and (json.dumps(g, indent=2) + "\n").encode() == file and has_fields(g, TOP))
    least = {"custody-genesis/v2": 3, "custody-genesis/v3": 4}.get(g["format"])
    second = least is not None
    check(least <= g["rules_version"] <= NEWEST if second else (g["format"], g["rules_version"]) == ("custody-genesis/v1", 1))
    check(is_name(g["name"], 100, "./-") and 1 <= g["created_ms"] <= 253402300799999)
    associations, nodes = g["associations"], g["nodes"]
    check(1 <= len(associations) <= 64 and len(nodes) // 2 < g["quorum"] <= len(nodes) <= 64)
    keys = []
    for a in associations:
        check(has_fields(a, dict(ASSOCIATION, recovery_key=str) if second else ASSOCIATION))
        check(is_association(a["name"]) and a["country"] in COUNTRIES and 1 <= len(a["governance_keys"]) <= 8)
        keys += a["governance_keys"] + ([a["recovery_key"]] if second else [])
    names = [a["name"] for a in associations]
    for n in nodes:
        check(has_fields(n, NODE) and is_node_id(n["id"]) and n["association"] in names)
        check(is_address(n["peer_address"]) and is_address(n["client_address"]))
        check(is_hex(n["incarnation"], 16) and is_hex(n["tls_key_sha256"], 64))
        keys += [n[use] for use in NODE_KEYS]
    check(all(is_hex(key, 66) and registrable(bytes.fromhex(key)) for key in keys) and unique(keys) and unique(names))
    for field in ("id", "association", "tls_key_sha256") + (("peer_address",) if second else ()):
        check(unique([n[field] for n in nodes]))
    return g


def first_entry(file):
    return Entry(GENESIS, 0, read_genesis(file)["created_ms"], bytes(32), [], file)


def has_fields(value, fields):
    return type(value) is dict and [(name, type(v)) for name, v in value.items()] == list(fields.items())


def unique(values):
    return len(set(values)) == len(values)


def is_hex(text, digits):
    return type(text) is str and re.fullmatch("[0-9a-f]{%d}" % digits, text)


def is_name(text, most, punctuation):
    return len(text) <= most and re.fullmatch(f"[a-z0-9]([a-z0-9{punctuation}]*[a-z0-9])?", text)


def is_association(text):
    return is_name(text, 64, ".-")


def is_node_id(text):
    return is_name(text, 32, "-")


def is_address(text):
    host, _, port = text.rpartition(":")
    if not re.fullmatch("[0-9]{1,64}", port) or not 1 <= int(port) <= 65535:
        return False
    try:
        ip = ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return is_association(host)
    if ip.version == 4:
        return text == f"{ip}:{int(port)}"
    shortest = f"::ffff:{ip.ipv4_mapped}" if ip.ipv4_mapped else ip
    return not ip.scope_id and text == f"[{shortest}]:{int(port)}"
