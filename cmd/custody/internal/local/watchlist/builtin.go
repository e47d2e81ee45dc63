package watchlist

import (
	"fmt"
	"sync"

	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// BuiltIn returns every built-in policy except the made-up example. Callers must not modify the result.
func BuiltIn() []*screen.Policy { return builtIn() }

var builtIn = sync.OnceValue(func() (all []*screen.Policy) {
	for _, name := range policies.Names() {
		if name == "country-list" {
			continue
		}
		policy, err := screen.ParsePolicy(policies.Read(name))
		if err != nil {
			panic(fmt.Sprintf("built-in rules %s: %v", name, err)) // embedded, so only a broken build gets here
		}
		all = append(all, policy)
	}
	return all
})
