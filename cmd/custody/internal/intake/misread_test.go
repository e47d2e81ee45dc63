package intake_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/businesstest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary"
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
				t.SetSetting(book.MisreadItems, "")
				return nil
			}))
		}
	}
}

// settles returns how many warnings of each code the step had.
func (s store) settles(request registry.Misread) map[fault.Code]int {
	defer s.Fresh()
	plan := func() (*dealer.Batch, error) { return s.Registry.PlanMisread(s.t.Context(), request) }
	counts := map[fault.Code]int{}
	for _, w := range Must(s.Execute(s.t.Context(), dealer.Operation{Plan: plan, Decide: dealer.AcceptAll})).Warnings {
		counts[w.Code]++
	}
	return counts
}

func (s store) isWarnedOfMisreading() bool {
	return slices.ContainsFunc(Must(s.Fresh().Warnings(s.t.Context())), func(w dealer.Warning) bool { return w.Code == dealer.OriginsMisread })
}

func (s store) recordedOrigin(number string) string {
	return stocklist.ValuesOf(s.item(number).Goods)["2.origin"]
}

func TestMisreadOriginsAreCorrectedInOneStep(t *testing.T) {
	s, ctx := newStore(t, ledgertest.OnVersion4), t.Context()
	s.importsMisread("C-1,3", "N-1,1", "sent,1", "true,1", "given,1")
	sold := s.order(1, 1)
	buyer := s.m.Trader("North Gems")
	buyer.AcceptAll(s.Ship(shipping.SaleShipment, buyer, shipping.LineRequest{Item: s.item("sent").ID}))

	WantEqual(t, "warned", s.isWarnedOfMisreading(), true)
	WantEqual(t, "concern", s.item("N-1").Concerns.Has(summary.OriginMisread), true)
	WantEqual(t, "India on the certificate", strings.Contains(s.certificate(s.item("N-1").ID).Origin, "India"), false)

	s.settles(registry.Misread{Items: []ledger.ItemID{s.item("true").ID}, Right: true})
	got := s.settles(registry.Misread{})
	WantEqual(t, "amended, kept, buyers", [3]int{got[registry.OriginAmended], got[registry.KeptInBook], got[registry.TellBuyer]}, [3]int{2, 2, 2})
	for number, want := range map[string]string{"C-1": "", "N-1": "", "true": "India", "given": "India"} {
		WantEqual(t, number, s.recordedOrigin(number), want)
		WantEqual(t, "concerns of "+number, len(s.item(number).Concerns.Filter(summary.Concern.Corrects)), 0)
	}
	WantEqual(t, "warned", s.isWarnedOfMisreading(), false)
	_, err := s.Registry.PlanMisread(ctx, registry.Misread{})
	WantEqual(t, "again", fault.CodeOf(err), registry.NothingToFix)

	c := s.certificate(sold)
	WantEqual(t, "India on the certificate", strings.Contains(c.Origin, "India"), false)
	WantText(t, strings.Join(c.Warnings, " "), "recorded: India", "QR")
	isToCall := func(n dealer.Notice) bool { return n.ID == sold && n.Kind == dealer.ToCall }
	WantEqual(t, "customer to call", slices.ContainsFunc(Must(s.Inbox()), isToCall), true)

	other := s.m.OtherComputer(s.Shop)
	s.m.SyncBooks(s.Shop, other)
	WantEqual(t, "corrections on the other computer", len(Must(other.Book.Corrections())), 3)
	WantEqual(t, "misread on the other computer", len(Must(other.Fresh().Misreadings())), 0)
}

func TestPapersGiveACorrectionThatTheBookKeeps(t *testing.T) {
	s, ctx := newStore(t, ledgertest.OnVersion3), t.Context() // which has no amendments
	s.importsMisread("C-1,2")
	gaps := func() string { return book.JSONText(Must(s.Supplier.Gaps(""))) }
	WantEqual(t, "asked before", strings.Contains(gaps(), `"material":"diamond"`), false)
	WantEqual(t, "kept", s.settles(registry.Misread{})[registry.KeptInBook], 1)
	WantEqual(t, "asked after", strings.Contains(gaps(), `"material":"diamond"`), true)

	sold := s.order(1, 1)
	item := s.item("C-1")
	WantEqual(t, "record", s.recordedOrigin("C-1"), "India")
	WantEqual(t, "concern of the lot's rest", item.Concerns.Has(summary.CorrectedInBook), true)
	WantEqual(t, "notices", len(Must(s.Inbox())), 0) // this buyer got the correction
	WantEqual(t, "India on the certificate", strings.Contains(s.certificate(sold).Origin, "India"), false)

	product := Must(s.Papers.OriginList(ctx, papers.OriginListRequest{LinkTerms: s.terms()})).Products[0]
	WantEqual(t, "India in the web shop", strings.Contains(product.Origin, "India"), false)
	WantText(t, product.Text, "recorded: India")

	labels, _, err := s.Papers.Labels(ctx, papers.LabelsRequest{Items: []ledger.ItemID{item.ID}, LinkTerms: s.terms()})
	WantEqual(t, "link of the label", Must(labels, err)[0].Link, "")
	link := Must(s.Papers.ShareLink(ctx, item.ID, s.terms()))
	WantEqual(t, "concern beside the link", link.Concerns[0].Code, summary.CorrectedInBook)

	d := Must(s.Papers.Declare(ctx, papers.DeclareRequest{}))
	WantText(t, d.Items[0].Own.Name, "recorded: India")
	WantEqual(t, "advice", d.Advice[0].Code, papers.RecordCorrected)
}
