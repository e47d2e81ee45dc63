package screen

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const naturalNature = custodyv1.Nature_NATURE_NATURAL

func screenerOf(rule Rule) *Screener {
	stated := custodyv1.Evidence_EVIDENCE_STATED
	return NewScreener(&Policy{Evidence: stated, Recycled: stated, UnknownProducerPermitted: true, Rules: []Rule{rule}})
}

func TestVersion3Verdicts(t *testing.T) {
	russian := Rule{MinedIn: []string{"RU"}}
	large := Rule{MinedIn: []string{"RU"}, SizeFrom: pt.Carat / 2}
	naturalOnly := Rule{MinedIn: []string{"RU"}, Natures: []custodyv1.Nature{naturalNature}}
	refinery := Rule{Producers: []string{"East Refinery Ltd", "CID000002"}}
	recycled := func(refiner, id string) *custodyv1.ItemRegister {
		origin := pt.Recycled(0)
		origin.Refiner, origin.RefinerId = refiner, id
		return pt.Piece(pt.GoldLine(0, origin))
	}
	incomplete := pt.Piece(pt.DiamondLine(pt.Carat, naturalNature, pt.Mined(pt.Carat, "BW")))
	incomplete.BillIncomplete = true
	exported := pt.Diamond(naturalNature, pt.Mined(pt.Carat, "BW"))
	exported.ExportedFrom = "RU"

	type actors struct {
		*pt.World
		owner, stranger *pt.Party
		id              ledger.ItemID
	}
	declare := func(line uint32, country string) func(actors) {
		return func(w actors) { w.Do(w.owner, w.Declaration(w.id, line, country)) }
	}
	correct := func(w actors, body *custodyv1.Correct) {
		body.Item, body.Reason = w.Ref(w.id), custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA
		w.Do(w.owner, body)
	}
	from := func(country string) *custodyv1.ItemRegister {
		return pt.Diamond(naturalNature, pt.Mined(pt.Carat, country))
	}
	for _, c := range []struct {
		name  string
		rule  Rule
		goods *custodyv1.ItemRegister
		then  func(actors)
		want  Verdict
	}{
		{"unknown mass, rule by size", large, pt.Piece(pt.DiamondLine(0, naturalNature, pt.Mined(0, "RU"))), nil, Undetermined},
		{"unknown mass, rule for any size", russian, pt.Piece(pt.DiamondLine(0, naturalNature, pt.Mined(0, "RU"))), nil, Flagged},
		{"unknown mass, other country", large, pt.Piece(pt.DiamondLine(0, naturalNature, pt.Mined(0, "BW"))), nil, Clear},
		{"unknown nature", naturalOnly, pt.Piece(pt.DiamondLine(pt.Carat, 0)), declare(1, "RU"), Undetermined},
		{"incomplete bill", Rule{MinedIn: []string{"RU"}, Set: Loose}, incomplete, nil, Undetermined},
		{"reported elsewhere", russian, pt.Diamond(naturalNature, pt.Unknown(pt.Carat)), declare(0, "BW"), Clear},
		{"reported in a listed country", russian, pt.Diamond(naturalNature, pt.Unknown(pt.Carat)), declare(0, "RU"), Flagged},
		{"contrary document", russian, from("BW"), declare(0, "RU"), Flagged},
		{"a stranger's document", russian, from("BW"), func(w actors) { w.Do(w.stranger, w.Declaration(w.id, 0, "RU")) }, Clear},
		{"withdrawn document", russian, from("BW"), func(w actors) {
			filed := w.Do(w.owner, w.Declaration(w.id, 0, "RU"))
			reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
			w.Do(w.owner, &custodyv1.AttestWithdraw{Item: w.id[:], Attestation: filed[:], Reason: reason})
		}, Undetermined},
		{"corrected to unknown, then reported", russian, from("RU"), func(w actors) {
			correct(w, &custodyv1.Correct{Origin: []*custodyv1.OriginCorrection{{Component: 1}}})
			declare(0, "BW")(w)
		}, Flagged},
		{"corrected country of export", Rule{ExportedFrom: []string{"RU"}}, exported, func(w actors) {
			correct(w, &custodyv1.Correct{ExportedFrom: "AE"})
		}, Flagged},
		{"corrected customs code", Rule{MinedIn: []string{"RU"}, NotHS: []string{"710229"}}, from("RU"), func(w actors) {
			correct(w, &custodyv1.Correct{HsCode: "710239"})
			correct(w, &custodyv1.Correct{HsCode: "710229"})
		}, Undetermined},
		{"downgraded", naturalOnly, from("RU"), func(w actors) {
			w.Do(w.owner, &custodyv1.Downgrade{Item: w.Ref(w.id), Nature: custodyv1.Nature_NATURE_LAB_GROWN})
		}, Undetermined},
		{"recalled", russian, from("BW"), func(w actors) { w.Recall(&custodyv1.Recall{Item: w.id[:]}) }, Undetermined},
		{"listed refiner", refinery, recycled("EAST REFINERY", ""), nil, Flagged},
		{"listed refiner id", refinery, recycled("West Works", "CID000002"), nil, Flagged},
		{"other refiner", refinery, recycled("West Works", "CID000001"), nil, Clear},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := actors{World: pt.NewVersion3(t)}
			w.owner = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
			w.stranger = w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
			w.id = w.Make(w.owner, c.goods)[0]
			if c.then != nil {
				c.then(w)
			}
			g := w.Graph()
			got := screenerOf(c.rule).Item(g, g.Item(w.id), 0)
			if got.Verdict != c.want {
				t.Errorf("%s, want %s: %+v", got.Verdict, c.want, got.Components)
			}
			for _, component := range got.Components {
				if slices.ContainsFunc(component.Reasons, func(r Reason) bool { return len(r.Texts) == 0 }) {
					t.Errorf("a reason has no text: %+v", component)
				}
			}
		})
	}
}

// Once the record or a document of the chain has named a country for goods, no later event makes
// them, or anything made of them, clear under a rule that lists it.
func TestNoLaterEventHidesACountry(t *testing.T) {
	screeners := map[string]*Screener{}
	for _, country := range pt.HistoryCountries {
		screeners[country] = screenerOf(Rule{MinedIn: []string{country}})
	}
	hidden := 0
	for seed := range suitetest.Size[uint64](2, 8) {
		h := pt.NewHistory(t, seed)
		named := map[ledger.ItemID][]string{}
		for range 120 {
			h.Steps(1)
			g := h.Graph()
			last := g.Events[len(g.Events)-1]
			if a := g.Attestation(last.ID); a != nil && a.Party != h.Stranger.ID {
				named[a.Item.ID] = append(named[a.Item.ID], a.Attest.Countries...)
			}
			for _, item := range slices.Concat(last.Named, last.Made) {
				countries := slices.Concat(named[item.ID], recordedCountries(item))
				for _, in := range item.Inputs {
					countries = append(countries, named[in.Item.ID]...)
				}
				slices.Sort(countries)
				named[item.ID] = slices.Compact(countries)
				for _, country := range named[item.ID] {
					if !slices.Contains(recordedCountries(item), country) {
						hidden++
					}
					if screeners[country].Item(g, item, 0).Verdict == Clear {
						t.Fatalf("seed %d: after entry %d, %T, item %s is clear of %s", seed, last.Index, last.Body, item.ID, country)
					}
				}
			}
		}
	}
	if hidden < suitetest.Size(1, 100) {
		t.Errorf("only %d checks were about a country that the record does not have", hidden)
	}
}

func recordedCountries(item *provenance.Item) (countries []string) {
	for _, part := range item.Parts() {
		for _, c := range part.Components {
			countries = append(countries, strings.Fields(c.Countries)...)
		}
	}
	return countries
}
