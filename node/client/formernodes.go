package client

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
)

// FormerNodes returns the nodes that have left the ledger, by id, each with its last address and TLS key.
func (m Members) FormerNodes() []ledger.PolicyNode {
	last := map[string]ledger.PolicyNode{}
	for _, p := range m.policies { // each as it was at its end
		for _, n := range p.Nodes {
			if _, present := m.InForce.Node(n.ID); !present {
				last[n.ID] = n
			}
		}
	}
	return slices.SortedFunc(maps.Values(last), func(a, b ledger.PolicyNode) int { return cmp.Compare(a.ID, b.ID) })
}
