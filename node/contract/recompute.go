package contract

import (
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// RecomputeInput is what 'custody audit' sends to 'custodyd recompute', encoded with gob: the genesis, then all later
// entries, then the heads. The answer is one Recomputed for each head.
type RecomputeInput struct {
	Genesis []byte
	Entries [][]byte
	Heads   []signed.Head
}

// Recomputed is the summary that a log gives for the subject and size of a head.
type Recomputed struct {
	Payload []byte // empty if the log has no such goods at that entry
}
