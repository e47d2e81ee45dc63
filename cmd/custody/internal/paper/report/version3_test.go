package report_test

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/reconcile"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func says(t *testing.T, what, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("the %s does not say %q:\n%s", what, want, text)
		}
	}
}

func certificateText(item *provenance.Item) string {
	var text strings.Builder
	certificate.New(item, certificate.Details{}).Text(&text)
	return text.String() + fmt.Sprint(certificate.FactsOf(summary.Of(item)))
}

func TestEachStoneHasItsOwnNatureOriginAndNumber(t *testing.T) {
	w := pt.NewVersion3(t)
	ring, _ := w.MixedRing()
	text := certificateText(w.Graph().Item(ring))
	says(t, "certificate", text,
		"The 1.20 ct laboratory-grown diamond was grown in a laboratory (country not recorded), according to the seller; "+
			"the 1.02 ct natural diamond (GIA 2300000017) was mined in Botswana, according to the seller; the origin of the gold is not known.",
		"Diamond 1.02 ct: number GIA 2300000017", "Other stones Natural diamond 1.02 ct, GIA 2300000017", "18K gold, weight unknown")
	if strings.Contains(text, "partly") || strings.Count(text, "2300000017") != 3 {
		t.Errorf("the certificate mixes the stones, or has a number apart from its stone:\n%s", text)
	}
}

func TestPapersOfAnEventfulRing(t *testing.T) {
	w := pt.NewVersion3(t)
	id, shop := w.EventfulRing()
	g := w.Graph(id)
	ring := g.Item(id)
	sold := telling.Day(ring.Spans[1].From.RecordedAt)
	says(t, "certificate", certificateText(ring), "Sold on "+sold, "mined in Peru, confirmed by Example Refinery",
		"the record also names Botswana", "stop: The associations recalled", "corrected from natural to laboratory-grown", "parts not listed", "of unknown nature")

	r := report.New(g, report.Options{})
	var text strings.Builder
	r.Text(&text)
	says(t, "report", text.String(), "The list of parts is incomplete", "whether it is natural is unknown", "once sold as item",
		"taken in for repair", "refined by Example Refinery (CID000001)", "accredited by a.example.org and b.example.org")
	if want := []string{report.FlagDenied, report.FlagDowngraded, report.FlagRecalled}; r.Weakest != "unknown" || !slices.Equal(codes(r), want) {
		t.Errorf("weakest level %s, flags %v", r.Weakest, codes(r))
	}

	for _, kind := range []tradeform.Kind{tradeform.USJewelry, tradeform.EUOrigin} {
		d, err := tradeform.Make(kind, g, g.Subjects, tradeform.Parties{})
		if err != nil {
			t.Fatal(err)
		}
		says(t, string(kind), strings.Join(d.Warnings, "\n"), "list of parts is incomplete", "whether it is natural is not known", "recalled")
		if len(d.Lines) != 1 || d.Total != telling.WeightUnknown {
			t.Errorf("%s lists %v with a total of %s; want the diamond of unknown nature", kind, d.Lines, d.Total)
		}
	}

	_, proved := w.Bundle(id)
	var holders []ledger.PartyID
	for _, h := range proved.Items[0].Holders() {
		holders = append(holders, h.Party)
	}
	if want := []ledger.PartyID{shop.ID, {}, shop.ID, {}}; !slices.Equal(holders, want) {
		t.Errorf("the bundle has the holders %v, want %v", holders, want)
	}
}

var zeroMass = regexp.MustCompile(`(^|[^\d.,])0(\.0+)?\s(g|ct)\b.{0,40}`)

func TestNoPaperPrintsAMassOfZero(t *testing.T) {
	suitetest.NeedLong(t)
	h := pt.NewHistory(t, 1)
	h.Steps(150)
	h.EventfulRing()
	g := h.Graph()
	for _, item := range g.Items {
		var page bytes.Buffer
		page.WriteString(certificateText(item))
		for _, inWords := range []bool{false, true} {
			if err := report.New(g, report.Options{InWords: inWords}, item).HTML(&page, report.NewLineage(g, item, nil)); err != nil {
				t.Fatal(err)
			}
			for _, kind := range tradeform.Kinds {
				d, err := tradeform.Fill(kind, g, []*provenance.Item{item}, tradeform.Details{InWords: inWords})
				if err != nil {
					t.Fatal(err)
				}
				fmt.Fprintln(&page, d.Fields, d.Lines, d.Total, d.Matrix, d.Warnings)
			}
		}
		if found := zeroMass.Find(page.Bytes()); found != nil {
			t.Fatalf("a paper of %s has %q", telling.Name(item, ""), found)
		}
	}
}

func TestBooksBalanceUnderVersion3(t *testing.T) {
	for seed := range uint64(10) {
		h := pt.NewHistory(t, seed)
		h.Steps(200)
		_, shop := h.EventfulRing()
		for _, party := range []*pt.Party{h.Dealer, shop} {
			book, matters := reconcile.NewBook(party.ID, reconcile.Period{}), map[ledger.ItemID]rules.Matter{}
			lookUp := func(id ledger.ItemID) (rules.Matter, bool) { m, ok := matters[id]; return m, ok }
			for _, a := range h.Applied {
				for _, m := range a.Changes.Matters {
					matters[m.Item] = m
				}
				book.Apply(a, lookUp)
			}
			s := book.Close(lookUp)
			if len(s.Findings) > 0 || party == h.Dealer && s.Unweighed == 0 {
				t.Errorf("seed %d: %d items with unweighed parts, findings %v", seed, s.Unweighed, s.Findings)
			}
		}
	}
}

func TestVolumeCountsAPartOnceItIsWeighed(t *testing.T) {
	w := pt.NewVersion3(t)
	rows := func() []volume.Row {
		c := volume.NewCounter()
		for _, a := range w.Applied {
			c.Apply(a)
		}
		return c.Table(nil).Rows
	}
	rings := map[*pt.Party]ledger.ItemID{}
	for range volume.PartiesMin {
		shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
		rings[shop] = w.Make(shop, pt.Piece(pt.DiamondLine(0, custodyv1.Nature_NATURE_NATURAL, pt.Mined(0, "BW"))))[0]
	}
	if got := rows(); len(got) != 0 {
		t.Errorf("unweighed stones give the rows %+v", got)
	}
	for shop, ring := range rings {
		w.Do(shop, &custodyv1.Specify{Item: w.Ref(ring), Lines: []*custodyv1.LineDetails{{Line: 1, Mass: pt.Weighed(carat)}}})
	}
	if got := rows(); len(got) != 1 || got[0].Micrograms != volume.PartiesMin*carat {
		t.Errorf("weighed stones give the rows %+v", got)
	}
}
