package localnet_test

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// endorseWhileGrowing gets an endorsement of several runs at one node or follower, while the ledger grows.
func (n *network) endorseWhileGrowing(at *localnet.Node, trustFollowers bool) *signed.Endorsement {
	n.t.Helper()
	dealer, stone := n.dealers[0], n.finalStone()
	shown, err := login.New(n.LedgerID(), dealer.Party(), dealer.Key, time.Now().Add(time.Hour), rand.Reader)
	n.must(err)
	asker, err := client.New(client.Config{
		Genesis: n.Genesis(), Addresses: []string{at.ClientAddress}, TrustFollowers: trustFollowers,
		Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil },
		Warn:  func(err error) { n.t.Errorf("the client warns: %v", err) },
	})
	n.must(err)
	defer asker.Close()
	var summaries map[ledger.ItemID]*signed.Summary
	n.await("the stone has no summary", func() bool {
		summaries, err = asker.Summaries(n.ctx, stone)
		return err == nil && summaries[stone] != nil
	})
	goods := slices.Repeat([]signed.Subject{summaries[stone].Subject}, 3*signed.RunGoods)

	var endorsed *signed.Endorsement
	done := make(chan error, 1)
	go func() {
		var err error
		_, endorsed, err = asker.Endorse(n.ctx, signed.Declarant{Party: dealer.Party(), Key: dealer.Key.Public().ID()}, goods)
		done <- err
	}()
	for len(done) == 0 {
		n.finalStone()
	}
	n.must(<-done)
	if len(endorsed.Relations) != len(goods) {
		n.t.Errorf("%d of %d items are endorsed", len(endorsed.Relations), len(goods))
	}
	return endorsed
}

// A follower passes on the size of later runs, and proves the members under the checkpoint that the client gives.
func TestEndorsementThroughAnyServer(t *testing.T) {
	released, today := releasedProgram(t), programtest.Path(t, "custodyd")
	for name, c := range map[string]struct{ nodes, follower string }{
		"today's follower of today's nodes":  {today, today},
		"today's follower of released nodes": {released, today},
		"released nodes":                     {released, ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
				return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: today})
			}, func(net *localnet.Net) {
				for _, node := range net.Nodes() {
					node.Program = c.nodes
				}
			})
			n.admit()
			at := n.Nodes()[0]
			if c.follower != "" {
				var err error
				at, err = n.AddFollower(n.ctx, "reads-1", at, at.ClientAddress)
				n.must(err)
			}
			for _, trustFollowers := range []bool{true, false} {
				endorsed := n.endorseWhileGrowing(at, trustFollowers)
				members := endorsed.Members.Checkpoint.Size
				t.Logf("the proof of members has %d entries, and the last run has %d", members, endorsed.Size)
				if members != endorsed.Size {
					t.Errorf("the sizes do not fit; the follower is trusted: %t", trustFollowers)
				}
			}
		})
	}
}
