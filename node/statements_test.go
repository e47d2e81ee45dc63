package node

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sellers who wait make checkpoints follow each other faster than the statements of a
// bundle are gathered.
func TestBundlesWhileCheckpointsFollowEachOther(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	var items []ledger.ItemID
	for range 60 {
		items = append(items, c.stone(c.members[0], dealer).Item)
	}
	var sellers errgroup.Group
	var done atomic.Bool
	for _, m := range c.members {
		seller, err := client.New(client.Config{Genesis: c.genesis, Login: c.auditorLogin, Addresses: []string{m.id() + "=" + m.running.Addresses().Client}})
		must(t, err)
		defer seller.Close()
		sellers.Go(func() error {
			for !done.Load() {
				if _, proof, err := seller.AppendFinal(t.Context(), c.registration(dealer)); proof == nil {
					return fmt.Errorf("not final: %w", err)
				}
			}
			return nil
		})
		if _, report, err := seller.Bundle(t.Context(), items...); err != nil || len(report.Items) != len(items) {
			t.Errorf("a bundle from %s: %v", m.id(), err)
		}
	}
	done.Store(true)
	must(t, sellers.Wait())
}

func TestStatementsAreKeptUntilSomethingChanges(t *testing.T) {
	t.Parallel()
	c := serve(t)
	m := c.members[0]
	dealer := c.dealer(m, "Dealer")
	stone := c.stone(m, dealer)
	stated := func() (uint64, *custodyv1.FinalStatement) {
		size, _ := m.running.store.Head()
		stated, err := m.running.cosigner.Load().Statements(t.Context(), size, stone.Item)
		must(t, err)
		statement, err := ledger.ParseStatement(stated[0].Payload)
		must(t, err)
		return statement.Size, stated[0]
	}
	first, old := stated()
	c.stone(m, dealer)
	if second, _ := stated(); second != first+1 {
		t.Errorf("stated at size %d, and after one more entry at %d", first, second)
	}
	again, err := m.running.cosigner.Load().State(t.Context(), &custodyv1.StateRequest{Size: first, Of: &custodyv1.StateRequest_Item{Item: stone.Item[:]}})
	if err != nil || !bytes.Equal(again.Payload, old.Payload) {
		t.Errorf("the size before the last final one is not stated as it was: %v", err)
	}
	c.stop(c.members[1])
	c.stop(c.members[2])
	if _, kept := stated(); len(kept.Signatures) < 2 {
		t.Errorf("%d signatures were kept", len(kept.Signatures))
	}
}
