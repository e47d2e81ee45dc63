"""Registers a stone, sends it and verifies the receipt. ledger/SPEC.md explains every byte."""

import hashlib
import hmac
import json
import os
import ssl
import sys
import time
from decimal import Decimal
from pathlib import Path

import grpc
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

sys.path.insert(0, str(Path(__file__).parent / "generated"))
from custody.v1 import event_pb2 as events, ledger_pb2 as calls, ledger_pb2_grpc

from keyfile import open_key
from receipt import verify_receipt

PAYLOAD_TYPE = b"application/vnd.custody.event.v1+protobuf"
DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
ITEM, PARTY = 1, 2
WEEK_MS = 7 * 24 * 3600 * 1000
METADATA = [("custody-rules-version", "4")]  # the newest that this program knows


def main(genesis_path, key_path, buyer, stock_number, carats):
    genesis_file = Path(genesis_path).read_bytes()
    genesis = json.loads(genesis_file)
    key = open_key(key_path, Path(os.environ["CUSTODY_PASSPHRASE_FILE"]).read_bytes().rstrip(b"\r\n"))

    stone, stone_id = sign(genesis_file, key, item_register=natural_diamond(key, stock_number, carats))
    item = hashlib.sha256(b"custody/item-id/v1\n" + stone_id + bytes(4)).digest()[:20]
    offer, _ = sign(genesis_file, key, offer=events.Offer(
        item=events.ItemRef(item=item, prev=stone_id), to=parse_party(buyer),
        mode=events.MODE_SALE, expires_at_ms=now_ms() + WEEK_MS))

    node = connect(genesis)
    node.Append(calls.AppendRequest(event=stone), timeout=30, metadata=METADATA)
    answer = node.Append(calls.AppendRequest(event=offer, wait=calls.WAIT_FINAL), timeout=30, metadata=METADATA)
    index = verify_receipt(genesis, offer, answer.proof)
    print(f"item {id_text(ITEM, item)} is sent: entry {index} is final")


def natural_diamond(key, stock_number, carats):
    """Every field but the reference is required. That keeps a stone from being registered twice."""
    micrograms, rest = divmod(Decimal(carats) * 200_000, 1)
    if rest:
        raise ValueError(f"{carats} ct is not a whole number of micrograms")
    identity = b"stock\n" + stock_number.strip().encode()
    return events.ItemRegister(
        material=events.MATERIAL_DIAMOND, nature=events.NATURE_NATURAL,
        form=events.FORM_SINGLE, stage=events.STAGE_POLISHED,
        acquisition=events.ACQUISITION_STOCK_BEFORE_JOINING,
        mass=events.Mass(micrograms=int(micrograms), basis=events.MASS_BASIS_STATED),
        origin=[events.OriginComponent(micrograms=int(micrograms), kind=events.ORIGIN_KIND_UNKNOWN)],
        reference=hmac.digest(bytes.fromhex(key["reference_secret"]), identity, "sha256")[:16])


def sign(genesis_file, key, **body):
    """Returns the signed event and its id."""
    private = Ed25519PrivateKey.from_private_bytes(bytes.fromhex(key["seed"]))
    event = events.Event(
        ledger_id=hashlib.sha256(genesis_file).digest(), party=parse_party(key["party"]),
        signers=[b"\x01" + private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)],
        nonce=os.urandom(16), occurred_at_ms=now_ms(), not_after_ms=now_ms() + WEEK_MS,
        **body).SerializeToString()
    message = b"DSSEv1 %d %s %d %s" % (len(PAYLOAD_TYPE), PAYLOAD_TYPE, len(event), event)
    return events.SignedEvent(event=event, signatures=[private.sign(message)]), hashlib.sha256(message).digest()


def connect(genesis):
    """Learns the certificate of the first node that answers, and trusts it if the genesis has its key."""
    for node in genesis["nodes"]:
        host, _, port = node["client_address"].rpartition(":")
        try:
            pem = ssl.get_server_certificate((host.strip("[]"), int(port)), timeout=5).encode()
        except OSError:
            continue
        key = x509.load_pem_x509_certificate(pem).public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        if hashlib.sha256(key).hexdigest() != node["tls_key_sha256"]:
            raise ValueError(f"{node['client_address']} shows another TLS key than the genesis has")
        return ledger_pb2_grpc.LedgerServiceStub(grpc.secure_channel(
            node["client_address"], grpc.ssl_channel_credentials(pem), [("grpc.ssl_target_name_override", node["id"])]))
    raise ValueError("no node of the genesis answers")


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


if __name__ == "__main__":
    if len(sys.argv) != 6 or "CUSTODY_PASSPHRASE_FILE" not in os.environ:
        sys.exit("usage: CUSTODY_PASSPHRASE_FILE=FILE first.py GENESIS KEY BUYER STOCK-NUMBER CARATS")
    try:
        main(*sys.argv[1:])
    except grpc.RpcError as error:
        sys.exit(f"{error.code().name}: {error.details()}")
    except (OSError, ValueError) as error:
        sys.exit(str(error))
