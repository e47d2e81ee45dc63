package localnet_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// One dealer keeps far more calls open than its share, at nodes that die if they take more than
// the memory that a node is promised to need. They refuse it, serve another dealer, and live.
func TestAFloodIsRefusedBeforeMemoryRunsOut(t *testing.T) {
	suitetest.NeedLong(t)
	const memoryMax, connections, callsEach = 512 << 20, 48, 200
	n := start(t, nil)
	for _, node := range n.Nodes() {
		n.must(unix.Prlimit(node.PID(), unix.RLIMIT_DATA, &unix.Rlimit{Cur: memoryMax, Max: memoryMax}, nil))
	}
	ctx, stop := context.WithCancel(n.ctx)
	begun, begin := context.WithCancel(ctx)
	defer begin()
	var flood sync.WaitGroup
	defer flood.Wait()
	defer stop()
	var refused, recorded atomic.Int64
	leader := n.leader()
	for range connections {
		conn, err := dial(leader.ClientAddress, nil)
		n.must(err)
		defer conn.Close()
		for range callsEach {
			stone := n.stone()
			request := &custodyv1.AppendRequest{Event: &custodyv1.SignedEvent{Event: stone.Event, Signatures: stone.Signatures}}
			flood.Go(func() {
				for <-begun.Done(); ctx.Err() == nil; {
					switch _, err := custodyv1.NewLedgerServiceClient(conn).Append(ctx, request); status.Code(err) {
					case codes.OK:
						recorded.Add(1)
					case codes.ResourceExhausted:
						refused.Add(1)
						return
					}
				}
			})
		}
	}
	begin()
	for refused.Load() < connections*callsEach/2 || recorded.Load() < share.RateDefault {
		event, err := n.dealers[1].Register(trade.Polished(140_000, nil))
		n.must(err)
		if _, err := n.client.Append(n.ctx, event); err != nil {
			t.Fatalf("another dealer, after %d refusals of the flood: %v", refused.Load(), err)
		}
	}
	for _, node := range n.Nodes() {
		if !node.Running() {
			t.Fatalf("%s has died", node.Member.Node)
		}
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", node.PID()))
		n.must(err)
		t.Logf("%s: %s", node.Member.Node, regexp.MustCompile(`VmData:.*`).Find(status))
	}
}
