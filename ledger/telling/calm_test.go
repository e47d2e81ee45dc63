package telling_test

import (
	"slices"
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func warningsOf(s *summary.Summary) summary.Concerns {
	return s.Concerns.Adverse().Filter(func(c summary.Concern) bool { return c.Code != summary.NotChecked })
}

func TestCalmAndProminentFixes(t *testing.T) {
	w := pt.NewVersion5(t)
	values := map[string][]string{
		"another origin": {"Brazil", "Zambia"}, "a disclosed treatment": {"not treated", "heated"}, "5% heavier": {"2.00 ct", "2.10 ct"},
		"gold gains what the stone lost": {"2.00 g", "2.20 g", "2.00 ct", "1.00 ct"}, "topaz": {"citrine", "topaz"},
	}
	for _, fix := range w.LateFixes() {
		for reader, s := range summariesOf(w, fix.Ring) {
			warnings := warningsOf(s)
			calm := warnings.Filter(func(c summary.Concern) bool { return telling.IsCalm(s, c) })
			if len(warnings) == 0 || (len(calm) == len(warnings)) != fix.IsCalm {
				t.Errorf("%s, by %s: want calm %v, but %d of %q are", fix.Name, reader, fix.IsCalm, len(calm), telling.Sentences(warnings))
			}
			for _, c := range calm {
				line := telling.CalmLine(s, c, "US")
				lacks := func(value string) bool { return !strings.Contains(line, value) }
				if lacks(telling.Month(w.Now)) || slices.ContainsFunc(values[fix.Name], lacks) {
					t.Errorf("%s, by %s: %q lacks its month or one of %q", fix.Name, reader, line, values[fix.Name])
				}
			}
		}
	}
}

func TestWeightsOfACalmLine(t *testing.T) {
	for _, c := range []struct{ of, was, now, want string }{
		{"gold", "4621039", "4641039", "4.64 g, not 4.62 g"},
		{"gold", "4410004", "4510004", "4.51 g, not 4.41 g"}, // the new weight is 2.9 dwt
		{"gold", "4640000", "4641039", "4.641 g, not 4.640 g"},
		{"gold", "4640000", "4640001", "4.640001 g, not 4.640000 g"},
		{"diamond", "180000", "183900", "0.91 ct, not 0.90 ct"},
		{"diamond", "180000", "181900", "0.909 ct, not 0.900 ct"},
	} {
		change := summary.Change{Of: c.of, Field: summary.FieldWeight, Was: c.was, Now: c.now, Upgrade: true}
		s := &summary.Summary{Concerns: summary.List(summary.Concern{Code: summary.Upgraded, Changes: summary.Changes{change}})}
		if line := telling.CalmLine(s, s.Concerns[0], "US"); !strings.HasSuffix(line, " weighs "+c.want+".") {
			t.Errorf("%q lacks %q", line, c.want)
		}
	}
}

func TestCalmConcerns(t *testing.T) {
	finer := summary.Changes{{Of: "gold", Field: summary.FieldFineness, Was: "5850", Now: "7500", Upgrade: true}}
	heavier := summary.Changes{{Of: "gold", Field: summary.FieldWeight, Was: "1000", Now: "1010", Upgrade: true}}
	upgrade := func(ground string, changes ...summary.Change) summary.Concern {
		return summary.Concern{Code: summary.Upgraded, Ground: ground, Changes: changes}
	}
	withdrawn := func(ground, document string) summary.Concern {
		return summary.Concern{Code: summary.DocumentWithdrawn, Ground: ground, Document: document}
	}
	for name, c := range map[string]struct {
		concern summary.Concern
		isCalm  bool
	}{
		"a mistaken answer":         {withdrawn("mistake", "supplier-declaration"), true},
		"a mistaken invoice":        {withdrawn("mistake", "invoice"), true},
		"a mistaken report":         {withdrawn("mistake", "grading-report"), false},
		"a retracted answer":        {withdrawn("retracted", "supplier-declaration"), false},
		"a karat after a document":  {upgrade(summary.AfterDocument, finer...), true},
		"a small gain":              {upgrade(summary.AfterSale, heavier...), true},
		"a small gain at a border":  {upgrade(summary.AtBorder, heavier...), false},
		"a small gain and a karat":  {upgrade(summary.AfterSale, heavier[0], finer[0]), false},
		"concealed values":          {upgrade(summary.AfterSale), false},
		"a doubled weight":          {upgrade(summary.AfterDocument, summary.Change{Of: "gold", Field: summary.FieldWeight, Was: "1000", Now: "2000"}), false},
		"a better nature":           {upgrade(summary.AfterSale, summary.Change{Field: summary.FieldNature, Was: "lab-grown", Now: "natural"}), false},
		"an added line":             {upgrade(summary.AfterSale, summary.Change{Field: summary.FieldMaterial, Now: "topaz"}), false},
		"a gem without its note":    {upgrade(summary.AfterSale, summary.Change{Field: summary.FieldMaterial, Was: "citrine", Now: "topaz"}), false},
		"a stop":                    {summary.Concern{Code: summary.Downgraded, Rank: summary.Stop}, false},
		"news of other goods":       {summary.Concern{Code: summary.Downgraded, Via: summary.ViaLot}, false},
		"a supplier's earlier word": {summary.Concern{Code: summary.OriginCorrected, Past: true}, false},
		"a scope":                   {summary.Concern{Code: summary.OriginCorrected, Scope: summary.BehindMelt}, false},
	} {
		s := &summary.Summary{Concerns: summary.List(c.concern)}
		if telling.IsCalm(s, s.Concerns[0]) != c.isCalm {
			t.Errorf("%s: want calm %v", name, c.isCalm)
		}
	}
}

func TestAnswerWithdrawnAfterTheSaleIsCalm(t *testing.T) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	ring := w.Make(shop, pt.Piece(pt.GoldLine(2*pt.Gram), pt.DiamondLine(pt.Carat, custodyv1.Nature_NATURE_NATURAL)))[0]
	answer := w.Do(shop, w.Declaration(ring, 2, "CA"))
	w.Do(shop, w.Sale(ring, "US"))
	w.Do(shop, &custodyv1.AttestWithdraw{Item: ring[:], Attestation: answer[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
	for reader, s := range summariesOf(w, ring) {
		if warnings := warningsOf(s); len(warnings) != 1 || !telling.IsCalm(s, warnings[0]) {
			t.Errorf("by %s: %+v", reader, warnings)
		}
	}
}
