package localnet_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/node/nodetest/mistaketest"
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
}

// TestChaos finds each mistake. Without -mistakes it is only checked that they still fit the code.
func TestMistakes(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			overlay := mistaketest.Overlay(t, m.edit)
			if !*runMistakes {
				t.Skip("runs with -mistakes, as in `make mistakes`")
			}
			output, err := searchWith(t, overlay, "-test.run=^TestChaos$", "-chaos=1ns", "-seed=3", "-faults="+m.fault)
			if err == nil || !regexp.MustCompile(m.symptom).Match(output) {
				t.Fatalf("%s did not find it (%v):\n%s", m.fault, err, output)
			}
			t.Logf("found by %s: %s", m.fault, regexp.MustCompile(`violation: .*`).Find(output))
		})
	}
}

// searchWith runs this test program again, with programs that are built with an overlay.
func searchWith(t *testing.T, overlay string, flags ...string) ([]byte, error) {
	search := exec.Command(os.Args[0], flags...)
	search.Env = append(os.Environ(), "GOFLAGS="+os.Getenv("GOFLAGS")+" "+overlay, "TMPDIR="+t.TempDir(), "CUSTODY_TEST_PROGRAMS=")
	return search.CombinedOutput()
}

// Faults of release 0.7.0.
var incidentMistakes = []struct {
	name   string
	edits  []mistaketest.Edit
	broken invariant
}{
	{"a waiting node seems dead", []mistaketest.Edit{
		{File: "node/api/notice.go", Old: "retry: retrySoon, status: status}", New: "retry: retrySoon}"},
	}, trueHealth},
	{"a failed index is retried forever", []mistaketest.Edit{
		{File: "node/store/derived.go", Old: "FS: bufferedFS{disk}", New: "FS: bufferedFS{fs}"},
		{File: "node/store/derived.go", Old: `failure.giveUp(fmt.Errorf("the index: %w", err))`, New: `logger.Error("index failed", "error", err)`},
	}, repairWorks},
	{"finality is in order without a leader", []mistaketest.Edit{
		{File: "cmd/internal/health/health.go", Old: "return Halted", New: "return FinalityWorks"},
	}, trueHealth},
	{"a restored node serves its old head", []mistaketest.Edit{
		{File: "node/reads.go", Old: "if b.node.condition.joining.Load() {", New: "if false {"},
	}, fairVerdict},
	{"a demand for a witness gives no warning", []mistaketest.Edit{
		{File: "cmd/custody/internal/core/syncing/witnessed.go", Old: "if s.Demand == nil || s.IsSelfKept() {", New: "if true {"},
	}, witnessedSuccess},
	{"a false answer counts as an outage", []mistaketest.Edit{
		{File: "cmd/internal/auditor/verdict.go", Old: "case answersFalsely:", New: "case answersFalsely && false:"},
	}, fairVerdict},
	{"a watch hangs at a node that is cut off", []mistaketest.Edit{
		{File: "node/reads.go", Old: "case b.node.leaderless() >= cutOffSeconds:", New: "case false:"},
	}, noSilence},
}

// TestDrills finds each mistake. The search begins at seed 1, or at -seed.
func TestMistakesInIncidents(t *testing.T) {
	for _, m := range incidentMistakes {
		t.Run(m.name, func(t *testing.T) {
			overlay := mistaketest.Overlay(t, m.edits...)
			if !*runMistakes {
				t.Skip("runs with -mistakes, as in `make mistakes`")
			}
			output, _ := searchWith(t, overlay, "-test.run=^TestDrills$", "-drills=20m", fmt.Sprint("-seed=", cmp.Or(*chaosSeed, 1)))
			violation := regexp.MustCompile(`--- FAIL: TestDrills/(seed=\d+).*\n.*(violation of ` + string(m.broken) + `: .*)`).FindSubmatch(output)
			if violation == nil {
				t.Fatalf("the search found no violation of %s:\n%s", m.broken, output)
			}
			t.Logf("%s: %s", violation[1], violation[2])
		})
	}
}
