"""Sections 21.1 and 21.2: a file of advisory lists beside a verified bundle."""
import re

from entries import Reader
from tables import ascending, need

MAGIC = b"custody-advisories/v1\n"


class List:
    def __init__(self, file):
        self.payload = file.sized(4)
        self.signatures = file.each(1, 1, 64, lambda: (file.uint(1), file.take(64)))
        r = Reader(self.payload)
        need(r.uint(1) == 1, "a list is of another version")
        self.ledger, self.item, self.cut_off = r.take(32), r.take(20), r.uint(8)
        self.size, self.root, self.time = r.uint(8), r.take(32), r.uint(8)
        self.advisories = r.each(1, 0, 255, lambda: read_advisory(r))
        r.end()
        need(self.cut_off < self.size, "a cut-off is not below the size")
        need(ascending(self.advisories), "the advisories do not ascend")


def read_advisory(r):
    """Returns the bytes of an advisory."""
    start = r.at
    need(1 <= r.uint(1) <= 3, "an advisory has an unknown scope")
    need(1 <= r.uint(1) <= 7, "an advisory has an unknown kind")
    for text in r.sized(1), r.sized(1):
        need(not re.search("[\x00-\x1f\x7f-\x9f\udc80-\udcff]", text.decode(errors="surrogateescape")), "a text is not printable")
    r.take(48)
    return r.b[start:r.at]


def verify(file, bundle):
    """Returns the lists of the bundle's subjects."""
    r = Reader(file)
    need(r.take(len(MAGIC)) == MAGIC and len(file) <= 33554432, "this is no file of advisories")
    lists = r.each(4, 0, 2**32, lambda: List(r))
    r.end()
    need(ascending([each.item for each in lists]), "the lists do not ascend")
    lists = [each for each in lists if each.item in bundle.subjects]
    for each in lists:
        need(each.ledger == bundle.state.id, "a list is of another ledger")
        need(each.cut_off == bundle.state.items[each.item].last_index, "a list has another cut-off")
        need(each.size >= bundle.note.size, "a list is older than the bundle")
        need(each.size != bundle.note.size or each.root == bundle.note.root, "a list has another root")
        bundle.check_signed(b"application/vnd.custody.advisories.v1", each.payload, each.signatures)
    return lists
