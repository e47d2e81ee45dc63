"""The four kinds of errors. Each kind asks for a different reaction."""

import grpc

import details_pb2


class Refused(Exception):
    """A rule forbids the request. The same request gets the same answer until the ledger changes."""

    def __init__(self, reason, message):
        super().__init__(f"refused: {reason}: {message}")
        self.reason = reason


class Temporary(Exception):
    """Another try may succeed, after the pause that the node has asked for."""

    def __init__(self, message, retry_seconds=0):
        super().__init__(message)
        self.retry_seconds = retry_seconds


class OutcomeUnknown(Temporary):
    """An event may or may not be recorded. Send the same bytes again."""


class Unreachable(Temporary):
    """This node cannot serve the request now, and has recorded nothing. Ask another node."""


class WrongProof(Exception):
    """A receipt does not verify. Stop, because a node is faulty or dishonest."""


# With these reasons a node says that it cannot serve now. A new connection also cures a login that has ended.
NOT_SERVING = {"NO_LEADER", "CATCHING_UP", "OVERLOADED", "STOPPING", "DISK_FULL", "LOGIN_ENDED"}
# With these reasons a node says that the associations have not signed its answer yet.
NOT_SIGNED = {"NOT_FINAL", "MOVED_ON", "ITEM_MOVED", "NO_QUORUM", "NOT_SIGNING"}
# With these reasons a node has given up on a request that it may have begun.
GAVE_UP = {"OUTCOME_UNKNOWN", "DEADLINE", "DATA_FAULT", "NODE_FAULT", "SLOW_READER", "IDLE"}
# gRPC itself refuses a request with these codes, before a node's code can give a reason.
LIBRARY_REASONS = {
    grpc.StatusCode.RESOURCE_EXHAUSTED: "TOO_LARGE",
    grpc.StatusCode.INVALID_ARGUMENT: "INVALID_ARGUMENT",
    grpc.StatusCode.UNIMPLEMENTED: "METHOD_CLOSED",
    grpc.StatusCode.PERMISSION_DENIED: "METHOD_CLOSED",
    grpc.StatusCode.UNAUTHENTICATED: "METHOD_CLOSED",
}


def classify(error: grpc.RpcError):
    """A timeout or a lost connection has no reason, and says nothing about the outcome."""
    reason = reason_of(error) or LIBRARY_REASONS.get(error.code())
    if reason in NOT_SERVING | NOT_SIGNED:
        return Unreachable(f"{reason}: {error.details()}", retry_seconds_of(error))
    if reason is None or reason in GAVE_UP:
        return OutcomeUnknown(f"{reason or error.code().name}: {error.details()}", retry_seconds_of(error))
    return Refused(reason, error.details())


def reason_of(error):
    return detail_of(error, details_pb2.ErrorInfo).reason or None


def retry_seconds_of(error):
    """Returns how long the node asks its caller to wait, or 0."""
    delay = detail_of(error, details_pb2.RetryInfo).retry_delay
    return delay.seconds + delay.nanos / 1e9


def detail_of(error, kind):
    """Returns an empty message if the error has no detail of that kind."""
    trailer = dict(error.trailing_metadata() or ()).get("grpc-status-details-bin", b"")
    for detail in details_pb2.Status.FromString(trailer).details:
        if detail.type_url.endswith("/google.rpc." + kind.DESCRIPTOR.name):
            return kind.FromString(detail.value)
    return kind()
