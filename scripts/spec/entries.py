"""Section 6: the bytes of entries."""
import dataclasses

from tables import need

GENESIS, EVENT, GOVERNANCE, HANDOVER, ACTIVATION, RECOVERY = 1, 2, 3, 4, 5, 7


def uint(value, width):
    return value.to_bytes(width, "big")


def sized(b, width=4):
    return uint(len(b), width) + b


class Reader:
    """Reads big-endian numbers and counted values, and refuses what is cut short."""

    def __init__(self, b):
        self.b, self.at = b, 0

    def take(self, n):
        need(self.at + n <= len(self.b), "MALFORMED")
        self.at += n
        return self.b[self.at - n:self.at]

    def uint(self, width):
        return int.from_bytes(self.take(width), "big")

    def sized(self, width):
        return self.take(self.uint(width))

    def each(self, width, least, most, read):
        count = self.uint(width)
        need(least <= count <= most, "MALFORMED")
        return [read() for _ in range(count)]

    def hashes(self, most):
        return self.each(1, 0, most, lambda: self.take(32))

    def signatures(self):
        return self.each(1, 1, 8, lambda: self.sized(2))

    def end(self):
        need(self.at == len(self.b), "MALFORMED")


@dataclasses.dataclass
class Entry:
    kind: int
    index: int
    time: int
    prev: bytes
    links: list
    payload: bytes = b""  # genesis file, event, note or resolution
    signatures: list = ()
    proof: list = ()

    def encode(self):
        b = bytes([1, self.kind]) + uint(self.index, 8) + uint(self.time, 8) + self.prev
        b += uint(len(self.links), 2) + b"".join(uint(link, 8) for link in self.links)
        if self.kind == HANDOVER:
            return b + sized(self.payload, 2) + uint(len(self.proof), 1) + b"".join(self.proof)
        if self.kind in (EVENT, GOVERNANCE):
            b += uint(len(self.signatures), 1) + b"".join(sized(s, 2) for s in self.signatures)
        return b + sized(self.payload)


def read_entry(b):
    r = Reader(b)
    need(len(b) <= 65535 and r.uint(1) == 1, "MALFORMED")
    entry = Entry(r.uint(1), r.uint(8), r.uint(8), r.take(32), r.each(2, 0, 517, lambda: r.uint(8)))
    need(entry.kind in (GENESIS, EVENT, GOVERNANCE, HANDOVER, ACTIVATION, RECOVERY), "MALFORMED")
    if entry.kind == HANDOVER:
        entry.payload, entry.proof = r.sized(2), r.hashes(65)
    elif entry.kind in (EVENT, GOVERNANCE):
        entry.signatures, entry.payload = r.signatures(), r.sized(4)
    else:
        entry.payload = r.sized(4)
    r.end()
    return entry
