package cosign

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

// ahead holds, by leader, the smallest head that it asked for and that this node's ledger had
// not reached. A leader with an entry of its own asks a quiet ledger for no other kind.
type ahead struct {
	mu    sync.Mutex
	heads map[string]*checkpoint.Note
}

func (a *ahead) add(leader string, note *checkpoint.Note) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.heads == nil {
		a.heads = map[string]*checkpoint.Note{}
	}
	if held := a.heads[leader]; held == nil || note.Size < held.Size {
		a.heads[leader] = note
	}
}

// take removes the heads up to a size and returns them.
func (a *ahead) take(size uint64) map[string]*checkpoint.Note {
	a.mu.Lock()
	defer a.mu.Unlock()
	reached := map[string]*checkpoint.Note{}
	for leader, note := range a.heads {
		if note.Size <= size {
			reached[leader] = note
			delete(a.heads, leader)
		}
	}
	return reached
}

// postpone keeps a leader's head, if the leader signed it, until the ledger has its size.
func (s *Cosigner) postpone(leader string, raw []byte) {
	policy, err := s.ledger.Policy()
	if err != nil {
		return
	}
	if note, _, err := signedBy(policy, leader, raw); err == nil {
		s.ahead.add(leader, note)
	}
}

// judgePostponed holds the heads that the ledger has reached meanwhile against it.
func (s *Cosigner) judgePostponed(size uint64) {
	for leader, note := range s.ahead.take(size) {
		if root, err := s.ledger.RootAt(note.Size); err == nil && root != note.Root {
			_ = s.contradict(leader, note, root) // the alarm stands also without an own signature
		}
	}
}
