"""Registers a stone, sends it and verifies the receipt. dealer.py also survives timeouts and crashes.

IT CHECKS NOTHING ABOUT THE GOODS. It reads no summaries, so it also sends recalled and sanctioned goods.

It knows only the nodes and keys of the genesis, so it stops working when those change. It demands no witness, and
sends no invoices, prices or warnings.
"""

import json
import os
import sys
from pathlib import Path

import grpc

sys.path.insert(0, str(Path(__file__).parent / "generated"))
from custody.v1 import ledger_pb2 as calls, ledger_pb2_grpc

from connection import METADATA, open_channel
from keyfile import open_key
from receipt import verify_receipt
from signing import ITEM, Signer, id_text, natural_diamond, parse_party, sale


def main(genesis_path, key_path, buyer, stock_number, carats):
    genesis_file = Path(genesis_path).read_bytes()
    genesis = json.loads(genesis_file)
    key = open_key(key_path, Path(os.environ["CUSTODY_PASSPHRASE_FILE"]).read_bytes().rstrip(b"\r\n"))
    signer = Signer(genesis_file, key)

    stone = signer.sign(item_register=natural_diamond(key, stock_number, carats, "ACQUISITION_BOUGHT_FROM_NON_MEMBER"))
    terms = sale(stone, parse_party(buyer))
    offer = signer.sign(offer=terms)

    node = connect(genesis)
    node.Append(calls.AppendRequest(event=stone), timeout=30, metadata=METADATA)
    answer = node.Append(calls.AppendRequest(event=offer, wait=calls.WAIT_FINAL), timeout=30, metadata=METADATA)
    index = verify_receipt(genesis, offer, answer.proof)
    print(f"item {id_text(ITEM, terms.item.item)} is sent: entry {index} is final")


def connect(genesis):
    """Connects to the first node that answers."""
    for node in genesis["nodes"]:
        try:
            return ledger_pb2_grpc.LedgerServiceStub(open_channel(node))
        except OSError:
            continue
    raise ValueError("no node of the genesis answers")


if __name__ == "__main__":
    if len(sys.argv) != 6 or "CUSTODY_PASSPHRASE_FILE" not in os.environ:
        sys.exit("usage: CUSTODY_PASSPHRASE_FILE=FILE first.py GENESIS KEY BUYER STOCK-NUMBER CARATS")
    try:
        main(*sys.argv[1:])
    except grpc.RpcError as error:
        sys.exit(f"{error.code().name}: {error.details()}")
    except (OSError, ValueError) as error:
        sys.exit(str(error))
