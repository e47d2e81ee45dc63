package features

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// join opens the bench of another business on the same ledger.
func (b *bench) join(name string) *bench { return &bench{b.market.Trader(name), b.t, b.market} }

// buy registers a purchase from a business that is no member.
func (b *bench) buy(number, supplier, is string, bill ...string) stock.Target {
	r := Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "bought-from-non-member"}, bill...))
	r.Label.Stock, r.Purchase = number, registry.Purchase{Supplier: supplier, Invoice: "INV-" + number}
	return b.Do(b.Registry.PlanRegistration(b.t.Context(), r))
}

func (b *bench) sell(to *bench, items ...ledger.ItemID) {
	var lines []shipping.LineRequest
	for _, item := range items {
		lines = append(lines, shipping.LineRequest{Item: item})
	}
	to.AcceptAll(b.Fresh().Ship(shipping.SaleShipment, to.Shop, lines...))
}

func (b *bench) planAnswer(supplier string, reply inquiry.Reply, items ...ledger.ItemID) (*origin.Answer, error) {
	letter := book.File{Name: "letter.txt", Data: fmt.Append(nil, "A made-up letter: ", reply)}
	return b.Fresh().Supplier.PlanTypedAnswer(b.t.Context(), origin.TypedAnswer{Supplier: supplier, Items: items, Reply: reply, File: letter})
}

func (b *bench) summaryOf(item ledger.ItemID) *summary.Summary {
	return Must(b.Fresh().Records.Summaries(item))[item].Summary
}

// originsOf returns the countries, or else the kind, of each part, in order.
func originsOf(s *summary.Summary) string {
	var all []string
	for _, part := range s.Parts {
		all = append(all, cmp.Or(part.Origins[0].Countries, words.Of(part.Origins[0].Kind)))
	}
	return fmt.Sprint(slices.Sorted(slices.Values(all)))
}

func onOpenAndConfidential(t *testing.T, run func(*bench)) {
	t.Parallel()
	t.Run("open", func(t *testing.T) { run(newBench(t, ledgertest.OnVersion5)) })
	t.Run("confidential", func(t *testing.T) { run(newBench(t, ledgertest.ConfidentialOnVersion5)) })
}

func TestLateOrigin(t *testing.T) {
	suitetest.NeedLong(t)
	onOpenAndConfidential(t, func(maker *bench) {
		t := maker.t
		dealsInGems, wholesaler, shop := maker.join("Example Gems"), maker.join("Example Wholesale"), maker.join("Corner Shop")
		rubies := dealsInGems.buy("RUB", "Example Rubies", "material=gem species=ruby nature=natural stage=polished count=20 mass=10ct")
		dealsInGems.sell(maker, rubies.Item)
		Must(0, maker.Book.Update(func(tx *book.Tx) error {
			tx.SetPrivate(rubies.Item, book.Private{Stock: "RUB"})
			return nil
		}))
		maker.buy("FIND", "Example Findings", "gold 18k 20g form=part count=40")
		rings := Must(maker.Commit(t.Context(), "", Must(maker.run(6, "R-1", "G=4g", "MEL=12", "FIND=1", "RUB=1"))))[0].Made()
		maker.sell(wholesaler, rings[:5]...)
		wholesaler.sell(shop, rings[:3]...)
		printed := Must(shop.Papers.ShareLink(t.Context(), rings[0], papers.LinkTerms{Until: shop.Now().AddDate(20, 0, 0), Site: "check.example.org"}))
		shop.Do(shop.Retail.PlanSale(t.Context(), stock.Target{Item: rings[0]}, Order))
		WantEqual(t, "before", originsOf(shop.summaryOf(rings[1])), "[BW recycled unknown unknown]")

		WantEqual(t, "reached by the gold", maker.RecordAnswer(maker.planAnswer("Example Findings", inquiry.Reply{Source: "recycled"})).Sold, 5)
		WantEqual(t, "reached by the rubies", dealsInGems.RecordAnswer(dealsInGems.planAnswer("Example Rubies", inquiry.Reply{Countries: "Mozambique"})).Sold, 1)

		const want = "[BW MZ recycled recycled]"
		WantEqual(t, "the maker's ring", originsOf(maker.summaryOf(rings[5])), want)
		WantEqual(t, "the shop's ring", originsOf(shop.summaryOf(rings[1])), want)
		d := Must(shop.Papers.Declare(t.Context(), papers.DeclareRequest{Items: rings[1:3]}))
		WantEqual(t, "declared materials and unknown origins", fmt.Sprint(d.Counts.Materials, d.Counts.Unknown), "8 0")
		shared := Must(maker.market.Server.AnswerLink(t.Context(), Must(ledger.ParseShareLink(path.Base(printed.URL))), signed.Version2))
		linked := Must(signed.Verify(shared, Must(bundle.TrustGenesis(maker.market.File)))).Summaries[0].Body
		WantEqual(t, "on the printed link", originsOf(linked), want)
		WantEqual(t, "concerns", len(linked.Concerns.Adverse()), 0)

		arrivals := Must(shop.Stock.Arrivals())
		WantEqual(t, "arrivals", len(arrivals), 2)
		for _, a := range arrivals {
			WantEqual(t, "items, and sold ones, with "+a.Material, fmt.Sprint(len(a.Items), a.Sold), "3 1")
		}
		again := Must(maker.planAnswer("Example Findings", inquiry.Reply{Source: "recycled"}))
		WantEqual(t, "changes of the same answer", len(again.Changes), 0)
	})
}

const unknownLot = diamond + "count=200 mass=20ct"

// sellPart sells stones of a lot, and returns them.
func (b *bench) sellPart(to *bench, number, count string) ledger.ItemID {
	had := Must(to.Fresh().Stock.Items(book.In(book.Shelf)))
	to.AcceptAll(b.Ship(shipping.SaleShipment, to.Shop, PartOf(b.item(number).Item, count)))
	return slices.DeleteFunc(Must(to.Stock.Items(book.In(book.Shelf))), func(l *stock.Item) bool {
		return slices.ContainsFunc(had, func(old *stock.Item) bool { return old.ID == l.ID })
	})[0].ID
}

func TestLateBadNewsListsCustomersToCall(t *testing.T) {
	suitetest.NeedLong(t)
	onOpenAndConfidential(t, func(cutter *bench) {
		t, shop := cutter.t, cutter.join("Corner Shop")
		cutter.buy("LOT", Castings, unknownLot)
		stones := cutter.sellPart(shop, "LOT", "5ct/50")
		shop.Do(shop.Retail.PlanSale(t.Context(), stock.Target{Item: stones}, Order))
		cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
		notices := Must(shop.Fresh().Stock.Inbox())
		if len(notices) != 1 || notices[0].Kind != stock.ToCall || notices[0].ID != stones {
			t.Errorf("inbox: %+v", notices)
		}
	})
}

func TestAnswerOnSoldGoodsIsUndone(t *testing.T) {
	suitetest.NeedLong(t)
	onOpenAndConfidential(t, func(cutter *bench) {
		t, shop := cutter.t, cutter.join("Corner Shop")
		lot := cutter.buy("LOT", Castings, unknownLot).Item
		cutter.sell(shop, lot)
		cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
		WantEqual(t, "answered", originsOf(shop.summaryOf(lot)), "[CA]")
		reversal := Must(cutter.Undo.Plan(t.Context(), Must(cutter.Undo.Recent(1))[0].ID))
		Must(0, cutter.Undo.Commit(t.Context(), reversal, true))
		WantEqual(t, "undone", reversal.Count(undo.Undone), 1)
		WantEqual(t, "afterward", originsOf(shop.summaryOf(lot)), "[unknown]")
		arrivals := Must(shop.Stock.Arrivals())
		WantEqual(t, "the shop is told", len(arrivals) == 1 && arrivals[0].Origin.Countries == nil, true)

		cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Botswana"}))
		WantEqual(t, "answered anew", originsOf(shop.summaryOf(lot)), "[BW]")
	})
}

func TestAnswerOnSomeOfALotSaysNothingOfWhatWasSold(t *testing.T) {
	suitetest.NeedLong(t)
	cutter := newBench(t)
	shop := cutter.join("Corner Shop")
	cutter.buy("LOT", Castings, unknownLot)
	sold := cutter.sellPart(shop, "LOT", "5ct/50")
	cutter.Do(cutter.Workshop.PlanTake(t.Context(), cutter.item("LOT").Item, &custodyv1.Portion{Count: 20}, business.Label{Stock: "SOME"}))
	some := cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}, cutter.item("SOME").Item))
	WantEqual(t, "sold items", some.Sold, 0)
	WantEqual(t, "it tells of their screening", some.LotReach() != "", true)
	WantEqual(t, "origin", originsOf(shop.summaryOf(sold)), "[unknown]")

	a := Must(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Botswana"}))
	cutter.RecordAnswer(a, nil)
	WantEqual(t, "withheld for the lot", len(a.Withheld) == 1 && a.Withheld[0].Code == origin.LotDiffers, true)
	WantEqual(t, "origin of the rest", originsOf(cutter.summaryOf(cutter.item("LOT").Item)), "[BW]")
	WantEqual(t, "origin after two answers", originsOf(shop.summaryOf(sold)), "[unknown]")
}

func TestSortingWarnsOfALostAnswer(t *testing.T) {
	b := newBench(t)
	lots := []ledger.ItemID{b.buy("A", Castings, unknownLot).Item, b.buy("B", "Example Gems", unknownLot+" origin=NA").Item}
	b.Do(b.Workshop.PlanTransform(t.Context(), workshop.Transformation{
		Process: custodyv1.Process_PROCESS_MERGE, Items: lots, Out: []string{"mass=40ct count=400"}, Label: business.Label{Stock: "MIX"},
	}))
	b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	p := Must(b.Workshop.PlanTransform(t.Context(), workshop.Transformation{
		Process: custodyv1.Process_PROCESS_SPLIT, Items: []ledger.ItemID{b.item("MIX").Item},
		Out: []string{"mass=20ct count=200 from=1:20ct", "mass=20ct count=200 from=2:20ct"},
	}))
	WantWarnings(t, p, workshop.AnswerLost)
	sorted := Must(b.Commit(t.Context(), "", p))[0].Made()
	lost := slices.DeleteFunc(sorted, func(item ledger.ItemID) bool { return originsOf(b.summaryOf(item)) != "[unknown]" })
	Must(0, b.Purchases.SetBought(lost, origin.Bought{Supplier: Castings}))
	b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	WantEqual(t, "answered again", originsOf(b.summaryOf(lost[0])), "[CA]")
}

func TestWorkbookCoversGoodsSoldSinceTheRequest(t *testing.T) {
	suitetest.NeedLong(t)
	maker := newBench(t)
	shop := maker.join("Corner Shop")
	maker.buy("LOT", Castings, unknownLot)
	before := maker.sellPart(shop, "LOT", "5ct/50")
	table := maker.Ask(Castings)
	rest := maker.item("LOT").Item
	maker.sell(shop, rest)
	a := maker.RecordAnswer(maker.PlanTable(table.Set(1, "Country of mining", "Canada")))
	WantEqual(t, "sold and not reached", fmt.Sprint(a.Sold, a.Gone), "2 0")
	for _, item := range []ledger.ItemID{before, rest} {
		WantEqual(t, "origin", originsOf(shop.summaryOf(item)), "[CA]")
	}
}

func TestAskAboutALotThatIsAllSold(t *testing.T) {
	maker := newBench(t)
	shop, lot := maker.join("Corner Shop"), maker.buy("LOT", Castings, unknownLot).Item
	maker.sell(shop, lot)
	q := Must(maker.Supplier.PlanInquiry(Must(maker.Fresh().Supplier.GapsWithSold(t.Context(), Castings)), ""))
	Must(0, maker.Supplier.KeepInquiries(q))
	maker.RecordAnswer(maker.PlanTable(fillIn(q.Draft, map[string]string{"diamond": "Canada"})))
	WantEqual(t, "origin", originsOf(shop.summaryOf(lot)), "[CA]")
	_, err := maker.Supplier.GapsWithSold(t.Context(), Castings)
	WantEqual(t, "afterward", fault.CodeOf(err), origin.NoGaps)
}

func TestRequestHidesWhatWasMadeOfThePurchases(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for name, withSold := range map[string]bool{"stock": false, "with sold goods": true} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.Do(b.Workshop.PlanTransform(t.Context(), workshop.Transformation{
				Process: custodyv1.Process_PROCESS_CUT, Items: []ledger.ItemID{b.buy("D-1", Castings, diamond+"mass=1ct").Item},
				Out: []string{"mass=0.5ct", "mass=0.3ct"}, Label: business.Label{Stock: "CUT-1"},
			}))
			b.buy("D-2", Castings, diamond+"mass=2ct")
			b.buy("LOT", Castings, unknownLot)
			b.buy("RING", Castings, "form=piece", "gold 18k 4g")
			b.do(b.Workshop.PlanAddition(t.Context(), b.item("RING"), b.pick("D-2", "LOT=10")))

			gaps := Must(b.Fresh().Supplier.GapsOf(Castings))
			if withSold {
				gaps = Must(b.Supplier.GapsWithSold(t.Context(), Castings))
			}
			q := Must(b.Supplier.PlanInquiry(gaps, ""))
			Must(0, b.Supplier.KeepInquiries(q))
			table := fillIn(q.Draft, map[string]string{"diamond": "Namibia"}) // each purchase's own row overrides this
			var rows []string
			for n, row := range table[1:] {
				if number := row[slices.Index(table[0], "Our number")]; number != "" {
					rows = append(rows, number+"|"+row[slices.Index(table[0], "Goods")]+"|"+row[slices.Index(table[0], "Quantity")])
					table.Set(n+1, "Country of mining", "Canada")
				}
			}
			WantEqual(t, "rows", strings.Join(rows, "; "),
				"D-1|diamond 1.00 ct|1 ct; D-2|diamond 2.00 ct|2 ct; LOT|200 diamonds 20.00 ct|200 stones, 20 ct; RING|piece of 4.00 g|4 g")
			WantEqual(t, "items", q.Items, 4)

			a := b.RecordAnswer(b.PlanTable(table))
			WantEqual(t, "open, withheld and gone", fmt.Sprint(a.Open, len(a.Withheld), a.Gone), "0 0 0")
			WantEqual(t, "a cut stone", originsOf(b.summaryOf(b.item("CUT-2").Item)), "[CA]")
			_, err := b.Fresh().Supplier.GapsWithSold(t.Context(), Castings)
			WantEqual(t, "afterward", fault.CodeOf(err), origin.NoGaps)
		})
	}
}

func TestOwnAdditionsAreNotTheSuppliers(t *testing.T) {
	b := newBench(t)
	ring := b.buy("RING", Castings, "form=piece", "gold 18k 4g")
	b.enter("OWN", diamond+"mass=1ct")
	supplies := b.pick("OWN")
	supplies.Add = []string{diamond + "mass=0.7ct"}
	b.do(b.Workshop.PlanAddition(t.Context(), b.item("RING"), supplies))
	asked := func() (materials []string) {
		for _, m := range Must(b.Fresh().Supplier.GapsOf(Castings)).Gaps {
			materials = append(materials, m.Name)
		}
		return materials
	}
	WantEqual(t, "asked", fmt.Sprint(asked()), "[gold]")

	Must(0, b.Book.Update(func(tx *book.Tx) error {
		tx.WriteNote(book.Note{Kind: "lines added", Subject: ring.Item.String()})
		tx.SetSetting("added lines noted", "")
		return nil
	}))
	WantEqual(t, "with the book of an earlier release", fmt.Sprint(asked()), "[gold]")
}

func TestCorrectionSaysWhoIsTold(t *testing.T) {
	cutter := newBench(t)
	shop := cutter.join("Corner Shop")
	cutter.buy("LOT", Castings, unknownLot)
	sold := cutter.sellPart(shop, "LOT", "5ct/50")
	fix := Must(cutter.Registry.PlanFix(t.Context(), cutter.item("LOT"), registry.Fix{Values: typedgoods.Values{"origin": "RU"}}))
	WantEqual(t, "the cutter hears who is told", slices.Contains(planning.WarningCodes(fix.Plans[0]), registry.OwnersTold), true)
	Must(cutter.Commit(t.Context(), "", fix.Plans...))
	WantEqual(t, "late countries", fmt.Sprint(shop.summaryOf(sold).Parts[0].LateCountries()), "[RU]")
}

func TestHigherFinenessEndsTheAnswer(t *testing.T) {
	b := newBench(t)
	chain := b.buy("C", Castings, "gold 14k 20g form=part")
	b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Source: "recycled"}))
	fix := Must(b.Registry.PlanFix(t.Context(), chain, registry.Fix{Values: typedgoods.Values{"material": "gold 18k"}}))
	WantWarnings(t, fix.Plans[0], registry.DocumentsLapse, registry.LastingWarning)
	Must(b.Commit(t.Context(), "", fix.Plans...))
	b.has("C", "1 20000 unknown")
}
