package localnet_test

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// A ledger is voted from rules version 1 to 5 under load. A buyer then restates a stone that it bought on version 1,
// and undoes that once every node has restarted.
func TestVoteFromVersion1To5(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := startCluster(t.Context(), t, setup{seed: 1, nodes: 3, rules: ledger.RulesVersion1})
	const boughtMass, restatedMass = 300_000, 250_000
	registration, err := c.dealers[0].Register(trade.Polished(boughtMass, nil))
	c.must(err)
	stone, shop := trade.Registered(registration), c.dealers[1]
	sale, err := stone.Travel(c.dealers, []trade.Leg{trade.Sale(0, 1)})
	c.must(err)
	c.must(trade.Load(c.ctx, []*client.Client{c.client}, []trade.Chain{trade.Writes(registration, sale[0], sale[1])}, c.note))
	restatement, err := shop.Restate(ledger.ItemRef{Item: stone.Item, Prev: sale[1].ID()}, client.Restatement{Goods: trade.Polished(restatedMass, nil)})
	c.must(err)
	if _, err := c.client.Append(c.ctx, restatement); !errors.Is(err, &client.Refused{Reason: ledger.UnknownEventType}) {
		t.Fatalf("a restatement before the votes: %v", err)
	}

	c.activateAllRules()

	record := func(event ledger.SignedEvent, wantMass uint64) {
		t.Helper()
		_, _, err := c.client.AppendFinal(c.ctx, event)
		c.must(err)
		found, err := c.client.Summaries(c.ctx, stone.Item)
		c.must(err)
		if got := found[stone.Item].Body.Parts[0].Matter.Mass; got != wantMass {
			t.Errorf("the signed summary has %d micrograms, want %d", got, wantMass)
		}
	}
	record(restatement, restatedMass)
	for _, node := range c.Nodes() {
		c.must(node.Stop(c.ctx))
		c.must(node.Restart(c.ctx))
	}
	undo, err := shop.UndoRestatement(ledger.ItemRef{Item: stone.Item, Prev: restatement.ID()})
	c.must(err)
	record(undo, boughtMass)
	c.check()
}
