package features

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// happenings change goods between an action and its undo. The ledger refuses some of them.
var happenings = []func(s, buyer shop, l *stock.Item) (*planning.Plan, error){
	incident(custodyv1.IncidentKind_INCIDENT_KIND_STOLEN),
	incident(custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED),
	func(s, _ shop, l *stock.Item) (*planning.Plan, error) {
		d := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Castings, "RU")
		return s.Documents.PlanDocument(s.ctx, stock.Target{Item: l.ID}, d)
	},
	func(s, _ shop, l *stock.Item) (*planning.Plan, error) {
		return s.Retail.PlanSale(s.ctx, stock.Target{Item: l.ID}, Order)
	},
	func(s, _ shop, l *stock.Item) (*planning.Plan, error) {
		return s.Workshop.PlanTransform(s.ctx, workshop.Transformation{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{l.ID}, Add: []string{"gold 18k 4g"},
		})
	},
	func(s, buyer shop, l *stock.Item) (*planning.Plan, error) {
		terms := client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE}
		return s.Shipping.PlanOffer(s.ctx, stock.Target{Item: l.ID}, shipping.Sending{OfferTerms: terms})
	},
}

func incident(kind custodyv1.IncidentKind) func(s, _ shop, l *stock.Item) (*planning.Plan, error) {
	return func(s, _ shop, l *stock.Item) (*planning.Plan, error) {
		return s.Reports.PlanIncident(s.ctx, stock.Target{Item: l.ID}, kind)
	}
}

func (s shop) goods() []*stock.Item {
	lines := Must(s.Fresh().Stock.Items(book.In(book.Shelf, book.Busy)))
	slices.SortFunc(lines, func(a, b *stock.Item) int {
		return cmp.Compare(a.Raw().View.RegisteredIndex, b.Raw().View.RegisteredIndex)
	})
	return Must(lines, s.Stock.Describe(lines...))
}

func TestNoUndoLaunders(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			s := newShop(t)
			buyer := s.on(s.m.Trader("North Gems"))
			Must(0, s.Watchlists.SetRules(watchlist.Rules{Name: "us-russian-diamonds"}))
			var rows string
			for i := range 12 {
				rows += fmt.Sprintf("A-%d,Oval,1.%d,F,%s,,%s\n", i, 10+i, []string{"", "Canada", "", "Russia"}[i%4], Castings)
			}
			s.imports(rows)
			s.answers("diamond", inquiry.Reply{Countries: []string{"Russia", "Botswana"}[seed%2]})
			for _, n := range random.Perm(2 * len(happenings)) {
				goods := s.goods()
				if p, err := happenings[n/2](s, buyer, goods[random.IntN(len(goods))]); err == nil {
					_, _ = s.Commit(s.ctx, "", p)
				}
				for _, l := range Must(buyer.Fresh().Stock.Items(book.In(book.Offered))) {
					buyer.Do(buyer.Receiving.PlanReceipt(s.ctx, stock.Target{Item: l.ID}, shipping.Receipt{}))
				}
			}
			bought := buyer.goods()
			actions := Must(s.Undo.Recent(undo.RecentMax))
			undone := 0
			for _, n := range random.Perm(len(actions)) {
				before := s.goods()
				undone += s.reverse(actions[n].ID).Count(undo.Undone)
				for _, was := range before {
					s.checkNoBetter(was)
				}
			}
			for i, l := range buyer.goods() {
				WantEqual(t, "last entry on the buyer's goods", l.Entry, bought[i].Entry)
				WantEqual(t, "their summary", book.JSONText(l.RawSummary()), book.JSONText(bought[i].RawSummary()))
			}
			if undone == 0 || len(bought) == 0 {
				t.Errorf("the seed tests too little: %d lines undone, %d items bought", undone, len(bought))
			}
		})
	}
}

func (s shop) checkNoBetter(was *stock.Item) {
	now := Must(s.Stock.Item(was.ID))
	if now.State == stock.Gone {
		WantEqual(s.t, was.Label+": warnings of goods whose record ended", len(was.Concerns.Adverse()), 0)
		WantEqual(s.t, was.Label+": Russia in a record that ended", screens(was.RawSummary().Parts[0], "RU"), false)
		return
	}
	for _, c := range was.Concerns.Adverse() {
		withdrawn := c.Code == summary.OriginFound && now.Concerns.Has(summary.FindingWithdrawn)
		// A withdrawn answer neither differs nor flags, but leaves a screening open. Its countries are checked below.
		ofAnswer := now.Concerns.Has(summary.AnswerWithdrawn, summary.FindingWithdrawn, summary.DocumentWithdrawn) &&
			(c.Code == summary.DocumentsDiffer || records.IsFlag(c))
		if !now.Concerns.Has(c.Code) && !withdrawn && !ofAnswer {
			s.t.Errorf("%s has lost the concern %s", was.Label, c.Code)
		}
	}
	Must(0, s.Stock.Describe(now))
	for i, part := range was.RawSummary().Parts {
		after := now.RawSummary().Parts[i]
		for _, country := range []string{"RU", "BW", "CA"} {
			if screens(part, country) && !screens(after, country) {
				s.t.Errorf("%s hides %s", was.Label, country)
			}
		}
		for j, o := range part.Origins {
			if after.Origins[j].Level > o.Level {
				s.t.Errorf("%s has more evidence", was.Label)
			}
		}
	}
}

func screens(part summary.Part, country string) bool {
	names := func(s rules.Source) bool { return strings.Contains(s.Countries, country) }
	return slices.ContainsFunc(part.Origins, func(o summary.Origin) bool {
		return names(o.Source) || slices.ContainsFunc(o.Alternatives, names) || slices.Contains(o.Earlier.Countries, country)
	})
}
