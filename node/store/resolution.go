package store

import (
	"cmp"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// ApplyResolution appends an activation or a recovery record at a ledger time, or gives the
// rules' refusal. The position is stored either way, and all is on disk on return. A
// recovery may come with the first position of its new cluster.
//
// Where the associations decided on rules that this program does not know, nothing is
// stored and the error is that rejection: the node must stop, and a newer program goes on
// from here. Other errors are those of Apply.
func (s *Store) ApplyResolution(position ledger.Position, at uint64, resolution []byte) (*ledger.Rejection, error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := cmp.Or(s.mayWrite(), s.mayApply(position, nil)); err != nil {
		return nil, err
	}
	w := s.newWriter()
	sequencer := rules.NewSequencer(s.id, s.genesis.RulesVersion, w.view, w.next.head.Head)
	appended, rejection := sequencer.Resolve(s.genesis, resolution, w.next.head.Root, at)
	switch {
	case rejection == nil:
		w.appended(sequencer, appended)
	case rejection.Reason == ledger.RulesUnknown:
		return nil, errors.Join(rejection, w.batch.Close())
	}
	w.position(position)
	return rejection, w.commit(durable)
}

// TryResolution gives the refusal that ApplyResolution would give, and changes nothing.
func (s *Store) TryResolution(at uint64, resolution []byte) (*ledger.Rejection, error) {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	sequencer := rules.NewSequencer(s.id, s.genesis.RulesVersion, snapshot, snapshot.Head())
	_, rejection := sequencer.Resolve(s.genesis, resolution, snapshot.Root(), at)
	return rejection, snapshot.Err()
}
