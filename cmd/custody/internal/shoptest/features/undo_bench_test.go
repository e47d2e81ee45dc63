package features

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (b *bench) resize(stock string, r workshop.Sizing) {
	b.t.Helper()
	b.do(b.Workshop.PlanSizing(b.t.Context(), b.item(stock), r))
}

// takeBack undoes the last action, and returns the code of a line that stays.
func (b *bench) takeBack() fault.Code { return b.undo(Must(b.Undo.Recent(1))[0].ID) }

func (b *bench) undo(id string) fault.Code {
	r := Must(b.Undo.Plan(b.t.Context(), id))
	Must(0, b.Undo.Commit(b.t.Context(), r, false))
	b.t.Log(r.Action.Text, r.Texts(undo.Undone), r.Texts(undo.Stays), r.Caveats())
	if at := slices.IndexFunc(r.Lines, func(l *undo.Line) bool { return l.Outcome == undo.Stays }); at >= 0 {
		return r.Lines[at].Code
	}
	WantEqual(b.t, "left after the undo", Must(b.Undo.Plan(b.t.Context(), id)).Count(undo.ToUndo), 0)
	return ""
}

// tells checks what papers get of an item: its milligrams, then the milligrams and fineness of each part.
func (b *bench) tells(number, want string) {
	b.t.Helper()
	id := b.item(number).Item
	s := Must(b.Records.Summaries(id))[id].Summary
	var parts []string
	for _, p := range s.Parts {
		parts = append(parts, fmt.Sprint(p.Matter.Mass/1000, "/", unrecorded.Fineness(p.Matter)/10))
	}
	slices.Sort(parts)
	WantEqual(b.t, number, fmt.Sprint(s.Matter.Mass/1000, " ", strings.Join(parts, " ")), want)
	WantEqual(b.t, "milligrams in lists", b.line(number).Goods.ItemRegister.Mass.GetMicrograms(), s.Matter.Mass)
}

// keeps stores a correction in the book, as earlier releases did.
func (b *bench) keeps(number string, line uint32, change summary.Change) {
	item := b.item(number).Item
	b.runBatch(planning.OfNotes("Keep it?", "Kept it.", book.Correction{Change: change, Line: line, Size: b.Synced()}.Note(item)), nil)
	b.Fresh()
}

// keepsFineness stores a correction of the first line, which is 18K gold.
func (b *bench) keepsFineness(number, now string) {
	b.keeps(number, 1, summary.Change{Of: "gold", Field: summary.FieldFineness, Was: "7500", Now: now})
}

// warnsOf checks the new values of the stored corrections of an item.
func (b *bench) warnsOf(number string, want ...string) {
	b.t.Helper()
	var got []string
	for _, f := range b.line(number).Figures {
		got = append(got, f.Now)
	}
	if !slices.Equal(got, want) || b.isCorrected(number) != (want != nil) {
		b.t.Errorf("%s has the figures %q and the concerns %v, want %q", number, got, b.line(number).Concerns, want)
	}
}

func (b *bench) isCorrected(stock string) bool {
	return b.line(stock).Concerns.Has(summary.CorrectedInBook)
}

func TestStoredCorrectionsArePutOnTheRecord(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	changes := map[string]summary.Change{
		"FINENESS": {Of: "gold", Field: summary.FieldFineness, Was: "7500", Now: "5850"},
		"WEIGHT":   {Of: "gold", Field: summary.FieldWeight, Was: "4000000", Now: "4200000"},
		"COUNTRY":  {Of: "diamond", Field: summary.FieldCountries, Was: "CA", Now: "BW"},
		"NOWHERE":  {Of: "diamond", Field: summary.FieldCountries, Was: "CA"},
	}
	for number, change := range changes {
		b.enter(number, "form=piece", shank, diamond+"mass=1ct origin=CA")
		var line uint32
		if unrecorded.IsFigure(change) {
			line = 1
		}
		b.keeps(number, line, change)
		WantEqual(t, number+" warns", b.isCorrected(number), true)
		b.tells(number, "4200 200/0 4000/750")
	}
	WantEqual(t, "tasks", len(Must(b.Registry.KeptWarnings())), 1)
	b.runBatch(b.Proposals.PlanKept(t.Context()))
	other := &bench{b.market.OtherComputer(b.Shop), t, b.market}
	for _, computer := range []*bench{b, other} {
		for number := range changes {
			computer.warnsOf(number)
		}
		WantEqual(t, "tasks afterward", len(Must(computer.Registry.KeptWarnings())), 0)
		kept, fresh := computer.KeptAndFreshModel()
		WantEqual(t, "lists are current", slices.Equal(kept, fresh), true)
	}
	b.tells("FINENESS", "4200 200/0 4000/585")
	b.tells("WEIGHT", "4400 200/0 4200/750")
	WantEqual(t, "country", valuesOf(b.Shop, b.item("COUNTRY"))["2.origin"], "Botswana")
	WantEqual(t, "no country", valuesOf(b.Shop, b.item("NOWHERE"))["2.origin"], "")
}

func TestStoredCorrectionsOfWorkedGoodsArePutOnTheRecord(t *testing.T) {
	suitetest.NeedLong(t)
	b, ctx := newBench(t), t.Context()
	weight := func(was, now string) summary.Change {
		return summary.Change{Of: "gold", Field: summary.FieldWeight, Was: was, Now: now}
	}
	b.enter("SIZED", "form=piece", shank)
	b.resize("SIZED", workshop.Sizing{Less: mass("0.2g")})
	b.keeps("SIZED", 1, weight("3800000", "4000000"))

	b.enter("ADDED", "form=piece", shank, "gold 14k 0.3g")
	b.keeps("ADDED", 2, weight("300000", ""))

	b.enter("M", "gold 18k 3g form=part")
	b.enter("D", diamond+"mass=1ct origin=CA")
	b.keeps("M", 0, weight("3000000", "3200000"))
	b.keeps("D", 0, summary.Change{Of: "diamond", Field: summary.FieldCountries, Was: "CA"})
	b.do(b.run(1, "MADE", "M", "D"))

	b.enter("L", "form=piece count=3", "gold 18k 12g form=part count=3", diamond+"count=3 mass=3ct origin=CA")
	b.keepsFineness("L", "5850")
	b.keeps("L", 0, summary.Change{Of: "diamond", Field: summary.FieldCountries, Was: "CA", Now: "BW"})
	b.Take(t, "L", 1)
	b.do(b.Retail.PlanSale(ctx, b.item("L.1"), Order))

	numbers := []string{"SIZED", "ADDED", "MADE", "L", "L.1"}
	for _, number := range numbers {
		WantEqual(t, number+" warns", b.isCorrected(number), true)
	}
	for range 2 { // one for each part of MADE
		b.runBatch(b.Proposals.PlanKept(ctx))
	}
	for _, number := range numbers {
		b.warnsOf(number)
	}
	WantEqual(t, "tasks", len(Must(b.Registry.KeptWarnings())), 0)
}

func TestStoredKaratFollowsItsMetal(t *testing.T) {
	suitetest.NeedLong(t)
	b, ctx := newBench(t), t.Context()
	b.enter("R", "form=piece", shank, "gold 18k 1g")
	b.resize("R", workshop.Sizing{Less: mass("0.2g"), Metal: "1"})
	ring := b.item("R")
	b.keepsFineness("R", "5850")
	b.tells("R", "4800 1000/750 3800/750")
	b.warnsOf("R", "5850")
	WantEqual(t, "value in the form", Must(b.Registry.Fixable(ctx, ring)).Values["1.material"], "gold 585")

	Must(fix(b.Shop, ring, set("1.material=gold 10k")))
	b.warnsOf("R")
	WantEqual(t, "undo", b.takeBack(), "")
	b.warnsOf("R", "5850")
	Must(fix(b.Shop, ring, set("1.material=gold 18k")))
	b.warnsOf("R")
	b.takeBack()

	// A new computer has only what a restore gives it.
	other := &bench{b.market.OtherComputer(b.Shop), t, b.market}
	other.warnsOf("R", "5850")

	b.do(b.Workshop.PlanTakingApart(ctx, ring, nil))
	b.warnsOf("R.1", "5850")
	b.warnsOf("R.2")
	b.enter("S", "gold 22k 3g form=bulk")
	b.do(b.Workshop.PlanMelting(ctx, workshop.Melting{Supplies: b.pick("R.1", "S"), Mass: mass("6.8g"), Label: business.Label{Stock: "BAR"}}))
	WantEqual(t, "fineness of the melt", b.line("BAR").Figures[0].Now, "")
	WantEqual(t, "undo of a melt", b.takeBack(), undo.NoReversal)
	Must(fix(b.Shop, b.item("BAR"), set("material=gold 700")))
	b.tells("BAR", "6800 6800/700")
	b.warnsOf("BAR")
}

func TestKaratIsLoweredAfterASale(t *testing.T) {
	b, ctx := newBench(t), t.Context()
	s := store{b.Shop, b.market, t}
	sold := b.Do(b.Retail.PlanSale(ctx, b.enter("R", "form=piece", shank, diamond+"mass=1ct"), retail.Sale{Customer: "Customer A"}))
	b.keepsFineness("R", "5850")
	WantText(t, strings.Join(s.certificate(sold.Item).Warnings, " "), "14K", "18K")
	done := Must(fix(b.Shop, sold, set("1.material=gold 14k", "2.nature=laboratory-grown")))
	WantEqual(t, "buyer is named", warned(done, registry.TellBuyer), true)
	WantEqual(t, "sales", len(Must(b.Book.TradesOf(sold.Item, book.Sales))), 1)
	var page bytes.Buffer
	Must(0, s.certificate(sold.Item).HTML(&page))
	WantText(t, page.String(), "14K gold", "laboratory-grown")
	b.warnsOf("R")

	// The mounting of a made piece has a record of its own.
	mounting := b.enter("M", "gold 18k 3g form=part")
	b.do(b.run(1, "P", "M", "MEL=3"))
	b.Do(b.Retail.PlanSale(ctx, b.item("P"), retail.Sale{Customer: "Customer B"}))
	WantEqual(t, "limit", Must(b.Fresh().Registry.Fixable(ctx, mounting)).Limit, "")
	Must(fix(b.Shop, mounting, set("material=gold 14k")))
	b.tells("P", "3006 3000/585 6/0")
	WantText(t, b.line("P").Description, "14K")
}

func TestLoweredKaratOfALotReachesPapersAndMembers(t *testing.T) {
	suitetest.NeedLong(t)
	b, ctx := newBench(t), t.Context()
	s := store{b.Shop, b.market, t}
	lot := b.enter("L", "form=piece count=5", "gold 18k 20g form=part count=5")
	buyer := b.market.Trader("North Gems")
	buyer.AcceptAll(b.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: lot.Item}))
	b.Shop, s.Shop, buyer = buyer, buyer, b.Shop
	Must(0, b.Book.Update(func(tx *book.Tx) error {
		tx.SetPrivate(lot.Item, book.Private{Stock: "L"})
		return nil
	}))
	b.keepsFineness("L", "5850")
	b.Take(t, "L", 1)
	b.Take(t, "L", 1)
	for _, number := range []string{"L", "L.1", "L.2"} {
		b.warnsOf(number, "5850")
	}

	id := b.item("L.1").Item
	one := []ledger.ItemID{id}
	WantText(t, Must(b.Papers.Tags(papers.TagsRequest{Items: one}))[0].Name, "18K")
	labels, _, err := b.Papers.Labels(ctx, papers.LabelsRequest{Items: one, LinkTerms: s.terms()})
	WantEqual(t, "link of the label", Must(labels, err)[0].Link, "")
	for _, p := range Must(b.Papers.OriginList(ctx, papers.OriginListRequest{LinkTerms: s.terms()})).Products {
		WantText(t, p.Name, "18K")
		WantText(t, p.Text, "14K", "recorded: 18K")
	}
	sent := b.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: id})
	WantText(t, buyer.SyncedShipment(sent).Lines[0].Name, "14K (recorded: 18K)")
	_, err = b.Papers.ShareLink(ctx, id, s.terms())
	WantEqual(t, "a link", fault.CodeOf(err), papers.LinkOverstates)
	for i := range 3 { // a whole item, then a part of the lot as a shipment and alone
		var accepted outbox.Outcome
		if i > 0 {
			sent = b.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: b.item("L").Item, Part: &custodyv1.Portion{Count: 1}})
		}
		if i < 2 {
			accepted = buyer.CarryOut(buyer.Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: sent, All: true}))
		} else {
			offered := stock.Target{Item: buyer.SyncedShipment(sent).Lines[0].Item}
			accepted.Warnings = Must(buyer.Commit(ctx, "", Must(buyer.Receiving.PlanReceipt(ctx, offered, shipping.Receipt{}))))[0].Accepted
		}
		isOfKarat := func(w business.CodedWarning) bool { return w.Concern == summary.CorrectedInBook }
		WantEqual(t, "the buyer is warned", slices.ContainsFunc(accepted.Warnings, isOfKarat), true)
		l := Must(buyer.Stock.Item(buyer.SyncedShipment(sent).Lines[0].Received))
		WantEqual(t, "the buyer's book", len(l.Figures) == 1 && l.Figures[0].Now == "5850" && l.Name == "", true)
	}

	// A shop on another ledger registers the right karat.
	d := Must(b.Fresh().Papers.Declare(ctx, papers.DeclareRequest{Items: []ledger.ItemID{b.item("L").Item}, For: declaration.Customer, Sign: true}))
	var archive bytes.Buffer
	Must(0, d.Write(&archive, declaration.ArchiveFile))
	elsewhere := NewMarket(t)
	for range 3 { // the first dealers of all markets have the same ids
		elsewhere.Dealer()
	}
	shop := elsewhere.Trader("Corner Shop")
	for again := range 2 {
		p := Must(shop.Received.Plan(ctx, Must(transfer.ReadDeclaration(book.File{Name: "proof.zip", Data: archive.Bytes()})), origin.Bought{Supplier: "North Gems"}))
		Must(0, shop.Received.Decide(ctx, p, transfer.Decision{KeepLabels: new(true)}))
		Must(0, shop.Received.Commit(ctx, p, false))
		WantEqual(t, fmt.Sprint("remarks ", again, p.Lines[0].Remarks), len(p.Lines[0].Remarks), 1)
	}
	WantEqual(t, "name", Must(shop.Stock.Scanned("L")).Name, "")
	(&bench{shop, t, elsewhere}).tells("L", "4000 4000/585")
}

func TestSizingIsUndone(t *testing.T) {
	suitetest.NeedLong(t)
	b, ctx := newBench(t), t.Context()
	ring := b.enter("R", "form=piece", shank)
	b.resize("R", workshop.Sizing{Size: "6", Mass: mass("3.8g")})
	other := &bench{b.market.OtherComputer(b.Shop), t, b.market}
	entry := b.line("R").Entry
	WantEqual(t, "undo", other.undo(Must(other.Undo.LastWork(ring.Item)).ID), "")
	b.market.SyncBooks(other.Shop, b.Shop)
	b.tells("R", "4000 4000/750")
	WantEqual(t, "signed", b.line("R").Entry != entry, true)
	WantEqual(t, "has a size", strings.Contains(b.line("R").Details, "6"), false)
	WantEqual(t, "task left", Must(b.Undo.LastWork(ring.Item)), nil)

	b.resize("R", workshop.Sizing{Mass: mass("3.9g")}) // more than the record has
	b.tells("R", "3900 3900/750")
	b.takeBack()
	b.resize("R", workshop.Sizing{Supplies: workshop.Supplies{Add: []string{"gold 14k 0.3g"}}})
	b.tells("R", "4300 300/585 4000/750")
	b.takeBack()
	b.tells("R", "4000 4000/750")
	WantEqual(t, "14K in lists", strings.Contains(b.line("R").Description, "14K"), false)

	b.enter("UP", "form=piece", shank)
	b.resize("UP", workshop.Sizing{Mass: mass("4.5g"), Supplies: b.pick("G")})
	WantEqual(t, "undo", b.takeBack(), "")
	b.has("UP", "1 4000 recycled")
	b.has("G", "1 200000 recycled")

	b.enter("GROSS", "form=piece mass=5g", "gold 14k", diamond+"mass=0.5ct")
	b.resize("GROSS", workshop.Sizing{Less: mass("0.25g")})
	b.takeBack()
	b.tells("GROSS", "5000 0/585 100/0")
	gross := []ledger.ItemID{b.item("GROSS").Item}
	WantEqual(t, "total of the stock", Must(b.Stock.Table(stock.TableQuery{Items: gross})).Metal, 5_000_000)
	d, _ := declareSigned(t, b.Shop, papers.DeclareRequest{Items: gross})
	WantEqual(t, "declared weight", d.Items[0].Mass.Micrograms, 5_000_000)
	for _, c := range d.Statements[0].Warnings {
		WantEqual(t, "a weight speaks against the statement", c.Code == string(summary.CorrectedInBook), false)
	}

	b.do(b.run(1, "MADE", "G=3g", "MEL=1"))
	b.resize("MADE", workshop.Sizing{Less: mass("0.1g")})
	made := b.Do(b.Retail.PlanSale(ctx, b.item("MADE"), retail.Sale{Customer: "Customer A"}))
	b.undo(Must(b.Undo.LastWork(made.Item)).ID)
	b.tells("MADE", "3002 2/0 3000/750")
	WantEqual(t, "the made piece is corrected in the book", b.isCorrected("MADE"), false)

	b.enter("LOT", "form=piece count=2", "gold 18k 8g form=part count=2")
	b.resize("LOT", workshop.Sizing{Less: mass("0.1g")})
	b.takeBack()
	b.tells("LOT.1", "4000 4000/750")
	WantEqual(t, "the rest is corrected", b.isCorrected("LOT"), false)
}

func TestStoneWorkIsUndone(t *testing.T) {
	suitetest.NeedLong(t)
	b, ctx := newBench(t), t.Context()
	ring := b.enter("R", "form=piece", shank, diamond+"mass=1ct origin=CA")
	asBefore := func() {
		t.Helper()
		WantEqual(t, "undo", b.takeBack(), "")
		b.has("R", "1 4000 recycled", "1 200 CA")
		b.has("MEL", "1000 2000 BW")
	}
	b.do(b.replace("R", workshop.Kept, "MEL"))
	asBefore()
	typed := workshop.Supplies{Add: []string{diamond + "mass=0.7ct"}}
	b.do(b.Workshop.PlanReplacement(ctx, ring, workshop.Replacement{Old: workshop.Kept, Supplies: typed}))
	asBefore()
	b.do(b.Workshop.PlanAddition(ctx, ring, b.pick("MEL=3")))
	asBefore()
	b.do(b.Workshop.PlanTakingApart(ctx, ring, nil))
	asBefore()

	b.do(b.replace("R", workshop.Kept, "MEL"))
	first := Must(b.Undo.Recent(1))[0].ID
	b.do(b.replace("R", workshop.Broken, "MEL"))
	WantEqual(t, "broken stone", b.takeBack(), undo.NoReversal)
	WantEqual(t, "earlier task", b.undo(first), undo.UsedSince)
}

func TestTypoKeepsTheSuppliersAnswer(t *testing.T) {
	s := newShop(t)
	ring := stock.Target{Item: s.BuyRings(Castings, "R", 1)[0]}
	s.answers("gold", inquiry.Reply{Source: "recycled"})
	done := Must(fix(s.Shop, ring, set("1.material=gold 14k")))
	WantEqual(t, "warned", warned(done, registry.LastingWarning) || warned(done, registry.DocumentsLapse), false)
	found := Must(s.Fresh().Records.Summaries(ring.Item))[ring.Item]
	WantEqual(t, "origin", found.Parts[0].Origins[0].Kind, custodyv1.OriginKind_ORIGIN_KIND_RECYCLED)
	WantEqual(t, "warnings", len(found.Concerns.Adverse()), 0)
}

func TestWithdrawnAnswerTakesItsCopies(t *testing.T) {
	suitetest.NeedLong(t)
	for _, byUndo := range []bool{true, false} {
		t.Run(fmt.Sprint("undo=", byUndo), func(t *testing.T) {
			s := newShop(t, ledgertest.ConfidentialOnVersion5)
			b := &bench{Shop: s.Shop, t: t}
			lot := b.enter("L", "form=piece count=5 mass=25g", calculatedGold("20g")+" count=5", diamond+"count=5 mass=25ct origin=CA")
			Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{lot.Item}, origin.Bought{Supplier: Castings}))
			s.answers("gold", inquiry.Reply{Source: "recycled"})
			action, answer := Must(s.Undo.Recent(1))[0].ID, Must(s.Book.FiledAnswers())[0].Event
			gaps := func() int { return len(Must(s.Fresh().Supplier.Gaps(""))) }
			Must(fix(s.Shop, lot, set("2.weight=4 ct")))
			Must(fix(s.Shop, lot, set("2.weight=3 ct")))
			b.Take(t, "L", 1)
			b.resize("L.1", workshop.Sizing{Less: mass("0.2g")})
			WantEqual(t, "undo of the sizing", b.takeBack(), "")
			WantEqual(t, "gaps and filings", [2]int{gaps(), len(Must(s.Book.FiledAnswers()))}, [2]int{0, 4})
			if byUndo {
				WantEqual(t, "undo", b.undo(action), "")
			} else {
				s.Do(s.Documents.PlanDocumentWithdrawal(t.Context(), lot, origin.DocumentWithdrawal{
					Attestation: answer, Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
				}))
			}
			WantEqual(t, "items with gaps", origin.CountItems(Must(s.Fresh().Supplier.GapsOf(Castings)).Gaps), 2)
			for _, f := range Must(s.Book.FiledAnswers()) {
				WantEqual(t, "withdrawn", f.Withdrawn, true)
			}
		})
	}
}

func TestLoweredKaratFollowsGoodsThatAreOut(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t, ledgertest.ConfidentialOnVersion5)
	ring := b.enter("R", "form=piece", shank)
	b.resize("R", workshop.Sizing{Mass: mass("3.8g")})
	holder := b.market.Trader("North Gems")
	want := func(when, fineness string) {
		t.Helper()
		var got string
		for _, f := range Must(holder.Fresh().Stock.Item(ring.Item)).Figures {
			got += f.Now
		}
		WantEqual(t, when, got, fineness)
	}
	b.keepsFineness("R", "5850")
	memo := b.Ship(shipping.MemoShipment, holder, shipping.LineRequest{Item: ring.Item})
	want("on offer", "5850")
	holder.AcceptAll(memo)
	want("accepted", "5850")

	done := Must(fix(b.Shop, b.item("R"), set("1.material=gold 14k")))
	WantEqual(t, "the holder is named", warned(done, registry.TellBuyer), true)
	b.Fresh()
	want("on the record", "")
	WantEqual(t, "mail left", Must(book.Bind[book.Queued](book.Unposted).Any(b.Fresh().Book)), false)

	b.AcceptAll(holder.Ship(shipping.ReturnShipment, b.Shop, shipping.LineRequest{Item: ring.Item}))
	memo = b.Ship(shipping.MemoShipment, holder, shipping.LineRequest{Item: ring.Item})
	want("offered again", "")
	holder.AcceptAll(memo)
	want("held again", "")
}
