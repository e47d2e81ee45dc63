package features

import (
	"crypto/sha256"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestDocumentThatDiffersFromAnAnswerWarnsButStopsNoScript(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	ring := s.BuyRings(Castings, "R", 1)[0]
	s.RecordAnswer(s.Fresh().Supplier.PlanTypedAnswer(t.Context(), origin.TypedAnswer{
		Supplier: Castings, Material: "diamond", Reply: inquiry.Reply{Countries: "BW"}, File: Letter,
	}))
	for country, want := range map[string]int{"BW": 0, "RU": 1} {
		hash := sha256.Sum256([]byte(country))
		p := Must(s.Documents.PlanDocument(t.Context(), stock.Target{Item: ring}, origin.Document{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, SHA256: hash[:], Issuer: Castings,
			Claims: []string{"origin"}, Line: 2, Countries: country,
		}))
		if len(p.Warnings) != want || want > 0 && (p.Warnings[0].Code != origin.ContraryFinding || !p.Warnings[0].Routine) {
			t.Errorf("%s: %+v", country, p.Warnings)
		}
	}
}

func TestSupplierStaysPrivate(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	metal := s.Do(s.PlanGoods("gold 18k 4g"))
	private := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_TRANSFER_DOCUMENT, "Example Supplier", "CA")
	published := private
	published.Publish = true
	drawn := published
	drawn.Quantity, drawn.Drawn = Must(typedgoods.Portion("9g")), Must(typedgoods.Portion("4g"))
	for _, test := range []struct {
		origin.Document
		number, claims string
	}{{private, "", "origin stated"}, {published, "NO7A", "origin documented"}, {drawn, "NO7A", "origin documented"}} {
		p := Must(s.Documents.PlanDocument(ctx, metal, test.Document))
		body := p.Body().(*custodyv1.Attest)
		if body.Number != test.number || (body.Issuer == "") != (test.number == "") || p.Claims != test.claims {
			t.Errorf("planned %v", body)
		}
		s.Do(p, nil)
	}
	Must(s.Book.LastHiding(metal.Item, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER))
}

func TestContraryFindingsAreAnnounced(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	ruby := s.Do(s.PlanGoods(HeatedRuby))
	ring := s.SetInPiece(ruby, UnweighedGold)
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	WantWarnings(t, Must(s.Documents.PlanDocument(ctx, ruby, OriginDocument(report, "Example Lab", "Mozambique"))))
	p := Must(s.Documents.PlanDocument(ctx, ruby, OriginDocument(report, "Example Lab", "MM")))
	WantWarnings(t, p, origin.ContraryFinding)
	if body := p.Body().(*custodyv1.Attest); wire.ItemID(body.Item) != ring.Item || wire.ItemID(body.Part) != ruby.Item {
		t.Errorf("not filed on the piece: %v", body)
	}
	s.Do(p, nil)

	// The ruby's country says nothing of the gold.
	answer := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Castings", "CA")
	answer.Line = 1
	WantWarnings(t, Must(s.Documents.PlanDocument(ctx, ring, answer)))

	answer.Line = 0
	for goods, edit := range map[string]func(*origin.Document){
		"gold 18k 4g origin=recycled": func(*origin.Document) {},
		"gold 18k 4g refiner=Example": func(d *origin.Document) { d.Refiner = "Another" },
		"material=diamond nature=natural stage=polished mass=2ct count=2 origin=CA:1ct,RU:1ct": func(*origin.Document) {},
		"material=diamond nature=natural stage=polished mass=1ct": func(d *origin.Document) {
			d.Countries, d.OriginKind = "", custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
		},
	} {
		finding := answer
		edit(&finding)
		WantWarnings(t, Must(s.Documents.PlanDocument(ctx, s.Do(s.PlanGoods(goods)), finding)), origin.ContraryFinding)
	}
}

func FuzzDocumentNumber(f *testing.F) {
	f.Add("INV/2026/9001")
	f.Add("-")
	f.Fuzz(func(t *testing.T, text string) {
		if number := origin.DocumentNumber(text); origin.DocumentNumber(number) != number || (number == "") != (text == "") {
			t.Errorf("%q becomes %q", text, number)
		}
	})
}
