package localnet_test

import (
	"context"
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/localnet/trade"
)

// The nodes go from the last release of rules version 4 to today's, one at a time and under load. After the vote, a
// buyer restates a stone that it bought before, and undoes that once every node has restarted.
func TestUpgradeToVersion5(t *testing.T) {
	t.Parallel()
	released := programOf(t, releaseOfVersion4)
	n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: released, RulesVersion: ledger.RulesVersion4})
	}, nil)
	n.admit()
	shop := n.dealers[1]
	stone := n.sellAndAnswer(shop, "CA")
	bought, err := n.client.GetItem(n.ctx, stone, client.Linearizable)
	n.must(err)
	const restatedMass = 250_000
	restatement, err := shop.Restate(client.RefOf(bought.Item), client.Restatement{Goods: trade.Polished(restatedMass, nil)})
	n.must(err)

	activation := n.adoptRules(n.client, ledger.RulesVersion5)
	for _, node := range n.Nodes() {
		load := n.trade(10)
		n.waitFor(n.count()+5, load)
		if err := n.client.SubmitResolution(n.ctx, activation, false); !errors.Is(err, client.ErrRefused) {
			t.Fatalf("the activation beside a released node: %v", err)
		}
		n.must(node.Stop(n.ctx))
		node.Program = programtest.Path(t, "custodyd")
		n.must(node.Restart(n.ctx))
		if _, err := n.client.Append(n.ctx, restatement); !errors.Is(err, &client.Refused{Reason: ledger.UnknownField}) {
			t.Fatalf("a restatement before the activation: %v", err)
		}
		n.finish(load)
	}
	load := n.trade(10)
	n.activateWhenReady(activation)
	n.finish(load)

	record := func(event ledger.SignedEvent, wantMass uint64) {
		t.Helper()
		_, _, err := n.client.AppendFinal(n.ctx, event)
		n.must(err)
		found, err := n.client.Summaries(n.ctx, stone)
		n.must(err)
		if got := found[stone].Body.Parts[0].Matter.Mass; got != wantMass {
			t.Errorf("the signed summary has %d micrograms, want %d", got, wantMass)
		}
	}
	record(restatement, restatedMass)
	for _, node := range n.Nodes() {
		n.must(node.Stop(n.ctx))
		n.must(node.Restart(n.ctx))
	}
	undo, err := shop.UndoRestatement(ledger.ItemRef{Item: stone, Prev: restatement.ID()})
	n.must(err)
	record(undo, bought.Item.Matter.Micrograms)
	n.verify()
}
