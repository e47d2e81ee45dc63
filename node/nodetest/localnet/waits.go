package localnet

import (
	"context"
	"crypto/tls"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// lookPause is the time between two looks of an operator at a node that may be waiting.
	lookPause = 200 * time.Millisecond
	// lookTimeout bounds one such look.
	lookTimeout = 5 * time.Second
)

// AttendWaits plays an operator who watches the node at a client address, also across its restarts. It calls end for
// each peer that a start of the node waits for, again and again, until the returned function is called.
func AttendWaits(address string, end func(ctx context.Context, peer string)) (leave func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var attending sync.WaitGroup
	attending.Go(func() {
		for ctx.Err() == nil {
			for _, peer := range waitsFor(ctx, address) {
				end(ctx, peer)
			}
			select {
			case <-ctx.Done():
			case <-time.After(lookPause):
			}
		}
	})
	return func() {
		cancel()
		attending.Wait()
	}
}

// waitsFor returns the peers that a starting node is waiting for. It accepts any key, because the node may be younger
// than the genesis.
func waitsFor(ctx context.Context, address string) []string {
	anyKey := credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(anyKey), contract.WithRulesVersion())
	if err != nil {
		return nil
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	_, err = custodyv1.NewLedgerServiceClient(conn).GetStatus(ctx, &custodyv1.GetStatusRequest{})
	for _, detail := range status.Convert(err).Details() {
		if refusing, ok := detail.(*custodyv1.GetStatusResponse); ok {
			return refusing.WaitsFor
		}
	}
	return nil
}

// EndWaits runs `custodyd stop-waiting` whenever a start waits for a peer, until the returned function is called.
func (n *Node) EndWaits() (leave func()) {
	return AttendWaits(n.ClientAddress, n.StopWaiting)
}

// StopWaiting runs `custodyd stop-waiting`. It reports no failure, because the wait may have ended meanwhile.
func (n *Node) StopWaiting(ctx context.Context, peer string) {
	_, _ = n.Custodyd(ctx, "stop-waiting", peer, "--config", n.ConfigPath())
}
