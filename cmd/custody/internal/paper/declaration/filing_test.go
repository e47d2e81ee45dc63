package declaration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// invoice declares made-up goods from an unnamed supplier as lines 1, 2 and so on.
func (w *issuer) invoice(to Destination, edit func(*signed.Summary), goods ...*custodyv1.ItemRegister) *Proof {
	own := Declarant{Heading: Heading{Party: w.shop.ID.String(), For: to}, Items: map[string]OwnItem{}, Bought: map[string]map[int][]Purchase{}}
	var ids []ledger.ItemID
	for n, g := range goods {
		id := w.Make(w.shop, g)[0]
		ids = append(ids, id)
		said := OwnItem{Stock: fmt.Sprint("S", n+1)}
		if to != "" {
			said.Line = n + 1
		}
		own.Items[id.String()] = said
		own.Bought[id.String()] = map[int][]Purchase{0: {{Supplier: StandIn(1)}}}
	}
	return must(New(own, []*Batch{must(ExtractSummaries(w.editedSummaries(edit, ids...)))}))
}

func unedited(*signed.Summary) {}

func linesOf(rows []*lineRow[Cause]) (lines []string) {
	for _, row := range rows {
		lines = append(lines, row.Lines())
	}
	return lines
}

func TestSheetNamesTheDiamondsThatItLeavesOut(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	for to, want := range map[Destination][]string{US: {"1 not 3, 5", "5 not 1, 3"}, EU: {"1 not 3, 5"}, UK: {"1 not 3, 5"}} {
		p := w.invoice(to, unedited, pt.Diamond(natural, pt.Mined(pt.Carat, "BW")), pt.Emerald(pt.Mined(pt.Carat, "RU")),
			pt.Diamond(natural, pt.Mined(pt.Carat*499/1000, "RU")), pt.Piece(pt.GoldLine(pt.Gram)), pt.Piece(pt.MinedLine(pt.Carat, "CA")))
		var got []string
		for _, s := range newFiling(p.Declaration).Pages {
			got = append(got, s.Covered.Lines()+" not "+s.Uncovered.Lines())
			if lines := linesOf(s.Elsewhere); !slices.Equal(lines, []string{"3"}) {
				t.Errorf("%s: a listed country in lines %q, want 3", s.Kind, lines)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: sheets %q, want %q", to, got, want)
		}
		for _, page := range strings.Split(string(fileOf(p, DocumentFile)), `<section class="statement`)[1:] {
			wantAll(t, page, `class="uncovered"`, "mined in Russia")
		}
	}
}

func TestListedNamesStandAboveTheGoods(t *testing.T) {
	from := func(country, mine, producer string) *custodyv1.OriginComponent {
		o := pt.Mined(pt.Carat, country)
		o.Mine, o.Producer = mine, producer
		return o
	}
	gold := pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram))
	gold.Refiner = "Krastsvetmet"
	goods := []*custodyv1.ItemRegister{
		pt.Emerald(from("CN", "Hetian, Xinjiang", "")), pt.Diamond(natural, from("ZW", "Marange", "")),
		pt.Diamond(natural, from("AO", "", "Alrosa")), pt.Metal(custodyv1.Form_FORM_BULK, gold),
		pt.Emerald(from("AU", "", "Western Gold")), // listed only for China
	}
	for n := range detailMax {
		goods = append(goods, pt.Emerald(from("CO", fmt.Sprint("Example ", n), "")))
	}
	w := newIssuer(pt.NewVersion4(t))
	for to, want := range map[Destination][]string{US: {"1", "2", "3", "4"}, "": {"S1", "S2", "S3", "S4"}} {
		p := w.invoice(to, unedited, goods...)
		if f := newFiling(p.Declaration); f.Sources != nil || !slices.Equal(linesOf(f.Listed), want) {
			t.Errorf("for %q: %d sources and listed names in %q, want none and %q", to, len(f.Sources), linesOf(f.Listed), want)
		}
		top, _, _ := strings.Cut(string(fileOf(p, DocumentFile)), "<table")
		wantAll(t, top, "Xinjiang", "Marange", "Alrosa", "Krastsvetmet")
	}
}

func TestCustomerIsSparedStandInsAndMissingTariffCodes(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	for to, want := range map[Destination]bool{US: true, Customer: false} {
		p := w.invoice(to, func(s *signed.Summary) { s.Body.MadeIn = "IN" }, pt.Piece(pt.GoldLine(4_617_000)))
		page := string(fileOf(p, DocumentFile))
		if f := newFiling(p.Declaration); f.Tariff.Shown != want || !f.MadeIn.Shown || strings.Contains(page, StandIn(1)) != want {
			t.Errorf("for %s: tariff %v, made in %v, stand-in %v", to, f.Tariff, f.MadeIn, strings.Contains(page, StandIn(1)))
		}
		if strings.Contains(page, "4.617") {
			t.Errorf("for %s: the document has milligrams", to)
		}
		wantAll(t, string(fileOf(p, JSONFile)), StandIn(1))
	}
}

func TestWorkInTheUSIsNoClaimOfOrigin(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	for _, country := range []string{"US", "IN", ""} {
		p := w.invoice(Customer, func(s *signed.Summary) { s.Body.MadeIn = country }, pt.Piece(pt.GoldLine(pt.Gram)))
		if got := strings.Contains(string(fileOf(p, DocumentFile)), "US origin"); got != (country == "US") {
			t.Errorf("made in %q: the caveat is there: %v", country, got)
		}
	}
}

func TestDocumentCallsAnImitationSoInItsConcerns(t *testing.T) {
	paste := pt.DiamondLine(pt.Carat, natural)
	p := newIssuer(pt.NewVersion4(t)).invoice(US, func(s *signed.Summary) {
		m := &s.Body.Parts[1].Matter
		m.Material, m.Species, m.Nature = custodyv1.Material_MATERIAL_GEM, "emerald", custodyv1.Nature_NATURE_IMITATION
		s.Body.Concerns = summary.List(summary.Concern{Code: summary.Damaged, Part: 2, Material: "emerald"})
	}, pt.Piece(pt.MinedLine(pt.Carat, "CA"), paste))
	f := newFiling(p.Declaration)
	for _, text := range []string{f.Alarms[0].Value.Text, f.Pages[0].Against[0].Text} {
		wantAll(t, text, "Imitation emerald")
	}
	if f.Goods[0].Marks[0].Label == "" {
		t.Error("the line's mark has no label")
	}
	for _, text := range []string{p.Concerns[0].Text, p.Statements[0].Warnings[0].Text} {
		if !strings.HasPrefix(text, "Emerald") {
			t.Errorf("the JSON has %q", text)
		}
	}
}

func TestCustomerIsSparedAVoidedSale(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	voided := summary.List(summary.Concern{Code: summary.SaleVoided})
	for to, want := range map[Destination]bool{US: true, Customer: false} {
		p := w.invoice(to, func(s *signed.Summary) { s.Body.Concerns = voided }, pt.Piece(pt.GoldLine(pt.Gram)))
		if got := strings.Contains(string(fileOf(p, DocumentFile)), telling.Sentence(voided[0])); got != want {
			t.Errorf("for %s: the document has the voided sale: %v", to, got)
		}
		wantAll(t, string(fileOf(p, JSONFile)), string(summary.SaleVoided))
	}
}
