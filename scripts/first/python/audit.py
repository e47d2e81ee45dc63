"""Reads the log through AuditService, and checks that its entries have the root that the node states."""

import hashlib
import sys
from pathlib import Path

import grpc

sys.path.insert(0, str(Path(__file__).parent / "generated"))
from custody.v1 import audit_pb2 as calls, audit_pb2_grpc

METADATA = [("custody-rules-version", "5")]  # the newest that this program knows


def main(login_folder, node_id, address):
    files = [(Path(login_folder) / name).read_bytes() for name in ("node.crt", "login.key", "login.crt")]
    options = [("grpc.ssl_target_name_override", node_id)]
    with grpc.secure_channel(address, grpc.ssl_channel_credentials(*files), options) as channel:
        node = audit_pb2_grpc.AuditServiceStub(channel)
        head = node.GetTreeHead(calls.GetTreeHeadRequest(), timeout=30, metadata=METADATA).head
        batches = node.Entries(calls.EntriesRequest(to=head.size), metadata=METADATA)
        size, root = tree_of(entry for batch in batches for entry in batch.entries)
    if (size, root) != (head.size, head.root):
        sys.exit("the entries do not have the root that the node states")
    print(f"{size} entries, root {root.hex()}")


def tree_of(entries):
    """Returns the size and the RFC 6962 root. It keeps one hash for each complete subtree."""
    size, subtrees = 0, []

    def join_last_two():
        subtrees[-2:] = [hashlib.sha256(b"\x01" + subtrees[-2] + subtrees[-1]).digest()]

    for size, entry in enumerate(entries, 1):
        subtrees.append(hashlib.sha256(b"\x00" + entry).digest())
        while len(subtrees) > bin(size).count("1"):
            join_last_two()
    while len(subtrees) > 1:
        join_last_two()
    return size, subtrees[0] if subtrees else hashlib.sha256().digest()


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit("usage: audit.py LOGIN_FOLDER NODE_ID HOST:PORT")
    main(*sys.argv[1:])
