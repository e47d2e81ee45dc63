package shoplives

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// newCase returns a computer for a fixed case that needs a whole node.
func newCase(t *testing.T) *computer {
	t.Parallel()
	w := newWorld(t, 1)
	w.found()
	return w.shops[0].computers[0]
}

func TestLostSaleOfGoodsThatAreImportedAgain(t *testing.T) {
	suitetest.NeedLong(t)
	c := newCase(t)
	c.importList()
	c.sell()
	c.restoreHost(false)
	c.recordAgain()
	if losses := must(c.Recovery.Losses()); len(losses) > 0 {
		t.Errorf("still lost: %v", losses)
	}
	c.checkBooks()
}

func TestSaleAfterALostDisputeIsRecordedAgain(t *testing.T) {
	suitetest.NeedLong(t)
	c := newCase(t)
	c.loseDispute(stock.Target{Item: c.register(100)})
	c.look()
	c.restoreHost(false)
	c.recordAgain()
	if c.done[recordedAgain] != 2 {
		t.Fatalf("%d entries were recorded again, want the registration and the dispute", c.done[recordedAgain])
	}
	c.sell()
	c.checkBooks()
}
