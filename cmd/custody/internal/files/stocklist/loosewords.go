package stocklist

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// This file finds the stone that the words of a row of loose stones name.

// namedStone returns what those cells say of the stone together. It is zero if they name several kinds.
func (r *reading) namedStone() (stone parse.Part, isSeveral bool) {
	for _, st := range r.stoneStatements {
		for _, p := range st.Parts {
			isShape := p.Species == "emerald" && (r.gradedAsDiamond() || cmp.Or(r.material, r.stone.Material) == diamond)
			isSameGroup := p.Material == stone.Material && vocabulary.SpeciesGroup(p.Species) == vocabulary.SpeciesGroup(stone.Species)
			isBroader := isSameGroup && (p.Species == vocabulary.SpeciesGroup(p.Species) || stone.Species == vocabulary.SpeciesGroup(p.Species))
			isOtherKind := func() bool {
				return !stone.SameKind(p) && !isBroader && !(isSameGroup && nameOneStone(stone.Species, p.Species))
			}
			switch {
			case p.Material == otherMaterial, p.Material == gem && p.Species == "", isShape:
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

// cellQuestion is a question with the column that raises it.
type cellQuestion struct {
	*Question
	column *column
}

func namesTreatmentCode(text string) bool {
	codes, err := parse.Treatments(text)
	return err == nil && codes != ""
}
