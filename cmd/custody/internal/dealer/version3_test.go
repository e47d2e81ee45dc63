package dealer

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	unweighedGold = "gold 18k"
	heatedRuby    = "material=gem species=ruby nature=natural stage=polished mass=1ct origin=MZ treatments=H@2020"
)

func (s *Service) planGoods(is string, bill ...string) (*Plan, error) {
	return s.PlanRegistration(context.Background(), must(ParseRegistration(stocklist.Fields{"is": is, "acquired": "produced"}, bill...)))
}

func (s *Service) matter(t Target) *custodyv1.MatterView {
	return must(s.fresh().Item(t.Item)).View.Matter
}

func (s *Service) setInPiece(stone Target, add string) Target {
	ctx := context.Background()
	p := must(s.PlanTransform(ctx, Transformation{Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{stone.Item}, Add: []string{add}}))
	return Target{Item: must(s.commit(ctx, "", p))[0].Made()[0]}
}

// jointly drafts a plan, and has the others countersign and record it.
func (s *Service) jointly(p *Plan, others ...*Service) (recorded ledger.EventID) {
	ctx := context.Background()
	draft := must(s.Execute(ctx, Operation{Plan: Planned(p), Decide: AcceptAll, Cosign: &Cosigning{ByFile: true}})).Draft
	for _, other := range others {
		received := must(other.ReadDraft(must(EncodeDraft(draft))))
		if last := must(other.Countersign(received)); last != nil {
			recorded = must(other.commit(ctx, "", last))[0].Receipt.Event
		}
		draft = received.Draft
	}
	return recorded
}

func originDocument(kind custodyv1.DocumentKind, issuer, countries string) Document {
	return Document{Kind: kind, SHA256: make([]byte, 32), Claims: []string{"origin"}, Issuer: issuer, Number: "no. 7/a", Countries: countries}
}

func wantWarnings(t *testing.T, p *Plan, want ...fault.Code) {
	t.Helper()
	if got := WarningCodes(p); !slices.Equal(got, want) {
		t.Errorf("%s: warnings %q, want %q", p.Title, got, want)
	}
}

func TestUnknownValuesAreFilledInOnce(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s := m.open(m.Dealer())
	ring := s.do(s.planGoods("form=piece", "gold refiner=Example", "material=diamond nature=unknown stage=polished count=unknown"))
	if got := s.matter(ring); got.Micrograms != 0 || got.Bill[0].Origin[0].Refiner != "Example" {
		t.Errorf("registered as %v", got)
	}
	s.do(s.PlanDetails(ctx, ring, Details{Lines: []string{"2 mass=1ct count=4 nature=natural", "1 gold 14k 3g"}}))
	if got := s.matter(ring); got.Micrograms != 3_200_000 || got.Bill[1].Count != 4 {
		t.Errorf("filled in as %v", got)
	}
	_, err := s.commit(ctx, "", must(s.PlanDetails(ctx, ring, Details{Lines: []string{"1 mass=2g"}})))
	if !wire.RefusedFor(err, ledger.AlreadyKnown) {
		t.Errorf("a second weight: %v", err)
	}
}

func TestPriceOfEachIsMultiplied(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s := m.open(m.Dealer())
	chains := s.do(s.planGoods("form=piece count=5", "silver 925 10g form=part count=5"))
	price := must(money.Parse("677USD each"))
	for count, want := range map[uint32]string{0: "3385 USD", 1: "677 USD", 2: "1354 USD"} {
		if got := must(s.PlanSale(ctx, chains, Sale{Price: price, Count: count})).change.Trade.Price.String(); got != want {
			t.Errorf("%d at %s: sold for %s, want %s", count, price, got, want)
		}
	}
	for _, text := range []string{" each", "5 USD each each", "5 USD/ct each"} {
		if got, err := money.Parse(text); err == nil {
			t.Errorf("money.Parse(%q) = %q, want an error", text, got)
		}
	}
}

func TestStockTotalCountsEachPiece(t *testing.T) {
	t.Parallel()
	m := newMarket(t, ledgertest.OnVersion3)
	s := m.open(m.Dealer())
	p := must(s.planGoods("form=piece count=5", "silver 925 10g form=part count=5"))
	p.change.Label.Price = money.Stored("677 USD each")
	s.do(p, nil)
	if got := must(s.fresh().Stock(Query{})).Totals.Prices; len(got) != 1 || got[0] != "3385 USD" {
		t.Errorf("five at 677 USD each come to %q", got)
	}
}

func TestEqualPiecesGoByCount(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s, buyer := m.open(m.Dealer()), m.open(m.Dealer())
	for line, left := range map[string]uint64{"silver 925 form=part count=5": 0, "silver 925 10g form=part count=5": 8_000_000} {
		chains := s.do(s.planGoods("form=piece count=5", line))
		terms := client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE, Part: &custodyv1.Portion{Count: 2}}
		s.do(s.PlanOffer(ctx, chains, Sending{OfferTerms: terms}))
		buyer.do(buyer.PlanReceipt(ctx, chains, Receipt{Part: &custodyv1.Portion{Count: 1}}))
		if got := s.matter(chains); got.Count != 4 || got.Micrograms != left {
			t.Errorf("%s: left with %v", line, got)
		}
		if note := must(s.TradesOf(chains.Item, book.AllTrades))[0].Note; !strings.Contains(note, "less arrived") {
			t.Errorf("%s: the sale has the note %q", line, note)
		}
	}
}

func TestBuyerSeesTreatmentsAndDowngrades(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s, buyer := m.open(m.Dealer()), m.open(m.Dealer())
	ruby := s.do(s.planGoods(heatedRuby))
	ring := s.setInPiece(ruby, unweighedGold)
	p := must(s.PlanDowngrade(ctx, ruby, Downgrade{Nature: custodyv1.Nature_NATURE_LAB_GROWN, Treatments: must(stocklist.TypedTreatments("dyed"))}))
	wantWarnings(t, p, LessValuable)
	s.do(p, nil)
	s.do(s.PlanOffer(ctx, ring, memoTo(buyer, 5)))
	notice := must(buyer.fresh().Inbox())[0]
	if !strings.Contains(notice.Text, "ruby dyed and heated") || !strings.Contains(notice.Stone, "laboratory-grown ruby") {
		t.Errorf("the inbox has %s: %s", notice.Stone, notice.Text)
	}
	if question := must(buyer.PlanReceipt(ctx, ring, Receipt{})).Question; !strings.Contains(question, "ruby dyed and heated") {
		t.Errorf("the buyer is asked %q", question)
	}
}

func TestSupplierStaysPrivate(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s := m.open(m.Dealer())
	metal := s.do(s.planGoods("gold 18k 4g"))
	private := originDocument(custodyv1.DocumentKind_DOCUMENT_KIND_TRANSFER_DOCUMENT, "Example Supplier", "CA")
	published, drawn := private, private
	published.Publish = true
	drawn.Quantity, drawn.Drawn = must(stocklist.Portion("9g")), must(stocklist.Portion("4g"))
	for _, test := range []struct {
		Document
		number, claims string
	}{{private, "", "origin stated"}, {published, "NO7A", "origin documented"}, {drawn, "NO7A", "origin documented"}} {
		p := must(s.PlanDocument(ctx, metal, test.Document))
		body := p.body.(*custodyv1.Attest)
		if body.Number != test.number || (body.Issuer == "") != (test.number == "") || p.Claims != test.claims {
			t.Errorf("planned %v", body)
		}
		s.do(p, nil)
	}
	must(s.Book.LastHiding(metal.Item, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER))
}

func TestContraryFindingsAreAnnounced(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s := m.open(m.Dealer())
	ruby := s.do(s.planGoods(heatedRuby))
	ring := s.setInPiece(ruby, unweighedGold)
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	wantWarnings(t, must(s.PlanDocument(ctx, ruby, originDocument(report, "Example Lab", "Mozambique"))))
	p := must(s.PlanDocument(ctx, ruby, originDocument(report, "Example Lab", "MM")))
	wantWarnings(t, p, ContraryFinding)
	if body := p.body.(*custodyv1.Attest); wire.ItemID(body.Item) != ring.Item || wire.ItemID(body.Part) != ruby.Item {
		t.Errorf("not filed on the piece: %v", body)
	}
	s.do(p, nil)

	// The ruby's country says nothing of the gold.
	answer := originDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Castings", "CA")
	answer.Line = 1
	wantWarnings(t, must(s.PlanDocument(ctx, ring, answer)))

	answer.Line = 0
	for goods, edit := range map[string]func(*Document){
		"gold 18k 4g origin=recycled": func(*Document) {},
		"gold 18k 4g refiner=Example": func(d *Document) { d.Refiner = "Another" },
		"material=diamond nature=natural stage=polished mass=2ct count=2 origin=CA:1ct,RU:1ct": func(*Document) {},
		"material=diamond nature=natural stage=polished mass=1ct": func(d *Document) {
			d.Countries, d.OriginKind = "", custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
		},
	} {
		finding := answer
		edit(&finding)
		wantWarnings(t, must(s.PlanDocument(ctx, s.do(s.planGoods(goods)), finding)), ContraryFinding)
	}
}

func TestAccreditationReviewAndRecall(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s, lab := m.open(m.Dealer()), m.open(m.Dealer())
	first, second := m.open(m.Association(0)), m.open(m.Association(1))
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	ruby := s.do(s.planGoods(heatedRuby))
	s.do(s.PlanDocument(ctx, ruby, originDocument(report, "Another Lab", "MZ")))
	accreditation := Accreditation{Party: lab.Book.Party, Name: "Example Lab", Kinds: []custodyv1.DocumentKind{report}, Second: second.Book.Party}
	first.jointly(must(first.PlanAccreditation(ctx, accreditation)), lab, second)

	denial := Review{Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED}
	if _, err := lab.PlanReview(ctx, ruby, denial); fault.CodeOf(err) != NoSuchFiling {
		t.Errorf("a copy that the laboratory cannot read: %v", err)
	}
	s.do(s.PlanOffer(ctx, ruby, memoTo(lab, 5)))
	p := must(lab.PlanReview(ctx, ruby, denial))
	wantWarnings(t, p, PublicWord, OtherIssuer)
	lab.do(p, nil)
	second.do(second.PlanAccreditationEnd(ctx, AccreditationEnd{Party: lab.Book.Party, ForCause: true}))
	if _, err := lab.PlanReview(ctx, ruby, denial); !wire.RefusedFor(err, ledger.NotAccredited) {
		t.Errorf("after the revocation: %v", err)
	}

	recall := Recall{Item: ruby.Item, Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN, Second: second.Book.Party}
	event := first.jointly(must(first.PlanRecall(ctx, recall)), second)
	first.jointly(must(first.PlanDismissal(ctx, Dismissal{Event: event, Second: second.Book.Party})), second)
	history := must(lab.fetch(ctx, ruby.Item, nil, 0)).history
	if _, lifted := history[len(history)-1].Event.Body.(*custodyv1.Dismiss); !lifted {
		t.Error("whoever is offered the stone does not see that the recall was lifted")
	}
}

func TestRepairIsNeitherStockNorSale(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s := m.open(m.Dealer())
	stone := s.do(s.PlanRegistration(ctx, Registration{Goods: apitest.Stone(), Label: Label{Stock: "D-1", Price: money.Stored("4900 EUR")}}))
	s.do(s.PlanSale(ctx, stone, Sale{Customer: "A Customer"}))
	wantWarnings(t, must(s.PlanTakeBack(ctx, stone, TakingIn{})), BecomesStock)
	s.do(s.PlanRepair(ctx, stone, Repair{}))
	if stock := must(s.fresh().Stock(Query{})); stock.Totals.Count != 0 {
		t.Errorf("the stock has %+v", stock.Totals)
	}
	found := must(s.Stock(Query{Text: "D-1", Past: true}))
	if found.Lines[0].State != InRepair || found.Totals.Micrograms != 0 || len(found.Totals.Prices) > 0 {
		t.Errorf("found %s with the totals %+v", found.Lines[0].State, found.Totals)
	}
	if obstacle := must(s.PlanSale(ctx, stone, Sale{})).Obstacle; fault.CodeOf(obstacle) != ItemInRepair {
		t.Errorf("a second sale: %v", obstacle)
	}
	s.do(s.PlanRepair(ctx, stone, Repair{HandBack: true}))
	trades := must(s.fresh().TradesOf(stone.Item, book.AllTrades))
	if state := must(s.Item(stone.Item)).State; state != Gone || len(trades) != 1 || !trades[0].TakenBack.IsZero() {
		t.Errorf("afterwards it is %s, with the trades %+v", state, trades)
	}
}

func TestOlderRulesAreNamedBeforeSigning(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	ruby := s.do(s.planGoods(heatedRuby))
	check := func(p *Plan, err error) {
		t.Helper()
		if fault.CodeOf(err) != account.OldRules {
			t.Errorf("got %v, want the vote that is needed", err)
		}
	}
	check(s.planGoods("form=piece", unweighedGold))
	check(s.planGoods("gold 18k 4g refiner=Example"))
	check(s.PlanDetails(ctx, ruby, Details{Complete: true}))
	check(s.PlanDowngrade(ctx, ruby, Downgrade{Nature: custodyv1.Nature_NATURE_LAB_GROWN}))
	check(s.PlanRepair(ctx, ruby, Repair{}))
	check(s.PlanReview(ctx, ruby, Review{}))
	check(s.PlanDocument(ctx, ruby, originDocument(custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, "Example Lab", "MM")))
	check(s.PlanDocument(ctx, ruby, originDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Supplier", "MZ")))
	check(s.PlanRecall(ctx, Recall{Item: ruby.Item, Ground: custodyv1.RecallGround_RECALL_GROUND_THEFT}))
}

func FuzzDocumentNumber(f *testing.F) {
	f.Add("INV/2026/9001")
	f.Add("-")
	f.Fuzz(func(t *testing.T, text string) {
		if number := DocumentNumber(text); DocumentNumber(number) != number || (number == "") != (text == "") {
			t.Errorf("%q becomes %q", text, number)
		}
	})
}
