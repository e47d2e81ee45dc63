package bundle

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

// ErrNotWitnessed: a policy file demands outside witnesses that have not cosigned.
var ErrNotWitnessed = errors.New("the outside witnesses that the policy file demands have not cosigned it")

// Witnessed demands the cosignatures of the rest that Policy.Split gave, which may be nil.
func Witnessed(note *checkpoint.Note, outside *checkpoint.Policy) error {
	if outside == nil {
		return nil
	}
	_, err := outside.Verify(note)
	if err == nil {
		return nil
	}
	if errors.Is(err, checkpoint.ErrNoQuorum) {
		err = fmt.Errorf("%w: %w", checkpoint.ErrNoQuorum, ErrNotWitnessed)
	}
	return failed("the final checkpoint", err, "it is not final under the policy file")
}

// isOutside tells whether a line is an outside witness's, which bundles carry from rules
// version 2 on. A damaged line of a node still has its name or its key id, and is none.
func isOutside(line checkpoint.Signature, policy ledger.Policy) bool {
	return policy.Associations != nil && line.Name != policy.Origin && !strings.HasSuffix(line.Name, "/custody-validator") &&
		!slices.ContainsFunc(policyKeys(policy), func(k checkpoint.Key) bool { return k.ID() == line.KeyID })
}
