package core_test

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/index/advisories"
)

func TestSyncOutlivesAFailingAdvisoryIndex(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := apitest.New(t)
	serve := func(edit func(*api.Config)) Market {
		return Market{World: w, TB: t, Server: w.Serve(0, w.Backend, func(c *api.Config) {
			c.OnFault = func(error) {}
			c.Finality, c.StatementSigner = w.Backend, apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
			edit(c)
		})}
	}
	healthy := serve(func(*api.Config) {})
	first, second := w.Dealer(), w.Dealer()
	number := typedgoods.OutsideIDs("GIA", "2300000017", "")
	healthy.Open(first).Stone("A-1", number...)
	s := healthy.Open(second)
	copied := s.Stone("B-1", number...)

	snapshot := w.Backend.Store.Snapshot()
	defer snapshot.Close()
	closed := Must(advisories.Open(advisories.Config{Genesis: w.Genesis, Ledger: w.Ledger}, snapshot))
	Must(0, closed.Close())
	failing := serve(func(c *api.Config) { c.Advisories, c.AdvisorySigner = closed, struct{ api.AdvisorySigner }{} }).Open(second)
	failing.Book = s.Book
	if !Must(failing.Fresh().Book.AdvisoriesBehind()) || len(Must(failing.Stock.Item(copied.Item)).Raw().Advisories.Counted) > 0 {
		t.Fatal("a sync without advisories is not marked as such")
	}

	sale := Must(failing.Retail.PlanSale(t.Context(), copied, retail.Sale{}))
	WantEqual(t, "a strict sale", fault.CodeOf(failing.Planner.Strict(sale.Concerns)), planning.GoodsNotChecked)

	// The ledger has not grown, and the next sync asks all the same.
	if Must(s.Fresh().Book.AdvisoriesBehind()) || len(Must(s.Stock.Item(copied.Item)).Raw().Advisories.Counted) != 1 {
		t.Errorf("the second use of a number has the advisories %v", Must(s.Stock.Item(copied.Item)).Raw().Advisories)
	}
}
