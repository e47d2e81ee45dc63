package localnet_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// TestWitnessSpeed measures two ledgers side by side on the machine's disk, of which one has a witness. It prints its
// figures, and judges none.
func TestWitnessSpeed(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("a measurement; run 'make bench-witness'")
	}
	found := func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: program})
	}
	w := &auditorWitness{dir: t.TempDir()}
	plain, witnessed := launch(t, found, nil), launch(t, found, func(net *localnet.Net) {
		w.network = &network{Net: net, t: t, ctx: t.Context()}
		w.prepare(1)
	})
	dealers := map[*network]*client.Client{}
	for _, n := range []*network{plain, witnessed} {
		n.admit()
		leader, err := n.Leader(n.ctx)
		n.must(err)
		if dealers[n] = n.clientAt(leader, false); n == witnessed {
			dealers[n] = n.demanding(w, leader)
		}
		n.wantFinal(dealers[n], true)
	}

	// One dealer waits for each write to become final. The ledgers take turns, so that both get the same noise.
	took := map[*network][]time.Duration{}
	for range 20 {
		for _, n := range []*network{plain, witnessed} {
			for range 50 {
				stone, began := n.stone(), time.Now()
				if _, proof, err := dealers[n].AppendFinal(n.ctx, stone); proof == nil {
					t.Fatal(err)
				}
				took[n] = append(took[n], time.Since(began))
			}
		}
	}
	median := func(n *network) time.Duration { return slices.Sorted(slices.Values(took[n]))[len(took[n])/2] }
	t.Logf("a final write (p50): %v without a witness, %v with one: %.2f times (target 1.25)",
		median(plain), median(witnessed), float64(median(witnessed))/float64(median(plain)))

	// Three streams append as fast as they can, and the witness's audit follows.
	plain.Close()
	load := witnessed.trade(8000)
	began := time.Now()
	witnessed.finish(load)
	streamed, ended := time.Since(began), time.Now()
	head, err := witnessed.client.TreeHead(witnessed.ctx, 0, client.Linearizable)
	witnessed.must(err)
	witnessed.await("the audit does not catch up", func() bool { return strings.Contains(w.printed(), fmt.Sprintf("final: %d entries", head.Size)) })
	t.Logf("%d events were streamed in %v; the audit had verified their final checkpoint %v later",
		load.events, streamed.Round(time.Millisecond), time.Since(ended).Round(time.Millisecond))
}
