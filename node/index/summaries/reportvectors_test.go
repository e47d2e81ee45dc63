package summaries

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const reportVectorsFile = "../../../ledger/testdata/vectors/summaryreports.jsonl"

// reportVectors each show one condition of SPEC.md, section 25. want has the result of lettersOf for each subject.
var reportVectors = []struct {
	name string
	want []string
	play func(*reportWorld) []signed.Subject
}{
	{"kinds-of-documents", []string{"GS"}, func(w *reportWorld) []signed.Subject {
		id := w.stone()
		grading := w.report(id, "G")
		grading.Kind, grading.Countries, grading.Claims = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, nil, grading.Claims[:1]
		w.Do(w.seller, grading)
		match := copyOfReport(id, "S1", "MG")
		match.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_SOURCE_MATCH
		w.Do(w.seller, match)
		w.Do(w.seller, w.ProducerRecord(id, 0, "LK", "MG"))
		w.Do(w.seller, w.Declaration(id, 0, "LK", "MG"))
		return []signed.Subject{w.now(id)}
	}},
	// One of two stones is offered and sold. The subjects are the portion, the sold stone, and the stone that stays.
	{"portion-and-single-when-filed", []string{"", "", "B"}, func(w *reportWorld) []signed.Subject {
		pair := sapphire()
		pair.Form, pair.Count, pair.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 2, custodyv1.CountBasis_COUNT_BASIS_COUNTED
		id := w.Make(w.seller, pair)[0]
		w.copy(id, "A")
		one := &custodyv1.Portion{Micrograms: pt.Carat, Count: 1}
		offer := w.Offer(id, w.seller, w.buyer, sale, one, false)
		offered := w.now(id)
		offered.Portion = true
		sold := w.Make(w.buyer, &custodyv1.Accept{Item: w.Ref(id), Offer: offer[:], From: w.seller.ID[:], Received: one})[0]
		w.copy(id, "B")
		return []signed.Subject{offered, w.now(sold), w.now(id)}
	}},
	// The subjects are a pendant with two lines around a ring, and a stone that was taken from the line of another ring.
	{"this-very-piece", []string{",,,A", ""}, func(w *reportWorld) []signed.Subject {
		inner, _ := w.ring("A")
		assembly := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{inner}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(6 * pt.Carat)})
		assembly.Additions = []*custodyv1.BillLine{pt.DiamondLine(pt.Carat, natural), pt.DiamondLine(2*pt.Carat, natural)}
		pendant := w.Make(w.seller, assembly)[0]
		other, piece := w.ring("B")
		removal := w.Removal(other, 2, true)
		removal.Outputs[0].Material, removal.Outputs[0].Description = custodyv1.Material_MATERIAL_GEM, piece.Bill[1].Description
		return []signed.Subject{w.now(pendant), w.now(w.Make(w.seller, removal)[0])}
	}},
	// Both stones get another country of export: the first by a restatement, and the second by a plain amendment.
	{"unchanged-loose-stone", []string{"A", ""}, func(w *reportWorld) []signed.Subject {
		restated, amended, exported := w.stone(), w.stone(), sapphire()
		exported.ExportedFrom = "TH"
		w.copy(restated, "A")
		w.Do(w.seller, w.Revision(restated, exported))
		w.copy(amended, "B")
		w.Do(w.seller, w.Amendment(amended, exported))
		return []signed.Subject{w.now(restated), w.now(amended)}
	}},
	{"plainly-kept-line", []string{",A"}, func(w *reportWorld) []signed.Subject {
		id, piece := w.ring("A")
		first := w.report(id, "B")
		first.BillLine = 1
		w.Do(w.seller, first)
		w.Do(w.seller, w.Amendment(id, pt.Piece(pt.GemLine("sapphire", pt.Carat/2, "MG"), piece.Bill[1])))
		return []signed.Subject{w.now(id)}
	}},
	// Each of 65 stones has four reports. The last report is the laboratory's own, and so is listed first.
	{"limit-of-256", []string{strings.Repeat("AAAA,", 63) + "AAA+1,O+3"}, func(w *reportWorld) []signed.Subject {
		const stones = 65
		id := w.Make(w.seller, pt.Piece(slices.Repeat([]*custodyv1.BillLine{pt.GemLine("sapphire", pt.Carat, "MG")}, stones)...))[0]
		for n := range 4*stones - 1 {
			report := w.report(id, "A")
			report.BillLine = uint32(n/4 + 1)
			w.Do(w.seller, report)
		}
		own := w.report(id, "O")
		own.BillLine, own.Own, own.Issuer = stones, true, ""
		w.Do(w.lab, own)
		return []signed.Subject{w.now(id)}
	}},
}

// TestReportVectors checks the committed ledgers. With -update it appends the missing ones.
func TestReportVectors(t *testing.T) {
	t.Parallel()
	file := must(os.ReadFile(reportVectorsFile))
	committed := map[string]ledgerCase{}
	for line := range bytes.Lines(file) {
		var c ledgerCase
		must(0, json.Unmarshal(line, &c))
		committed[c.Name] = c
	}
	for _, v := range reportVectors {
		t.Run(v.name, func(t *testing.T) {
			c, found := committed[v.name]
			if !found {
				if !*update {
					t.Fatal("the case has no vector; run with -update")
				}
				w := newReportWorld(t)
				c = w.record(t, v.name, v.play(w))
				file = append(append(file, text(c)...), '\n')
				must(0, os.WriteFile(reportVectorsFile, file, 0o644))
			}
			c.check(t, features{})
			var got []string
			for _, payload := range c.Payloads {
				got = append(got, lettersOf(must(signed.Parse(payload)).Body))
			}
			if !slices.Equal(got, v.want) {
				t.Errorf("got %q, want %q", got, v.want)
			}
		})
	}
}

// record returns the ledger with a summary of version 3 for each subject.
func (w *reportWorld) record(t *testing.T, name string, subjects []signed.Subject) ledgerCase {
	_, report := w.Bundle()
	c := ledgerCase{Name: name, Genesis: w.GenesisFile, Entries: w.Entries()}
	c.read(t, func(s Source, _ *provenance.Graph) {
		s.Head.Root, s.Head.Version = report.Checkpoint.Root, signed.Version3
		c.Payloads = must(s.Payloads(t.Context(), subjects))
	})
	return c
}
