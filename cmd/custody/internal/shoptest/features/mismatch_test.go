package features

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestReturnedGoodsKeepBadNews(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	supplier, shop := alone(t, "Example Gems"), alone(t, "Corner Shop")
	deliver := func(invoice, parcel, country string) []byte {
		supplier.sellOutside("Corner Shop", invoice, supplier.enter(invoice+"-1", diamond+"mass=2.5ct origin="+country).Item,
			supplier.enter(invoice+"-2", diamond+parcel+" origin="+country).Item)
		return supplier.declarationOf(invoice)
	}
	lines := shop.takeReply(deliver("A", "count=100 mass=10ct", "RU")).Lines
	shop.CarryOut(shop.Fresh().Shipping.PlanShipment(t.Context(), shipping.ShipmentRequest{
		Kind: shipping.ReturnShipment, NonMember: &shipping.NonMember{Name: "Example Gems", Country: "US"},
		Lines: []shipping.LineRequest{{Item: lines[0].Item}, PartOf(lines[1].Item, "5ct/50")},
	}))
	p := shop.planReply(deliver("B", "count=50 mass=5ct", "CA"))
	WantEqual(t, "lines that wait for an answer", p.Undecided(), 2)
	var decision transfer.Decision
	for _, q := range p.Questions {
		decision.Same = append(decision.Same, transfer.Match{Theirs: q.Lines[0].Number, Ours: q.Stock})
	}
	Must(0, shop.Received.Decide(t.Context(), p, decision))
	Must(0, shop.Received.Commit(t.Context(), p, false))
	for _, l := range p.Lines {
		WantEqual(t, l.SupplierStock+" names Russia", hasRussia(shop.summaryOf(l.Item).Parts[0]), true)
	}
}

func TestLooseStoneIsNoRing(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	supplier, shop := alone(t, "Example Gems"), alone(t, "Corner Shop")
	supplier.sellOutside("Corner Shop", "INV-D",
		supplier.enter("CLUSTER", "form=piece", shank, diamond+"count=30 mass=3ct origin=RU").Item,
		supplier.enter("SOLITAIRE", "form=piece", shank, diamond+"mass=1.03ct origin=CA").Item,
		supplier.enter("FAR", diamond+"mass=3ct origin=CA").Item, supplier.enter("NEAR", diamond+"mass=1.3ct origin=RU").Item)
	shop.buy("D", "Example Gems", diamond+"mass=1.03ct")
	c := supplier.open(shop.request("Example Gems"))
	WantEqual(t, "the seller's first suggestion", c.Unmatched[0].Sales[0].Number, "NEAR")
	WantEqual(t, "the seller's match", fault.CodeOf(supplier.Relay.Match(c.Name, map[string]string{"D": "CLUSTER"})), fault.Invalid)
	reply := supplier.reply(c.Name)
	WantEqual(t, "the workbook's origin", Must(inquiry.Read(parse.Attachments(reply)[1]))[0].Countries, "")

	p := shop.takeReply(reply)
	WantEqual(t, "the buyer's first suggestion", p.Questions[0].Lines[0].Number, "NEAR")
	notice := Must(shop.Received.Warnings())[0].Message
	WantEqual(t, notice, strings.Contains(notice, "NEAR") && !strings.Contains(notice, "CLUSTER"), true)
	err := shop.Received.Decide(t.Context(), p, transfer.Decision{Same: []transfer.Match{{Theirs: "CLUSTER", Ours: "D"}}})
	WantEqual(t, "the buyer's match", fault.CodeOf(err), fault.Invalid)

	shop.takeMatched(reply, "FAR", "D")
	p = shop.takeReply(reply)
	WantEqual(t, "notices after a match against the facts", len(Must(shop.Received.Warnings())), 1)
	Must(0, shop.Received.Decide(t.Context(), p, transfer.Decision{Further: true}))
	Must(0, shop.Received.Commit(t.Context(), p, false))
	shop.takeReply(reply)
	WantEqual(t, "notices once that is confirmed", len(Must(shop.Received.Warnings())), 0)
}

func TestBuyingBackLeaksNoNumber(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	importer, wholesaler, shop := threeMembers(t)
	rings := importer.typeIn(Castings, "INV-1", "IMP", "ZX", "ZX")
	importer.sell(wholesaler, rings...)
	wholesaler.sell(importer, rings...)
	importer.sell(shop, rings[1])
	Must(0, shop.Relay.Mail(t.Context(), Must(shop.Fresh().Supplier.GapsOf("Importer")).Gaps))
	for _, want := range []string{"ZX", ""} {
		gaps := Must(importer.Fresh().Supplier.GapsOf(Castings))
		WantEqual(t, "items", gaps.Items, 2)
		for _, m := range gaps.Gaps {
			WantEqual(t, "the number of "+m.Stock, m.SupplierStock, want)
			Must(0, book.NoteKind[ledger.ItemID, string]("first supplier stock").Clear(importer.Book, m.Item)) // as in the book of an earlier release
		}
	}
}

func TestAnswerOnResoldGoodsKeepsItsRank(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	importer, wholesaler, _ := threeMembers(t)
	shop := alone(t, secondShop)
	stone := importer.buy("D", Castings, diamond+"mass=2.2ct").Item
	importer.sell(wholesaler, stone)
	wholesaler.sellOutside(secondShop, "W-1", stone)
	own := shop.takeReply(wholesaler.declarationOf("W-1")).Lines[0].Item
	wholesaler.open(shop.request("Wholesaler"))
	warnsOfStop := func() bool {
		return strings.Contains(fmt.Sprint(Must(wholesaler.Fresh().Relay.PlanReply(t.Context(), secondShop, "")).Warnings), "a stop")
	}
	wholesaler.RecordAnswer(wholesaler.planPhoneAnswer("Importer", "Russia"))
	WantEqual(t, "the sender is warned", warnsOfStop(), false)
	shop.takeReply(wholesaler.reply(secondShop))
	WantEqual(t, "origin", originsOf(shop.summaryOf(own)), "[RU]")
	WantEqual(t, "rank", shop.summaryOf(own).Concerns.Rank(), summary.Warning)
	for _, c := range shop.summaryOf(own).Concerns.Adverse() {
		WantEqual(t, "countries of "+string(c.Code), fmt.Sprint(c.Found.Countries), "[RU]")
	}

	// Two answers give no one origin, so only a stop keeps the flag.
	wholesaler.RecordAnswer(wholesaler.planAnswer("Importer", inquiry.Reply{Countries: "Russia/Canada"}, stone))
	WantEqual(t, "the sender is warned of a stop", warnsOfStop(), true)
	shop.takeReply(wholesaler.reply(secondShop))
	worst := shop.summaryOf(own).Concerns[0]
	WantEqual(t, "the stop", fmt.Sprint(worst.Rank, worst.Found.Countries), "stop [RU]")
}

func TestDamagedRowOfARequestIsReported(t *testing.T) {
	const intact = "Our number,Material,Source,Country of mining,Request row\n,gold,,,Q-7K3M-4F09A1C2-1\nS-1,gold,,,Q-7K3M-4F09A1C2-2\n"
	for row, want := range map[string]int{"": 0, "S-2,gold,,,Q-7K3M-4F0": 1, "S-2,gold,,,": 1, "S-2,,,,Q-7K3M-4F09A1C2-3": 1} {
		e := transfer.ReadContents(book.File{Name: "request.csv", Data: []byte(intact + row)}, "").Enclosures[0]
		WantEqual(t, "warnings with "+row, len(relay.LeftOut(Must(e.Returned, e.Err).Table)), want)
	}
}
