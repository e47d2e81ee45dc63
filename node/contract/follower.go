package contract

import (
	"errors"
	"time"
)

// FollowerLagMax is how old an answer of a read-only follower may be, unless the caller
// asks for a stale one.
const FollowerLagMax = 5 * time.Second

// ErrBehind is wrapped by the refusal of a follower that may be older than that. Clients
// get it as ReasonCatchingUp.
var ErrBehind = errors.New("this read-only follower is behind")

// MetadataPass is the gRPC metadata in which a follower shows its pass to another node.
const MetadataPass = "follower-pass-bin"
