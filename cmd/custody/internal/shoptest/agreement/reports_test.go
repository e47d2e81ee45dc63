package agreement

import (
	"crypto/sha256"
	"html"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// reportRow is a made-up sapphire, with what every output must say of it.
type reportRow struct {
	name      string
	recorded  []string // countries
	treatment string   // a recorded code
	// The laboratory files its own report, and the seller a copy of another laboratory's. Each finds no treatment.
	own, copied string
	isHeated    bool // after the reports
	says        []string
	treated     string // what a customer's paper gives as the treatment
}

const (
	ownOpinion  = "Opinion of Example Gem Lab, in an origin report with number "
	noTreatment = "no treatment reported (see the report for its scope)."
)

var reportRows = []reportRow{
	{name: "agreeing", recorded: []string{"MG"}, own: "MG", says: []string{ownOpinion, "from Madagascar; " + noTreatment}, treated: "no treatment reported"},
	{name: "narrowing", recorded: []string{"LK", "MG"}, own: "MG", says: []string{ownOpinion, "from Madagascar; " + noTreatment}, treated: "no treatment reported"},
	{name: "conflicting", recorded: []string{"LK", "MG"}, own: "MG", copied: "LK", treated: "no treatment reported", says: []string{
		ownOpinion, "from Madagascar; " + noTreatment, "Opinion of Lab Two", "from Sri Lanka; " + noTreatment + " As entered by a seller",
	}},
	{name: "heated later", recorded: []string{"MG"}, own: "MG", isHeated: true, treated: "heated", says: []string{
		ownOpinion, "no treatment reported, but the record says heated (the stone may have been treated before or after this report)",
	}},
	{name: "a seller's word", recorded: []string{"MG"}, treatment: "N", says: []string{"“Not treated” is a seller"}, treated: "not treated"},
}

func (w *world) originReport(stone ledger.ItemID, country string) *custodyv1.Attest {
	number := w.unique()
	file := sha256.Sum256([]byte(number))
	report := &custodyv1.Attest{
		Item: stone[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, Number: number, DocumentSha256: file[:],
		Countries: []string{country}, Treatments: &custodyv1.Treatments{List: 2020, Codes: []string{"N"}},
	}
	for _, claim := range slices.Sorted(slices.Values([]custodyv1.Claim{custodyv1.Claim_CLAIM_ORIGIN, custodyv1.Claim_CLAIM_TREATMENT})) {
		report.Claims = append(report.Claims, &custodyv1.ClaimMade{Claim: claim, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED})
	}
	return report
}

func (r reportRow) play(seller, laboratory *company) ledger.ItemID {
	record := pt.Gem("sapphire", "oval", pt.Mined(2*pt.Carat, r.recorded...))
	if r.treatment != "" {
		record.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{r.treatment}}
	}
	stone := seller.make(record)
	if r.own != "" {
		report := seller.originReport(stone, r.own)
		report.Own = true
		laboratory.do(report)
	}
	if r.copied != "" {
		report := seller.originReport(stone, r.copied)
		report.Issuer = "Lab Two"
		seller.do(report)
	}
	if r.isHeated {
		seller.heads[stone] = ledger.EventID(seller.do(&custodyv1.Transform{
			Process: custodyv1.Process_PROCESS_TREAT, Inputs: []*custodyv1.ItemRef{seller.ref(stone)},
			Treatments: &custodyv1.Treatments{List: 2020, Codes: []string{"H"}},
		}))
	}
	return stone
}

// laboratoryReports reads each output of a business that has bought stones with reports.
func laboratoryReports(t *testing.T, w *world) {
	t.Run("laboratory reports", func(t *testing.T) {
		laboratory := w.admit("Example Gem Lab", custodyv1.Role_ROLE_LABORATORY)
		kinds := []*custodyv1.AccreditedKind{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT}}
		w.guild.do(&custodyv1.Accredit{Party: laboratory.id, Name: "Example Gem Lab", Kinds: kinds}, laboratory.dealer.Key)
		buyer := w.newShop("Example Gem Shop")
		var stones []*goods
		for _, r := range reportRows {
			stones = append(stones, &goods{item: r.play(w.cutter, laboratory)})
			w.cutter.pass(stones[len(stones)-1].item, buyer, sale)
		}
		t.Parallel()
		buyer.label(stones)
		want := func(t *testing.T, r reportRow, output, text string, more ...string) {
			t.Helper()
			text = strings.ToLower(strings.Join(strings.Fields(html.UnescapeString(text)), " "))
			for _, words := range slices.Concat(r.says, more) {
				if !strings.Contains(text, strings.ToLower(words)) {
					t.Errorf("%s: %s: does not say %q: %.1500s", output, r.name, words, text)
				}
			}
			if len(more) > 0 && strings.Contains(text, "not known") {
				t.Errorf("%s: %s: says that something is not known: %.1500s", output, r.name, text)
			}
		}

		links := make([]string, len(stones))
		for i, r := range reportRows {
			try(t, r.name, func() {
				stock, certificate, folder := stones[i].label, buyer.path(".html"), buyer.path("")
				want(t, r, "show", buyer.types("show", stock))
				want(t, r, "show JSON", buyer.json("show", stock))
				buyer.types("paper", "certificate", stock, "--html", certificate, buyer.siteFlag())
				want(t, r, "certificate", textOfPaper(read(certificate)), r.treated)
				want(t, r, "declare", buyer.types("declare", stock, "--out", folder))
				want(t, r, "declaration.html", textOfPaper(read(folder, "declaration.html")))
				want(t, r, "verify declaration", buyer.types("verify", folder))
				if hasFacts := strings.Contains(read(folder, "declaration.json"), `"reports"`); hasFacts != (r.own != "") {
					t.Errorf("declaration.json: %s: has reports: %t", r.name, hasFacts)
				}
				links[i] = buyer.link(stones[i])
				response := must(http.Get(links[i] + ".summary?version=3"))
				defer response.Body.Close()
				want(t, r, "verify summary", buyer.types("verify", buyer.file(".summary", string(must(io.ReadAll(response.Body))))))
			})
		}
		t.Run("API", func(t *testing.T) {
			get := buyer.openAPI(t, "read")
			for i, r := range reportRows {
				want(t, r, "API item", get("items/"+stones[i].item.String()))
			}
		})
		t.Run("page", func(t *testing.T) {
			buyer.openPage(t)
			for i, r := range reportRows {
				want(t, r, "item page", textOfPaper(buyer.page("item/"+stones[i].item.String())))
			}
		})
		t.Run("check page", func(t *testing.T) {
			browser := browsertest.New(t)
			for i, r := range reportRows {
				browser.Open(links[i])
				browser.Shows("on this summary")
				want(t, r, "check page", browsertest.Eval[string](browser, `() => document.getElementById('result').textContent`), r.treated)
			}
		})
		for i, r := range reportRows {
			try(t, r.name, func() {
				stock := stones[i].label
				buyer.types("send", stock, "--to=Example Gallery", "--non-member", "--mode=sale", "--price=100EUR", "--invoice=I"+stock, "--yes")
				want(t, r, "invoice", textOfPaper(buyer.printShipment("I"+stock)), r.treated)
			})
		}
	})
}
