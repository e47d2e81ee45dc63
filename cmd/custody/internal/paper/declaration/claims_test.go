package declaration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	natural  = custodyv1.Nature_NATURE_NATURAL
	labGrown = custodyv1.Nature_NATURE_LAB_GROWN
)

// shop buys made-up goods from one made-up supplier outside the ledger.
type shop struct {
	*pt.World
	party *pt.Party
	own   Declarant
	ids   []ledger.ItemID
}

func newShop(t *testing.T) *shop {
	w := pt.NewVersion3(t)
	party := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	return &shop{World: w, party: party, own: Declarant{Heading: Heading{Party: party.ID.String()}, Items: map[string]OwnItem{}, Purchases: map[string]Purchase{}}}
}

func (s *shop) buy(stock string, goods *custodyv1.ItemRegister) ledger.ItemID {
	id := s.Make(s.party, goods)[0]
	s.ids = append(s.ids, id)
	s.own.Items[id.String()] = OwnItem{Stock: stock}
	s.own.Purchases[id.String()] = Purchase{Supplier: "Example Makers"}
	return id
}

func (s *shop) declare() *Proof { return declare(s.World, s.own, s.ids...) }

func wantAll(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from %.3000s", want, text[strings.Index(text, "<main")+1:])
		}
	}
}

func grownDiamond() *custodyv1.ItemRegister {
	return pt.Diamond(labGrown, &custodyv1.OriginComponent{Micrograms: pt.Carat, Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN})
}

func TestDoubtedOriginHasItsOwnTotal(t *testing.T) {
	s := newShop(t)
	plain := s.buy("D-1", pt.Diamond(natural, pt.Unknown(pt.Carat)))
	s.Do(s.party, s.Declaration(plain, 0, "CA"))
	changed := s.buy("D-2", pt.Diamond(natural, pt.Unknown(pt.Carat)))
	s.Do(s.party, s.Declaration(changed, 0, "RU"))
	s.Do(s.party, s.Declaration(changed, 0, "CA"))
	contradicted := s.buy("D-3", pt.Diamond(natural, pt.Mined(pt.Carat, "CA")))
	s.Do(s.party, s.Declaration(contradicted, 0, "AO"))
	replaced := s.buy("D-4", pt.Diamond(natural, pt.Unknown(pt.Carat)))
	first := s.Do(s.party, s.Declaration(replaced, 0, "RU"))
	s.Do(s.party, &custodyv1.AttestWithdraw{Item: replaced[:], Attestation: first[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED})
	s.Do(s.party, s.Declaration(replaced, 0, "CA"))

	p := s.declare()
	var got []string
	for _, total := range p.Totals {
		got = append(got, total.Text+"|"+total.countryCodes())
	}
	want := []string{
		"disputed: mined in Canada; the record also names Angola|AO CA",
		"disputed: mined in Canada; the record also names Russia|CA RU",
		"mined in Canada|CA",
		"mined in Canada; the record also names Russia|CA",
	}
	if !slices.Equal(got, want) {
		t.Errorf("totals %q, want %q", got, want)
	}
	wantAll(t, strings.Join(cells(t, p), "|"), append(want,
		"Origin given: 2, disputed: 2, unknown: 0",
		"answered in part: it gave the origin of 2 of 4 materials, not counting 2 whose origin is disputed")...)
}

func TestSupplierIsCreditedOnlyWithItsAnswers(t *testing.T) {
	s := newShop(t)
	check := func(want string) {
		t.Helper()
		if got := s.declare().Suppliers[0].Text; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	s.buy("L-1", grownDiamond())
	s.buy("D-1", pt.Diamond(natural, pt.Mined(pt.Carat, "CA")))
	check("no answer on record, and no origin is missing")
	ring := s.buy("R-1", pt.Piece(pt.GoldLine(4_000_000), pt.DiamondLine(0, natural)))
	check("no answer on record: it gave the origin of 0 of 2 materials")
	refiner := s.Declaration(ring, 1)
	refiner.Refiner = "Example Refinery"
	s.Do(s.party, refiner)
	check("answered: it gave the origin of 0 of 2 materials")
	s.Do(s.party, s.Declaration(ring, 1, "PE"))
	s.Do(s.party, s.Declaration(ring, 2, "BW"))
	check("answered in full: it gave the origin of 2 of 2 materials")
}

func TestContraryAnswerIsAnAnswer(t *testing.T) {
	s := newShop(t)
	s.Do(s.party, s.Declaration(s.buy("D-1", pt.Diamond(natural, pt.Mined(pt.Carat, "CA"))), 0, "RU"))
	wantAll(t, s.declare().Suppliers[0].Text, "answered: it gave the origin of 0 of 1 material, not counting 1")
}

func TestStatementWarnsOnlyOfItsItems(t *testing.T) {
	s := newShop(t)
	s.buy("D-1", pt.Diamond(natural, pt.Unknown(pt.Carat/4)))
	open := pt.Piece(pt.GoldLine(4_000_000))
	open.BillIncomplete = true
	s.buy("R-1", open)
	p := s.declare()
	for _, statement := range p.Statements {
		for _, warning := range statement.Warnings {
			if !slices.Equal(warning.Items, []string{"D-1"}) {
				t.Errorf("%s: %q is about %v", statement.Kind, warning.Text, warning.Items)
			}
		}
	}
	advice := p.Statements[1].Warnings.Notes()
	if len(advice) != 2 || strings.Contains(string(fileOf(p, DocumentFile)), advice[0].Text) {
		t.Errorf("advice %v, want origin and weight, and neither in the document", advice)
	}
}

func TestWhoSaysSoTellsDeclarantFromSeller(t *testing.T) {
	s := newShop(t)
	stone := s.buy("D-1", pt.Diamond(natural, pt.Mined(pt.Carat, "CA")))
	if got := s.declare().Items[0].Materials[0].WhoSays; got != "the declarant" {
		t.Errorf("of its own goods: %q", got)
	}
	buyer := s.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	s.Pass(stone, s.party, buyer, custodyv1.Mode_MODE_SALE)
	s.own.Party = buyer.ID.String()
	if got := s.declare().Items[0].Materials[0].WhoSays; got != "the seller" {
		t.Errorf("of bought goods: %q", got)
	}
}

func TestDocumentNamesTheItemsOfACause(t *testing.T) {
	s := newShop(t)
	for n := range 7 {
		s.buy(fmt.Sprint("E-", n+1), pt.Emerald(pt.Unknown(pt.Carat)))
	}
	wantAll(t, string(fileOf(s.declare(), DocumentFile)), "E-1 to E-7")
	long := Cause{Items: make([]string, printedMax+2)}
	wantAll(t, long.Printed(), "and 2 more; the workbook lists all")
}

func TestAccreditedRefinerIsNamed(t *testing.T) {
	const gold = custodyv1.Metal_METAL_GOLD
	w := pt.NewVersion3(t)
	refiner := w.Admit(custodyv1.Role_ROLE_REFINER, "CH")
	w.Accredit(refiner, "Example Refinery", custodyv1.DocumentKind_DOCUMENT_KIND_ASSAY)
	scrap := pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(gold, pt.Recycled(pt.Gram)))
	bar := w.Make(refiner, w.Change(custodyv1.Process_PROCESS_REFINE, w.Make(refiner, scrap), &custodyv1.Output{
		Material: scrap.Material, Form: scrap.Form, Mass: scrap.Mass, Composition: scrap.Composition,
	}))
	p := declare(w, Declarant{Heading: Heading{Party: refiner.ID.String()}}, bar...)
	if p.Refiners[0].Name != "Example Refinery" || slices.ContainsFunc(p.Gaps, func(c *Cause) bool { return c.Code == "refiner-unknown" }) {
		t.Errorf("refiners %v, gaps %v", p.Refiners, p.Gaps)
	}
}

func TestTheftKeepsItsOlderCodeAndComesFirst(t *testing.T) {
	s := newShop(t)
	stone := s.buy("D-1", pt.Diamond(natural, pt.Mined(pt.Carat, "RU")))
	s.Do(s.party, &custodyv1.Incident{Item: s.Ref(stone), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	p := s.declare()
	got := []string{p.Warnings[0].Code, p.Adverse()[0].Code, p.Statements[0].Warnings[0].Code, p.AgainstStatements()[0].Code}
	if want := []string{"open", "stolen", "stolen", "mined-in-russia"}; !slices.Equal(got, want) {
		t.Errorf("codes %q, want %q", got, want)
	}
}
