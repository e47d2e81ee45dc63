package report_test

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// pagesOf returns the certificate, report and transfer document of an item as HTML.
func pagesOf(t *testing.T, item *provenance.Item, s *summary.Summary) (pages []string) {
	t.Helper()
	g, known := item.Graph(), summary.Known{item.ID: s}
	form, err := tradeform.Fill(tradeform.Transfer, g, []*provenance.Item{item}, tradeform.Details{InWords: true, Summaries: known})
	if err != nil {
		t.Fatal(err)
	}
	writeReport := func(w io.Writer) error {
		return report.New(g, report.Options{InWords: true, Summaries: known}, item).HTML(w, report.NewLineage(g, item, nil))
	}
	c := certificate.New(item, certificate.Details{Summary: s, Link: "https://example.org"})
	for _, write := range []func(io.Writer) error{c.HTML, writeReport, form.HTML} {
		var page strings.Builder
		if err := write(&page); err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page.String())
	}
	return pages
}

func TestPagesHaveAllPublicStopsAndWarnings(t *testing.T) {
	w := pt.NewVersion3(t)
	id, _ := w.Ring()
	ring := w.Graph().Item(id)
	s := summary.Of(ring)
	for _, code := range summary.Codes() {
		s.Concerns = summary.List(append(s.Concerns, summary.Concern{Code: code})...)
	}
	for n, page := range pagesOf(t, ring, s) {
		for _, c := range s.Concerns.Adverse() {
			if shown := strings.Contains(page, fmt.Sprintf("data-concern=%q data-rank=%q", c.Code, c.Rank)); shown == c.Private() {
				t.Errorf("page %d shows %s: %t", n, c.Code, shown)
			}
		}
	}
}

func TestPagesOfADyedPearl(t *testing.T) {
	w := pt.NewVersion3(t)
	dealer, lab := w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(lab, "Example Laboratory", custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT)
	pearl := w.Make(dealer, &custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_PEARL, Form: custodyv1.Form_FORM_SINGLE, Nature: custodyv1.Nature_NATURE_CULTURED,
		Mass: pt.Weighed(carat), Origin: []*custodyv1.OriginComponent{pt.Unknown(carat)}, ExportedFrom: "TH",
		Acquisition: custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER,
	})[0]
	w.Do(dealer, w.Declaration(pearl, 0, "JP"))
	dyed := pt.OriginReport(pearl, "T1")
	dyed.Claims[0].Claim = custodyv1.Claim_CLAIM_TREATMENT
	dyed.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	dyed.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"D"}}
	w.Do(lab, dyed)
	item := w.Graph().Item(pearl)
	s := summary.Of(item)
	s.Concerns = nil // the description itself must have the treatment
	for n, page := range pagesOf(t, item, s) {
		page = strings.ToLower(page)
		if mined := regexp.MustCompile(`.{0,30}\bmin(ed in|ing)\b`).FindString(page); mined != "" {
			t.Errorf("page %d says %q", n, mined)
		}
		says(t, "page", page, "harvested in japan", "dyed", "exported from thailand")
	}
}
