package watchlist

import (
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
)

// BuiltIn returns every built-in policy except the made-up example. Callers must not modify the result.
func BuiltIn() (all []*screen.Policy) {
	for _, name := range builtin.Names() {
		if name != "country-list" {
			all = append(all, builtin.Policy(name))
		}
	}
	return all
}
