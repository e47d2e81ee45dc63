package store

import (
	"errors"

	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Format is the version of the keys and values that this package writes.
const Format = formatVersion

// errUnderRaft refuses entries from outside raft: it would apply them a second time.
var errUnderRaft = errors.New("store: a ledger that raft writes to cannot be a follower's copy")

// Copy is Append for a ledger that raft has never written to, which needs no target.
func (s *Store) Copy(block rules.Block) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.mayCopy(); err != nil {
		return err
	}
	return s.appendBlock(block)
}

// CopyFinal is ApplyFinal for such a ledger. It adds no handover: that is copied like
// every other entry.
func (s *Store) CopyFinal(raw []byte) (FinalOutcome, error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.mayCopy(); err != nil {
		return FinalOutcome{}, err
	}
	outcome, err := s.judgeFinal(raw)
	if err != nil || outcome.Refused != nil || !s.state.Load().superseded(outcome.Final) {
		return outcome, err
	}
	w := s.newWriter()
	w.final(outcome.Final)
	return outcome, w.commit(durable)
}

func (s *Store) mayCopy() error {
	if st := s.state.Load(); !st.position.IsZero() || st.target != nil {
		return errUnderRaft
	}
	return s.mayWrite()
}
