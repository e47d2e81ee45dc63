package dealer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shopdata"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var order = Sale{Customer: "A Customer", Price: money.Stored("900 USD"), Invoice: "1001", Payments: []book.Payment{{Means: "card"}}}

// restart returns the service as another process on the same computer has it.
func (m market) restart(s *Service) *Service {
	b := must(book.Open(s.Book.Path, s.Book.Owner))
	m.tb.Cleanup(func() { b.Close() })
	return &Service{Data: shopdata.Of(b), Book: b, Client: s.Client, Now: s.Now, Signer: s.Signer, Secret: s.Secret, Mail: s.Mail}
}

// sell does what a front end does.
func (s *Service) sell(id string, item Target, sale Sale) ([]*Result, error) {
	ctx := context.Background()
	done, err := s.Execute(ctx, Operation{
		Key: must(NewRequestKey(id, item.Item.String(), sale.Customer)), Decide: AcceptAll, LedgerJudges: true,
		Plan: func() (*Batch, error) { return One(s.PlanSale(ctx, item, sale)) },
	})
	return done.Results, err
}

// killAfter runs work until a step of Commit. Only the lock is released, as at the end of a process.
func (s *Service) killAfter(t *testing.T, step string, work func()) {
	s.afterStep = func(name string) {
		if name == step {
			runtime.Goexit()
		}
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		work()
		t.Errorf("step %q was not reached", step)
	}()
	<-ended
	s.afterStep = nil
}

// checkSales demands that book and ledger both have count complete sales of an item.
func (s *Service) checkSales(t *testing.T, item Target, count int) {
	t.Helper()
	sales := must(s.fresh().Book.TradesOf(item.Item, book.Sales))
	releases := 0
	for _, entry := range must(s.fetch(t.Context(), item.Item, nil, 0)).history {
		if _, ok := entry.Event.Body.(*custodyv1.Release); ok {
			releases++
		}
	}
	if pending := must(s.Book.Outbox()); len(sales) != count || releases != count || len(pending) != 0 {
		t.Fatalf("%d sales in the book, %d on the ledger, %d pending; want %d", len(sales), releases, len(pending), count)
	}
	for _, sale := range sales {
		if sale.Invoice != order.Invoice || len(sale.Payments) != 1 {
			t.Errorf("incomplete sale: %+v", sale)
		}
	}
}

func TestKilledSaleIsNeitherLostNorDoubled(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	for step, survives := range map[string]int{"signed": 0, "stored": 1, "sent": 1, "settled": 1} {
		for _, syncFirst := range []bool{false, true} {
			t.Run(fmt.Sprintf("after %s, sync %t", step, syncFirst), func(t *testing.T) {
				s := m.open(m.Dealer())
				item := s.stone("A-1")
				s.killAfter(t, step, func() { s.sell("1001", item, order) })
				s = m.restart(s)
				if syncFirst {
					s.checkSales(t, item, survives)
				}
				must(s.sell("1001", item, order))
				s.checkSales(t, item, 1)
			})
		}
	}
}

func TestRequestIDOutlivesTakeBack(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	first := must(s.sell("1001", item, order))[0]
	s.do(s.PlanTakeBack(t.Context(), item, TakingIn{}))
	if again := must(m.restart(s).sell("1001", item, order))[0]; again.Receipt.Event != first.Receipt.Event || again.Text != first.Text {
		t.Errorf("repeat = %+v, want %+v", again, first)
	}
	if _, err := s.sell("1001", item, Sale{Customer: "Another"}); fault.CodeOf(err) != RequestIDReused {
		t.Errorf("another request with the same id: %v", err)
	}
	must(0, s.Book.Forget(must(s.Book.Mentions(order.Customer))))
	if bytes.Contains(must(os.ReadFile(s.Book.Path)), []byte(order.Customer)) {
		t.Error("the book still has the deleted customer")
	}
	must(s.sell("1001", item, order))
	s.checkSales(t, item, 1)
}

func TestConcurrentSalesMakeOne(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	for _, sameID := range []bool{true, false} {
		item := s.stone("")
		var running sync.WaitGroup
		var succeeded atomic.Int32
		for i, seller := range []*Service{s, s, m.restart(s), m.restart(s)} {
			running.Go(func() {
				id := fmt.Sprint(i)
				if sameID {
					id = "same"
				}
				if _, err := seller.fresh().sell(id, item, order); err == nil {
					succeeded.Add(1)
				}
			})
		}
		running.Wait()
		if n := succeeded.Load(); sameID && n != 4 || !sameID && n != 1 {
			t.Errorf("same id %t: %d callers succeeded", sameID, n)
		}
		s.checkSales(t, item, 1)
	}
}

// offline returns the service with a client that reaches no node.
func (m market) offline(s *Service) *Service {
	s = m.restart(s)
	s.Client = m.Client(func(c *client.Config) {
		c.Addresses = []string{"unix:" + s.Book.Path + ".none"}
		c.Patience = 50 * time.Millisecond
	})
	return s
}

func TestUnsentSaleLeavesNothing(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	seller := m.restart(s)
	seller.afterStep = func(string) { seller.Client = m.offline(s).Client }
	if _, err := seller.sell("1001", item, order); !isFailure(err) {
		t.Fatal(err)
	}
	s.checkSales(t, item, 0)
}

func TestPendingSaleLocksItsItem(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	second := must(s.PlanSale(t.Context(), item, Sale{Customer: "Another"}))
	s.killAfter(t, "stored", func() { s.sell("", item, order) })
	offline := m.offline(s)
	if _, err := offline.commit(t.Context(), "", second); fault.CodeOf(err) != ItemPending {
		t.Errorf("a second sale while no node answers: %v", err)
	}
	if _, err := offline.sell("", item, order); !errors.Is(err, client.ErrOutcomeUnknown) || len(must(s.Unsettled())) != 1 {
		t.Errorf("the same sale while no node answers: %v", err)
	}
	if _, err := offline.Pay(t.Context(), PaymentRequest{Item: item.Item}); !errors.Is(err, client.ErrOutcomeUnknown) {
		t.Errorf("a payment while no node answers: %v", err)
	}
	if _, err := s.commit(t.Context(), "", second); fault.CodeOf(err) != ItemChanged {
		t.Errorf("a second sale: %v", err)
	}
	s.checkSales(t, item, 1)
}

func TestLateRefusalIsReported(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	author := m.Dealer()
	s := m.open(author)
	item := s.stone("A-1")
	s.killAfter(t, "stored", func() { s.sell("1001", item, order) })
	counter := m.open(author)
	counter.do(counter.PlanVoid(t.Context(), item, 0))
	s.checkSales(t, item, 0)
	if notices := must(s.Unsettled()); len(notices) != 1 || !strings.HasPrefix(notices[0], "Not recorded: Sell A-1") {
		t.Errorf("notices = %q", notices)
	}
}

func TestSeveralPlansAreAllOrNone(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	terms := memoTo(m.open(m.Dealer()), 5)
	memo := func(item Target) *Plan { return must(s.PlanOffer(t.Context(), item, terms)) }
	first := s.stone("A-1")
	second := s.stone("A-2")
	if _, err := s.commit(t.Context(), "", memo(first), memo(second), memo(first)); fault.CodeOf(err) != NamedTwice {
		t.Errorf("an item twice: %v", err)
	}
	stale := memo(second)
	counter := m.open(must(s.Signer()).Author)
	s.afterStep = func(step string) {
		if step == "signed" {
			must(counter.sell("", second, order))
		}
	}
	if _, err := s.commit(t.Context(), "", memo(first), stale); fault.CodeOf(err) != ItemReleased {
		t.Errorf("a sold item: %v", err)
	}
	if state := must(s.fresh().Item(first.Item)).State; state != InStock {
		t.Errorf("the first item is %s", state)
	}
}

func TestWarningsMustBeAccepted(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	must(0, s.AddContact(m.Dealer().Party(), "North Gems"))
	if _, err := s.sell("", item, Sale{Customer: "north gems"}); fault.CodeOf(err) != BuyerIsMember {
		t.Error(err)
	}
	s.checkSales(t, item, 0)
}

func TestRequestIDLimit(t *testing.T) {
	id := strings.Repeat("x", RequestIDBytesMax)
	if must(NewRequestKey(id, "a", "b")) == must(NewRequestKey(id, "ab")) {
		t.Error("two requests have one key")
	}
	if _, err := NewRequestKey(id + "x"); err == nil {
		t.Error("an id above the limit was accepted")
	}
}

func TestStalePlanIsNotSigned(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	item := s.stone("A-1")
	stale := must(s.PlanSale(t.Context(), item, Sale{Customer: "Another"}))
	must(s.sell("", item, order))
	s.afterStep = func(step string) { t.Errorf("the second sale was %s", step) }
	if _, err := s.commit(t.Context(), "", stale); !wire.RefusedFor(err, ledger.StalePrev) {
		t.Error(err)
	}
}
