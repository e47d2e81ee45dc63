package summaries

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const originReport = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT

// reportWorld has made-up sapphires and laboratories.
type reportWorld struct {
	*world
	lab     *pt.Party
	numbers int
}

func newReportWorld(t testing.TB) *reportWorld {
	w := &reportWorld{world: newWorld(t)}
	w.ActivateVersion5()
	w.lab = w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(w.lab, "Lab One", originReport)
	return w
}

func sapphire() *custodyv1.ItemRegister {
	return pt.Gem("sapphire", "oval", pt.Mined(2*pt.Carat, "LK", "MG"))
}

func (w *reportWorld) stone() ledger.ItemID { return w.Make(w.seller, sapphire())[0] }

// report returns a copy of a report that finds Madagascar and no treatment. Its number begins with a letter.
func (w *reportWorld) report(id ledger.ItemID, letter string) *custodyv1.Attest {
	w.numbers++
	report := copyOfReport(id, fmt.Sprint(letter, w.numbers), "MG")
	report.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"N"}}
	report.Claims = append(report.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_TREATMENT, Level: custodyv1.Evidence_EVIDENCE_STATED})
	slices.SortFunc(report.Claims, func(a, b *custodyv1.ClaimMade) int { return int(a.Claim - b.Claim) })
	return report
}

func (w *reportWorld) copy(id ledger.ItemID, letter string) ledger.EventID {
	return w.Do(w.seller, w.report(id, letter))
}

func (w *reportWorld) own(id ledger.ItemID, letter string) {
	report := w.report(id, letter)
	report.Own, report.Issuer = true, ""
	w.Do(w.lab, report)
}

func (w *reportWorld) review(id ledger.ItemID, report ledger.EventID, outcome custodyv1.ReviewOutcome) {
	w.Do(w.lab, &custodyv1.AttestReview{Item: id[:], Attestation: report[:], Outcome: outcome})
}

// ring returns a piece with two lines of one sapphire each, and a report on the second line.
func (w *reportWorld) ring(letter string) (ledger.ItemID, *custodyv1.ItemRegister) {
	piece := pt.Piece(pt.GemLine("sapphire", pt.Carat, "MG"), pt.GemLine("sapphire", 2*pt.Carat, "MG"))
	id := w.Make(w.seller, piece)[0]
	report := w.report(id, letter)
	report.BillLine = 2
	w.Do(w.seller, report)
	return id, piece
}

// reportCases give, for each part, the letters of its reports' numbers ("-" for none) and the count of the omitted ones.
var reportCases = []struct {
	name, want string
	play       func(*reportWorld) signed.Subject
}{
	{"the issuer's own first, and four at most", "OCAB+1", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.copy(id, "A")
		w.copy(id, "B")
		w.copy(id, "X")
		w.review(id, w.copy(id, "C"), custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED)
		w.own(id, "O")
		return w.now(id)
	}},
	{"withdrawn, denied, dismissed, a stranger's, or without findings", "", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.withdraw(id, w.copy(id, "A"))
		w.review(id, w.copy(id, "B"), custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED)
		w.Dismiss(id, w.copy(id, "C"))
		w.Do(w.rival, w.report(id, "D"))
		silent := w.report(id, "E")
		silent.Kind, silent.Countries, silent.Treatments = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, nil, nil
		silent.Claims = []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_NATURE, Level: custodyv1.Evidence_EVIDENCE_STATED}}
		w.Do(w.seller, silent)
		return w.now(id)
	}},
	{"a number after the cut-off", "A-", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.copy(id, "A")
		w.Pass(id, w.seller, w.buyer, sale)
		sold := w.now(id)
		w.Do(w.buyer, w.report(id, "B"))
		return sold
	}},
	{"a number as a commitment", "-", func(w *reportWorld) signed.Subject {
		id := w.stone()
		report := w.report(id, "A")
		report.Claims[0].Level, report.Claims[1].Level = custodyv1.Evidence_EVIDENCE_STATED, custodyv1.Evidence_EVIDENCE_STATED
		w.FilePrivately(w.seller, report)
		return w.now(id)
	}},
	{"a parcel", "", func(w *reportWorld) signed.Subject {
		parcel := sapphire()
		parcel.Form, parcel.Count, parcel.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 2, custodyv1.CountBasis_COUNT_BASIS_COUNTED
		id := w.Make(w.seller, parcel)[0]
		w.copy(id, "A")
		return w.now(id)
	}},
	{"a restated weight", "B", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.copy(id, "A")
		w.Do(w.seller, w.Revision(id, pt.Gem("sapphire", "oval", pt.Mined(2*pt.Carat-pt.Carat/100, "LK", "MG"))))
		w.copy(id, "B")
		return w.now(id)
	}},
	{"an undone restatement", "A", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.copy(id, "A")
		w.Do(w.seller, w.Revision(id, pt.Gem("sapphire", "oval", pt.Mined(pt.Carat, "LK", "MG"))))
		w.Do(w.seller, w.Undo(id))
		return w.now(id)
	}},
	{"a recut", "", func(w *reportWorld) signed.Subject {
		id := w.stone()
		w.own(id, "A")
		recut := pt.PolishedOutput(pt.Carat)
		recut.Material, recut.Description = custodyv1.Material_MATERIAL_GEM, sapphire().Description
		cut := w.Change(custodyv1.Process_PROCESS_CUT, []ledger.ItemID{id}, recut)
		cut.Balances = []*custodyv1.Balance{pt.Lost(custodyv1.Material_MATERIAL_GEM, pt.Carat)}
		return w.now(w.Make(w.seller, cut)[0])
	}},
	{"a line, and not the whole ring", ",A", func(w *reportWorld) signed.Subject {
		id, _ := w.ring("A")
		whole := w.report(id, "B")
		whole.Kind, whole.Countries = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, nil
		whole.Claims = slices.DeleteFunc(whole.Claims, func(c *custodyv1.ClaimMade) bool { return c.Claim == custodyv1.Claim_CLAIM_ORIGIN })
		w.Do(w.seller, whole)
		return w.now(id)
	}},
	{"a line that moves up", "A", func(w *reportWorld) signed.Subject {
		id, piece := w.ring("A")
		w.Do(w.seller, w.Revision(id, pt.Piece(piece.Bill[1]), 1))
		return w.now(id)
	}},
	{"a restated line", ",", func(w *reportWorld) signed.Subject {
		id, piece := w.ring("A")
		w.Do(w.seller, w.Revision(id, pt.Piece(piece.Bill[0], pt.GemLine("sapphire", 2*pt.Carat-pt.Carat/100, "MG"))))
		return w.now(id)
	}},
	{"set stones", "AB,", func(w *reportWorld) signed.Subject {
		first, second := w.stone(), w.stone()
		w.copy(first, "A")
		piece := &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(4 * pt.Carat)}
		id := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{first, second}, piece))[0]
		report := w.report(id, "B")
		report.Part = first[:]
		w.Do(w.seller, report)
		return w.now(id)
	}},
}

func playReports(t *testing.T) *pt.World {
	w := newReportWorld(t)
	for _, c := range reportCases {
		c.play(w)
	}
	return w.World
}

func (w *reportWorld) version3(subject signed.Subject) (found *signed.Summary) {
	w.read(func(s Source, _ *provenance.Graph) {
		s.Head.Version = signed.Version3
		found = must(signed.Parse(must(s.Payloads(w.Context(), []signed.Subject{subject}))[0]))
	})
	return found
}

func TestWhichReportsAreListed(t *testing.T) {
	for _, c := range reportCases {
		t.Run(c.name, func(t *testing.T) {
			w := newReportWorld(t)
			if got := lettersOf(w.version3(c.play(w)).Body); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// lettersOf describes the reports of a summary as reportCases do.
func lettersOf(s *summary.Summary) string {
	var parts []string
	for _, part := range s.Parts {
		var letters string
		for _, r := range part.Reports {
			letters += (r.Number + "-")[:1]
		}
		if part.ReportsOmitted > 0 {
			letters += fmt.Sprint("+", part.ReportsOmitted)
		}
		parts = append(parts, letters)
	}
	return strings.Join(parts, ",")
}

// wantVersion2Within checks that each summary of version 3 is that of the whole log, that it has no id or plain hash,
// and that it is version 2 once its new fields are removed. It returns how many of the summaries have reports.
func wantVersion2Within(t *testing.T, s Source, subjects []signed.Subject) (withReports int) {
	s.Head.Version = signed.Version2
	second := must(s.Payloads(t.Context(), subjects))
	s.Head.Version = signed.Version3
	whole := wholeGraph(s)
	for i, payload := range must(s.Payloads(t.Context(), subjects)) {
		third := must(signed.Parse(payload))
		if third.Version != signed.Version3 || !bytes.Equal(payload, must(signed.Compute(whole, s.Head.Root, subjects[i]))) {
			t.Fatalf("%+v differs from the whole log", subjects[i])
		}
		if third.Body.HasReports() {
			withReports++
			wantNoLeak(t, whole, third)
			older := third.Head
			older.Version, third.Body.ListsReports = signed.Version2, false
			if _, err := signed.Parse(must(signed.Encode(older, third.Body))); err == nil {
				t.Fatal("a summary of version 2 with reports is accepted")
			}
		}
		third.Head.Version, third.Body.ListsReports = signed.Version2, false
		for n := range third.Body.Parts {
			third.Body.Parts[n].Reports, third.Body.Parts[n].ReportsOmitted = nil, 0
		}
		if !bytes.Equal(must(signed.Encode(third.Head, third.Body)), second[i]) {
			t.Fatalf("%+v: version 3 without its new fields is not version 2", subjects[i])
		}
	}
	return withReports
}

func wantNoLeak(t *testing.T, g *provenance.Graph, s *signed.Summary) {
	var reports []summary.Report
	for _, part := range s.Body.Parts {
		reports = append(reports, part.Reports...)
	}
	encoded := must(signed.Encode(signed.Head{}, &summary.Summary{Parts: []summary.Part{{Reports: reports}}}))
	var numbers []string // those that were filed up to the cut-off
	for _, e := range g.Events {
		secrets := [][]byte{e.ID[:], e.Party[:]}
		if document, ok := e.Body.(*custodyv1.Attest); ok {
			secrets = append(secrets, document.DocumentSha256, document.Item)
			if e.Index <= s.CutOff {
				numbers = append(numbers, document.Number)
			}
		}
		if slices.ContainsFunc(secrets, func(secret []byte) bool { return bytes.Contains(encoded, secret[:16]) }) {
			t.Fatalf("a report has an id or a hash of entry %d", e.Index)
		}
	}
	if slices.ContainsFunc(reports, func(r summary.Report) bool { return r.Number != "" && !slices.Contains(numbers, r.Number) }) {
		t.Fatalf("%+v has a number from after its cut-off", s.Subject)
	}
}

func TestVersion3IsVersion2WithReports(t *testing.T) {
	suitetest.NeedLong(t)
	histories(t, func(t *testing.T, s Source, g *provenance.Graph) { wantVersion2Within(t, s, subjectsOf(g)) })

	t.Run("random histories with reports", func(t *testing.T) {
		withReports := 0
		for seed := range uint64(3) {
			h := pt.NewHistoryVersion4(t, seed)
			w := &reportWorld{world: &world{World: h.World, seller: h.Dealer}}
			for range 8 {
				w.stone()
				w.ring("A")
				h.Steps(12)
				for _, item := range h.Graph().Items {
					h.Try(h.Dealer, w.report(item.ID, "B"))
				}
			}
			w.read(func(s Source, g *provenance.Graph) { withReports += wantVersion2Within(t, s, subjectsOf(g)) })
		}
		if withReports == 0 {
			t.Error("no summary had a report")
		}
	})

	t.Run("vectors", func(t *testing.T) {
		for _, path := range must(filepath.Glob("../../../ledger/testdata/vectors/summary*.jsonl")) {
			for line := range bytes.Lines(must(os.ReadFile(path))) {
				var c ledgerCase
				must(0, json.Unmarshal(line, &c))
				var subjects []signed.Subject
				for _, payload := range c.Payloads {
					subjects = append(subjects, must(signed.Parse(payload)).Subject)
				}
				c.read(t, func(s Source, g *provenance.Graph) { wantVersion2Within(t, s, slices.Compact(subjects)) })
			}
		}
	})
}
