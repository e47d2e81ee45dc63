package draft

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// NamedStone returns what those cells say of the stone together. It is zero if they name several kinds.
func (r *Reading) NamedStone() (stone parse.Part, isSeveral bool) {
	for _, st := range r.StoneStatements {
		for _, p := range st.Parts {
			isShape := p.Species == "emerald" && (r.GradedAsDiamond() || cmp.Or(r.Material, r.Stone.Material) == terms.Diamond)
			isSameGroup := p.Material == stone.Material && vocabulary.SpeciesGroup(p.Species) == vocabulary.SpeciesGroup(stone.Species)
			isBroader := isSameGroup && (p.Species == vocabulary.SpeciesGroup(p.Species) || stone.Species == vocabulary.SpeciesGroup(p.Species))
			isOtherKind := func() bool {
				return !stone.SameKind(p) && !isBroader && !(isSameGroup && nameOneStone(stone.Species, p.Species))
			}
			switch {
			case p.Material == terms.OtherMaterial, p.Material == terms.Gem && p.Species == "", isShape:
				continue
			case stone.Material == 0:
				stone.Material, stone.Species, stone.Name = p.Material, p.Species, p.Name
			case isOtherKind():
				return parse.Part{}, true
			}
			stone.Nature, stone.Rough = max(stone.Nature, p.Nature), stone.Rough || p.Rough
			stone.Micrograms, stone.Count = cmp.Or(stone.Micrograms, p.Micrograms), cmp.Or(stone.Count, p.Count)
			stone.Treatments = append(stone.Treatments, p.Treatments...)
			stone.Places = append(stone.Places, p.Places...)
			if p.Cultivation == 0 {
				stone.Countries = append(stone.Countries, p.Countries...)
			}
		}
	}
	return stone, false
}

// nameOneStone reports whether two species form one name, as "padparadscha sapphire" does.
func nameOneStone(a, b string) bool {
	return len(parse.Stones(a+" "+b)) == 1 || len(parse.Stones(b+" "+a)) == 1
}

// ListTreatment returns what the shop has stated for the whole list, unless the row speaks of treatment.
func (r *Reading) ListTreatment() string {
	answer := r.List.Answers[dialog.KeyListTreatment]
	if answer == "" || r.SpeaksOfTreatment() {
		return ""
	}
	r.Assume(dialog.KeyTreatment, words.OneLine(answer), readout.AsAnswered, nil)
	r.TreatmentAnswers = append(r.TreatmentAnswers, answer)
	return answer
}

// ListCountries returns the countries that the shop has stated for the whole list, unless the row speaks of origin.
func (r *Reading) ListCountries(stone parse.Part) []string {
	answer := r.List.Answers[dialog.KeyListOrigin]
	if answer == "" || r.HasCell("origin") || stone.Places != nil {
		return nil
	}
	countries, _ := parse.Countries(answer) // Validate has checked it
	r.Assume(dialog.KeyOrigin, "mined in "+typedgoods.CountryNames(countries), readout.AsAnswered, nil)
	return countries
}

// HasStage reports whether the ledger records such goods as rough or polished.
func (r *Reading) HasStage() bool {
	g := r.Register
	return (g.Material == terms.Diamond || g.Material == terms.Gem) && g.Nature <= terms.LabGrown
}

func (r *Reading) LooksPolished() bool { return r.isCut() || r.GradedAsDiamond() && !r.HasRoughHeader }

// isCut reports whether the row has what only cut stones are given. Rough has colour grades too.
func (r *Reading) isCut() bool {
	d := r.Register.Description
	return d.GetShape() != "" || d.GetCut() != "" || d.GetTablePermyriad() != 0 || len(r.Register.OutsideIds) > 0
}
