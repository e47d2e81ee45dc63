package shoptest

import (
	"context"
	"runtime"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Core names the embedded field of a Shop.
type Core = core.Core

// Shop is a business with its core laid open, and with shortcuts, most of which panic on an error.
type Shop struct {
	*Core
	shop.Features
	Service *shop.Service // as front ends get it
}

// NewShop adds the features to a core.
func NewShop(core *core.Core) *Shop {
	s := shop.New(core)
	return &Shop{core, s.Features, s}
}

// Do records a plan, and returns its item.
func (s *Shop) Do(a *planning.Plan, err error) stock.Target {
	return stock.Target{Item: Must(s.Commit(context.Background(), "", Must(a, err)))[0].Item}
}

// Commit accepts all warnings.
func (s *Shop) Commit(ctx context.Context, id string, plans ...*planning.Plan) ([]*outbox.Result, error) {
	key := Must(planning.NewRequestKey(id, plans[0].Question))
	done, err := s.Outbox.Execute(ctx, outbox.Operation{Plan: planning.Planned(plans...), Decide: outbox.AcceptAll, LedgerJudges: true, Key: key})
	return done.Results, err
}

// Fresh syncs the shop and returns it.
func (s *Shop) Fresh() *Shop { return Must(s, s.Sync(context.Background())) }

// Stone registers a stone.
func (s *Shop) Stone(number string, ids ...*custodyv1.OutsideId) stock.Target {
	return s.Do(s.Registry.PlanRegistration(context.Background(), registry.Registration{
		Goods: apitest.Stone(ids...), Label: business.Label{Stock: number},
	}))
}

// MemoTo returns the terms of a memo to a shop.
func MemoTo(s *Shop, days int) shipping.Sending {
	return shipping.Sending{
		OfferTerms: client.OfferTerms{To: s.Book.Party, Mode: custodyv1.Mode_MODE_MEMO, Until: s.Now().AddDate(0, 0, days)},
	}
}

// Order is a made-up sale.
var Order = retail.Sale{Customer: "A Customer", Price: money.Stored("900 USD"), Invoice: "1001", Payments: []book.Payment{{Means: "card"}}}

// KillAfter runs work until a step of Execute. Only the lock is released, as at the end of a process.
func (s *Shop) KillAfter(t *testing.T, step string, work func()) {
	s.AfterStep = func(name string) {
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
	s.AfterStep = nil
}

// CheckSales demands that book and ledger both have count complete sales of an item.
func (s *Shop) CheckSales(t *testing.T, item stock.Target, count int) {
	t.Helper()
	sales := Must(s.Fresh().Book.TradesOf(item.Item, book.Sales))
	releases := 0
	for _, entry := range Must(s.Records.Fetch(t.Context(), item.Item, nil, 0)).History {
		if _, ok := entry.Event.Body.(*custodyv1.Release); ok {
			releases++
		}
	}
	if pending := Must(s.Book.Outbox()); len(sales) != count || releases != count || len(pending) != 0 {
		t.Fatalf("%d sales in the book, %d on the ledger, %d pending; want %d", len(sales), releases, len(pending), count)
	}
	for _, sale := range sales {
		if sale.Invoice != Order.Invoice || len(sale.Payments) != 1 {
			t.Errorf("incomplete sale: %+v", sale)
		}
	}
}

// Unsettled includes the notices of the features.
func (s *Shop) Unsettled() ([]string, error) { return s.Service.Unsettled() }

// Warnings includes the warnings of the features.
func (s *Shop) Warnings(ctx context.Context) ([]business.Warning, error) {
	return s.Service.Warnings(ctx)
}

// Shelf syncs, and returns the stock that a quantity of a number is taken from.
func (s *Shop) Shelf(number string) []*stock.Item { return Must(s.Fresh().Holdings.Of(number)).Shelf() }
