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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// importsMisread leaves the book as an earlier release did: each necklace has a diamond from India, and only for
// the stock number "given" does a column say so.
func (s store) importsMisread(rows ...string) {
	list := "SKU,Qty,Name,Stone Origin\n"
	for _, row := range rows {
		list += row + `,"14K gold diamond necklace, 18 in",India` + "\n"
	}
	s.imports(list)
	for _, row := range rows {
		if number, _, _ := strings.Cut(row, ","); number != "given" {
			item := s.item(number).ID
			Must(0, s.Book.Update(func(t *book.Tx) error {
				t.SetPrivate(item, book.Private{Details: `{"Stone Origin":""}`})
				t.SetSetting("misread items", "")
				return nil
			}))
		}
	}
}

// settles returns how many warnings of each code the step had.
func (s store) settles(request registry.Misread) map[fault.Code]int {
	defer s.Fresh()
	plan := func() (*planning.Batch, error) { return s.Proposals.PlanMisread(s.t.Context(), request) }
	counts := map[fault.Code]int{}
	for _, w := range Must(s.Outbox.Execute(s.t.Context(), outbox.Operation{Plan: plan, Decide: outbox.AcceptAll})).Warnings {
		counts[w.Code]++
	}
	return counts
}

// keepsOrigin has the book say that a misread origin is unknown, as earlier releases did.
func (s store) keepsOrigin(number string) {
	item := s.item(number).ID
	c := book.Correction{Change: Must(s.Unrecorded.Misreadings())[item][0].Change, Size: s.Synced()}
	(&bench{s.Shop, s.t, s.m}).runBatch(planning.OfNotes("Keep it?", "Kept it.", c.Note(item)), nil)
}

func wantIndiaInDoubt(t *testing.T, c *certificate.Certificate) {
	t.Helper()
	WantText(t, c.Origin, "India", "disputed")
	WantText(t, strings.Join(c.Warnings, " "), "India")
}

func (s store) isWarnedOfMisreading() bool {
	return slices.ContainsFunc(Must(s.Fresh().Warnings(s.t.Context())), func(w business.Warning) bool { return w.Code == unrecorded.OriginsMisread })
}

func (s store) recordedOrigin(number string) string {
	return typedgoods.ValuesOf(s.item(number).Raw().Goods)["2.origin"]
}

func TestMisreadOriginsAreCorrectedInOneStep(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	s.importsMisread("C-1,3", "N-1,1", "sent,1", "true,1", "given,1")
	sold := s.order(1, 1)
	buyer := s.m.Trader("North Gems")
	sent := s.item("sent").ID
	buyer.AcceptAll(s.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: sent}))

	WantEqual(t, "warned", s.isWarnedOfMisreading(), true)
	WantEqual(t, "concern", s.item("N-1").Concerns.Has(summary.OriginMisread), true)
	wantIndiaInDoubt(t, s.certificate(s.item("N-1").ID))

	s.settles(registry.Misread{Items: []ledger.ItemID{s.item("true").ID}, Right: true})
	got := s.settles(registry.Misread{})
	WantEqual(t, "amended or proposed, customers", [2]int{got[registry.OriginAmended], got[registry.TellBuyer]}, [2]int{4, 1})
	buyer.Fresh()
	adoption := func() (*planning.Batch, error) {
		return buyer.Proposals.PlanAdopt(ctx, Must(buyer.Proposals.Waiting())[0].ID)
	}
	Must(buyer.Outbox.Execute(ctx, outbox.Operation{Plan: adoption, Decide: outbox.AcceptAll}))
	WantEqual(t, "the buyer's record", valuesOf(buyer, stock.Target{Item: sent})["2.origin"], "")
	WantEqual(t, "India is listed by the rules", got[registry.OriginStays], 0)
	for number, want := range map[string]string{"C-1": "", "N-1": "", "true": "India", "given": "India"} {
		WantEqual(t, number, s.recordedOrigin(number), want)
		WantEqual(t, "concerns of "+number, len(s.item(number).Concerns.Filter(summary.Concern.Corrects)), 0)
	}
	WantEqual(t, "warned", s.isWarnedOfMisreading(), false)
	_, err := s.Proposals.PlanMisread(ctx, registry.Misread{})
	WantEqual(t, "again", fault.CodeOf(err), registry.NothingToFix)

	c := s.certificate(sold)
	WantText(t, c.Origin, "the diamond (the record also names India) and the gold is not known")
	WantEqual(t, "record of the sold one", valuesOf(s.Shop, stock.Target{Item: sold})["2.origin"], "")

	other := s.m.OtherComputer(s.Shop)
	s.m.SyncBooks(s.Shop, other)
	WantEqual(t, "corrections on the other computer", len(Must(other.Book.Corrections())), 1)
	WantEqual(t, "misread on the other computer", len(Must(other.Fresh().Unrecorded.Misreadings())), 0)
}

func TestPapersGiveACorrectionThatTheBookKeeps(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	s.importsMisread("C-1,2")
	gaps := func() string { return book.JSONText(Must(s.Supplier.Gaps(""))) }
	WantEqual(t, "asked before", strings.Contains(gaps(), `"material":"diamond"`), false)
	s.keepsOrigin("C-1")
	WantEqual(t, "asked after", strings.Contains(gaps(), `"material":"diamond"`), true)

	sold := s.order(1, 1)
	item := s.item("C-1")
	WantEqual(t, "record", s.recordedOrigin("C-1"), "India")
	WantEqual(t, "concern of the lot's rest", item.Concerns.Has(summary.CorrectedInBook), true)
	WantEqual(t, "notices", len(Must(s.Stock.Inbox())), 0) // this buyer got the correction
	wantIndiaInDoubt(t, s.certificate(sold))

	product := Must(s.Papers.OriginList(ctx, papers.OriginListRequest{LinkTerms: s.terms()})).Products[0]
	WantText(t, product.Origin, "India", "disputed")
	WantText(t, product.Text, "recorded: India")
	WantEqual(t, "warnings of the product", len(product.Warnings), 1)

	labels, _, err := s.Papers.Labels(ctx, papers.LabelsRequest{Items: []ledger.ItemID{item.ID}, LinkTerms: s.terms()})
	WantEqual(t, "link of the label", Must(labels, err)[0].Link, "")
	_, err = s.Papers.ShareLink(ctx, item.ID, s.terms())
	WantEqual(t, "a link", fault.CodeOf(err), papers.LinkOverstates)

	d := Must(s.Papers.Declare(ctx, papers.DeclareRequest{}))
	WantText(t, d.Items[0].Own.Name, "recorded: India")
	WantEqual(t, "advice", d.Advice[0].Code, papers.RecordCorrected)
}

func (s store) inboxSection(item ledger.ItemID) stock.Kind {
	for _, n := range Must(s.Fresh().Stock.Inbox()) {
		if n.ID == item {
			return n.Kind
		}
	}
	return ""
}

func TestMisreadGoodsOnOfferWait(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	s.importsMisread("N-1,1", "N-2,1", "N-3,1")
	buyer := s.m.Trader("North Gems")
	withdrawn, accepted := s.item("N-1").ID, s.item("N-2").ID
	s.Do(s.Shipping.PlanOffer(ctx, stock.Target{Item: withdrawn}, MemoTo(buyer, 30)))
	shipment := s.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: accepted})

	d := Must(s.Fresh().Papers.Declare(ctx, papers.DeclareRequest{Items: []ledger.ItemID{s.item("N-3").ID}}))
	WantEqual(t, "advice", d.Advice[0].Code, papers.RecordMisread)
	got := s.settles(registry.Misread{})
	WantEqual(t, "amended, waiting, to tell",
		[3]int{got[registry.OriginAmended], got[registry.OriginWaits], got[registry.TellBuyer]}, [3]int{1, 2, 2})
	_, err := s.Proposals.PlanMisread(ctx, registry.Misread{Items: []ledger.ItemID{withdrawn}})
	WantEqual(t, "by itself", fault.CodeOf(err), registry.OriginWaits)
	WantEqual(t, "kept", len(Must(s.Book.Corrections())), 0)

	s.Do(s.Shipping.PlanWithdrawal(ctx, stock.Target{Item: withdrawn}))
	buyer.AcceptAll(shipment)
	got = s.settles(registry.Misread{})
	WantEqual(t, "amended or proposed", got[registry.OriginAmended], 2)
	WantEqual(t, "proposals", len(Must(buyer.Fresh().Proposals.Waiting())), 1)
	WantEqual(t, "warned while the buyer decides", s.isWarnedOfMisreading(), false)
	WantEqual(t, "record", s.recordedOrigin("N-1"), "")
	WantEqual(t, "section of the sold one", s.inboxSection(accepted), stock.ToCall)
	Must(0, s.Stock.MarkHandled(accepted))
	WantEqual(t, "section once told", s.inboxSection(accepted), "")
}

func TestMemberWhoBuysCorrectedGoodsIsListed(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	s.importsMisread("N-1,1")
	s.keepsOrigin("N-1")
	buyer, item := s.m.Trader("North Gems"), s.item("N-1").ID
	WantEqual(t, "section in stock", s.inboxSection(item), "")
	isWarning := func(w business.Warning) bool { return w.Concern != nil && w.Concern.Corrects() }
	offer := Must(s.Shipping.PlanOffer(ctx, stock.Target{Item: item}, MemoTo(buyer, 30)))
	WantEqual(t, "warned of an offer", slices.ContainsFunc(offer.Warnings, isWarning), true)
	p := Must(s.Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: []shipping.LineRequest{{Item: item}},
	}))
	WantEqual(t, "warned of a shipment", slices.ContainsFunc(Must(Planned(p)()).Warnings, isWarning), true)
	shipment := s.CarryOut(p, nil).Shipment
	WantEqual(t, "section on offer", s.inboxSection(item), stock.Contested)
	buyer.AcceptAll(shipment)
	WantEqual(t, "section when sold", s.inboxSection(item), stock.ToCall)
}

func TestDeclarationDisownsAnOrigin(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	s.importsMisread("N-1,1", "given,1")
	for _, to := range []declaration.Destination{"", declaration.US} {
		made := Must(s.Fresh().Papers.Declare(ctx, papers.DeclareRequest{For: to, Sign: true}))
		var archive, page bytes.Buffer
		Must(0, made.Write(&archive, declaration.ArchiveFile))
		d := Must(transfer.ReadDeclaration(book.File{Name: declaration.ArchiveFile, Data: archive.Bytes()}))
		isOwn := func(c *declaration.Cause) bool {
			return c.Code == string(summary.OriginMisread) && slices.Equal(c.Items, []string{"N-1"})
		}
		WantEqual(t, "at the top", slices.ContainsFunc(d.Adverse(), isOwn), true)
		WantEqual(t, "on the statement", slices.ContainsFunc(d.Statements[0].Warnings.Adverse(), isOwn), true)
		WantEqual(t, "among the facts", strings.Contains(book.JSONText(d.Concerns), string(summary.OriginMisread)), false)
		total := d.Totals[slices.IndexFunc(d.Totals, func(t *declaration.Total) bool { return slices.Contains(t.Countries, "IN") })]
		WantEqual(t, "lines, corrected", [2]int{total.Lines, total.Corrected}, [2]int{2, 1})
		Must(0, d.WriteDocument(&page))
		for _, item := range d.Items {
			m := item.Materials[len(item.Materials)-1]
			result := screen.Result{Verdict: screen.Clear}
			item.ApplyCorrections(&result)
			isGiven := item.Label == "given"
			WantEqual(t, "clear, plain cell", [2]bool{result.Verdict == screen.Clear, m.OriginText() == m.Text}, [2]bool{isGiven, isGiven})
			WantText(t, page.String(), telling.Capital(m.OriginText()))
		}

		market := NewMarket(t)
		market.Dealer() // the first dealers of all markets have the same id
		market.Dealer()
		buyer := market.Trader("North Gems")
		p := Must(buyer.Received.Plan(ctx, d, origin.Bought{Supplier: "Example Gems", Invoice: "4411"}))
		Must(0, buyer.Received.Decide(ctx, p, transfer.Decision{KeepLabels: new(true)}))
		Must(0, buyer.Received.Commit(ctx, p, true))
		for number, want := range map[string]string{"N-1": " [IN]", "given": "IN []"} {
			item := Must(buyer.Fresh().Stock.ResolveItem(ctx, number))
			o := Must(buyer.Client.Summaries(ctx, item))[item].Body.Parts[1].Origins[0]
			WantEqual(t, "imported and earlier origin of "+number, fmt.Sprint(o.Countries, " ", o.Earlier.Countries), want)
		}
	}
}

func TestMisreadRussiaStaysInTheHistory(t *testing.T) {
	s, ctx := newStore(t), t.Context()
	s.imports("SKU,Qty,Name,Stone Origin\nR-1,1,14K gold ring with non-Russian diamond,Russia\n")
	item := s.item("R-1").ID
	Must(0, s.Book.Update(func(t *book.Tx) error {
		t.SetPrivate(item, book.Private{Details: `{"Stone Origin":""}`})
		t.SetSetting("misread items", "")
		return nil
	}))
	got := s.settles(registry.Misread{Items: []ledger.ItemID{item}})
	WantEqual(t, "amended, stays", [2]int{got[registry.OriginAmended], got[registry.OriginStays]}, [2]int{1, 1})
	advice := Must(s.Papers.Declare(ctx, papers.DeclareRequest{For: declaration.US})).Advice
	a := advice[slices.IndexFunc(advice, func(a papers.Advice) bool { return a.Code == papers.StatementContradicted })]
	WantEqual(t, "remedy", a.Remedy(), papers.EarlierCountry)
}
