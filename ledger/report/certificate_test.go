package report_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/report/browsertest"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// certificatePage returns the page for an item's signed summary, without the warning that the world has no advisories.
func certificatePage(t *testing.T, w *pt.World, id ledger.ItemID) []byte {
	s := summary.Disclose(w.Graph().Item(id))
	s.Concerns = s.Concerns.Filter(func(c summary.Concern) bool { return c.Code != summary.NotChecked })
	details := certificate.Details{
		Letterhead: look.Letterhead{Name: "Example Jewelers", Address: "14 Example Street, Dayton, Ohio"}, Name: "ring", Country: "US",
		StockNumber: "R-1", IssuedOn: "January 4, 2027", Link: "https://example.org/c/made-up", LinkExpires: w.Now, Summary: s,
	}
	var page bytes.Buffer
	if err := certificate.OfSummary(details, w.Now).HTML(&page); err != nil {
		t.Fatal(err)
	}
	return page.Bytes()
}

func TestOnlyProminentFixesGetABanner(t *testing.T) {
	w := pt.NewVersion5(t)
	hasBanner := func(id ledger.ItemID) bool {
		return bytes.Contains(certificatePage(t, w, id), []byte(`class="banner"`))
	}
	for _, fix := range w.LateFixes() {
		if hasBanner(fix.Ring) == fix.IsCalm {
			t.Errorf("%s: want a banner %v", fix.Name, !fix.IsCalm)
		}
	}
	if !hasBanner(w.ReportedSapphire(false, pt.Gem("sapphire", "round", pt.Mined(pt.Carat, "LK")))) {
		t.Error("a report that followed another stone has no banner")
	}
}

func TestCertificateStatesEachFactOnce(t *testing.T) {
	b := browsertest.New(t)
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	center := func() *custodyv1.BillLine {
		line := pt.MinedLine(pt.Carat, "BW")
		line.Description = &custodyv1.Description{Shape: "oval", Colour: "F", Clarity: "VS1"}
		return line
	}
	solitaire := pt.Piece(pt.GoldLine(4*pt.Gram, pt.Recycled(0)), center())
	solitaire.Mass = pt.Weighed(4*pt.Gram + pt.Carat)
	uncounted := pt.DiamondLine(pt.Carat/4, custodyv1.Nature_NATURE_NATURAL)
	uncounted.Form = custodyv1.Form_FORM_BULK
	halo := pt.Piece(pt.GoldLine(4*pt.Gram), center(), uncounted)
	halo.BillIncomplete = true
	fixed := map[string]ledger.ItemID{}
	for _, fix := range w.LateFixes() {
		fixed[fix.Name] = fix.Ring
	}
	for name, c := range map[string]struct {
		id    ledger.ItemID
		facts []string
	}{
		"solitaire": {w.Make(shop, solitaire)[0], []string{"1.00 ct", "VS1", "18K", "4.00 g", "4.20 g", "Botswana"}},
		"halo":      {w.Make(shop, halo)[0], []string{"1.00 ct", "0.25 ct", "VS1", "18K", "not listed"}},
		"calm":      {fixed["topaz"], []string{"citrine", "2.00 ct", "corrected", "An owner restated"}},
		"banner":    {fixed["sapphire"], []string{"citrine", "2.00 ct", "Warning"}},
		"removed":   {w.WithoutGarnet(), []string{"Kenya", "removed garnet"}},
	} {
		b.Show(certificatePage(t, w, c.id))
		text := b.Text()
		for _, fact := range c.facts {
			if count := strings.Count(text, fact); count != 1 {
				t.Errorf("%s has %q %d times:\n%s", name, fact, count, text)
			}
		}
		b.Hides("Not recorded")
		b.Inspect("certificate-" + name)
		b.Print("certificate-"+name, 1)
	}
}
