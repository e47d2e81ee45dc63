package consensus

import (
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger"
)

// keyLogStart holds the position of the pointer after which the raft log began. A leader
// that missed the answer to the first entries names that entry again, and raft looks for its
// term in the log alone. The ledger may have a newer pointer by then.
var keyLogStart = []byte("custody/log-start/v1")

func storeLogStart(stable raft.StableStore, p ledger.Position) error {
	b, err := p.AppendBinary(nil)
	if err != nil {
		return err
	}
	return stable.Set(keyLogStart, b)
}

// resumeLog tells the log which pointer it begins after. Once its first entries are removed,
// no leader asks for what came before them.
func (s startup) resumeLog(current ledger.Position) error {
	b, err := s.stable.Get(keyLogStart)
	if err != nil && !raftlog.IsNotFound(err) {
		return fmt.Errorf("consensus: read the start of the raft log: %w", err)
	}
	stored, _ := ledger.ParsePosition(b) // zero in the folder of an older program
	first, last, err := raftlog.Span(s.log)
	switch {
	case err != nil:
		return err
	case last == 0 || first == current.Index+1:
		s.log.follow(current)
		if stored != current {
			return storeLogStart(s.stable, current)
		}
	case first == stored.Index+1:
		s.log.follow(stored)
	}
	return nil
}
