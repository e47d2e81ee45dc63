package adversary

import (
	"flag"
	"testing"

	"go.uber.org/goleak"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/racetest"
)

// The tests wait for nodes more than they work, so that more of them than cores run side by side.
const atOnce = "6"

func TestMain(m *testing.M) {
	flag.Parse()
	// Under the race detector, so many clusters starve each other and elect no leader.
	if !racetest.Enabled && flag.Lookup("test.parallel").Value.String() == flag.Lookup("test.parallel").DefValue {
		flag.Set("test.parallel", atOnce)
	}
	goleak.VerifyTestMain(m)
}
