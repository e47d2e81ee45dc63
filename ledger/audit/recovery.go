package audit

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/bundle"
)

// Recoveries lists the new beginnings of the verified ledger, oldest first.
func (s *State) Recoveries() []bundle.Recovery { return s.recoveries }

// Supersedes finds the recovery that explains why s does not continue an earlier state: both
// have the same events and members up to it. One that lost a decision of the associations, or
// final entries without saying so, explains nothing: former members could have signed it.
func (s *State) Supersedes(earlier *State) (bundle.Recovery, bool) {
	n := len(earlier.recoveries)
	if len(s.recoveries) <= n || !slices.Equal(s.recoveries[:n], earlier.recoveries) {
		return bundle.Recovery{}, false
	}
	r := s.recoveries[n]
	final, _ := earlier.Final()
	return r, r.Index < earlier.head.Size && earlier.policy.Revision().Index < r.Index && (r.Lost > 0 || final.Size <= r.Index) &&
		slices.Equal(s.events.rows[:r.Index], earlier.events.rows[:r.Index])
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
