package enroll

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

// counter is one run of a program on a computer.
type counter struct {
	*shoptest.Shop
	t *testing.T
}

func (g *guild) counter(a *account.Account) counter {
	s := shoptest.NewShop(must(core.Open(a)))
	g.t.Cleanup(func() { s.Book.Close() })
	return counter{s, g.t}
}

func (c counter) do(p *planning.Plan, err error) stock.Target {
	c.t.Helper()
	noError(c.t, err)
	done, err := c.Outbox.Execute(c.t.Context(), outbox.Operation{Plan: planning.Planned(p), Decide: outbox.AcceptAll, LedgerJudges: true})
	results := done.Results
	noError(c.t, err)
	return stock.Target{Item: results[0].Item}
}

func (c counter) stone(number string) stock.Target {
	r := registry.Registration{Goods: apitest.Stone(), Label: business.Label{Stock: number}}
	return c.do(c.Registry.PlanRegistration(c.t.Context(), r))
}

func (c counter) wantStock(want ...string) {
	c.t.Helper()
	noError(c.t, c.Sync(c.t.Context()))
	var got []string
	for _, l := range must(c.Stock.List(stock.Query{})).Items {
		got = append(got, l.Label)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		c.t.Fatalf("stock %q, want %q", got, want)
	}
}

func (c counter) wantLosses(count int) []lostentries.Loss {
	c.t.Helper()
	losses, err := c.Recovery.FindLosses(c.t.Context())
	if err != nil || len(losses) != count {
		c.t.Fatalf("losses %v, %v; want %d", losses, err, count)
	}
	return losses
}

func (c counter) recordAgain(count int) {
	c.t.Helper()
	for _, l := range c.wantLosses(count) {
		c.do(c.Recovery.PlanAgain(c.t.Context(), l.Event))
	}
	c.wantLosses(0)
}

func (c counter) warns(code fault.Code) bool {
	return slices.ContainsFunc(must(c.Warnings(c.t.Context())), func(w business.Warning) bool { return w.Code == code })
}

func TestBookNoticesALossWithoutARecord(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, synced := range []bool{false, true} {
		for _, later := range [][]string{nil, {"N1", "N2"}, {"N1", "N2", "N3"}} { // shorter, as long, longer
			t.Run(fmt.Sprint(synced, len(later)), func(t *testing.T) {
				g := newGuild(t, honest)
				a, _ := g.member()
				c := g.counter(a)
				sold := c.stone("A")
				c.wantStock("A")
				restore := g.backUp()
				c.stone("B")
				c.do(c.Retail.PlanSale(t.Context(), sold, retail.Sale{Customer: "Customer A"}))
				if synced {
					c.wantStock("B")
				}
				restore()
				c = g.counter(a)
				for _, number := range later {
					c.stone(number)
				}
				c.wantStock(append([]string{"A"}, later...)...)
				if !c.warns(business.LedgerChanged) || !c.warns(business.EntriesLost) {
					t.Error("the inbox does not name the loss")
				}
				c.recordAgain(2)
				c.wantStock(append([]string{"B"}, later...)...)
				if sales := must(c.Book.Trades(book.Sales)); len(sales) != 1 {
					t.Errorf("sales %v, want one", sales)
				}
			})
		}
	}
}

func TestLossOfOthersEntriesHidesNoGoods(t *testing.T) {
	g := newGuild(t, honest)
	a, _ := g.member()
	c := g.counter(a)
	restore := g.backUp()
	g.member()
	c.wantStock()
	if c.warns(business.LedgerChanged) {
		t.Error("a warning before the loss")
	}
	restore()
	c.stone("A")
	c.stone("B")
	c.wantStock("A", "B")
	c.wantLosses(0)
}

func TestLaterBackupEndsALoss(t *testing.T) {
	g := newGuild(t, honest)
	a, _ := g.member()
	c := g.counter(a)
	older := g.backUp()
	c.stone("A")
	newer := g.backUp()
	older()
	c.wantLosses(1)
	newer()
	c.wantStock("A")
	c.wantLosses(0)
}

func TestCopyNamesTheWritesThatItLacks(t *testing.T) {
	g := newGuild(t, honest)
	a, _ := g.member()
	c := g.counter(a)
	stone := c.stone("A")
	c.wantStock("A")
	c.do(c.Retail.PlanSale(t.Context(), stone, retail.Sale{}))
	if titles := must(c.Book.Uncopied()); len(titles) != 1 {
		t.Errorf("uncopied %q, want the sale", titles)
	}
	c.Service.CopyWrites(t.Context())
	if titles, lines := must(c.Book.Uncopied()), must(c.Stock.List(stock.Query{})).Items; len(titles)+len(lines) > 0 {
		t.Errorf("uncopied %q, and %d in stock", titles, len(lines))
	}
}
