package localnet_test

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// TestSizingRelease measures today's build beside the previous release. The two ledgers take turns, so that both get
// the same noise. It prints the medians, and judges none.
func TestSizingRelease(t *testing.T) {
	if !*sizing {
		t.Skip("make sizing runs this")
	}
	var ledgers []*network
	for _, program := range []string{programtest.ReleasedNode(t), programtest.Path(t, "custodyd")} {
		n := launch(t, func(ctx context.Context, today string) (*localnet.Net, error) {
			return localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: today})
		}, func(net *localnet.Net) {
			for _, node := range net.Nodes() {
				node.Program = program
			}
		})
		n.ctx = t.Context()
		n.admit()
		ledgers = append(ledgers, n)
	}
	compare := func(figure string, measure func(*network) float64) {
		var figures [2][]float64
		for round := range 9 {
			for turn := range ledgers {
				i := (round + turn) % 2
				figures[i] = append(figures[i], measure(ledgers[i]))
			}
		}
		median := func(i int) float64 { return slices.Sorted(slices.Values(figures[i]))[len(figures[i])/2] }
		fmt.Printf("| %s | %.0f | %.0f | %.3f |\n", figure, median(0), median(1), median(1)/median(0))
	}
	finalRate := func(n *network) float64 {
		took, _ := n.writeAsClients(true)
		return sizingWrites / took.Seconds()
	}

	fmt.Println("| 64 clients | previous release | today | ratio |")
	compare("committed: µs of processor time for a write, at all nodes", func(n *network) float64 {
		_, used := n.writeAsClients(false)
		return float64(used.Microseconds()) / sizingWrites
	})
	compare("final: writes/s", finalRate)
	for _, n := range ledgers {
		hanging := n.followers()[0]
		n.must(hanging.Signal(syscall.SIGSTOP))
		defer hanging.Kill()
	}
	compare("final, while one node hangs: writes/s", finalRate)
}

// sizingWrites is the number of writes in one measurement of TestSizingRelease.
const sizingWrites = 6400

// writeAsClients has 64 clients register stones at the leader, each after its last answer. It returns how long that
// took, and the processor time of all nodes.
func (n *network) writeAsClients(waitsForFinal bool) (took, used time.Duration) {
	stones := make([]ledger.SignedEvent, sizingWrites)
	for i := range stones {
		stones[i] = n.stone()
	}
	at := n.clientAt((&cluster{network: n}).leader(), false)
	took, byNode := n.cost(func() {
		var clients errgroup.Group
		clients.SetLimit(64)
		for _, stone := range stones {
			clients.Go(func() (err error) {
				if waitsForFinal {
					_, _, err = at.AppendFinal(n.ctx, stone)
				} else {
					_, err = at.Append(n.ctx, stone)
				}
				return err
			})
		}
		n.must(clients.Wait())
	}, n.Nodes()...)
	for _, one := range byNode {
		used += one
	}
	return took, used
}
