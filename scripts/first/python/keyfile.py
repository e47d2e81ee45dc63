"""Opens a key file. Its secret part is one chunk of the age format, under a passphrase."""

import base64
import json
from pathlib import Path

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt


def open_key(path, passphrase):
    """Returns public_key, seed and reference_secret in hexadecimal, and party."""
    file = json.loads(Path(path).read_bytes())
    armored = file["encrypted"].splitlines()
    _, stanza, wrapped, _, payload = base64.b64decode("".join(armored[1:-1])).split(b"\n", 4)
    _, kind, salt, work = stanza.split()
    if kind != b"scrypt" or int(work) > 20:
        raise ValueError(f"{path} is not a key file")
    salt = b"age-encryption.org/v1/scrypt" + base64.b64decode(salt + b"==")
    wrapping_key = Scrypt(salt, length=32, n=2 ** int(work), r=8, p=1).derive(passphrase)
    try:
        file_key = ChaCha20Poly1305(wrapping_key).decrypt(bytes(12), base64.b64decode(wrapped + b"="), None)
        payload_key = HKDF(SHA256(), 32, salt=payload[:16], info=b"payload").derive(file_key)
        return file | json.loads(ChaCha20Poly1305(payload_key).decrypt(bytes(11) + b"\x01", payload[16:], None))
    except InvalidTag:
        raise ValueError(f"the passphrase does not open {path}") from None
