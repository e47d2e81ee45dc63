package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

const (
	// compareRounds is how often the full ledger and an empty one are measured in turn.
	// What a shared machine does to one round is more than the difference between them.
	compareRounds = 7
	// compareLedgers is how many empty ledgers take part, one after the other: one alone would
	// not stay empty for enough rounds. Together they let the full ledger grow by about as much as
	// lies between two of its large compactions; with less, a run may see none of them.
	compareLedgers = 4
	// compareLonger is how many rounds of elsewhere such a round lasts: what a store does
	// now and then belongs to the rate of its ledger.
	compareLonger = 3
)

// compare measures the full ledger and empty ones in turn.
func (g *grower) compare(ctx context.Context) (err error) {
	var full, empty []round
	var emptySize uint64
	ledgers := cmp.Or(g.config.emptyLedgers, compareLedgers)
	for n := range ledgers {
		g.config.Step(fmt.Sprintf("compare with empty ledger %d of %d", n+1, ledgers))
		rounds, size, err := g.besideEmpty(ctx, fmt.Sprint("empty-", n))
		if err != nil {
			return err
		}
		full, empty, emptySize = append(full, rounds[0]...), append(empty, rounds[1]...), max(emptySize, size)
	}
	c := newSlowdown(full, empty, g.report.CPUs)
	c.EmptySize = emptySize
	if c.FullSize, err = g.full.size(ctx); err != nil {
		return err
	}
	g.report.Compared = c
	return nil
}

// besideEmpty measures the full ledger and one that it founds in turn: A B, B A, … Both rest
// between the rounds, so that what one of them put off is counted for it and takes nothing from
// the other. size is that of the new ledger at the end.
func (g *grower) besideEmpty(ctx context.Context, name string) (rounds [2][]round, size uint64, _ error) {
	empty, err := g.found(ctx, name)
	if err != nil {
		return rounds, 0, err
	}
	defer os.RemoveAll(filepath.Join(g.dir, name))
	defer empty.net.Close()
	both := [2]*bencher{g.full, empty}
	for _, m := range both {
		if _, err := m.tradeFor(ctx, warmUpMost); err != nil {
			return rounds, 0, err
		}
	}
	all := slices.Concat(g.full.pids(), empty.pids())
	rest(ctx, all)
	rounds, err = alternate(compareRounds, func(_, side int) (round, error) {
		r, err := both[side].tradeFor(ctx, compareLonger*g.config.Round)
		ended := cpuTime(both[side].pids())
		rest(ctx, all)
		r.putOff = cpuTime(both[side].pids()) - ended
		return r, err
	})
	if err == nil {
		size, err = empty.size(ctx)
	}
	return rounds, size, err
}

// rejoin takes the disk of a follower away and times its way back.
func (g *grower) rejoin(ctx context.Context) error {
	g.config.Step("empty a node and let it catch up")
	node, err := g.follower(ctx)
	if err != nil {
		return err
	}
	size, err := g.full.settled(ctx)
	if err != nil {
		return err
	}
	node.Kill()
	if err := node.Wipe(); err != nil {
		return err
	}
	if _, err := node.Custodyd(ctx, "rejoin", "--config", node.ConfigPath()); err != nil {
		return err
	}
	begin := time.Now()
	if err := node.Start(); err != nil {
		return err
	}
	peakMemory := watchMemory([]int{node.PID()})
	defer peakMemory()
	before := cpuTime(g.full.pids())
	if err := node.WaitSize(ctx, size); err != nil {
		return err
	}
	if err := g.full.awaitIndexes(ctx); err != nil {
		return err
	}
	took := time.Since(begin)
	r := &Rejoin{Entries: size, TookMs: milliseconds(took), PerSecond: float64(size) / took.Seconds()}
	r.CPUMicroseconds = perEntry(cpuTime(g.full.pids())-before, size)
	r.AnonymousBytes = peakMemory()
	if err := node.WaitReady(ctx); err != nil {
		return err
	}
	d, err := diskOf(node)
	if err != nil {
		return err
	}
	r.LedgerBytes = d.ledger
	r.IndexBytes = d.index
	if _, err := g.full.agreed(ctx, size); err != nil {
		return err
	}
	g.report.Rejoin = r
	return nil
}

// follower is a node that does not lead.
func (g *grower) follower(ctx context.Context) (*localnet.Node, error) {
	at, err := g.full.leader(ctx)
	return g.full.net.Nodes()[(at+1)%len(g.full.net.Nodes())], err
}

// audit replays and verifies the whole ledger, from entry 0, at one node.
func (g *grower) audit(ctx context.Context) error {
	g.config.Step("audit everything")
	node, err := g.follower(ctx)
	if err != nil {
		return err
	}
	r, state, err := g.full.auditAt(ctx, node)
	if err != nil {
		return err
	}
	runtime.GC()
	var heap runtime.MemStats
	runtime.ReadMemStats(&heap)
	runtime.KeepAlive(state)
	g.report.Audit = &Audit{Entries: uint64(r.done), TookMs: milliseconds(r.took), PerSecond: r.rate(), HeapBytes: heap.HeapAlloc}
	return nil
}
