package contract

import (
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarySubjectsMax is the number of items that one request for summaries may name.
const SummarySubjectsMax = 1000

// ErrNoSummaries means that a node does not sign summaries of the version asked for.
var ErrNoSummaries = errors.New("this node does not sign summaries of this version; its association must upgrade it")

// SignedSummary parses a summary and orders its signatures. It does not verify them.
func SignedSummary(policy ledger.Policy, stated *custodyv1.FinalStatement) (*signed.Summary, error) {
	s, err := signed.Parse(stated.GetPayload())
	if err != nil {
		return nil, err
	}
	if s.Signatures, err = QuorumSignatures(policy, stated); err != nil {
		return nil, err
	}
	return s, nil
}
