package summary_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const natural = custodyv1.Nature_NATURE_NATURAL

func (w *world) wantConcerns(id ledger.ItemID, want ...string) *summary.Summary {
	w.Helper()
	s := w.of(id)
	var got []string
	for _, c := range s.Concerns {
		got = append(got, fmt.Sprint(c.Rank, " ", c.Code))
	}
	if !slices.Equal(got, want) {
		w.Errorf("concerns %q, want %q", got, want)
	}
	return s
}

func TestCompare(t *testing.T) {
	type goods = custodyv1.ItemRegister
	for want, edit := range map[string]func(*goods){
		"":            func(g *goods) { slices.Reverse(g.Bill) },
		"+fineness":   func(g *goods) { g.Bill[0].FinenessPermyriad = 9160 },
		"fineness":    func(g *goods) { g.Bill[0].FinenessPermyriad = 5850 },
		"+material":   func(g *goods) { g.Bill[0].Metal = custodyv1.Metal_METAL_PLATINUM },
		"material":    func(g *goods) { g.Bill = g.Bill[:1] },
		"+nature":     func(g *goods) { g.Bill[1].Nature = natural },
		"nature":      func(g *goods) { g.Bill[1].Nature = custodyv1.Nature_NATURE_IMITATION },
		"+weight":     func(g *goods) { g.Bill[1].Mass = pt.Weighed(2 * pt.Carat) },
		"weight":      func(g *goods) { g.Bill[1].Mass = pt.Weighed(pt.Carat / 2) },
		"+color":      func(g *goods) { g.Bill[1].Description.Colour = "G" },
		"color":       func(g *goods) { g.Bill[1].Description.Colour = "H I" },
		"clarity":     func(g *goods) { g.Bill[1].Description.Clarity = "IF" },
		"+treatments": func(g *goods) { g.Bill[1].Treatments = nil },
		"treatments":  func(g *goods) { g.Bill[1].Treatments.Codes = []string{"F", "L"} },
		"material fineness": func(g *goods) {
			g.Bill[0].Metal = custodyv1.Metal_METAL_SILVER
			g.Bill[0].FinenessPermyriad = 9250
		},
	} {
		present := pt.Piece(pt.GoldLine(4*pt.Gram), pt.DiamondLine(pt.Carat, custodyv1.Nature_NATURE_LAB_GROWN))
		present.Bill[1].Description = &custodyv1.Description{Colour: "G H"}
		present.Bill[1].Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
		amended := proto.CloneOf(present)
		edit(amended)
		var got []string
		for _, c := range summary.Compare(present, amended) {
			got = append(got, map[bool]string{true: "+"}[c.Upgrade]+string(c.Field))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func bands(count, fineness uint32) *custodyv1.ItemRegister {
	goods := pt.Piece(pt.GoldLine(0))
	goods.Count = count
	goods.Bill[0].FinenessPermyriad = fineness
	return goods
}

func TestAmendedLot(t *testing.T) {
	w := newWorld(t)
	sellOne := func() (sold, rest ledger.ItemID) {
		const piece = custodyv1.Form_FORM_PIECE
		goods := bands(4, 5850)
		goods.ProcessedIn = "IN"
		parts := w.Make(w.shop, w.Change(custodyv1.Process_PROCESS_SPLIT, w.Make(w.shop, goods),
			&custodyv1.Output{Form: piece}, &custodyv1.Output{Form: piece, Count: 3}))
		w.Do(w.shop, w.Sale(parts[0], "US"))
		return parts[0], parts[1]
	}
	sold, rest := sellOne()
	w.Do(w.shop, w.Amendment(rest, bands(5, 5850)))
	w.wantConcerns(sold)
	w.wantConcerns(rest, "note amended")

	sold, rest = sellOne()
	w.Do(w.shop, w.Amendment(rest, bands(2, 7500)))
	w.wantConcerns(rest, "warning upgraded", "note amended")
	want := summary.Changes{{Of: "gold", Field: summary.FieldFineness, Was: "5850", Now: "7500", Upgrade: true}}
	if got := w.wantConcerns(sold, "warning lot-amended").Concerns[0].Changes; !slices.Equal(got, want) {
		t.Errorf("the buyer learns %+v", got)
	}
	_, proved := w.Bundle(rest)
	if g, _ := provenance.OfBundle(proved); !summary.Of(g.Item(rest)).Concerns.Has(summary.Upgraded) {
		t.Error("a bundle without the sale hides the upgrade")
	}

	sold, rest = sellOne()
	w.Do(w.shop, w.NeverLeft(sold))
	w.Do(w.shop, w.Amendment(rest, bands(3, 7500)))
	w.Do(w.shop, w.Amendment(sold, bands(0, 7500)))
	w.wantConcerns(rest, "note amended")
	if chain := w.wantConcerns(sold, "note amended", "note sale-voided").Parts[0].Chains[0]; len(chain.Owners) != 1 {
		t.Errorf("after a voided sale the chain is %+v", chain)
	}

	_, rest = sellOne()
	unknown := bands(3, 0)
	unknown.ProcessedIn = "IT"
	w.Do(w.shop, w.Amendment(rest, unknown))
	w.Do(w.shop, &custodyv1.Specify{Item: w.Ref(rest), Lines: []*custodyv1.LineDetails{{Line: 1, FinenessPermyriad: 7500}}})
	if r := w.wantConcerns(rest, "warning upgraded", "note amended").Route(); fmt.Sprint(r.ProcessedIn, r.Replaced) != "[IT] [IN]" {
		t.Errorf("route %+v", r)
	}
}

func TestDocumentsFollowTheirLine(t *testing.T) {
	w := newWorld(t)
	ring, _ := w.PutRight()
	item := w.Graph().Item(ring)
	kept, amended := summary.Of(item).Parts[0], summary.Of(item.Outputs[0].Item).Parts[0]
	if o := kept.Origins[0]; o.Level != custodyv1.Evidence_EVIDENCE_DOCUMENTED || len(kept.Documents) != 1 || o.Earlier.Countries != nil {
		t.Errorf("the unchanged line is %+v", kept)
	}
	if o := amended.Origins[0]; o.Level != custodyv1.Evidence_EVIDENCE_STATED || amended.Documents != nil || len(o.Earlier.Countries) != 1 {
		t.Errorf("the amended stone is %+v", amended)
	}
	if filed := item.Lines[0].Filed(); len(filed) != 1 || filed[0].Attest.BillLine != 3 || !slices.Equal(item.Papers(), filed) {
		t.Errorf("the line has %v, the ring %v", filed, item.Papers())
	}
}

func TestStoneOffAMixedLineKeepsItsPast(t *testing.T) {
	w := newWorld(t)
	line := pt.DiamondLine(4*pt.Carat, natural, pt.Mined(2*pt.Carat, "BW"), pt.Recycled(2*pt.Carat))
	line.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	line.Count = 4
	ring := w.Make(w.shop, pt.Piece(pt.GoldLine(0), line))[0]
	w.Do(w.shop, w.Declaration(ring, 2, "RU"))
	removal := w.Removal(ring, 2, true)
	removal.LineRemoval.Count = 1
	removal.Outputs[0].Mass = pt.Weighed(pt.Carat)
	w.wantConcerns(w.Make(w.shop, removal)[0], "warning origin-found")
	w.wantConcerns(ring, "warning origin-found")
}

func TestAmendmentKeepsAFoundTreatment(t *testing.T) {
	w := newWorld(t)
	id := w.Make(w.dealer, pt.Emerald(pt.Unknown(pt.Carat)))[0]
	w.Do(w.lab, treatmentReport(id, "D"))
	w.Do(w.dealer, w.Amendment(id, bands(0, 5850)))
	w.wantConcerns(id, "warning treatment-found", "warning upgraded", "note amended")
}

func TestSlips(t *testing.T) {
	w := newWorld(t)
	for _, withdrawn := range []bool{true, false} {
		id := w.Make(w.dealer, pt.Diamond(natural, pt.Mined(pt.Carat, "RU")))[0]
		invoice := w.Declaration(id, 0, "RU")
		invoice.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE
		filed := w.Do(w.dealer, invoice)
		want := []string{"warning downgraded"}
		if withdrawn {
			w.withdraw(w.dealer, id, filed, mistake)
			want = []string{"note document-withdrawn", "note downgraded"}
		}
		w.Do(w.dealer, &custodyv1.Downgrade{Item: w.Ref(id), Nature: custodyv1.Nature_NATURE_LAB_GROWN})
		w.Pass(id, w.dealer, w.shop, custodyv1.Mode_MODE_SALE)
		w.wantConcerns(id, want...)
	}
}

func TestPast(t *testing.T) {
	w := newWorld(t)
	id := w.Make(w.dealer, pt.Diamond(natural, pt.Unknown(pt.Carat)))[0]
	answer := w.Declaration(id, 0, "BW")
	answer.Past = &custodyv1.Past{
		Owners: []*custodyv1.PastOwner{{Role: custodyv1.Role_ROLE_MINER, Country: "BW"}, {Consumer: true}}, FromSource: true,
		ExportedFrom: []string{"AE"}, StatedCountries: []string{"RU"}, Concerns: []*custodyv1.PastConcern{{Code: "recalled"}},
	}
	w.Pass(id, w.dealer, w.shop, custodyv1.Mode_MODE_MEMO)
	w.Do(w.shop, answer)
	w.wantConcerns(id)

	filed := w.Do(w.dealer, answer)
	if c := w.wantConcerns(id, "stop recalled").Parts[0].Chains[0]; c.Gap || len(c.Earlier.Owners) != 2 {
		t.Errorf("chain %+v", c)
	}
	w.withdraw(w.dealer, id, filed, mistake)
	p := w.wantConcerns(id, "stop recalled", "note answer-withdrawn").Parts[0]
	if c := p.Chains[0]; !c.Gap || c.Earlier.Owners != nil || fmt.Sprint(p.Route.Replaced, p.Origins[0].Earlier.Countries) != "[AE BW] [BW RU]" {
		t.Errorf("after the withdrawal: %+v", p)
	}
	w.Dismiss(id, filed)
	w.wantConcerns(id, "note answer-withdrawn")
}

func TestCountryOfGrowthIsReported(t *testing.T) {
	w := newWorld(t)
	origin := &custodyv1.OriginComponent{Micrograms: pt.Carat, Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}
	id := w.Make(w.dealer, pt.Diamond(custodyv1.Nature_NATURE_LAB_GROWN, origin))[0]
	answer := w.Declaration(id, 0, "SG")
	answer.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	effect := summary.Preview(answer, w.of(id).Parts...)
	w.Do(w.dealer, answer)
	w.Do(w.dealer, &custodyv1.Reweigh{Item: w.Ref(id), Mass: pt.Weighed(pt.Carat + 200)})
	if o := w.wantConcerns(id).Parts[0].Origins[0]; !effect.Reports || o.Kind != answer.OriginKind || o.Countries != "SG" {
		t.Errorf("preview %+v, origin %+v", effect, o)
	}
}

func TestRecountedParcel(t *testing.T) {
	const form = custodyv1.Form_FORM_COUNTED_PARCEL
	parcel := func(carats uint64, count uint32) *custodyv1.ItemRegister {
		goods := pt.Diamond(natural, pt.Mined(carats*pt.Carat, "CA"))
		goods.Form = form
		goods.Count = count
		goods.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
		return goods
	}
	w := newWorld(t)
	for count, upgrades := range map[uint32]int{358: 0, 352: 0, 351: 1} {
		if got := summary.Compare(parcel(432, 360), parcel(430, count)).Upgrades(); len(got) != upgrades {
			t.Errorf("%d stones: upgrades %+v, want %d", count, got, upgrades)
		}
		id := w.Make(w.shop, parcel(432, 360))[0]
		w.Do(w.shop, w.Amendment(id, parcel(430, count)))
		got := summary.Disclose(w.Graph().Item(id)).Concerns
		if len(got) != 1 || got[0].Code != summary.Amended || len(got[0].Changes) > 0 {
			t.Errorf("%d stones: disclosed %+v, want an amendment without values", count, got)
		}
	}
}
