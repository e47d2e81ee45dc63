package consensus

import (
	"encoding/binary"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/custodyledger/custodyledger/consensus/raftlog"
	"github.com/custodyledger/custodyledger/ledger"
)

// keyLogStart holds index u64 | term u64 of the pointer after which the raft log began. A leader
// that missed the answer to the first entries names that entry again, and raft looks for its
// term in the log alone. The ledger may have a newer pointer by then.
var keyLogStart = []byte("custody/log-start/v1")

func storeLogStart(stable raft.StableStore, p ledger.Position) error {
	return stable.Set(keyLogStart, binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, p.Index), p.Term))
}

// resumeLog tells the log which pointer it begins after. Once its first entries are removed,
// no leader asks for what came before them.
func (s startup) resumeLog(current ledger.Position) error {
	b, err := s.stable.Get(keyLogStart)
	if err != nil && !raftlog.IsNotFound(err) {
		return fmt.Errorf("consensus: read the start of the raft log: %w", err)
	}
	var stored ledger.Position
	if len(b) == 16 {
		stored = ledger.Position{Cluster: s.Cluster, Index: binary.BigEndian.Uint64(b), Term: binary.BigEndian.Uint64(b[8:])}
	}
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
