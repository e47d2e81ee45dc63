package dealer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shopdata"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/tag"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *Service) melee(t *testing.T, number string) Target {
	goods := apitest.Stone()
	goods.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	goods.Form, goods.Count = custodyv1.Form_FORM_COUNTED_PARCEL, 200
	return s.do(s.PlanRegistration(t.Context(), Registration{Goods: goods, Label: Label{Stock: number}}))
}

func (s *Service) take(t *testing.T, code string, count uint32) {
	parcel := must(s.fresh().ResolveItem(t.Context(), code))
	s.do(s.PlanTake(t.Context(), parcel, &custodyv1.Portion{Count: count}, Label{}))
}

func TestTagFollowsTheGoods(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	for _, number := range []string{"MEL", ""} {
		code := tag.Code(s.melee(t, number).Item)
		s.take(t, code, 12)
		s.take(t, code, 150)
		if l := must(s.fresh().Scanned(code)); l.View.Matter.Count != 38 || l.Stock != number {
			t.Errorf("the tag of %q finds %s", number, l.Title())
		}
		// Without the first computer's book, nothing says which part is in the tagged packet.
		if l, err := m.open(must(s.Signer()).Author).fresh().Scanned(code); err == nil && l.View.Matter.Count != 38 {
			t.Errorf("a new computer takes the tag for %s", l.Title())
		}
	}

	s.do(s.PlanTransform(ctx, Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{s.stone("A-1").Item},
		Add: []string{"gold 18k 4.2g"}, Label: Label{Stock: "R-1"},
	}))
	ring := Target{Item: must(s.fresh().ResolveItem(ctx, "R-1"))}
	code := tag.Code(ring.Item)
	s.do(s.PlanRelease(ctx, ring, custodyv1.OutsideReason_OUTSIDE_REASON_SERVICE, Sale{Customer: "Example Setters", Country: "BE"}))
	s.do(s.PlanTakeBack(ctx, ring, TakingIn{}))
	s.do(s.PlanTransform(ctx, Transformation{
		Process: custodyv1.Process_PROCESS_REWORK, Items: []ledger.ItemID{ring.Item, s.stone("A-2").Item},
	}))
	for _, computer := range []*Service{s, m.open(must(s.Signer()).Author)} {
		found := must(computer.fresh().Stock(Query{Text: code, Past: true})).Lines
		if len(found) != 1 || found[0].ID != must(s.ResolveItem(ctx, "R-1")) {
			t.Errorf("the tag of the reworked ring finds %v", found)
		}
	}
	if _, err := m.open(m.Dealer()).fresh().ResolveItem(ctx, code); fault.CodeOf(err) != UnknownItem {
		t.Errorf("a stranger learns %v", err)
	}
}

func TestLabelIsFoundOnOtherKeyboards(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	stone := s.stone("A-1")
	terms := LinkTerms{Until: s.Now().AddDate(1, 0, 0), Site: "guild-a.example.org"}
	labels, _, err := s.fresh().Labels(t.Context(), LabelsRequest{LinkTerms: terms})
	link := strings.ToUpper(must(labels, err)[0].Link)
	for _, keys := range [][2]string{{"", ""}, {"YZ/:", "ZY-Ö"}, {"1234567890AQWZM/:.", `&é"'(-è_çàQAZW?!M:`}, {"1234567890AQWZM/", `&é"'(§è!çàQAZW?=`}} {
		typed := strings.Map(func(r rune) rune {
			if i := strings.IndexRune(keys[0], r); i >= 0 {
				return []rune(keys[1])[i]
			}
			return r
		}, link)
		for _, text := range []string{typed, strings.ToLower(typed)} {
			if item, err := s.ResolveItem(t.Context(), text); item != stone.Item {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}

func TestStockTakeWhileTheShopIsOpen(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s, other := m.open(m.Dealer()), m.open(m.Dealer())
	items := map[string]Target{}
	for _, number := range strings.Fields("HERE MISSING SOLD SOLD-AFTER SOLD-UNSEEN LENT LENT-SEEN LOST") {
		items[number] = s.stone(number)
	}
	for _, number := range strings.Fields("EXACT SHORT SEEN UNSEEN") {
		s.melee(t, number)
	}
	sell := func(number string) { s.do(s.PlanSale(ctx, items[number], Sale{Country: "BE"})) }
	lend := func(from, to *Service, item Target) {
		from.do(from.PlanOffer(ctx, item, memoTo(to, 5)))
		to.do(to.fresh().PlanReceipt(ctx, item, Receipt{}))
	}
	sell("SOLD")
	lend(s, other, items["LENT"])
	lend(s, other, items["LENT-SEEN"])
	borrowed := other.stone("")
	lend(other, s, borrowed)
	must(0, s.SetLabel(borrowed.Item, Label{Stock: "BORROWED"}))
	s.do(s.PlanIncident(ctx, items["LOST"], must(ParseIncident("lost"))))

	must(s.fresh().AddScans("here", tag.Code(items["HERE"].Item), "SOLD", "SOLD-AFTER", "LENT-SEEN", "LOST", "SEEN", "MISSING", "4006381333931"))
	must(0, s.UndoScan(tag.Code(items["MISSING"].Item)))
	must(0, s.CountLot("EXACT", "200"))
	must(0, s.CountLot("SHORT", "0"))
	must(s.AddScans("SHORT"))
	if s.CountLot("SEEN", tag.Code(borrowed.Item)) == nil {
		t.Error("a scan passes for a count")
	}
	sell("SOLD-AFTER")
	sell("SOLD-UNSEEN")
	s.take(t, "EXACT", 12)
	s.take(t, "UNSEEN", 12)
	s.stone("NEW")

	s = m.restart(s).fresh()
	got := ""
	for _, list := range must(s.StockTake()).Lists() {
		got += "\n" + list.Name + ":"
		for _, l := range list.Lines {
			got += fmt.Sprint(" ", l.Label)
		}
	}
	const want = `
missing: BORROWED MISSING UNSEEN
unexpected: 4006381333931 LENT-SEEN LOST SOLD
different: SHORT
uncounted: SEEN
arrived: EXACT.1 NEW UNSEEN.1
left: SOLD-AFTER SOLD-UNSEEN
found: EXACT HERE`
	if got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
	must(0, s.ClearStockTake())
	must(s.AddScans("HERE"))
	if next := must(s.StockTake()); len(next.Found) != 1 || len(next.Left)+len(next.Arrived)+len(next.Unexpected) > 0 {
		t.Errorf("the next count has %+v", next)
	}
}

// The caches read only what has changed, which must give what a new program reads.
func TestCachedStockEqualsAFreshOne(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	view := func(s *Service) (text string) {
		for _, q := range []Query{{}, {Text: "example", Past: true}} {
			for _, r := range must(s.Table(TableQuery{Query: q, Sort: "price"})).Rows {
				text += fmt.Sprintln(r.Label, r.Name, r.Price, r.State, r.tableFacts)
			}
		}
		for _, material := range must(s.materials()) {
			text += fmt.Sprintln(material.Stock, material.Quantity, material.Supplier, material.Invoice)
		}
		return text + fmt.Sprint(must(s.Purchases(SalesQuery{})))
	}
	var stone Target
	write := func(change func(*book.Tx)) {
		must(0, s.Book.Update(func(tx *book.Tx) error { change(tx); return nil }))
	}
	before := view(s)
	for i, change := range []func(){
		func() { stone = s.stone("B-1") },
		func() { s.melee(t, "A-1") },
		func() { must(0, s.SetLabel(stone.Item, Label{Stock: "A-0", Price: money.Stored("5 EUR")})) },
		func() {
			write(func(tx *book.Tx) {
				tx.AddTrade(book.Trade{Event: ledger.EventID{1}, Item: stone.Item, Purchase: true, Name: "Example Gems", Entry: 1})
			})
		},
		func() { must(0, s.SetCost(CostRequest{Item: stone.Item, Invoice: "4411"})) },
		func() { s.take(t, "A-1", 12) },
		func() {
			write(func(tx *book.Tx) {
				tx.SetPrivate(stone.Item, book.Private{Name: "changed before the log was trimmed"})
				for n := range 2500 {
					tx.SetNote("filler", "", fmt.Sprint(n))
				}
			})
		},
		func() { s.do(s.PlanSale(ctx, stone, Sale{Country: "BE"})) },
	} {
		change()
		got, want := view(s.fresh()), view(&Service{Data: shopdata.Of(s.Book), Book: s.Book, Client: s.Client, Now: s.Now})
		if got != want || got == before {
			t.Fatalf("after change %d:\n%s\nwant\n%s", i, got, want)
		}
		before = got
	}
}
