package core_test

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestStockTotalCountsEachPiece(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	p := Must(s.PlanGoods("form=piece count=5", "silver 925 10g form=part count=5"))
	p.Change().Label.Price = money.Stored("677 USD each")
	s.Do(p, nil)
	if got := Must(s.Fresh().Stock.List(stock.Query{})).Totals.Prices; len(got) != 1 || got[0] != "3385 USD" {
		t.Errorf("five at 677 USD each come to %q", got)
	}
}

func TestEqualPiecesGoByCount(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s, buyer := m.Open(m.Dealer()), m.Open(m.Dealer())
	for line, left := range map[string]uint64{"silver 925 form=part count=5": 0, "silver 925 10g form=part count=5": 8_000_000} {
		chains := s.Do(s.PlanGoods("form=piece count=5", line))
		terms := client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE, Part: &custodyv1.Portion{Count: 2}}
		s.Do(s.Shipping.PlanOffer(ctx, chains, shipping.Sending{OfferTerms: terms}))
		buyer.Do(buyer.Receiving.PlanReceipt(ctx, chains, shipping.Receipt{Part: &custodyv1.Portion{Count: 1}}))
		if got := s.Matter(chains); got.Count != 4 || got.Micrograms != left {
			t.Errorf("%s: left with %v", line, got)
		}
		if note := Must(s.Lineage.TradesOf(chains.Item, book.AllTrades))[0].Note; !strings.Contains(note, "less arrived") {
			t.Errorf("%s: the sale has the note %q", line, note)
		}
	}
}

func TestBuyerSeesTreatmentsAndDowngrades(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s, buyer := m.Open(m.Dealer()), m.Open(m.Dealer())
	ruby := s.Do(s.PlanGoods(HeatedRuby))
	ring := s.SetInPiece(ruby, UnweighedGold)
	p := Must(s.Registry.PlanDowngrade(ctx, ruby, registry.Downgrade{
		Nature: custodyv1.Nature_NATURE_LAB_GROWN, Treatments: Must(typedgoods.Treatments("dyed")),
	}))
	WantWarnings(t, p, registry.LessValuable)
	s.Do(p, nil)
	s.Do(s.Shipping.PlanOffer(ctx, ring, MemoTo(buyer, 5)))
	notice := Must(buyer.Fresh().Stock.Inbox())[0]
	if !strings.Contains(notice.Text, "ruby dyed and heated") || !strings.Contains(notice.Description, "laboratory-grown ruby") {
		t.Errorf("the inbox has %s: %s", notice.Description, notice.Text)
	}
	if question := Must(buyer.Receiving.PlanReceipt(ctx, ring, shipping.Receipt{})).Question; !strings.Contains(question,
		"ruby dyed and heated") {
		t.Errorf("the buyer is asked %q", question)
	}
}

func TestAccreditationReviewAndRecall(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t, ledgertest.OnVersion5), t.Context()
	s, lab := m.Open(m.Dealer()), m.Open(m.Dealer())
	first, second := m.Open(m.Association(0)), m.Open(m.Association(1))
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	ruby := s.Do(s.PlanGoods(HeatedRuby))
	s.Do(s.Documents.PlanDocument(ctx, ruby, OriginDocument(report, "Another Lab", "MZ")))
	accreditation := oversight.Accreditation{
		Party: lab.Book.Party, Name: "Example Lab", Kinds: []custodyv1.DocumentKind{report}, Second: second.Book.Party,
	}
	first.Jointly(Must(first.Oversight.PlanAccreditation(ctx, accreditation)), lab, second)

	denial := origin.Review{Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED}
	if _, err := lab.Documents.PlanReview(ctx, ruby, denial); fault.CodeOf(err) != origin.NoSuchFiling {
		t.Errorf("a copy that the laboratory cannot read: %v", err)
	}
	s.Do(s.Shipping.PlanOffer(ctx, ruby, MemoTo(lab, 5)))
	p := Must(lab.Documents.PlanReview(ctx, ruby, denial))
	WantWarnings(t, p, business.PublicWord, origin.OtherIssuer)
	lab.Do(p, nil)
	second.Do(second.Oversight.PlanAccreditationEnd(ctx, oversight.AccreditationEnd{Party: lab.Book.Party, ForCause: true}))
	if _, err := lab.Documents.PlanReview(ctx, ruby, denial); !wire.RefusedFor(err, ledger.NotAccredited) {
		t.Errorf("after the revocation: %v", err)
	}

	recall := oversight.Recall{Item: ruby.Item, Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN, Second: second.Book.Party}
	event := first.Jointly(Must(first.Oversight.PlanRecall(ctx, recall)), second)
	first.Jointly(Must(first.Oversight.PlanDismissal(ctx, oversight.Dismissal{Event: event, Second: second.Book.Party})), second)
	history := Must(lab.Records.Fetch(ctx, ruby.Item, nil, 0)).History
	if _, lifted := history[len(history)-1].Event.Body.(*custodyv1.Dismiss); !lifted {
		t.Error("whoever is offered the stone does not see that the recall was lifted")
	}
}
