package watchlist

import (
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// BuiltIn returns every built-in policy except the made-up example. Callers must not modify the result.
func BuiltIn() (all []*screen.Policy) {
	for _, name := range policies.Names() {
		if name != "country-list" {
			all = append(all, policies.Policy(name))
		}
	}
	return all
}
