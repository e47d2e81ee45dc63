package declaration

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// Signers names, in alphabetical order, who signed at least one of an archive's bundles and summaries.
type Signers struct {
	Associations []string
	Witnesses    []string // only those that the verifier demanded
}

func (s *Signers) addBundle(proved *bundle.Report) {
	for _, c := range proved.Cosigned {
		s.Associations = withNames(s.Associations, c.Association)
	}
	s.Witnesses = withNames(s.Witnesses, proved.Witnesses...)
}

func (s *Signers) addSummaries(proved *signed.Report) {
	for _, one := range proved.Summaries {
		for _, signature := range one.Signatures {
			s.Associations = withNames(s.Associations, proved.Members.Policy.Nodes[signature.Node].Association)
		}
	}
	s.Witnesses = withNames(s.Witnesses, proved.Members.Witnesses...)
}

// withNames adds the names that a sorted list lacks.
func withNames(sorted []string, names ...string) []string {
	for _, name := range names {
		if at, found := slices.BinarySearch(sorted, name); !found {
			sorted = slices.Insert(sorted, at, name)
		}
	}
	return sorted
}
