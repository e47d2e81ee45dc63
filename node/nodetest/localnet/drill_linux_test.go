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
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

var (
	drillTime   = flag.Duration("drills", 0, "how long TestDrills begins new lives; without it, one life of a fixed seed runs")
	livesAtOnce = flag.Int("lives-at-once", 2, "how many lives of TestDrills run at the same time")
)

// quickDrillSeed gives a short life that needs only today's programs.
const quickDrillSeed = 23

// TestDrills plays incidents and their repair, and checks what everybody is told. drills.md has the invariants.
// The search begins no life after its first failure.
func TestDrills(t *testing.T) {
	suitetest.NeedLong(t)
	programtest.Dir(t)
	if *drillTime == 0 {
		t.Parallel()
		live(t.Context(), t, drawPlan(cmp.Or(*chaosSeed, quickDrillSeed)), &tally{})
		return
	}
	// An interrupt must not leave the small disks mounted.
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	first, until := cmp.Or(*chaosSeed, 1+rand.Uint64N(1e9)), time.Now().Add(*drillTime)
	var begun atomic.Uint64
	var counts tally
	var lives sync.WaitGroup
	for range *livesAtOnce {
		lives.Go(func() {
			for isDue := true; isDue; isDue = time.Now().Before(until) && ctx.Err() == nil && !t.Failed() {
				seed := first + begun.Add(1) - 1
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { live(ctx, t, drawPlan(seed), &counts) })
			}
		})
	}
	lives.Wait()
	t.Logf("lives: %d (seeds %d to %d)", begun.Load(), first, first+begun.Load()-1)
	var incidentNames []string
	for _, kind := range incidents {
		incidentNames = append(incidentNames, kind.name)
	}
	t.Log("incidents:", counts.of(incidentNames))
	t.Log("repairs:", counts.of(repairs))
}

// tally counts incidents and repairs by name.
type tally struct {
	mu     sync.Mutex
	counts map[string]int
}

func (t *tally) add(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.counts == nil {
		t.counts = map[string]int{}
	}
	t.counts[name]++
}

func (t *tally) of(names []string) string {
	var parts []string
	for _, name := range names {
		parts = append(parts, fmt.Sprint(name, " ", t.counts[name]))
	}
	return strings.Join(parts, ", ")
}

// invariant names what a violation breaks.
type invariant string

const (
	oneHistory       invariant = "one-history"
	trueHealth       invariant = "true-health"
	repairWorks      invariant = "repair-works"
	fairVerdict      invariant = "fair-verdict"
	witnessedSuccess invariant = "witnessed-success"
	noSilence        invariant = "no-silence"
)

// life is one ledger from its founding to its orderly end. Only the test's goroutine touches the nodes.
type life struct {
	*network
	plan       plan
	counts     *tally
	began      time.Time
	story      []string
	machines   map[*localnet.Node]*machine
	links      map[route]*link // by the node that opens the connection
	desk       string          // the folder with the governance keys
	trading    trading
	auditing   auditing
	collecting sync.WaitGroup // the collectors of logs

	// What the oracle knows of the incidents.
	isStorm  bool           // the causes of the incidents last
	mayLose  bool           // final entries may be lost
	imaged   *localnet.Node // was put back to an image
	leaver   *localnet.Node
	stopCopy func() // nil unless a copy of a node runs on a spare machine

	ranTwice bool   // a node has, and the operators have not repaired that yet
	approval func() // nil unless a proposal is open
	hadFork  bool   // the operators have repaired one
}

// machine is what has happened to one node's machine.
type machine struct {
	dir           string // has its backup and its image
	logStart      int    // where the log of the current run begins
	isStopped     bool   // by a kill or by its operator, so that it has no exit message
	isAway        bool   // its operator does nothing during the storm
	isFrozen      bool
	isFull        bool
	hasWrongClock bool
	collector     *collector // nil if the node writes its log to a file
	isPutBack     bool       // from an image, since it last served clients
	hasNoData     bool       // its data is lost, and it has not served since
	// mustKeepVote is set while a copy of the node runs, until anything else happens to the node.
	mustKeepVote bool
	wasDisturbed bool
}

func live(ctx context.Context, t *testing.T, p plan, counts *tally) {
	l := beginLife(ctx, t, p, counts)

	// 1. The incidents strike one after the other, and overlap.
	l.isStorm = true
	for _, s := range p.strikes {
		l.tell("incident %s", s.describe(l.Nodes()))
		counts.add(s.name)
		s.inject(l, s.victims(l.Nodes()), s.amount)
		l.deal()
	}
	l.observe()

	// 2. The operators who are present do what they can.
	l.giveFirstAid()
	l.deal()
	l.observe()

	// 3. The causes end, and all operators repair what is left.
	l.endStorm()
	l.repair()
	l.openInboxes()
	l.deal()
	l.observe()
	l.repair() // a dealer may have handed over a dropped checkpoint
	l.finish()
}

func beginLife(ctx context.Context, t *testing.T, p plan, counts *tally) *life {
	l := &life{plan: p, counts: counts, machines: map[*localnet.Node]*machine{}, links: map[route]*link{}, desk: t.TempDir()}
	for _, s := range p.strikes {
		if s.needs != nil {
			s.needs(t) // before the time for the start runs
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	l.began = time.Now()
	l.network = launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{
			Dir: dataFolder(t), Program: program,
		})
	}, func(net *localnet.Net) {
		l.network = &network{Net: net, t: t, ctx: ctx}
		for _, node := range net.Nodes() {
			l.machines[node] = &machine{dir: t.TempDir()}
		}
		for _, s := range p.strikes {
			if s.install != nil {
				s.install(l, s.victims(net.Nodes()))
			}
		}
		l.startAuditor()
		t.Cleanup(l.keepLogs)
	})
	l.ctx = ctx // each wait has a limit of its own
	t.Cleanup(func() {
		cancel()
		l.trading.running.Wait()
		l.collecting.Wait()
		if t.Failed() {
			t.Logf("the life, in short:\n%s\nto repeat: make chaos-drills DURATION=1s ARGS='-lives-at-once 1 -seed %d'", strings.Join(l.story, "\n"), p.seed)
		}
	})
	l.admit()
	l.writeGovernanceKeys()
	l.startTrade()
	l.deal()

	// Planned changes come first in the list of incidents, so backups and images include their proposals.
	for _, kind := range incidents {
		if s := p.strike(kind.name); s != nil && s.prepare != nil {
			s.prepare(l, s.victims(l.Nodes()))
		}
	}
	l.deal()
	return l
}

func (l *life) tell(format string, args ...any) {
	l.story = append(l.story, fmt.Sprintf("%5.1f s  ", time.Since(l.began).Seconds())+fmt.Sprintf(format, args...))
}

// report fails the life, and may be called from any goroutine.
func (l *life) report(broken invariant, format string, args ...any) {
	l.t.Helper()
	if l.ctx.Err() == nil {
		l.t.Errorf("violation of %s: %s", broken, fmt.Sprintf(format, args...))
	}
}

// violate ends the life.
func (l *life) violate(broken invariant, format string, args ...any) {
	l.t.Helper()
	l.report(broken, format, args...)
	l.t.FailNow()
}

// drillPause is the distance between two looks of an operator or of the oracle.
const drillPause = 250 * time.Millisecond

// eventually repeats a look until that finds no problem. A problem that outlasts the time is a violation.
func (l *life) eventually(broken invariant, within time.Duration, look func() (problem string)) {
	l.t.Helper()
	for until := time.Now().Add(within); ; {
		problem := look()
		if problem == "" {
			return
		}
		if time.Now().After(until) || !pass(l.ctx, drillPause) {
			l.violate(broken, "for %v, %s", within, problem)
		}
	}
}

// members are the nodes that must serve in the end.
func (l *life) members() []*localnet.Node { return l.others(l.leaver) }

// logBytesMax is some fifty times the log of an eventful life.
const logBytesMax = 1 << 20

// finish compares the ledger with all that was told, and stops the nodes.
func (l *life) finish() {
	l.trading.stop()
	l.trading.running.Wait()
	l.awaitWitnessedWrite()
	node := l.members()[0]
	entries := l.entries(node, l.status(node).GetSize())
	l.checkHistory(entries)
	l.checkVerifiedHeads(entries)
	for _, node := range l.Nodes() {
		l.stop(node)
		if log, _ := node.Log(); len(log) > logBytesMax {
			l.violate(repairWorks, "the log of %s has %d bytes", node.Member.Node, len(log))
		}
	}
	l.t.Logf("%d entries in %v: %s", len(entries), time.Since(l.began).Round(time.Second), l.plan.describe(l.Nodes()))
}

func TestSeedGivesTheSameIncidents(t *testing.T) {
	nodes := []*localnet.Node{{Member: localnet.Member{Node: "a"}}, {Member: localnet.Member{Node: "b"}}, {Member: localnet.Member{Node: "c"}}}
	drawn := map[string]bool{}
	for seed := range uint64(200) {
		p := drawPlan(seed)
		if first, second := p.describe(nodes), drawPlan(seed).describe(nodes); first != second {
			t.Fatalf("seed %d gives %q, and then %q", seed, first, second)
		}
		for _, s := range p.strikes {
			drawn[s.name] = true
		}
	}
	if len(drawn) != len(incidents) {
		t.Errorf("200 seeds draw only %v", slices.Sorted(maps.Keys(drawn)))
	}
}
