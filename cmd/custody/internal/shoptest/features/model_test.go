package features

import (
	"bytes"
	"database/sql"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Each kind of change that a row rests on comes in random order, at one of two computers. Package shoplives adds kills,
// outages and restored nodes.
func TestReadModelEqualsAFreshOne(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for seed := range uint64(suitetest.Size(1, 3)) {
		random, ctx := rand.New(rand.NewPCG(seed, 0)), t.Context()
		m := NewMarket(t)
		s, seller := m.Trader("Example Shop"), m.Trader("Example Seller")
		other, serial := m.OtherComputer(s), 0
		next := func(prefix string) string { serial++; return fmt.Sprint(prefix, serial) }
		someOf := func(form custodyv1.Form) ledger.ItemID {
			lines := slices.DeleteFunc(Must(s.Fresh().Stock.Matching(stock.Query{State: stock.InStock})), func(l *stock.Item) bool {
				return form != 0 && l.Raw().Goods.Form != form || l.Raw().Goods.Form == custodyv1.Form_FORM_COUNTED_PARCEL && l.Raw().Goods.Count < 12
			})
			if len(lines) == 0 {
				return s.Stone(next("D-")).Item
			}
			return lines[random.IntN(len(lines))].ID
		}
		supplier := func() string { return []string{Castings, "Example Gems"}[random.IntN(2)] }
		buy := func(item ledger.ItemID) {
			if slices.ContainsFunc(Must(s.Book.Trades(book.Purchases)), func(t book.Trade) bool { return t.Item == item && t.WithMember() }) {
				item = s.Stone(next("D-")).Item
			}
			Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{item}, origin.Bought{Supplier: supplier(), Invoice: next("I-")}))
		}
		lot := s.Melee(t, "M").Item
		buy(lot)
		s.BuyRings(Castings, "R", 2)
		steps := map[string]func(){
			"buy rings":     func() { s.BuyRings(supplier(), next("R"), 2) },
			"name supplier": func() { buy(someOf(0)) },
			"rename lot's":  func() { buy(lot) },
			"label": func() {
				Must(0, s.SetLabel(someOf(0), business.Label{Stock: next("L-"), Name: next("Ring "), Price: money.Stored("5 EUR")}))
			},
			"take": func() {
				s.Do(s.Workshop.PlanTake(ctx, someOf(custodyv1.Form_FORM_COUNTED_PARCEL), &custodyv1.Portion{Count: 6}, business.Label{}))
			},
			"set": func() { s.SetInPiece(stock.Target{Item: someOf(custodyv1.Form_FORM_SINGLE)}, "gold 18k 4g") },
			"sell": func() {
				s.Do(s.Retail.PlanSale(ctx, stock.Target{Item: someOf(custodyv1.Form_FORM_PIECE)}, retail.Sale{Country: "BE"}))
			},
			"receive": func() { s.AcceptAll(seller.Ship(shipping.SaleShipment, s, m.Stones(seller, 2, "100 USD")...)) },
			"name member": func() {
				Must(0, book.PartyName.Set(s.Book, seller.Book.Party, next("Example Seller ")))
			},
			"answer": func() {
				name := next("Example Mint ")
				s.BuyRings(name, next("A"), 1)
				s.KeptAndFreshModel()
				s.RecordAnswer(s.PlanTable(s.Ask(name).Set(1, "Country of mining", "Canada")))
			},
			"forget": func() {
				buy(someOf(0))
				s.BuyRings("Example Gems", next("G"), 1)
				s.KeptAndFreshModel()
				Must(0, s.Book.Forget(Must(s.Book.Mentions("Example Gems"))))
				if bytes.Contains(bytes.ToLower(Must(os.ReadFile(s.Book.Path))), []byte("example gems")) {
					t.Error("the forgotten name is still in the book")
				}
			},
			"another program writes": func() {
				db := Must(sql.Open("sqlite", s.Book.Path))
				defer db.Close()
				Must(db.Exec(`UPDATE trades SET invoice = ? WHERE purchase`, next("X-")))
			},
			"change computers": func() {
				m.SyncBooks(s, other)
				s, other = other, s
			},
			"restore a backup": func() {
				var copied bytes.Buffer
				Must(0, s.Book.WriteCopy(&copied, book.Shared(make([]byte, 32))))
				Must(0, other.Book.Restore(&copied, book.Shared(make([]byte, 32))))
				s, other = other, s
			},
		}
		deck := slices.Repeat(slices.Sorted(maps.Keys(steps)), suitetest.Size(1, 3))
		random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		for i, name := range deck {
			steps[name]()
			kept, fresh := s.Fresh().KeptAndFreshModel()
			if len(kept) == 0 || !slices.Equal(kept, fresh) {
				t.Fatalf("seed %d, after %q: the kept rows\n%s\nare not the fresh ones\n%s", seed, deck[:i+1], onlyIn(kept, fresh), onlyIn(fresh, kept))
			}
		}
	}
}

func onlyIn(rows, other []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return slices.Contains(other, row) })
}

func TestSearchFindsWhatStockShows(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	s, seller := m.Trader("Example Shop"), m.Trader("Example Seller")
	lot := s.Melee(t, "M").Item
	Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{lot}, origin.Bought{Supplier: "Example Delta", Invoice: "7001"}))
	whole := Must(s.Stock.List(stock.Query{})).Totals
	s.Take(t, "M", 50)
	s.AcceptAll(seller.Ship(shipping.SaleShipment, s, PartOf(m.Melee(seller, false), "2ct/100")))
	Must(0, book.PartyName.Set(s.Book, seller.Book.Party, "Example Vendor"))
	s.BuyRings(Castings, "R", 1)
	s.RecordAnswer(s.PlanTable(s.Ask(Castings).Set(1, "Country of mining", "Namibia")))

	stone := s.Stone("D")
	Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{stone.Item}, origin.Bought{Supplier: "Example Harbor"}))
	s.SetInPiece(stone, "gold 18k 4g")
	melee := Must(s.Fresh().Stock.ResolveItem(t.Context(), "M"))
	s.Do(s.Workshop.PlanTransform(t.Context(), RingOf(melee, "MADE")))
	whole.Micrograms -= whole.Micrograms * 5 / 200

	WantEqual(t, "weight bought", Must(s.Fresh().Stock.List(stock.Query{Text: "vendor", Past: true})).Totals.Micrograms, 400_000)
	for text, want := range map[string]int{"delta": 3, "7001": 3, "vendor": 1, "namibia": 1, "harbor": 1} {
		found := Must(s.Fresh().Stock.Matching(stock.Query{Text: text, Past: true}))
		WantEqual(t, text, len(slices.DeleteFunc(found, func(l *stock.Item) bool { return l.State != stock.InStock })), want)
	}
	WantEqual(t, "weight of a lot and its parts", Must(s.Stock.List(stock.Query{Text: "delta", Past: true})).Totals.Micrograms, whole.Micrograms)
}
