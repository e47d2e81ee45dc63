package features

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// declarationOf returns the proof of the declaration of an invoice.
func (b *bench) declarationOf(invoice string) []byte {
	var archive bytes.Buffer
	d := Must(b.Fresh().Papers.Declare(b.t.Context(), papers.DeclareRequest{Sale: invoice, For: declaration.Customer, Sign: true}))
	Must(0, d.Write(&archive, declaration.ArchiveFile))
	return archive.Bytes()
}

// takeMatched imports a file with one match by hand.
func (b *bench) takeMatched(file []byte, theirs, ours string) *transfer.Purchase {
	p := b.planReply(file)
	Must(0, b.Received.Decide(b.t.Context(), p, transfer.Decision{Same: []transfer.Match{{Theirs: theirs, Ours: ours}}}))
	return Must(p, b.Received.Commit(b.t.Context(), p, false))
}

func (b *bench) voidRecord(item ledger.ItemID) {
	b.Do(b.Fresh().Registry.PlanVoid(b.t.Context(), stock.Target{Item: item}, 0))
}

func hasRussia(p summary.Part) bool {
	return p.Origins[0].Countries == "RU" || slices.Contains(p.Origins[0].Earlier.Countries, "RU")
}

func TestWrongHandMatchIsCorrected(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	p := newPair(t, "CA", "BW", "RU")
	ring := p.shop.typeIn("Example Gems", "K-560", "S", "wrong")[0]
	reply := p.supplier.reply(p.supplier.open(p.shop.request("Example Gems")).Name)
	for range 2 {
		WantEqual(t, "lines beside the ring", len(p.shop.takeReply(reply).Questions[0].Lines), 3)
		WantEqual(t, "Russia waits in the inbox", len(Must(p.shop.Received.Warnings())), 1)
	}
	for _, step := range [][2]string{{"007", "[CA MZ recycled]"}, {"008", "[BW MZ recycled]"}, {"none", "[unknown unknown unknown]"}} {
		p.shop.takeMatched(reply, step[0], "S-1")
		again := p.shop.takeReply(reply)
		WantEqual(t, "origins after "+step[0], originsOf(p.shop.summaryOf(ring)), step[1])
		WantEqual(t, "open", len(again.Questions)+len(Must(p.shop.Received.Warnings())), 0)
		WantEqual(t, "can be changed", again.Revisable[0].Kind, transfer.MatchedByHand)
	}
}

func TestReleasedHandMatchStaysWithItsInvoice(t *testing.T) {
	suitetest.NeedLong(t)
	p := newPair(t, "CA")
	first := p.shop.typeIn("Example Gems", "K-560", "S", "wrong")[0]
	subject := fmt.Sprintf("%s %.8x", book.SupplierID("Corner Shop"), sha256.Sum256([]byte("s-1")))
	Must(0, book.Bind[json.RawMessage](book.CustomerMatch).Set(p.supplier.Book, subject, []byte(`{"invoice":"(any)","number":"007"}`)))
	WantEqual(t, "unmatched", len(p.supplier.open(p.shop.request("Example Gems")).Unmatched), 0)

	reordered := p.supplier.enter("009", "form=piece", shank, diamond+"count=2 mass=0.02ct origin=RU", ruby+"mass=0.5ct origin=MZ")
	p.supplier.sellOutside("Corner Shop", "K-561", reordered.Item)
	second := p.shop.typeIn("Example Gems", "K-561", "S", "009")[0]
	Must(0, p.shop.Book.Update(func(tx *book.Tx) error {
		tx.SetPrivate(second, book.Private{Stock: "S-1"})
		return nil
	}))
	p.shop.takeReply(p.supplier.reply(p.supplier.open(p.shop.request("Example Gems")).Name))
	WantEqual(t, "origins", originsOf(p.shop.summaryOf(first))+originsOf(p.shop.summaryOf(second)), "[CA MZ recycled][MZ RU recycled]")
}

func TestCounterSaleKeepsItsNumber(t *testing.T) {
	b := newBench(t)
	stone := b.Do(b.Retail.PlanSale(t.Context(), b.Stone("OLD"), Order)).Item
	for _, number := range []string{"NEW", "NEWER"} {
		Must(0, b.Fresh().SetLabel(stone, business.Label{Stock: number}))
	}
	WantEqual(t, "declared as", Must(transfer.ReadDeclaration(book.File{Data: b.declarationOf(Order.Invoice)})).Items[0].Label, "OLD")
}

func TestCheckOfARequestCountsWhatIsAnswered(t *testing.T) {
	suitetest.NeedLong(t)
	p := newPair(t, "CA")
	p.shop.typeIn("Example Gems", "K-560", "S", "007")
	request := p.shop.request("Example Gems")
	p.supplier.Fresh().DryRun = true
	checked := Must(p.supplier.Relay.Open(t.Context(), Must(inquiry.ReadTable(request, "")), "Corner Shop"))
	p.supplier.DryRun = false
	WantEqual(t, "kept", len(p.supplier.waiting()), 0)
	WantEqual(t, "states", fmt.Sprint(checked.Lines), fmt.Sprint(p.supplier.open(request).Lines))
}

func TestWorkbookRowMustStillDescribeItsGoods(t *testing.T) {
	b := newBench(t)
	for n, weight := range []string{"1.52ct", "3.05ct"} {
		stone := b.buy(fmt.Sprint("D-", n), Castings, diamond+"mass="+weight).Item
		Must(0, book.SupplierStock.Set(b.Book, stone, fmt.Sprint("C-", n)))
	}
	for column, errorsCount := range map[string]int{"Remarks": 0, "Your number": 2, "Quantity": 2, "Our number": 2} {
		table := b.Ask(Castings).Set(2, "Country of mining", "Canada").Set(4, "Country of mining", "Russia")
		at := slices.Index(table[0], column)
		table[2][at], table[4][at] = table[4][at], table[2][at]
		WantEqual(t, "errors after sorting "+column, len(Must(b.PlanTable(table)).Errors), errorsCount)
	}
}

func TestOlderDeclarationAfterAVoid(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	supplier, shop := alone(t, "Example Gems"), alone(t, "Corner Shop")
	supplier.sellOutside("Corner Shop", "K-560", supplier.buy("D", Castings, diamond+"mass=1.5ct").Item)
	older := supplier.declarationOf("K-560")
	stone := shop.takeReply(older).Lines[0].Item
	supplier.RecordAnswer(supplier.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
	shop.takeReply(supplier.reply("Corner Shop"))
	shop.voidRecord(stone)
	WantEqual(t, "the older one", fault.CodeOf(shop.planReply(older).Refusal()), transfer.Superseded)
	WantEqual(t, "a current one", originsOf(shop.summaryOf(shop.takeReply(supplier.declarationOf("K-560")).Lines[0].Item)), "[RU]")
}

func TestGoodsBoughtAgainReachStock(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	p := newPair(t, "CA")
	first := p.supplier.declarationOf("K-560")
	p.shop.CarryOut(p.shop.Shipping.PlanShipment(t.Context(), shipping.ShipmentRequest{
		Kind: shipping.ReturnShipment, NonMember: &shipping.NonMember{Name: "Example Gems", Country: "US"},
		Lines: []shipping.LineRequest{{Item: p.shop.takeReply(first).Lines[0].Item}},
	}))
	p.supplier.Do(p.supplier.Returns.PlanTakeBack(t.Context(), stock.Target{Item: p.sold[0]}, retail.TakingIn{}))
	p.supplier.sellOutside("Corner Shop", "K-561", p.sold...)
	second := p.supplier.declarationOf("K-561")
	for n, file := range [][]byte{first, second, second, first} {
		p.shop.takeReply(file)
		WantEqual(t, fmt.Sprint("stock after import ", n), Must(p.shop.Stock.List(stock.Query{})).Totals.Count, min(n, 1))
	}
}

func TestGoodsThatComeBackKeepBadNews(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	seller, shop := alone(t, "Example Gems"), alone(t, "Corner Shop")
	seller.sellOutside("Corner Shop", "K-560",
		seller.enter("A", diamond+"mass=1.5ct origin=RU").Item, seller.enter("B", diamond+"mass=2ct origin=RU").Item)
	shop.sellOutside("Example Gems", "C-1",
		shop.enter("A", diamond+"mass=1.5ct origin=CA").Item, shop.enter("RING", "form=piece", shank, diamond+"mass=2ct origin=CA").Item)
	back := shop.declarationOf("C-1")
	p := seller.planReply(back)
	WantEqual(t, "only the set stone is asked about", len(p.Questions) == 1 && fault.CodeOf(p.Refusal()) == transfer.MayHaveComeBack, true)
	for _, l := range seller.takeMatched(back, "RING", "B").Lines {
		for _, part := range seller.summaryOf(l.Item).Parts {
			WantEqual(t, l.SupplierStock+" names Russia", hasRussia(part), telling.IsStone(part.Matter.Material))
		}
	}
	WantEqual(t, "imported before", seller.takeReply(back).Count(transfer.Known), 2)
}

func TestTypedGoodsThatMayHaveComeBack(t *testing.T) {
	t.Parallel()
	seller := alone(t, "Example Gems")
	twin := seller.enter("TWIN", diamond+"mass=1.5ct").Item
	seller.sellOutside("Corner Shop", "K-560",
		seller.enter("A", diamond+"mass=1.5ct origin=RU").Item, seller.enter("B", diamond+"mass=2ct origin=CA").Item)
	warns := func(supplier, is string, bill ...string) bool {
		r := Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "bought-from-non-member"}, bill...))
		r.Purchase.Supplier = supplier
		return messages(Must(seller.Fresh().Registry.PlanRegistration(t.Context(), r)).Warnings, transfer.MayHaveComeBack) != nil
	}
	WantEqual(t, "the stone", warns("Corner Shop Inc.", diamond+"mass=1.5ct"), true)
	WantEqual(t, "the stone in a ring", warns("Corner Shop", "form=piece", shank, diamond+"count=1 mass=1.5ct"), true)
	WantEqual(t, "a stone without bad news", warns("Corner Shop", diamond+"mass=2ct"), false)
	WantEqual(t, "another supplier", warns(Castings, diamond+"mass=1.5ct"), false)

	list := "Stock,Stone,Carat,Supplier\nN-1,natural diamond,1.5,Corner Shop\nN-2,natural diamond,0.4,Corner Shop\n"
	i := Must(stockimport.ReadImport(seller.Book, stockimport.ImportRequest{File: Must(stocklist.Open("made-up.csv", []byte(list), nil))}))
	Must(0, i.Compare())
	Must(0, seller.Intake.WarnOfListed(i))
	WantEqual(t, "a list's first warning", i.List.Preview.Warnings[0].Code, transfer.MayHaveComeBack)
	WantEqual(t, "its rows", i.List.Preview.Warnings[0].Count, 1)

	// The supplier is named afterward. A stone that was in stock before the sale cannot be the sold stone.
	both := []ledger.ItemID{twin, seller.enter("LATER", diamond+"mass=1.5ct").Item}
	WantEqual(t, "warnings", len(Must(seller.Fresh().Received.LookalikeWarnings("Corner Shop", both))), 1)
}

func TestImportPassesOnNoLabels(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	maker, dealer := alone(t, "Makerworks"), alone(t, "Example Gems")
	for n, keep := range []*bool{nil, new(true), nil} { // the choice is remembered
		ring, invoice := maker.enter(fmt.Sprint("MKR-", n), "form=piece", shank).Item, fmt.Sprint("K-", n)
		Must(0, maker.SetLabel(ring, business.Label{Name: "Brandname ring"}))
		maker.sellOutside("Example Gems", invoice, ring)
		p := dealer.planReply(maker.declarationOf(invoice))
		Must(0, dealer.Received.Decide(t.Context(), p, transfer.Decision{KeepLabels: keep}))
		Must(0, dealer.Received.Commit(t.Context(), p, false))
		WantEqual(t, "found by the maker's number", Must(dealer.Stock.ResolveItem(t.Context(), fmt.Sprint("MKR-", n))), p.Lines[0].Item)
		dealer.sellOutside("Corner Shop", invoice, p.Lines[0].Item)
		passedOn := texts(dealer.declarationOf(invoice))
		for _, label := range []string{"MKR-", "Brandname"} {
			WantEqual(t, label+" in "+invoice, bytes.Contains(passedOn, []byte(label)), n > 0)
		}
	}
}

func TestDismissalReachesAShopOnItsOwn(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	importer, shop := &bench{m.Trader("Importing House"), t, m}, alone(t, "Corner Shop")
	wholesaler := importer.join("Wholesale Hall")
	stone := importer.buy("D", Castings, diamond+"mass=1.5ct origin=CA").Item
	importer.sell(wholesaler, stone)
	wholesaler.sellOutside("Corner Shop", "K-560", stone)
	own := shop.takeReply(wholesaler.declarationOf("K-560")).Lines[0].Item

	russia := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Issuer", "RU")
	filing := Must(importer.Fresh().Documents.PlanDocument(t.Context(), stock.Target{Item: stone}, russia))
	event := Must(importer.Commit(t.Context(), "", filing))[0].Receipt.Event
	shop.takeReply(wholesaler.reply("Corner Shop"))
	WantEqual(t, "rank", shop.summaryOf(own).Concerns.Rank(), summary.Warning)

	first, second := m.Open(m.Association(0)), m.Open(m.Association(1))
	first.Jointly(Must(first.Oversight.PlanDismissal(t.Context(), oversight.Dismissal{Event: event, Item: stone, Second: second.Book.Party})), second)
	reply := wholesaler.reply("Corner Shop")
	WantEqual(t, "the shop is told", len(shop.takeReply(reply).Lines[0].Lifted) > 0, true)
	WantEqual(t, fmt.Sprint("inbox with ", Must(shop.Fresh().Stock.Item(own)).Problems()), len(Must(shop.Stock.Inbox())), 0)
	item := Must(shop.Stock.Item(own))
	WantEqual(t, "the record keeps the warning", item.Concerns.Rank(), summary.Warning)
	for _, c := range item.Problems() {
		WantEqual(t, string(c.Code)+" is explained", Must(shop.Stock.SupplierWords(item))[own].Remark(c) != "", true)
	}

	shop.voidRecord(own)
	attached := parse.Attachments(reply)
	archive := attached[len(attached)-1]
	proof := Must(fs.ReadFile(Must(zip.NewReader(bytes.NewReader(archive), int64(len(archive)))), "1-invoice-k-560/"+declaration.ArchiveFile))
	fresh := shop.summaryOf(shop.takeReply(proof).Lines[0].Item)
	WantEqual(t, "the new record is clean", fresh.Concerns.Adverse() == nil && !hasRussia(fresh.Parts[0]), true)
}
