package core_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
)

// sell does what a front end does.
func sell(s *Shop, id string, item stock.Target, sale retail.Sale) ([]*outbox.Result, error) {
	ctx := context.Background()
	done, err := s.Outbox.Execute(ctx, outbox.Operation{
		Key: Must(planning.NewRequestKey(id, item.Item.String(), sale.Customer)), Decide: outbox.AcceptAll, LedgerJudges: true,
		Plan: func() (*planning.Batch, error) { return planning.One(s.Retail.PlanSale(ctx, item, sale)) },
	})
	return done.Results, err
}

func TestKilledSaleIsNeitherLostNorDoubled(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	for step, survives := range map[string]int{"signed": 0, "stored": 1, "sent": 1, "settled": 1} {
		for _, syncFirst := range []bool{false, true} {
			t.Run(fmt.Sprintf("after %s, sync %t", step, syncFirst), func(t *testing.T) {
				s := m.Open(m.Dealer())
				item := s.Stone("A-1")
				s.KillAfter(t, step, func() { sell(s, "1001", item, Order) })
				s = m.Restart(s)
				if syncFirst {
					s.CheckSales(t, item, survives)
				}
				Must(sell(s, "1001", item, Order))
				s.CheckSales(t, item, 1)
			})
		}
	}
}

func TestRequestIDOutlivesTakeBack(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	first := Must(sell(s, "1001", item, Order))[0]
	s.Do(s.Returns.PlanTakeBack(t.Context(), item, retail.TakingIn{}))
	if again := Must(sell(m.Restart(s), "1001", item, Order))[0]; again.Receipt.Event != first.Receipt.Event || again.Text != first.Text {
		t.Errorf("repeat = %+v, want %+v", again, first)
	}
	if _, err := sell(s, "1001", item, retail.Sale{Customer: "Another"}); fault.CodeOf(err) != outbox.RequestIDReused {
		t.Errorf("another request with the same id: %v", err)
	}
	Must(0, s.Book.Forget(Must(s.Book.Mentions(Order.Customer))))
	if bytes.Contains(Must(os.ReadFile(s.Book.Path)), []byte(Order.Customer)) {
		t.Error("the book still has the deleted customer")
	}
	Must(sell(s, "1001", item, Order))
	s.CheckSales(t, item, 1)
}

func TestConcurrentSalesMakeOne(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	for _, sameID := range []bool{true, false} {
		item := s.Stone("")
		var running sync.WaitGroup
		var succeeded atomic.Int32
		for i, seller := range []*Shop{s, s, m.Restart(s), m.Restart(s)} {
			running.Go(func() {
				id := fmt.Sprint(i)
				if sameID {
					id = "same"
				}
				if _, err := sell(seller.Fresh(), id, item, Order); err == nil {
					succeeded.Add(1)
				}
			})
		}
		running.Wait()
		if n := succeeded.Load(); sameID && n != 4 || !sameID && n != 1 {
			t.Errorf("same id %t: %d callers succeeded", sameID, n)
		}
		s.CheckSales(t, item, 1)
	}
}

func TestUnsentSaleLeavesNothing(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	seller := m.Restart(s)
	seller.AfterStep = func(string) { seller.Client = m.Offline(s).Client }
	if _, err := sell(seller, "1001", item, Order); !outbox.IsFailure(err) {
		t.Fatal(err)
	}
	s.CheckSales(t, item, 0)
}

func TestPendingSaleLocksItsItem(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	second := Must(s.Retail.PlanSale(t.Context(), item, retail.Sale{Customer: "Another"}))
	s.KillAfter(t, "stored", func() { sell(s, "", item, Order) })
	offline := m.Offline(s)
	if _, err := offline.Commit(t.Context(), "", second); fault.CodeOf(err) != planning.ItemPending {
		t.Errorf("a second sale while no node answers: %v", err)
	}
	if _, err := sell(offline, "", item, Order); !errors.Is(err, client.ErrOutcomeUnknown) || len(Must(s.Unsettled())) != 1 {
		t.Errorf("the same sale while no node answers: %v", err)
	}
	if _, err := offline.Payments.Pay(t.Context(), retail.PaymentRequest{Item: item.Item}); !errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("a payment while no node answers: %v", err)
	}
	if _, err := s.Commit(t.Context(), "", second); fault.CodeOf(err) != planning.ItemChanged {
		t.Errorf("a second sale: %v", err)
	}
	s.CheckSales(t, item, 1)
}

func TestLateRefusalIsReported(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	author := m.Dealer()
	s := m.Open(author)
	item := s.Stone("A-1")
	s.KillAfter(t, "stored", func() { sell(s, "1001", item, Order) })
	counter := m.Open(author)
	counter.Do(counter.Registry.PlanVoid(t.Context(), item, 0))
	s.CheckSales(t, item, 0)
	if notices := Must(s.Unsettled()); len(notices) != 1 || !strings.HasPrefix(notices[0], "Not recorded: Sell A-1") {
		t.Errorf("notices = %q", notices)
	}
}

func TestSeveralPlansAreAllOrNone(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	terms := MemoTo(m.Open(m.Dealer()), 5)
	memo := func(item stock.Target) *planning.Plan { return Must(s.Shipping.PlanOffer(t.Context(), item, terms)) }
	first := s.Stone("A-1")
	second := s.Stone("A-2")
	if _, err := s.Commit(t.Context(), "", memo(first), memo(second), memo(first)); fault.CodeOf(err) != business.NamedTwice {
		t.Errorf("an item twice: %v", err)
	}
	stale := memo(second)
	counter := m.Open(Must(s.Signer()).Author)
	s.AfterStep = func(step string) {
		if step == "signed" {
			Must(sell(counter, "", second, Order))
		}
	}
	if _, err := s.Commit(t.Context(), "", memo(first), stale); fault.CodeOf(err) != business.ItemReleased {
		t.Errorf("a sold item: %v", err)
	}
	if state := Must(s.Fresh().Stock.Item(first.Item)).State; state != stock.InStock {
		t.Errorf("the first item is %s", state)
	}
}

func TestWarningsMustBeAccepted(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	Must(0, s.AddressBook.AddContact(m.Dealer().Party(), "North Gems"))
	sale := Must(s.Retail.PlanSale(t.Context(), item, retail.Sale{Customer: "north gems"}))
	if _, err := s.Outbox.Execute(t.Context(), outbox.Operation{Plan: planning.Planned(sale)}); fault.CodeOf(err) != planning.BuyerIsMember {
		t.Error(err)
	}
	s.CheckSales(t, item, 0)
}

func TestRequestIDLimit(t *testing.T) {
	id := strings.Repeat("x", planning.RequestIDBytesMax)
	if Must(planning.NewRequestKey(id, "a", "b")) == Must(planning.NewRequestKey(id, "ab")) {
		t.Error("two requests have one key")
	}
	if _, err := planning.NewRequestKey(id + "x"); err == nil {
		t.Error("an id above the limit was accepted")
	}
}

func TestStalePlanIsNotSigned(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	item := s.Stone("A-1")
	stale := Must(s.Retail.PlanSale(t.Context(), item, retail.Sale{Customer: "Another"}))
	Must(sell(s, "", item, Order))
	s.AfterStep = func(step string) { t.Errorf("the second sale was %s", step) }
	if _, err := s.Commit(t.Context(), "", stale); !wire.RefusedFor(err, ledger.StalePrev) {
		t.Error(err)
	}
}
