package features

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Made-up lists.
const (
	invoiceHeader = "SKU,Name,Metal,Gross Wt (g),Qty,Supplier,Invoice No,Purchase Date,Price,Cost\n"
	boughtBand    = "R-1,Band,18K gold,5.0,1,Example Makers,A-1,2019-12-20,700 USD,\n"
	boughtChains  = "C-1,Chain,Sterling,6.0,20,Example Chains,B-2,2019-12-20,50 USD,20 USD\n"
)

func boughtStock(t *testing.T) store {
	s := newStore(t)
	s.imports(invoiceHeader + boughtBand + boughtChains)
	return s
}

func chainsCounted(count int) string {
	return strings.Replace(boughtChains, ",20,", fmt.Sprint(",", count, ","), 1)
}

func (s store) chainsInStock() (count uint32) {
	for _, l := range Must(s.Fresh().Stock.List(stock.Query{State: stock.InStock, Text: "C-1"})).Items {
		count += holding.Pieces(l)
	}
	return count
}

func TestOrderBeforeItsPurchase(t *testing.T) {
	s := boughtStock(t)
	s.imports(invoiceHeader+"C-1,Chain,Sterling,6.0,5,Example Chains,B-3,2020-06-01,50 USD\nP-1,Pin,Sterling,2,1,,,,9 USD\n", stockimport.Addition)
	s.order(1, 1) // the rest has the purchase of its lot
	o := wantOrders(s.Shop, t, tillHeader+"2,2019-12-19,R-1,1,700,card,\n3,2019-12-19,C-1,1,50,card,\n4,2019-12-20,R-1,1,700,card,\n"+
		"5,2020-05-31,C-1,21,50,card,\n6,2020-06-01,C-1,21,50,card,\n7,2020-06-01,P-1,1,9,card,\n",
		"R-1 needs-person, C-1 needs-person, R-1 sold, C-1 needs-person, C-1 sold, P-1 sold", till.RecordEarly)
	for _, n := range []int{0, 1, 3} {
		WantEqual(t, "code", o.Lines[n].Code, till.BeforePurchase)
	}
	WantEqual(t, "chains", s.chainsInStock(), 3)
}

func TestRenumberedGoods(t *testing.T) {
	suitetest.NeedLong(t)
	s := boughtStock(t)
	s.order(1, 1)
	const stones = "SKU,Carat,Color,Supplier,Invoice No\n"
	s.imports(stones + "D-1,1.01,G,Example Stones,7\n")
	band := strings.Replace(boughtBand, "R-1", "RG-1", 1)
	other := func(pairs ...string) string { return invoiceHeader + strings.NewReplacer(pairs...).Replace(band) }
	for list, inDoubt := range map[string]bool{
		other():                                  true,
		other("700", "750"):                      true,
		other("Band", "Wedding band"):            true,
		other("Example Makers", ""):              true,
		other("Band", "Pin", "700", "75"):        false,
		other("A-1", "A-2"):                      false,
		other("Makers", "Castings"):              false,
		other("5.0", "5.5"):                      false,
		other() + boughtBand:                     false,
		invoiceHeader + "X" + chainsCounted(19):  true,
		stones + "E-1,1.01,G,Example Stones,7\n": true,
		stones + "E-1,1.01,H,Example Stones,7\n": false,
		stones + "E-1,1.01,G,Example Stones,8\n": false,
	} {
		p := s.plan(list).Plan
		WantEqual(t, list, fmt.Sprint(len(p.Doubtful) == 1, p.New == 1), fmt.Sprint(inDoubt, !inDoubt))
	}
	list := other() + "X" + chainsCounted(19)
	WantEqual(t, "undecided", s.imports(list, stockimport.Choices...).Registered, 0)
	i := s.plan(list)
	i.Plan.Updates = []stockimport.Update{stockimport.Renumber}
	for _, c := range i.Plan.Doubtful {
		c.Decision = stockimport.Same
	}
	Must(s.Intake.CommitImport(t.Context(), i, stockimport.ImportOptions{}))
	WantEqual(t, "stock", shelfText(s.Shop), "D-1 RG-1 XC-1×19")
	WantEqual(t, "afterwards", s.plan(list).Plan.Unchanged, 2)
}

func TestCorrectedInvoice(t *testing.T) {
	suitetest.NeedLong(t)
	const addition, delivery, correction = stockimport.Addition, stockimport.Delivery, stockimport.Correction
	for name, c := range map[string]struct {
		sold, listed   int
		forAll, forRow stockimport.Choice
		want           uint32
	}{
		"more":                    {0, 25, addition, delivery, 25},
		"more, after sales":       {3, 25, delivery, delivery, 22},
		"fewer":                   {0, 18, addition, correction, 18},
		"fewer, after sales":      {3, 18, addition, correction, 15},
		"the rest of a backorder": {0, 5, addition, addition, 25},
	} {
		t.Run(name, func(t *testing.T) {
			s := boughtStock(t)
			if c.sold > 0 {
				s.order(1, c.sold)
			}
			list := invoiceHeader + chainsCounted(c.listed)
			s.imports(list, c.forAll)
			WantEqual(t, "after a choice for all", s.chainsInStock(), uint32(20-c.sold))
			i := s.plan(list)
			i.Plan.ChooseForAll(c.forAll)
			row := i.Plan.Changed[0]
			WantEqual(t, "invoiced and withheld", fmt.Sprint(row.Invoiced, row.Withheld), "20 true")
			row.Choose(c.forRow)
			Must(s.Intake.PlanCorrections(t.Context(), i))
			Must(s.Intake.CommitImport(t.Context(), i, stockimport.ImportOptions{}))
			s.imports(list, stockimport.Choices...)
			WantEqual(t, "after a choice for the row", s.chainsInStock(), c.want)
			if c.forRow == correction {
				bought := Must(s.Fresh().Trades.Purchases(retail.SalesQuery{Text: "Example Chains"}))
				WantEqual(t, "count and cost of the purchase", fmt.Sprint(strings.Contains(bought[0].Goods, "18 equal"), " ", bought[0].Cost), "true 360 USD")
			}
		})
	}
}

func TestChangedCost(t *testing.T) {
	suitetest.NeedLong(t)
	s := boughtStock(t)
	buyer := s.m.Trader("Example Buyer")
	part := PartOf(s.item("C-1").ID, "2")
	part.Price = money.Stored("90 USD")
	buyer.AcceptAll(s.Ship(shipping.SaleShipment, buyer, part))
	s.Fresh()
	s.order(1, 1)
	cost := func() string { return Must(s.Fresh().Trades.Purchases(retail.SalesQuery{Text: "B-2"}))[0].Cost }
	list := invoiceHeader + boughtBand + chainsCounted(17)
	WantEqual(t, "after sales", s.differences(list), "")
	list = strings.Replace(list, "20 USD", "25 USD", 1)
	s.imports(list)
	WantEqual(t, "undecided", s.differences(list)+" "+cost(), "C-1: cost 400 USD")
	s.imports(list, stockimport.Correction)
	WantEqual(t, "corrected", s.differences(list)+cost(), "500 USD")
	s.undo()
	WantEqual(t, "undone", cost(), "400 USD")
}

func TestShorthandIsFoundAgain(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Desc,Qty,Metal Wt (g),Vendor,Date Recd\nA-1,14KW LGD STUDS,1,3,Example Makers,11/13/2019\nB-1,14KY DIA PEND,1,3,,\n")
	s.imports("SKU,Name,Metal,Gross Wt (g),Qty,Stone\nC-1,Jump ring,925,1,300,\n")
	for text, want := range map[string]string{
		"lab-grown": "A-1", "14k white": "A-1", "natural diamond": "B-1", "yellow gold": "B-1", "pendant": "B-1", "sterling": "C-1",
	} {
		var got string
		for _, l := range Must(s.Stock.Matching(stock.Query{Text: text})) {
			got += l.Stock
		}
		WantEqual(t, text, got, want)
	}
	WantEqual(t, "day", Must(s.Trades.Purchases(retail.SalesQuery{Text: "Makers"}))[0].Day, "2019-11-13")
	s.Do(s.Retail.PlanSale(t.Context(), stock.Target{Item: s.item("C-1").ID}, retail.Sale{Count: 120}))
	sold := Must(s.Fresh().Trades.Sales(retail.SalesQuery{})).Customers[0].Sales[0].Goods
	WantEqual(t, sold, strings.Contains(sold, "120 pieces"), true)
}

func TestInvoiceIsRecognized(t *testing.T) {
	suitetest.NeedLong(t)
	s := boughtStock(t)
	for number, want := range map[string]int{"b 2": 0, "B-3": 1} {
		i := s.plan("SKU,Name,Metal,Gross Wt (g),Qty\nC-1,Chain,Sterling,6.0,25\n")
		i.Purchase = readout.Purchase{Invoice: number}
		Must(0, i.Compare())
		WantEqual(t, "keeps its purchase beside "+number, i.Plan.Changed[0].MayBeOtherPieces(), want == 1)
		i.Plan.ChooseForAll(stockimport.Addition)
		WantEqual(t, "stated as "+number, i.Plan.ToRegister(), want)
	}
	const parcel = "SKU,Carat,Pieces,Supplier,Invoice No\nM-1,"
	s.imports(parcel + "2.00,20,Example Stones,7\n")
	for invoice, mayBeNew := range map[string]bool{"7": false, "8": true} {
		WantEqual(t, "parcel of invoice "+invoice, s.plan(parcel + "2.50,25,Example Stones," + invoice).Plan.Changed[0].Doubt != "", mayBeNew)
	}
	s.order(1, 3)
	s.imports(invoiceHeader+boughtBand+chainsCounted(25), stockimport.Delivery)
	WantEqual(t, "a whole list counts the stock", s.chainsInStock(), 25)
}

func TestDeliveryIsNotTheWholeStock(t *testing.T) {
	s := newStore(t)
	list := func(rows ...string) string {
		text := "SKU,Name,Metal,Invoice No\n"
		for _, row := range rows {
			stock, invoice, _ := strings.Cut(row, " ")
			text += stock + ",Ring " + stock + ",14K," + invoice + "\n"
		}
		return text
	}
	s.imports(list("A 1", "B 1", "C 2", "D 3"))
	for text, want := range map[string]string{
		list("A 1", "C 2", "D 3"): "1 false",
		list("E 4", "F 4"):        "0 true",
		list("A 1"):               "1 true", // its invoice had another line
		list("E"):                 "0 true",
	} {
		p := s.plan(text).Plan
		WantEqual(t, text, fmt.Sprint(len(p.Gone), p.Partial), want)
	}
}
