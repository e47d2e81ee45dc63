package localnet_test

import (
	"flag"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/node/mistaketest"
)

var runMistakes = flag.Bool("mistakes", false, "have TestMistakes run the nodes with each mistake")

// Faults that this ledger once had, each put back by removing its fix.
var mistakes = []struct {
	name    string
	edit    mistaketest.Edit
	fault   string
	symptom string // in the output of the run that finds it
}{
	{
		"the watchdog counts a pause",
		mistaketest.WatchdogCountsPause,
		"pause-all", `(?s)violation: node \w+ has ended by itself.*has not returned in 5s`,
	},
	{
		"append requests of any size",
		mistaketest.UnboundedAppends,
		"slow-link", `(?s)violation: node \w+ does not catch up.*i/o timeout`,
	},
	{
		"private values are not counted",
		mistaketest.OpeningsUncounted,
		"long-absence", `(?s)violation: node \w+ does not catch up.*larger than max`,
	},
}

// TestChaos finds each mistake. Without -mistakes it is only checked that they still fit the code.
func TestMistakes(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			overlay := mistaketest.Overlay(t, m.edit)
			if !*runMistakes {
				t.Skip("runs with -mistakes, as in `make mistakes`")
			}
			chaos := exec.Command(os.Args[0], "-test.run=^TestChaos$", "-chaos=1ns", "-seed=3", "-faults="+m.fault)
			chaos.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" "+overlay, "TMPDIR="+t.TempDir())
			output, err := chaos.CombinedOutput()
			if err == nil || !regexp.MustCompile(m.symptom).Match(output) {
				t.Fatalf("%s did not find it (%v):\n%s", m.fault, err, output)
			}
			t.Logf("found by %s: %s", m.fault, regexp.MustCompile(`violation: .*`).Find(output))
		})
	}
}
