package summary_test

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	mistake = custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
	forged  = custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED
	gold    = custodyv1.Metal_METAL_GOLD
)

type world struct {
	*pt.World
	dealer, shop, lab *pt.Party
}

func newWorld(t *testing.T) *world {
	w := &world{World: pt.NewVersion4(t)}
	w.dealer = w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	w.shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	w.lab = w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(w.lab, "Example Laboratory", custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT)
	return w
}

func (w *world) of(id ledger.ItemID) *summary.Summary { return summary.Of(w.Graph().Item(id)) }

func (w *world) withdraw(by *pt.Party, id ledger.ItemID, document ledger.EventID, reason custodyv1.AttestWithdrawReason) {
	w.Do(by, &custodyv1.AttestWithdraw{Item: id[:], Attestation: document[:], Reason: reason})
}

func treatmentReport(id ledger.ItemID, codes ...string) *custodyv1.Attest {
	report := pt.OriginReport(id, "T1")
	report.Claims[0].Claim = custodyv1.Claim_CLAIM_TREATMENT
	report.Treatments = &custodyv1.Treatments{List: 2020, Codes: codes}
	return report
}

func codesOf(list summary.Concerns) (codes []summary.Code) {
	for _, c := range list {
		codes = append(codes, c.Code)
	}
	return codes
}

func TestDocuments(t *testing.T) {
	type id = ledger.ItemID
	answers := func(countries ...string) func(*world, id) {
		return func(w *world, stone id) {
			for _, list := range countries {
				w.Do(w.dealer, w.Declaration(stone, 0, strings.Fields(list)...))
			}
		}
	}
	finds := func(code string) func(*world, id) {
		return func(w *world, stone id) { w.Do(w.lab, treatmentReport(stone, code)) }
	}
	for name, c := range map[string]struct {
		recorded string // treatment
		play     func(*world, id)
		want     summary.Code
	}{
		"unknown origin":             {"", answers(), ""},
		"same answer twice":          {"", answers("CO", "CO"), ""},
		"other answer":               {"", answers("CO", "RU"), summary.DocumentsDiffer},
		"wider answer":               {"", answers("CO", "CO RU"), summary.DocumentsDiffer},
		"narrower answer":            {"", answers("CO RU", "CO"), summary.DocumentsDiffer},
		"no treatment found":         {"", finds("N"), ""},
		"recorded treatment found":   {"O", finds("O"), ""},
		"usual treatment found":      {"E", finds("O"), ""},
		"unusual treatment found":    {"E", finds("D"), summary.TreatmentFound},
		"untreated stone found dyed": {"N", finds("D"), summary.TreatmentFound},
		"laboratory narrows an answer": {"", func(w *world, stone id) {
			answers("CO ZM")(w, stone)
			w.Do(w.lab, pt.OriginReport(stone, "R1", "CO"))
		}, ""},
		"finding dismissed": {"", func(w *world, stone id) { w.Dismiss(stone, w.Do(w.lab, treatmentReport(stone, "D"))) }, ""},
		"finding of a stranger": {"", func(w *world, stone id) {
			w.Do(w.Admit(custodyv1.Role_ROLE_LABORATORY, "US"), treatmentReport(stone, "D"))
		}, ""},
		"finding withdrawn by its issuer": {"", func(w *world, stone id) {
			w.withdraw(w.lab, stone, w.Do(w.lab, treatmentReport(stone, "D")), mistake)
		}, summary.FindingCleared},
		"finding withdrawn by the seller": {"", func(w *world, stone id) {
			report := treatmentReport(stone, "D")
			report.Own = false
			report.Issuer = "Example Laboratory"
			report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
			w.withdraw(w.dealer, stone, w.Do(w.dealer, report), mistake)
		}, summary.FindingWithdrawn},
		"answer withdrawn before a sale": {"", func(w *world, stone id) {
			w.withdraw(w.dealer, stone, w.Do(w.dealer, w.Declaration(stone, 0, "RU")), mistake)
			w.Pass(stone, w.dealer, w.shop, custodyv1.Mode_MODE_SALE)
		}, summary.AnswerWithdrawn},
		"answer withdrawn after a sale": {"", func(w *world, stone id) {
			answer := w.Do(w.dealer, w.Declaration(stone, 0, "CO"))
			w.Pass(stone, w.dealer, w.shop, custodyv1.Mode_MODE_SALE)
			w.withdraw(w.dealer, stone, answer, mistake)
		}, summary.DocumentWithdrawn},
		"forged answer": {"", func(w *world, stone id) {
			w.withdraw(w.dealer, stone, w.Do(w.dealer, w.Declaration(stone, 0, "CO")), forged)
		}, summary.DocumentForged},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			goods := pt.Emerald(pt.Unknown(pt.Carat))
			if c.recorded != "" {
				goods.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{c.recorded}}
			}
			stone := w.Make(w.dealer, goods)[0]
			c.play(w, stone)
			s := w.of(stone)
			if got := codesOf(s.Concerns); c.want == "" && len(got) > 0 || c.want != "" && !slices.Equal(got, []summary.Code{c.want}) {
				t.Errorf("concerns %v, want %q", got, c.want)
			}
			told := s.Parts[0].Treatments()
			if slices.Contains(told, "D") != (c.want == summary.TreatmentFound) || slices.Contains(told, "N") {
				t.Errorf("treatments %v", told)
			}
		})
	}
}

func TestConcernNamesItsPart(t *testing.T) {
	w := newWorld(t)
	ring := w.Make(w.dealer, pt.Piece(pt.GoldLine(0), pt.DiamondLine(pt.Carat, custodyv1.Nature_NATURE_NATURAL)))[0]
	w.Do(w.dealer, w.Declaration(ring, 2, "BW"))
	w.Do(w.dealer, w.Declaration(ring, 2, "RU"))
	w.Recall(&custodyv1.Recall{Item: ring[:]})
	got := w.of(ring).Concerns
	if len(got) != 2 || got[0].Rank != summary.Stop || got[0].Part != 0 || got[1].Part != 2 || got[1].Material != "diamond" {
		t.Errorf("concerns %+v, want a stop of the ring, then a warning of its diamond", got)
	}
}

func TestRouteAndChain(t *testing.T) {
	w := newWorld(t)
	ring, _ := w.Ring()
	s := w.of(ring)
	if route := s.Route(); s.Concerns.Rank() > summary.Note || !slices.Contains(route.ProcessedIn, "IN") || !slices.Contains(route.Businesses, "BE") {
		t.Errorf("an honest ring cut in India has %v and %+v", s.Concerns, route)
	}

	// The rest of a parcel goes on to Russia. The part that was sold before does not.
	parcel := w.Make(w.dealer, pt.Rough(pt.Mined(10*pt.Carat, "BW")))[0]
	portion := &custodyv1.Portion{Micrograms: pt.Carat}
	offer := w.Offer(parcel, w.dealer, w.shop, custodyv1.Mode_MODE_SALE, portion, false)
	part := w.Make(w.shop, &custodyv1.Accept{Item: w.Ref(parcel), Offer: offer[:], From: w.dealer.ID[:], Received: portion})[0]
	w.Pass(parcel, w.dealer, w.Admit(custodyv1.Role_ROLE_CUTTER, "RU"), custodyv1.Mode_MODE_SALE)
	s = w.of(part)
	want := []summary.Owner{{Role: "dealer", Country: "BE"}, {Role: "retailer", Country: "US"}}
	if chains := s.Parts[0].Chains; len(chains) != 1 || !slices.Equal(chains[0].Owners, want) || slices.Contains(s.Route().Countries(), "RU") {
		t.Errorf("chains %v, route %+v", chains, s.Route())
	}
}

func TestRefinerIsNamedOnlyForAllOfTheMetal(t *testing.T) {
	w := newWorld(t)
	refiner := w.Admit(custodyv1.Role_ROLE_REFINER, "CH")
	bar := func() ledger.ItemID {
		return w.Make(refiner, pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(gold, pt.Recycled(pt.Gram))))[0]
	}
	change := func(process custodyv1.Process, inputs ...ledger.ItemID) ledger.ItemID {
		mass := uint64(len(inputs)) * pt.Gram
		return w.Make(refiner, w.Change(process, inputs, &custodyv1.Output{
			Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_BULK, Mass: pt.Weighed(mass),
			Composition: []*custodyv1.Constituent{{Metal: gold, Micrograms: mass}},
		}))[0]
	}
	early := change(custodyv1.Process_PROCESS_REFINE, bar())
	w.Accredit(refiner, "Example Refinery", custodyv1.DocumentKind_DOCUMENT_KIND_ASSAY)
	refined := func() ledger.ItemID { return change(custodyv1.Process_PROCESS_REFINE, bar()) }
	pure := change(custodyv1.Process_PROCESS_MELT, refined(), refined())
	mixed := change(custodyv1.Process_PROCESS_MELT, refined(), bar())
	for id, want := range map[ledger.ItemID][]string{early: nil, pure: {"Example Refinery"}, mixed: nil} {
		if part := w.of(id).Parts[0]; !slices.Equal(part.Origins[0].Refiners(), want) || len(part.Chains[0].Pooled) != 1 {
			t.Errorf("refiners %v, want %v; chains %v", part.Origins[0].Refiners(), want, part.Chains)
		}
	}
}

func TestBundleWithoutListIsNotChecked(t *testing.T) {
	w := newWorld(t)
	ring, _ := w.Ring()
	_, alone := w.Bundle(ring)
	_, lists := w.Advise(alone, ring)
	if g, _ := provenance.OfBundleAdvised(alone, lists); !summary.Of(g.Item(ring)).Concerns.Has(summary.NotChecked) {
		t.Error("a bundle that would lack a hold on the stone looks checked")
	}
	_, proved := w.Bundle(ring, w.Matter(ring).Children[0])
	_, empty := w.Advise(proved, ring)
	_, recall := w.Advise(proved, ring, advisory.Advisory{Kind: advisory.Recalled, Scope: advisory.Own, Finding: advisory.Sanctions, Detail: "item"})
	_, related := w.Advise(proved, ring, advisory.Advisory{Kind: advisory.Denied, Scope: advisory.Related})
	for want, lists := range []advisory.Lists{0: empty, summary.Note: related, summary.Warning: nil, summary.Stop: recall} {
		g, err := provenance.OfBundleAdvised(proved, lists, ring)
		if err != nil {
			t.Fatal(err)
		}
		if got := summary.Of(g.Item(ring)).Concerns; got.Rank() != summary.Rank(want) || len(got) > 1 {
			t.Errorf("concerns %+v, want one of rank %d", got, want)
		}
	}
}

// TestRandomHistories checks that a summary loses no warning and no country, that a piece hides no concern of
// its parts, and that it survives encoding.
func TestRandomHistories(t *testing.T) {
	suitetest.NeedLong(t)
	for seed := range uint64(30) {
		h := pt.NewHistoryVersion4(t, seed)
		h.Steps(60)
		g := h.Graph()
		for _, id := range h.Items {
			item := g.Item(id)
			s := summary.Of(item)
			for _, w := range item.Warnings() {
				c := summary.OfWarning(w)
				if len(s.Concerns.With(c)) > len(s.Concerns) && !(c.Code == summary.OriginFound && s.Concerns.Has(summary.DocumentsDiffer)) {
					t.Fatalf("seed %d: %+v is not among %+v", seed, c, s.Concerns)
				}
			}
			for i, part := range provenance.Origins(item) {
				for j, o := range part.Origins {
					got := s.Parts[i].Origins[j]
					if len(strings.Fields(got.Countries))+len(got.Earlier.Countries) < len(o.Ever.Countries) {
						t.Fatalf("seed %d: %+v lacks one of %v", seed, got, o.Ever.Countries)
					}
					if o.Disputed && s.Concerns.Rank() < summary.Warning {
						t.Fatalf("seed %d: a disputed origin has only %+v", seed, s.Concerns)
					}
				}
			}
			for _, child := range item.Children {
				if rank := summary.Of(child).Concerns.Rank(); child.Piece == item && rank > s.Concerns.Rank() {
					t.Fatalf("seed %d: a piece hides a %s of its part", seed, rank)
				}
			}
			encoded, _ := json.Marshal(s)
			var decoded summary.Summary
			err := json.Unmarshal(encoded, &decoded)
			if again, _ := json.Marshal(decoded); err != nil || !bytes.Equal(again, encoded) {
				t.Fatalf("seed %d: encoding changes the summary (%v)", seed, err)
			}
		}
	}
}

func TestManualListsEveryCodeAtItsRank(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/concerns.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range summary.Codes() {
		_, section, _ := strings.Cut(strings.ToLower(string(page)), "\n## "+code.Rank().String())
		if section, _, _ = strings.Cut(section, "\n## "); !strings.Contains(section, "`"+string(code)+"`") {
			t.Errorf("%s is not listed as a %s", code, code.Rank())
		}
	}
}

func TestGradesAndNatureAreNotOverstated(t *testing.T) {
	w := newWorld(t)
	id := w.Make(w.dealer, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "BW")))[0]
	report := treatmentReport(id, "N")
	report.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	report.Own = false
	report.Issuer = "Example Laboratory"
	report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	w.Do(w.dealer, report)
	if g := summary.GradingOf(w.Graph().Item(id).Parts()[0]); g.Report == nil || g.Grades.Basis != provenance.BasisSeller {
		t.Errorf("with a report on treatments alone: %+v", g)
	}
	before := w.of(id).Parts[0].NatureDisputed
	finding := pt.Screening(id, "S1", 1)
	finding.Kind = report.Kind
	w.Do(w.lab, finding)
	if after := w.of(id).Parts[0].NatureDisputed; before || !after {
		t.Errorf("nature disputed before the finding: %t, after it: %t", before, after)
	}
}

func TestRepairedGoodsSayThatTheyLackLateOrigins(t *testing.T) {
	for _, late := range []bool{false, true} {
		entries := &summary.Summary{Parts: []summary.Part{{Origins: make([]summary.Origin, 1)}}}
		entries.TakeLateNews(&summary.Summary{LateNews: true, Parts: []summary.Part{{Line: 1, Origins: []summary.Origin{{Late: late}}}}})
		if entries.LacksLateNews() != late {
			t.Errorf("with a late origin: %t; lacks late news: %t", late, !late)
		}
	}
}
