package report_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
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

func TestFixOfTheNatureCorrectsNoOrigin(t *testing.T) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	ringWith := func(nature custodyv1.Nature, gold ...*custodyv1.OriginComponent) *custodyv1.ItemRegister {
		origin := pt.Unknown(pt.Carat)
		if nature == custodyv1.Nature_NATURE_LAB_GROWN {
			origin.Kind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
		}
		return pt.Piece(pt.GoldLine(4*pt.Gram, gold...), pt.DiamondLine(pt.Carat, nature, origin))
	}
	const natural, grown = custodyv1.Nature_NATURE_NATURAL, custodyv1.Nature_NATURE_LAB_GROWN
	for name, c := range map[string]struct {
		was, now       *custodyv1.ItemRegister
		correctsOrigin bool
	}{
		"to natural":         {ringWith(grown), ringWith(natural), false},
		"to grown":           {ringWith(natural), ringWith(grown), false},
		"and the gold's too": {ringWith(grown, pt.Recycled(0)), ringWith(natural), true},
	} {
		for _, isSold := range []bool{false, true} {
			ring := w.Make(shop, proto.CloneOf(c.was))[0]
			if isSold {
				w.Do(shop, w.Sale(ring, "US"))
			}
			w.Do(shop, w.Revision(ring, c.now))
			footnote := regexp.MustCompile(`[^>]* corrected in the record before`).Find(certificatePage(t, w, ring))
			if bytes.Contains(footnote, []byte("origin")) != c.correctsOrigin {
				t.Errorf("%s, sold %v: the footnote is %q", name, isSold, footnote)
			}
		}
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
		"calm":      {fixed["topaz"], []string{"citrine", "2.00 ct", "corrected"}},
		"banner":    {fixed["sapphire"], []string{"citrine", "2.00 ct", "Warning"}},
		"removed":   {w.WithoutGarnet(), []string{"Kenya", "garnet removed from the record"}},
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

func TestCertificateTellsOfAFixOnce(t *testing.T) {
	w := pt.NewVersion5(t)
	wantsMark := map[string]bool{"topaz": false, "5% heavier": false, "sapphire": true, "over 5% heavier": true}
	for _, fix := range w.LateFixes() {
		want, isChosen := wantsMark[fix.Name]
		if !isChosen {
			continue
		}
		var page, text strings.Builder
		c := certificate.OfSummary(certificate.Details{Summary: summary.Disclose(w.Graph().Item(fix.Ring))}, 0)
		if err := c.HTML(&page); err != nil {
			t.Fatal(err)
		}
		c.Text(&text)
		for _, output := range []string{page.String(), text.String()} {
			if strings.Contains(output, c.OriginNotes[0].Text) != want {
				t.Errorf("%s: want the mark %v:\n%s", fix.Name, want, text.String())
			}
		}
	}
}
