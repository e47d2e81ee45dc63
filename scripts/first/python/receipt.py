"""Verifies a receipt (C2SP tlog-proof) with the keys of the genesis."""

from base64 import b64decode
from hashlib import sha256

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def verify_receipt(genesis, signed, proof):
    """Returns the index of the event's entry under a final checkpoint, or raises ValueError."""
    if not proof:
        raise ValueError("the event is recorded but not final yet; ask GetReceipt for its proof")
    head, checkpoint, signatures = proof.split("\n\n")
    _, extra, index, *path = head.split("\n")
    index = int(index.removeprefix("index "))
    origin, size, root = checkpoint.split("\n")

    entry = b64decode(extra.removeprefix("extra ")) + bytes([len(signed.signatures)])
    for signature in signed.signatures:
        entry += len(signature).to_bytes(2, "big") + signature
    entry += len(signed.event).to_bytes(4, "big") + signed.event
    leaf = sha256(b"\x00" + entry).digest()
    if root_of(leaf, index, int(size), [b64decode(sibling) for sibling in path]) != b64decode(root):
        raise ValueError("the event is not under the receipt's checkpoint")
    if origin != genesis["name"] or not is_final(genesis, checkpoint.encode() + b"\n", signatures):
        raise ValueError("too few associations of the genesis signed the receipt's checkpoint")
    return index


def root_of(leaf, index, size, path):
    """Follows an RFC 6962 inclusion proof, whose last hash is the one next to the root."""
    if not 0 <= index < size or (size == 1) != (not path):
        raise ValueError("the receipt's proof does not fit its index")
    if size == 1:
        return leaf
    left = 1 << (size - 1).bit_length() - 1
    if index < left:
        return sha256(b"\x01" + root_of(leaf, index, left, path[:-1]) + path[-1]).digest()
    return sha256(b"\x01" + path[-1] + root_of(leaf, index - left, size - left, path[:-1])).digest()


def is_final(genesis, checkpoint, signatures):
    """One log key must have signed, and the cosigner keys of a quorum of associations."""
    logged, cosigners = False, set()
    for line in signatures.splitlines():
        signature = b64decode(line.split()[-1])[4:]  # after the key id
        cosigned = b"cosignature/v1\ntime %d\n%s" % (int.from_bytes(signature[:8], "big"), checkpoint)
        for node in genesis["nodes"]:
            logged = logged or holds(node["log_key"], signature, checkpoint)
            if holds(node["cosigner_key"], signature[8:], cosigned):
                cosigners.add(node["association"])
    return logged and len(cosigners) >= genesis["quorum"]


def holds(key, signature, message):
    try:
        Ed25519PublicKey.from_public_bytes(bytes.fromhex(key)[1:]).verify(signature, message)
    except InvalidSignature:
        return False
    return True
