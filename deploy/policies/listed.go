package policies

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

var parsed = sync.OnceValue(func() *screen.Policy {
	all := &screen.Policy{}
	for _, name := range []string{"us", "eu", "uk"} {
		all.Rules = append(all.Rules, Policy(name).Rules...)
	}
	return all
})

// Listed returns the countries of a part that the rules of the US, the EU or the UK name for its material.
func Listed(part summary.Part) []string { return parsed().Lists(part) }
