package simulation

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var (
	search  = flag.Duration("search", 0, "try new seeds for this long")
	seed    = flag.Uint64("seed", 0, "replay this seed; with -search, begin at it")
	seeds   = flag.Uint64("seeds", 1, "with -seed, run this many consecutive seeds")
	changes = flag.Bool("changes", false, "with -search, try only seeds that change members")
	images  = flag.Bool("restores", false, "with -search, try only seeds that restore a node from an old image")
	noWait  = flag.Bool("no-wait", false, "in seeds that restore a node, have the operators end every wait for a peer")
	logs    = flag.Bool("logs", false, "print the logs of the nodes")
	child   = flag.Bool("child", false, "exit as soon as the seed has passed; set by the search")
)

const (
	roundsOfSeed = 12
	// seedTimeout is real time. A seed takes a few seconds, unless mutexes deadlock.
	seedTimeout = 5 * time.Minute

	violationPrefix = "VIOLATION "
	totalsFormat    = "totals: %d lives, %d operations, %d faults\n"
)

// TestSearch runs one fixed seed, or what -seed and -search ask for.
func TestSearch(t *testing.T) {
	switch {
	case *search > 0:
		searchFor(t, *search)
	case *seed > 0 && *seeds > 1:
		for n := range *seeds {
			t.Run(fmt.Sprint("seed ", *seed+n), func(t *testing.T) { runSeed(t, *seed+n) })
		}
	case *seed > 0:
		runSeed(t, *seed)
	default:
		runSeed(t, 1)
	}
}

// TestFixedSeeds adds seeds of the kinds that TestSearch does not run by default.
func TestFixedSeeds(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	for _, seed := range []uint64{2, 4, firstChangeSeed, firstRestoreSeed, firstAbsenceSeed} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { runSeed(t, seed) })
	}
}

// From firstChangeSeed on, every odd seed changes members, and half of those go on to rules version 3.
const firstChangeSeed = 1_000_001

func changesMembers(seed uint64) bool { return seed >= firstChangeSeed && seed%2 == 1 }

func runSeed(t *testing.T, seed uint64) {
	nodes := 3
	if seed%4 == 0 {
		nodes = 5
	}
	simulate(t, seed, nodes, func(c *cluster) {
		if changesMembers(seed) {
			c.changeMembers(seed%4 == 1)
			c.round(roundsOfSeed, nil)
			return
		}
		if hasLongAbsences(seed) {
			c.restoreAroundAbsences()
			return
		}
		if restoresImages(seed) {
			c.restoreImages(!*noWait)
			return
		}
		for round := range roundsOfSeed {
			c.round(round, nil)
		}
	})
}

func searchFor(t *testing.T, length time.Duration) {
	end := time.Now().Add(length)
	if deadline, ok := t.Deadline(); ok && deadline.Before(end) {
		t.Fatalf("-search %v is longer than the test's timeout; add -timeout 0", length)
	}
	first := cmp.Or(*seed, 1+rand.Uint64N(1e12))
	t.Logf("searching from seed %d for %v", first, length)
	var sum totals
	for seed := first; time.Now().Before(end); seed++ {
		if *changes && !changesMembers(seed) || *images && !restoresImages(seed) {
			continue
		}
		if violation, output := sum.try(must(os.Executable()), seed); violation != "" {
			t.Errorf("seed %d: %s\n%s\nreplay: go test ./node/nodetest/simulation -run '^TestSearch$' -seed %d -count 20 -failfast", seed, violation, output, seed)
		}
		if sum.seeds%200 == 0 {
			t.Logf("so far: %v", sum)
		}
	}
	t.Log(sum)
}

type totals struct{ lives, seeds, operations, faults, violations int }

func (s totals) String() string {
	return fmt.Sprintf("%d lives, %d seeds, %d operations, %d faults, %d violations", s.lives, s.seeds, s.operations, s.faults, s.violations)
}

// try runs a seed in a process of its own, so that a panic or a deadlock is reported with
// its seed too. violation is empty if it passed.
func (s *totals) try(binary string, seed uint64) (violation string, output []byte) {
	run := exec.Command(binary, "-test.run=^TestSearch$", "-test.v", "-test.timeout", seedTimeout.String(),
		"-child", fmt.Sprint("-logs=", *logs), fmt.Sprint("-no-wait=", *noWait), fmt.Sprint("-seed=", seed))
	run.Env = append(os.Environ(), "GOGC=400")
	output, err := run.CombinedOutput()
	s.seeds++
	for line := range strings.Lines(string(output)) {
		var lives, operations, faults int
		fmt.Sscanf(strings.TrimLeft(line, " "), totalsFormat, &lives, &operations, &faults) // other lines add nothing
		s.lives, s.operations, s.faults = s.lives+lives, s.operations+operations, s.faults+faults
		if _, text, found := strings.Cut(line, violationPrefix); found {
			violation = cmp.Or(violation, text)
		} else if strings.HasPrefix(line, "panic: ") {
			violation = cmp.Or(violation, line)
		}
	}
	if err == nil {
		return "", output
	}
	s.violations++
	return strings.TrimSpace(cmp.Or(violation, err.Error())), output
}
