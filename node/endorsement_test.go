package node

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// The ledger grows between the runs, and a witness's signature would cover only one size.
func TestEndorsementHasOneSize(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := serve(t)
	first := c.members[0]
	dealer := c.dealer(first, "Dealer")
	stone := c.stone(first, dealer)
	asker, _ := c.dealerAt(first.running.addresses.Client, dealer, true)
	summaries, err := asker.Summaries(t.Context(), stone.Item)
	must(t, err)
	goods := slices.Repeat([]signed.Subject{summaries[stone.Item].Subject}, 5*signed.RunGoods)

	var endorsed *signed.Endorsement
	done := make(chan error, 1)
	go func() {
		var err error
		_, endorsed, err = asker.Endorse(t.Context(), signed.Declarant{Party: dealer.Party(), Key: dealer.Author.Key().ID()}, goods)
		done <- err
	}()
	for len(done) == 0 {
		c.stone(first, dealer)
	}
	must(t, <-done)
	// No run is older than the proof of members, and Size is that of the newest run.
	if members := endorsed.Members.Checkpoint.Size; members != endorsed.Size {
		t.Errorf("the proof of members has %d entries, and the last run has %d", members, endorsed.Size)
	}
}
