"""Sections 22.2 and 18.9: the signatures and sizes in a file of summaries or an endorsement. It reads no body."""
from bundles import Bundle
from entries import Reader
from tables import Refused, need

# For each kind of file: its start, its payload type, and where the ledger id and the size begin in a payload.
KINDS = {
    "summaries": (b"custody-summaries/v1\n", b"application/vnd.custody.summary.v1", 1, 62),
    "endorsement": (b"custody-endorsement/v1\n", b"application/vnd.custody.endorsement.v1", 0, 32),
}


def result_of(kind, file, policy_file):
    """Returns "accepted", "refused" or "not witnessed"."""
    magic, payload_type, ledger_at, size_at = KINDS[kind]
    try:
        r = Reader(file)
        need(r.take(len(magic)) == magic, "this is another kind of file")
        members = Bundle(r.sized(4), None, policy_file)
        statements = r.each(4, 1, 2**32, lambda: (r.sized(4), r.each(1, 1, 64, lambda: (r.uint(1), r.take(64)))))
        r.end()
        for payload, signatures in statements:
            members.check_signed(payload_type, payload, signatures)
            moment = Reader(payload[size_at:])
            size, root = moment.uint(8), moment.take(32)
            need(payload[ledger_at:ledger_at + 32] == members.state.id, "it is of another ledger")
            if policy_file.quorum != policy_file.without_demand and size != members.note.size:
                return "not witnessed"
            need(size > members.note.size or (size, root) == (members.note.size, members.note.root), "it does not continue the checkpoint")
    except Refused:
        return "refused"
    return "accepted"
