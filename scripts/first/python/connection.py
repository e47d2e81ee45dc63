"""Connects to one node, and trusts it only if the genesis has its TLS key."""

import hashlib
import ssl

import grpc
from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

METADATA = [("custody-rules-version", "5")]  # the newest that these programs know


def open_channel(node, login_key=None, login_certificate=None):
    """Raises OSError if the node does not answer, and ValueError if it shows another key."""
    address = node["client_address"]
    host, _, port = address.rpartition(":")
    pem = ssl.get_server_certificate((host.strip("[]"), int(port)), timeout=5).encode()
    if key_hash(x509.load_pem_x509_certificate(pem).public_key()).hex() != node["tls_key_sha256"]:
        raise ValueError(f"{address} shows another TLS key than the genesis has")
    credentials = grpc.ssl_channel_credentials(pem, login_key, login_certificate)
    return grpc.secure_channel(address, credentials, [("grpc.ssl_target_name_override", node["id"])])


def key_hash(public_key):
    return hashlib.sha256(public_key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).digest()
