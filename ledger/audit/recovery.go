package audit

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/bundle"
)

// Recoveries lists the new beginnings of the verified ledger, oldest first.
func (s *State) Recoveries() []bundle.Recovery { return s.recoveries }

// Supersedes finds the recovery that explains why s does not continue an earlier state. Both states must have the same
// events and members up to the recovery, and the recovery must account for all the entries that are gone.
func (s *State) Supersedes(earlier *State) (bundle.Recovery, bool) {
	n := len(earlier.recoveries)
	if len(s.recoveries) <= n || !slices.Equal(s.recoveries[:n], earlier.recoveries) {
		return bundle.Recovery{}, false
	}
	r := s.recoveries[n]
	if r.Index >= earlier.head.Size || !accountsFor(r, earlier.policy.Revision().Index+1, earlier.head.Size) {
		return r, false
	}
	return r, slices.Equal(s.events.rows[:r.Index], earlier.events.rows[:r.Index])
}

// accountsFor reports whether a recovery declares the loss of every verified entry that it drops, and keeps the first
// mustKeep entries. Those include all decisions of the associations: former members could sign a recovery that drops one.
func accountsFor(r bundle.Recovery, mustKeep, verified uint64) bool {
	return r.Index >= mustKeep && verified <= r.Index+r.Lost
}

// recoveries follow the policy in a state file: index, time and loss of each cluster but the first.
func (w *stateWriter) recoveries(s *State) {
	for _, r := range s.recoveries {
		w.uint64(r.Index)
		w.uint64(r.At)
		w.uint64(r.Lost)
	}
}

func (r *stateReader) recoveries(s *State) {
	for cluster := uint32(2); r.err == nil && cluster <= s.policy.Council.Cluster; cluster++ {
		s.recoveries = append(s.recoveries, bundle.Recovery{Index: r.index(s), At: r.uint64(), Lost: r.uint64(), Cluster: cluster})
	}
}
