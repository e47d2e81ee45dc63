package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const mixedHeader = "SKU,Category,Metal,Gross Wt (g),Stone,Carat,Stone Count,Stone Origin,Cost\n"

// assemble makes a piece of whole stock items and of typed metal.
func (s store) assemble(number string, metal []string, parts ...string) {
	work := workshop.Transformation{Process: custodyv1.Process_PROCESS_ASSEMBLE, Add: metal, Label: business.Label{Stock: number}}
	for _, part := range parts {
		work.Items = append(work.Items, s.item(part).ID)
	}
	s.Do(s.Workshop.PlanTransform(s.t.Context(), work))
}

// costs lists the purchases of the book.
func (s store) costs() string {
	var all []string
	for _, purchase := range Must(s.Fresh().Book.Trades(book.Purchases)) {
		all = append(all, strings.TrimSpace(Must(s.Book.PrivateOf(purchase.Item)).Stock+" "+purchase.Price.String()))
	}
	slices.Sort(all)
	return strings.Join(all, "; ")
}

// correctsAll imports a list as a person does who says only that the list is right.
func (s store) correctsAll(list string) stockimport.ImportResult {
	i := s.plan(list)
	for _, c := range i.Plan.Choosable() {
		c.Choose(stockimport.Correction)
	}
	Must(s.Intake.PlanCorrections(s.t.Context(), i))
	return Must(s.Intake.CommitImport(s.t.Context(), i, stockimport.ImportOptions{}))
}

func TestImportWarnsOfTheMarkOfARestatement(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	seller := &bench{s.m.Trader("Importer"), t, s.m}
	stone := seller.enter("D-1", diamond+"mass=0.6ct origin=CA").Item
	seller.sell(&bench{s.Shop, t, s.m}, stone)
	Must(0, s.WriteLabel(stone, business.Label{Stock: "D-1"}))

	i := s.plan(mixedHeader + "D-1,Loose stone,,,Diamond,0.60,1,Botswana,\n")
	i.Plan.ChooseForAll(stockimport.Correction)
	warnings := Must(s.Intake.PlanCorrections(t.Context(), i)).Warnings
	WantText(t, strings.Join(messages(warnings, registry.GoodsRestated), " "), restatedMark)
}

func TestRowIsComparedWithTheWholePiece(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports(mixedHeader + "D-1,Loose stone,,,Diamond,0.60,1,Australia,500 USD\nD-2,Loose stone,,,Diamond,0.55,1,Canada,400 USD\n" +
		"D-3,Loose stone,,,Diamond,0.20,1,Canada,\nD-4,Loose stone,,,Diamond,0.30,1,Australia,\nM-1,Ring,14K YG,4.0,,,,,200 USD\n")
	s.assemble("R-601", []string{"gold 14k 3g"}, "D-1")
	s.assemble("R-600", nil, "D-2", "M-1")
	s.assemble("R-602", []string{"gold 14k 3g"}, "D-3", "D-4")
	const list = mixedHeader + "R-601,Ring,14K YG,3.12,Diamond,0.60,1,Australia,700 USD\nR-600,Ring,14K YG,4.11,Diamond,0.55,1,Canada,\n" +
		"R-602,Ring,14K YG,3.1,Diamond,0.50,2,Canada/Australia,\n"
	p := s.plan(list).Plan
	WantEqual(t, book.JSONText(p), fmt.Sprint(p.Unchanged, len(p.Gone)), "3 0")
	WantEqual(t, "a row without its stone", s.differences(mixedHeader+"R-601,Ring,14K YG,3.12,,,,,\n"), "")

	for what, row := range map[string]string{
		"another stone":          "R-601,Ring,14K YG,3.12,Ruby,0.60,1,,",
		"a sum of two stones":    "R-602,Ring,14K YG,3.1,Diamond,0.45,2,,",
		"one origin for the two": "R-602,Ring,14K YG,3.1,Diamond,0.50,2,Canada,",
	} {
		r := s.correctsAll(mixedHeader + row)
		if r.Corrected != 0 || len(r.NotCorrected) != 1 || strings.HasSuffix(r.NotCorrected[0].Message, ".") {
			t.Errorf("%s: %s", what, book.JSONText(r))
		}
	}
	WantEqual(t, "corrected", s.correctsAll(list).Corrected, 0)
	WantEqual(t, "a piece of the shop's own making is no purchase", s.costs(), "D-1 500 USD; D-2 400 USD; M-1 200 USD")

	wrong := strings.Replace(list, "4.11,Diamond,0.55", "4.11,Diamond,0.50", 1)
	WantEqual(t, "corrected", s.correctsAll(wrong).Corrected, 1)
	WantEqual(t, "the set stone", s.item("D-2").Raw().Goods.Mass.Micrograms, 100_000)
	WantEqual(t, "the ring", s.item("R-600").Raw().Goods.Mass.Micrograms, 4_110_000)
	undo := Must(s.Undo.Plan(t.Context(), Must(s.Undo.Recent(1))[0].ID))
	for _, line := range undo.Lines {
		WantEqual(t, "an undo of one of two fixes in a piece", line.Outcome, "stays")
	}

	WantEqual(t, "corrected", s.correctsAll(strings.Replace(wrong, "1,Australia,700", "1,Canada,700", 1)).Corrected, 1)
	WantEqual(t, "the origin of the set stone", typedgoods.ValuesOf(s.item("D-1").Raw().Goods)["origin"], "Canada")
	s.undo()
	WantEqual(t, "the origin after an undo", typedgoods.ValuesOf(s.item("D-1").Raw().Goods)["origin"], "Australia")
}

// Release 0.8.0 corrected such a ring by giving it the stone of its row a second time.
func TestCorrectionTakesOutADoubledStone(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports(mixedHeader + "D-1,Loose stone,,,Diamond,0.60,1,Australia,\n")
	s.assemble("R-1", []string{"gold 14k 3g"}, "D-1")
	const list = mixedHeader + "R-1,Ring,14K YG,3.12,Diamond,0.60,1,Australia,\n"
	doubled := typedgoods.Values{
		"2.material": "diamond", "2.weight": "0.60 ct", "2.count": "1", "2.nature": "natural", "2.stage": "polished", "2.origin": "Australia",
	}
	ring := stock.Target{Item: s.item("R-1").ID}
	Must(s.Commit(t.Context(), "", Must(s.Registry.PlanFix(t.Context(), ring, registry.Fix{Values: doubled})).Plans...))
	s.imports(list)
	r := s.correctsAll(list)
	values := typedgoods.ValuesOf(s.item("R-1").Raw().Goods)
	WantEqual(t, book.JSONText(r), values["weight"]+"; "+values["1.weight"]+"; "+values["2.material"], "3.12 g; 3 g; ")
}

func TestParcelAndPieceAreCorrectedTogether(t *testing.T) {
	suitetest.NeedLong(t)
	for _, rows := range []string{"P-1,Loose stone,,,Diamond,0.15,15,%[1]s,\nR-1,Ring,18K,4.01,Diamond,0.05,5,%[1]s,\n",
		"R-1,Ring,18K,4.01,Diamond,0.05,5,%[1]s,\nP-1,Loose stone,,,Diamond,0.15,15,%[1]s,\n"} {
		t.Run(rows[:3], func(t *testing.T) {
			s := newStore(t)
			s.imports(mixedHeader + "P-1,Loose stone,,,Diamond,0.20,20,Canada,\n")
			ring := RingOf(s.item("P-1").ID, "R-1")
			ring.Take[ring.Items[0]].Micrograms = 10_000
			s.Do(s.Workshop.PlanTransform(t.Context(), ring))
			list := mixedHeader + fmt.Sprintf(rows, "Australia")
			r := s.correctsAll(list)
			WantEqual(t, book.JSONText(r), r.Corrected, 2)
			WantEqual(t, "differences", s.differences(list), "")
		})
	}
}

func TestCorrectionDoesAllThatItsRowShows(t *testing.T) {
	s := newStore(t)
	const header = "Stock #,Stone,Carat,Stage,Price\n"
	s.imports(header + "S-301,Sapphire,1.55,polished,2100 USD\nS-302,Sapphire,2,polished,900 USD\nS-303,Sapphire,3,polished,500 USD\n")
	const next = header + "S-301,Sapphire,1.58,polished,2300 USD\nS-302,Sapphire,2,polished,950 USD\nS-303,Sapphire,2.9,rough,500 USD\n"
	r := s.correctsAll(next)
	WantEqual(t, book.JSONText(r), s.item("S-301").Price.String(), "2300 USD")
	WantEqual(t, "without a choice or an update", s.differences(next), "S-302: price")
}

func TestLooseStonesGetTheirCost(t *testing.T) {
	s := newStore(t)
	const header = "Stock #,Stone,Carat,Pieces,Vendor,Cost,Retail\n"
	const stones = "D-1,Diamond,1.01,1,Example Gems,\"USD 5,200.00\",7900 USD\nD-2,Diamond,0.50,1,Example Gems,1000 USD/ct,900 USD\n"
	s.imports(header + stones + "P-1,Diamond,1.00,20,Example Gems,600 USD,\n")
	const want = "D-1 5200 USD; D-2 500 USD; P-1 600 USD"
	WantEqual(t, "costs", s.costs(), want)

	s.Do(s.Workshop.PlanTake(t.Context(), s.item("P-1").ID, &custodyv1.Portion{Count: 10, Micrograms: 100_000}, business.Label{Stock: "P-2"}))
	rest := "P-1,Diamond,0.50,10,Example Gems,300 USD,\nP-2,Diamond,0.50,10,Example Gems,300 USD,\n"
	WantEqual(t, "the parts of a parcel", s.differences(header+stones+rest), "")
	s.imports(header + stones + rest)
	WantEqual(t, "a parcel is bought once", s.costs(), want)

	s.correctsAll(header + strings.Replace(stones, "5,200", "5,100", 1) + rest)
	WantEqual(t, "a corrected cost", s.costs(), strings.Replace(want, "5200", "5100", 1))
}

// Release 0.8.0 noted the purchase of a loose stone without its cost.
func TestNextListFillsInACost(t *testing.T) {
	s := newStore(t)
	const list = "Stock #,Stone,Carat,Vendor,Cost\nD-1,Diamond,1.01,Example Gems,"
	s.imports(list)
	WantEqual(t, "differences", s.differences(list+"5200 USD"), "")
	s.imports(list + "5200 USD")
	WantEqual(t, "costs", s.costs(), "D-1 5200 USD")
}

func TestCostBesideAPricePerCaratIsAsked(t *testing.T) {
	s := newStore(t)
	const list = "Stock #,Stone,Carat,Vendor,Cost,Price/ct\nD-1,Diamond,0.50,Example Gems,1000 USD,1500 USD\n"
	for answer, want := range map[string]string{"": "", "total": "1000 USD", "per-carat": "500 USD"} {
		answers := map[string]string{}
		if answer != "" {
			answers["cost"] = answer
		}
		i := s.planWith(list, answers)
		for row := range i.List.Rows() {
			WantEqual(t, "the cost as "+answer, row.Purchase.Cost, want)
		}
		WantEqual(t, "asked", strings.Contains(book.JSONText(i.List.Preview.Questions), `"cost"`), answer == "")
	}
}

func TestFixedRowIsNotAskedAbout(t *testing.T) {
	s := newStore(t)
	const list = "SKU,Name,Metal,Price\nR-1,Ring,14K gold,"
	s.imports(list + "500 USD")
	fix := registry.Fix{Values: typedgoods.Values{"1.material": "gold 10k"}}
	Must(s.Commit(t.Context(), "", Must(s.Registry.PlanFix(t.Context(), stock.Target{Item: s.item("R-1").ID}, fix)).Plans...))
	for price, want := range map[string]string{"500 USD": "0 0 1", "600 USD": "0 1 0"} {
		p := s.plan(list + price).Plan
		changed, outdated := p.ChangedAndOutdated()
		WantEqual(t, "asked, changed and outdated at "+price, fmt.Sprint(len(p.ToAsk()), len(changed), len(outdated)), want)
	}
}

const (
	shelfHeader = "SKU,Name,Metal,Stone,Carat,Stone Count,Qty\n"
	fullShelf   = shelfHeader + "B-1,Plain band,14K gold,,,,1\nC-1,Box chain,14K gold,,,,8\nD-1,Loose diamond,,Diamond,0.5,1,1\n" +
		"E-1,Hoops,14K gold,,,,2\nP-1,Loose diamonds,,Diamond,1.0,20,1\n"
	emptierShelf = shelfHeader + "B-1,Plain band,14K gold,,,,1\nC-1,Box chain,14K gold,,,,5\nE-1,Hoops,14K gold,,,,0\n" +
		"P-1,Loose diamonds,,Diamond,0.7,15,1\n"
)

func (s store) missing(list string) string { return fmt.Sprint(s.plan(list).Plan.Missing()) }

// planSales compares a list, and chooses to sell all that it lacks.
func (s store) planSales(list string) *stockimport.Import {
	i := s.plan(list)
	for _, m := range i.Plan.Missing() {
		m.Sell()
	}
	i.Plan.ChooseForAll(stockimport.Choices...)
	Must(s.Intake.PlanCorrections(s.t.Context(), i))
	return i
}

func (s store) sellsMissing(list string) stockimport.ImportResult {
	defer s.Fresh()
	return Must(s.Intake.CommitImport(s.t.Context(), s.planSales(list), stockimport.ImportOptions{}))
}

func (s store) salesCount() int { return len(Must(s.Fresh().Book.Trades(book.Sales))) }

func TestListWithOneInvoiceOffersTheSaleOfASmallerLot(t *testing.T) {
	s := newStore(t)
	const header = "SKU,Name,Metal,Supplier,Invoice,Qty\n"
	const row = "C-1,Box chain,14K gold,Example Makers,4411,"
	s.imports(header + row + "8\n")
	WantEqual(t, "missing", s.missing(header+row+"5\n"), "[C-1 Box chain: 3 of 8 pieces]")
	s.sellsMissing(header + row + "5\n")
	WantEqual(t, "missing after the sale", s.missing(header+row+"5\n"), "[]")
	WantEqual(t, "missing by another invoice", s.missing(header+"C-1,Box chain,14K gold,Example Makers,4412,2\n"), "[]")
}

func TestMissingGoodsAreSoldOnceAndByChoice(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports(fullShelf)
	const all = "[D-1 Loose diamond, diamond 0.50 ct E-1 Hoops: all 2 pieces C-1 Box chain: 3 of 8 pieces P-1 Loose diamonds: 5 of 20 stones, 0.30 ct]"
	WantEqual(t, "missing", s.missing(emptierShelf), all)
	WantEqual(t, "left in stock", len(s.imports(emptierShelf, stockimport.Correction, stockimport.Delivery).Missing), 4)
	WantEqual(t, "sales without a choice", s.salesCount(), 0)

	second := s.planSales(emptierShelf)
	WantEqual(t, "further questions", len(second.Plan.ToAsk()), 0)
	r := s.sellsMissing(emptierShelf)
	WantEqual(t, book.JSONText(r), fmt.Sprint(len(r.Sold), r.Registered, s.salesCount()), "4 0 4")
	WantEqual(t, "chains", holding.Pieces(s.item("C-1")), 5)
	WantEqual(t, "differences", s.differences(emptierShelf), "")
	_, err := s.Intake.CommitImport(t.Context(), second, stockimport.ImportOptions{})
	WantEqual(t, "a preview that was still open", fault.CodeOf(err), business.StockChanged)

	s.undo()
	WantEqual(t, "chains after an undo", holding.Pieces(s.Shelf("C-1")...), 8)
	// The stones that came back are a parcel of their own now, which the list lacks too.
	WantEqual(t, "sold again after an undo", len(s.sellsMissing(emptierShelf).Sold), 4)

	s.imports(shelfHeader+"C-1,Box chain,14K gold,,,,4\n", stockimport.Addition)
	WantEqual(t, "chains after a delivery", holding.Pieces(s.Shelf("C-1")...), 9)
	WantEqual(t, "the same list after a delivery", s.missing(emptierShelf), "[]")
}

func TestSaleOfMissingPiecesTakesTheOldestDelivery(t *testing.T) {
	s := newStore(t)
	s.imports(chains + "2,North,Peru\n")
	s.imports(chains+"6,South,Canada\n", stockimport.Delivery)
	WantEqual(t, "sold", len(s.sellsMissing(chains+"3,South,Canada\n").Sold), 1)
	WantEqual(t, "shelf", s.shelf(), "3 South Canada")
	for _, sale := range Must(s.Book.Trades(book.Sales)) {
		WantEqual(t, "origins on the certificate", s.claims(sale.Item), "[Canada Peru] false")
	}
}

func TestGoodsThatAreAccountedForAreNotMissing(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports(fullShelf)
	WantEqual(t, "a list without quantities", s.missing("SKU,Name,Metal\nC-1,Box chain,14K gold\nB-1,Plain band,14K gold\nE-1,Hoops,14K gold\n"+
		"X-1,Cuff,14K gold\n"), "[D-1 Loose diamond, diamond 0.50 ct P-1 Loose diamonds, 20 diamonds 1.00 ct]")
	WantEqual(t, "an invoice", s.missing("SKU,Name,Metal,Qty,Invoice No\nC-1,Box chain,14K gold,3,77\n"), "[]")

	s.Do(s.Shipping.PlanOffer(t.Context(), stock.Target{Item: s.item("D-1").ID}, MemoTo(s.m.Open(s.m.Dealer()), 5)))
	s.Do(s.Retail.PlanSale(t.Context(), stock.Target{Item: s.item("C-1").ID}, retail.Sale{Count: 3}))
	s.Do(s.Retail.PlanSale(t.Context(), stock.Target{Item: s.item("E-1").ID}, retail.Sale{}))
	s.Do(s.Workshop.PlanTake(t.Context(), s.item("P-1").ID, &custodyv1.Portion{Count: 5, Micrograms: 60_000}, business.Label{Stock: "P-2"}))
	WantEqual(t, "last month's list", s.missing(fullShelf), "[]")
	WantEqual(t, "on memo or sold already", s.missing(emptierShelf+"P-2,Loose diamonds,,Diamond,0.3,5,1\n"), "[]")
}

func TestStolenGoodsAreNotSoldByAList(t *testing.T) {
	s := newStore(t)
	s.imports(fullShelf)
	s.Do(s.Reports.PlanIncident(t.Context(), stock.Target{Item: s.item("D-1").ID}, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN))
	WantEqual(t, "sold", len(s.sellsMissing(emptierShelf).Sold), 3)
	WantEqual(t, "the stolen stone", s.item("D-1").State, stock.InStock)
}

// The list has taken the pieces out of stock already, so the register's earlier lines would do so again.
func TestOrdersAfterASaleByListAreQuestions(t *testing.T) {
	s := newStore(t)
	s.imports(fullShelf)
	now := s.Now
	s.Now = func() time.Time { return now().AddDate(0, 0, 1) }
	s.sellsMissing(emptierShelf)
	s.Now = now
	const dayBefore = tillHeader + "1,DAY,C-1,3,150,card,\n"
	wantQuestion(t, wantOrders(s.Shop, t, dayBefore, "C-1 needs-person"), till.AskBeforeEntry, 1)
	wantOrders(s.Shop, t, dayBefore, "C-1 skipped", till.SkipEarly)
	WantEqual(t, "chains", holding.Pieces(s.item("C-1")), 5)
	wantOrders(s.Shop, t, tillHeader+"2,DAY,B-1,1,150,card,\n", "B-1 sold")
}

const (
	barHeader = "Item,Refiner,Serial,Year,Metal,Fineness,Gross weight (g)\n"
	bar2019   = "Bar,Example Refinery,1207,2019,Gold,999.9,100\n"
	bar2021   = "Bar,Example Refinery,1207,2021,Gold,999.9,100\n"
	otherBar  = "Bar,Example Refinery,1300,2021,Gold,999.9,100\n"
)

func TestContestedGoodsCanBeGone(t *testing.T) {
	s := newStore(t)
	s.imports(barHeader + bar2019 + bar2021 + otherBar)
	WantEqual(t, "place", s.item("EXAMPLEREFINERY:1207/2019").Raw().Place, book.Busy)
	WantText(t, s.missing(barHeader+bar2021+otherBar), "1207/2019")
	WantText(t, s.missing(barHeader+bar2019+otherBar), "1207/2021")
	WantEqual(t, "sold", len(s.sellsMissing(barHeader+bar2021+otherBar).Sold), 1)
}

func TestBadLineHidesWhatIsGone(t *testing.T) {
	s := newStore(t)
	s.imports(barHeader + bar2019 + otherBar)
	const badLine = "Bar,Example Refinery,1400,2021,Gold,999.9,heavy\n"
	for rows, want := range map[string]string{bar2019 + badLine: "0 true", bar2019: "1 false", bar2019 + otherBar + badLine: "0 false"} {
		answers := dialog.Answers{dialog.KeyConfirm: "all"}
		file := Must(stocklist.Open("made-up.csv", []byte(barHeader+rows), answers))
		i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Answers: answers, Attended: true}))
		Must(0, i.Compare())
		p := i.Plan
		WantEqual(t, rows, fmt.Sprint(len(p.Gone), p.GoneUnknown), want)
	}
}

func TestOwnBarOfAnotherYearIsNoDuplicate(t *testing.T) {
	t.Parallel()
	s := store{Shop: alone(t, "Corner Shop").Shop, t: t}
	s.imports(barHeader + bar2019 + bar2021)
	duplicates := func() int {
		return len(Must(s.Retail.PlanSale(t.Context(), stock.Target{Item: s.item("EXAMPLEREFINERY:1207/2019").ID}, retail.Sale{})).Duplicates)
	}
	WantEqual(t, "duplicates", duplicates(), 0)
	WantEqual(t, "lines in the inbox", len(Must(s.Stock.Inbox())), 0)
	s.Do(s.PlanGoods("mass=100g alloy=gold999.9 form=single serial=Example_Refinery:1207"))
	WantEqual(t, "duplicates beside a bar without a year", duplicates(), 1)
	WantEqual(t, "lines in the inbox beside that bar", len(Must(s.Stock.Inbox())), 3)
}

func TestAnotherBusinessMayHaveTheSerialOfOwnBars(t *testing.T) {
	t.Parallel()
	market := NewMarket(t)
	s, other := store{Shop: market.Trader("Corner Shop"), t: t}, market.Trader("Other Shop")
	s.imports(barHeader + bar2019 + bar2021)
	WantEqual(t, "lines in the inbox before the other business has it", len(Must(s.Fresh().Stock.Inbox())), 0)
	other.Do(other.PlanGoods("mass=100g alloy=gold999.9 form=single serial=Example_Refinery:1207"))
	p := Must(s.Retail.PlanSale(t.Context(), stock.Target{Item: s.item("EXAMPLEREFINERY:1207/2019").ID}, retail.Sale{}))
	WantEqual(t, "duplicates", len(p.Duplicates), 1)
	WantEqual(t, "lines in the inbox", len(Must(s.Stock.Inbox())), 2)
}
