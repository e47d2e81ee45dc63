package features

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// All goods in this file are made up.
const polishedDiamond = "material=diamond nature=natural stage=polished "

func registerNamed(t *testing.T, shop *shoptest.Shop, name, is string, bill ...string) ledger.ItemID {
	r := shoptest.Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "produced"}, bill...))
	r.Label.Name = name
	return shop.Do(shop.Registry.PlanRegistration(t.Context(), r)).Item
}

func hasAdvice(d *papers.Declared, code fault.Code) bool {
	return slices.ContainsFunc(d.Advice, func(a papers.Advice) bool { return a.Code == code })
}

func TestDeclarantsWordIsScreened(t *testing.T) {
	t.Parallel()
	shop := shoptest.NewMarket(t).Trader("Corner Shop")
	const stone, graded = polishedDiamond + "form=single mass=1.5ct origin=", " colour=G clarity=VS1"
	ring := registerNamed(t, shop, "", "form=piece", "gold 18k 4g origin=CA", stone+"BW")
	honest, russian := registerNamed(t, shop, "", stone+"BW"+graded), registerNamed(t, shop, "", stone+"RU"+graded)
	miscoded, industrial := registerNamed(t, shop, "", stone+"RU hs=710229"+graded), registerNamed(t, shop, "", stone+"RU hs=710229")
	plain := registerNamed(t, shop, "", stone+"BW")
	shop.Fresh()
	code := func(code string) papers.DeclareRequest {
		return papers.DeclareRequest{HSCodes: map[string]string{"": code}}
	}
	for name, c := range map[string]struct {
		item       ledger.ItemID
		to         declaration.Destination
		word       papers.DeclareRequest
		verdict    screen.Verdict
		statements int
		advice     fault.Code
		sanctioned bool
	}{
		"made in Thailand":          {ring, "US", papers.DeclareRequest{MadeIn: "TH", ExportedFrom: "TH"}, screen.Clear, 1, papers.TariffMissing, false},
		"made in Russia":            {ring, "US", papers.DeclareRequest{MadeIn: "RU"}, screen.Flagged, 1, papers.StatementContradicted, true},
		"exported from Russia":      {ring, "US", papers.DeclareRequest{ExportedFrom: "RU"}, screen.Flagged, 1, papers.StatementContradicted, true},
		"made in Iran":              {ring, "US", papers.DeclareRequest{MadeIn: "IR"}, screen.Flagged, 1, papers.RuleFlags, true},
		"loose, from Russia":        {honest, "EU", papers.DeclareRequest{ExportedFrom: "RU"}, screen.Flagged, 1, papers.StatementContradicted, true},
		"recorded code of a gem":    {miscoded, "US", papers.DeclareRequest{}, screen.Undetermined, 1, papers.StatementContradicted, true},
		"declared code of a gem":    {russian, "US", code("7102.29"), screen.Flagged, 1, papers.RecordDiffers, true},
		"honest gem, wrong code":    {honest, "UK", code("7102.29"), screen.Clear, 1, papers.RecordDiffers, false},
		"polished, called unsorted": {honest, "US", code("7102.10"), screen.Clear, 1, papers.RecordDiffers, false},
		"industrial":                {industrial, "US", papers.DeclareRequest{}, screen.Clear, 0, papers.StatementWaived, true},
		"declared industrial":       {plain, "US", code("7102.29"), screen.Clear, 0, papers.StatementWaived, false},
	} {
		c.word.For, c.word.Items = c.to, []ledger.ItemID{c.item}
		d := shoptest.Must(shop.Papers.Declare(t.Context(), c.word))
		isMisfit := func(c *declaration.Cause) bool { return c.Code == declaration.TariffMisfit }
		shoptest.WantEqual(t, name+": misfit on the paper", slices.ContainsFunc(d.Adverse(), isMisfit), c.advice == papers.RecordDiffers)
		verdict := screen.Clear
		for _, cause := range d.Screening.RuleCauses() {
			verdict = max(verdict, cause.Verdict)
		}
		if verdict != c.verdict || len(d.Statements) != c.statements || !hasAdvice(d, c.advice) || len(d.Sanctioned()) > 0 != c.sanctioned {
			t.Errorf("%s: %v, %d statements, sanctioned %v, advice %+v", name, verdict, len(d.Statements), d.Sanctioned(), d.Advice)
		}
	}
}

func certify(t *testing.T, shop *shoptest.Shop, item ledger.ItemID) (page string, warnings []fault.Code) {
	c, warned, err := shop.Fresh().Papers.Certificate(t.Context(), papers.CertificateRequest{
		Item: item, LinkTerms: papers.LinkTerms{Site: "https://ledger.example.org", Until: shop.Now().AddDate(1, 0, 0)},
	})
	var html strings.Builder
	shoptest.Must(0, shoptest.Must(c, err).HTML(&html))
	for _, w := range warned {
		warnings = append(warnings, w.Code)
	}
	return html.String(), warnings
}

func TestCertificateDescribesOnePiece(t *testing.T) {
	t.Parallel()
	shop := shoptest.NewMarket(t).Trader("Corner Shop")
	const name = "Diamond studs 1/2 ctw"
	page, warnings := certify(t, shop, registerNamed(t, shop, name, "form=piece count=3 mass=7.5g",
		"gold 14k 7.2g form=part count=3", polishedDiamond+"count=6 mass=1.5ct"))
	shoptest.WantText(t, page, name, "0.50 ct", "2.40 g", "2.50 g", "14K gold")
	for _, ofTheLot := range []string{"1.50 ct", "7.20 g", "7.50 g", "6 diamonds"} {
		if strings.Contains(page, ofTheLot) {
			t.Errorf("the certificate has %q", ofTheLot)
		}
	}
	shoptest.WantEqual(t, "name withheld", slices.Contains(warnings, papers.NameNotPrinted), false)

	findings := registerNamed(t, shop, "Jump ring", "silver 925 90g form=part count=180")
	page, _ = certify(t, shop, findings)
	shoptest.WantText(t, page, "silver 925 0.50 g")
	shoptest.WantText(t, shoptest.Must(shop.Papers.Tags(papers.TagsRequest{Items: []ledger.ItemID{findings}}))[0].Name, "silver 925 0.50 g")
}

func TestNameOfAReplacedStoneIsNotPrinted(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := shoptest.NewMarket(t).Trader("Corner Shop")
	const name = "Dia solitaire ring 1.02ct G SI1"
	for _, stone := range []string{"mass=0.7ct colour=K clarity=I1", "mass=1.02ct"} {
		ring := registerNamed(t, shop, name, "form=piece", "gold 14k 3g", polishedDiamond+"form=single mass=1.02ct")
		page, _ := certify(t, shop, ring)
		shoptest.WantText(t, page, name)

		replacement := workshop.Replacement{Old: workshop.Kept}
		replacement.Picks = []workshop.Pick{{Item: registerNamed(t, shop, "", polishedDiamond+"form=single "+stone)}}
		shop.Do(shop.Fresh().Workshop.PlanReplacement(t.Context(), stock.Target{Item: ring}, replacement))
		page, warnings := certify(t, shop, ring)
		d := shoptest.Must(shop.Papers.Declare(t.Context(), papers.DeclareRequest{For: declaration.Customer, Items: []ledger.ItemID{ring}}))
		if strings.Contains(page, "SI1") || !slices.Contains(warnings, papers.NameNotPrinted) || d.Lines[0].Name != "ring" {
			t.Errorf("with %s: warnings %v, declared as %q", stone, warnings, d.Lines[0].Name)
		}
	}
}
