package localnet_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

var (
	chaosTime   = flag.Duration("chaos", 0, "how long TestChaos injects faults")
	chaosSeed   = flag.Uint64("seed", 0, "seed of the first run of TestChaos; 0 draws one")
	chaosFaults = flag.String("faults", "", "faults of TestChaos, separated by commas; default all")
)

// TestChaos runs one cluster after the other until the time is up. A seed decides the cluster,
// the order of the faults, their victims and their lengths. DESIGN.md has what is checked.
func TestChaos(t *testing.T) {
	if *chaosTime == 0 {
		t.Skip("runs with -chaos DURATION, as in `make chaos`")
	}
	// An interrupt must not leave the small disks mounted.
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	chosen := chooseFaults(t, *chaosFaults)
	programtest.Dir(t)
	s := &search{until: time.Now().Add(*chaosTime), injected: map[string]int{}}
	for seed := cmp.Or(*chaosSeed, 1+rand.Uint64N(1e9)); len(s.seeds) == 0 || time.Now().Before(s.until) && ctx.Err() == nil; seed++ {
		s.seeds = append(s.seeds, seed)
		cluster := setup{seed: seed, nodes: 3 + int(seed%3), smallDisks: seed%2 == 1, mixed: seed%4 == 0 && slices.ContainsFunc(chosen, fault.swapsBuilds)}
		if seed%4 == 1 {
			cluster.rules = ledger.RulesVersion1
		}
		if !t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { s.run(ctx, counting{t, ctx, &s.violations}, cluster, chosen) }) {
			t.Logf("to repeat: make chaos-processes ARGS='-seed %d -faults=%s'", seed, *chaosFaults)
		}
	}
	s.report(t, chosen)
}

func (f fault) swapsBuilds() bool { return f.name == "swap-builds" }

func chooseFaults(t testing.TB, names string) (chosen []fault) {
	if names == "" {
		return faults
	}
	known := map[string]fault{}
	for _, f := range faults {
		known[f.name] = f
	}
	for name := range strings.SplitSeq(names, ",") {
		if known[name].inject == nil {
			t.Fatalf("no fault %q; there are %v", name, slices.Sorted(maps.Keys(known)))
		}
		chosen = append(chosen, known[name])
	}
	return chosen
}

// search adds up the runs.
type search struct {
	until                   time.Time
	seeds                   []uint64
	injected                map[string]int
	writes, refusals, reads int // checked against an audited ledger
	failovers               []time.Duration
	violations              atomic.Int64
}

// run injects each fault once, as far as the time lasts.
func (s *search) run(ctx context.Context, t testing.TB, setup setup, chosen []fault) {
	c := startCluster(ctx, t, setup)
	defer func() { s.failovers = append(s.failovers, c.failovers...) }()
	t.Logf("%+v", c.setup)
	for _, i := range c.random.Perm(len(chosen)) {
		f := chosen[i]
		if missing := f.lacks(c); missing != "" {
			t.Logf("%s is left out: it needs %s", f.name, missing)
			continue
		}
		t.Log(time.Now().Format(time.TimeOnly), f.name)
		s.injected[f.name]++
		f.inject(c)
		c.settle()
		if time.Now().After(s.until) {
			break
		}
	}
	c.check()
	s.writes += c.count()
	s.refusals += len(c.history.refused)
	s.reads += len(c.history.heads)
	t.Logf("custody audit ok, %d entries; %s", c.history.size, describeFailovers(c.failovers))
}

func (f fault) lacks(c *cluster) string {
	if f.missing == nil {
		return ""
	}
	return f.missing(c)
}

func (s *search) report(t *testing.T, chosen []fault) {
	var counts []string
	total := 0
	for _, f := range chosen {
		counts = append(counts, fmt.Sprint(f.name, " ", s.injected[f.name]))
		total += s.injected[f.name]
	}
	t.Logf("seeds: %d (%d to %d)", len(s.seeds), s.seeds[0], s.seeds[len(s.seeds)-1])
	t.Logf("operations: %d acknowledged writes, %d refused writes, %d linearizable reads", s.writes, s.refusals, s.reads)
	t.Logf("faults: %d (%s)", total, strings.Join(counts, ", "))
	t.Log(describeFailovers(s.failovers))
	t.Logf("violations: %d", s.violations.Load())
}

func describeFailovers(times []time.Duration) string {
	if len(times) == 0 {
		return "no leader kill was timed"
	}
	slices.Sort(times)
	percentile := func(p int) time.Duration { return times[(len(times)*p+99)/100-1].Round(time.Millisecond) }
	return fmt.Sprintf("leader kill -> next write: p50 %v, p95 %v, max %v over %d kills", percentile(50), percentile(95), percentile(100), len(times))
}

// counting counts every failure of a run as a violation, until the search is interrupted.
type counting struct {
	testing.TB
	search     context.Context
	violations *atomic.Int64
}

func (c counting) Errorf(format string, args ...any) {
	c.Helper()
	if c.search.Err() != nil {
		c.TB.Errorf("interrupted: "+format, args...)
		return
	}
	c.violations.Add(1)
	c.TB.Errorf("violation: "+format, args...)
}

func (c counting) Fatalf(format string, args ...any) {
	c.Helper()
	c.Errorf(format, args...)
	c.FailNow()
}

func (c counting) Fatal(args ...any) {
	c.Helper()
	c.Fatalf("%s", fmt.Sprint(args...))
}
