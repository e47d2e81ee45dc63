"""Makes a login certificate, which tells a node whose items the caller may read. See ledger/SPEC.md, section 16."""

import hashlib
from base64 import urlsafe_b64encode
from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from connection import key_hash
from signing import dsse

LOGIN_TYPE = b"application/vnd.custody.login.v1"


def new_login(signer):
    """Returns a fresh TLS key and its certificate, both as PEM. The login lasts for a day."""
    tls_key = ec.generate_private_key(ec.SECP256R1())
    now = datetime.now(timezone.utc)
    expires = now + timedelta(days=1)

    # The party's key signs that the TLS key speaks for the party.
    key_id = hashlib.sha256(b"custody/key-id/v1\n" + signer.public_key).digest()[:20]
    expires_ms = int(expires.timestamp() * 1000).to_bytes(8, "big")
    payload = signer.ledger_id + signer.party + key_id + key_hash(tls_key.public_key()) + expires_ms
    signature = signer.private_key.sign(dsse(LOGIN_TYPE, payload))
    claim = x509.UniformResourceIdentifier(f"custody-login:{base64url(payload)}.{base64url(signature)}")

    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "custody login")])
    certificate = (
        x509.CertificateBuilder().subject_name(name).issuer_name(name).serial_number(1)
        .not_valid_before(now).not_valid_after(expires).public_key(tls_key.public_key())
        .add_extension(x509.SubjectAlternativeName([claim]), critical=False).sign(tls_key, SHA256()))
    return tls_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()), certificate.public_bytes(Encoding.PEM)


def base64url(data):
    return urlsafe_b64encode(data).rstrip(b"=").decode()
