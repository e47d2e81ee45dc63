"""A complete program for both sides of a sale. It can be killed at any moment and started again.

IT CHECKS NOTHING ABOUT THE GOODS. It reads no summaries, so it sells and accepts recalled and sanctioned goods, which
custody and the Go and TypeScript libraries refuse.

It knows only the nodes and keys of the genesis, so it stops working when those change. It demands no witness, and
sends no invoices, prices or warnings. docs/developer/protocol.md explains its calls.
"""

import json
import os
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent / "generated"))
from custody.v1 import event_pb2 as events

from errors import Refused, WrongProof
from keyfile import open_key
from nodes import Nodes
from outbox import Outbox
from signing import ITEM, PARTY, Signer, id_text, natural_diamond, parse_party, sale

USAGE = """usage, with CUSTODY_PASSPHRASE_FILE set:
  dealer.py sell   GENESIS KEY OUTBOX BUYER STOCK-LIST   register the listed stones and offer them
  dealer.py accept GENESIS KEY OUTBOX SELLER             accept the seller's open offers
  dealer.py follow GENESIS KEY OUTBOX SELLER             accept them, and keep accepting new offers"""


def main(command, genesis_path, key_path, folder, partner, list_path=None):
    genesis_file = Path(genesis_path).read_bytes()
    key = open_key(key_path, Path(os.environ["CUSTODY_PASSPHRASE_FILE"]).read_bytes().rstrip(b"\r\n"))
    signer = Signer(genesis_file, key)
    nodes = Nodes(json.loads(genesis_file), signer)
    outbox = Outbox(folder, nodes)

    if command == "sell":
        sell(signer, outbox, parse_party(partner), list_path)
    else:
        buy(signer, outbox, nodes, parse_party(partner), follow=command == "follow")
    if outbox.refusals:
        sys.exit(f"refused events: {outbox.refusals}; they stay in {folder}, and a run with the same values sends them again")


def sell(signer, outbox, buyer, list_path):
    """Registers and offers each stone of a list, whose lines have a stock number, a comma and a weight in carats."""
    for line in filter(str.strip, Path(list_path).read_text(encoding="utf-8").splitlines()):
        number, _, carats = (field.strip() for field in line.partition(","))
        goods = natural_diamond(signer.key, number, carats, events.ACQUISITION_BOUGHT_FROM_NON_MEMBER)
        with outbox.skip_refusal(number):
            # A step's name has all of its values. With another weight or buyer it is a new step, which the ledger judges.
            stone = outbox.record(f"register-{number}-{carats}ct", lambda: signer.sign(item_register=goods))
            outbox.record(f"offer-{number}-to-{id_text(PARTY, buyer)}", lambda: signer.sign(offer=sale(stone, buyer)))


def buy(signer, outbox, nodes, seller, follow):
    """Accepts the seller's open offers. With follow, it does so again whenever an entry concerns us."""
    # An acceptance that was recorded just before a crash has closed its offer, but still lacks its receipt.
    outbox.resume()
    while True:
        items, size = nodes.list_offered()
        for item in items:
            accept(signer, outbox, seller, item)
        if not follow:
            return
        nodes.await_entry(size)


def accept(signer, outbox, seller, item):
    """Accepts the item if the seller offers all of it for sale. It leaves any other offer for a person to answer."""
    for offer in item.open_offers:
        is_ours = getattr(offer, "from") == seller and offer.to == signer.party  # "from" is a keyword in Python
        is_whole_sale = offer.mode == events.MODE_SALE and not offer.HasField("part")
        if is_ours and is_whole_sale and not offer.expired and not offer.declined:
            ref = events.ItemRef(item=item.item, prev=item.prev)
            acceptance = events.Accept(item=ref, offer=offer.event_id, **{"from": seller})
            # If the item changes first, the ledger refuses this acceptance, and the next one gets a new name.
            name = f"accept-{id_text(ITEM, item.item)}-{item.last_index}"
            with outbox.skip_refusal(name):
                outbox.record(name, lambda: signer.sign(accept=acceptance))
            return


if __name__ == "__main__":
    args = sys.argv[1:]
    sells = len(args) == 6 and args[0] == "sell"
    buys = len(args) == 5 and args[0] in ("accept", "follow")
    if not (sells or buys) or "CUSTODY_PASSPHRASE_FILE" not in os.environ:
        sys.exit(USAGE)
    try:
        main(*args)
    except (Refused, WrongProof, OSError, ValueError) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
