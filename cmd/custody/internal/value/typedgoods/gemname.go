package typedgoods

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// otherGem returns zero unless a typed species is a gem that the ledger has no word for.
func otherGem(species string) parse.Part {
	if species = spaced(species); species == "" || vocabulary.SpeciesGroup(words.Lower(species)) != "" {
		return parse.Part{}
	}
	return parse.OtherGem(species)
}

// nameTrueSpecies turns a misnomer such as green amethyst into the species that such stones are, and their color.
func nameTrueSpecies(d *custodyv1.Description) {
	for _, m := range parse.Misnomers {
		species, color := words.Lower(d.GetSpecies()), words.Lower(d.GetColour())
		if species == m.Color+" "+m.Variety || species == m.Variety && color == m.Color {
			d.Species, d.Colour = m.Species, cmp.Or(d.Colour, m.Color)
		}
	}
}

// settleSpecies corrects a misnomer, and turns a species such as moissanite into "other", with the nature that it always has.
func (g *Goods) settleSpecies() error {
	nameTrueSpecies(g.Description)
	s := otherGem(g.Description.GetSpecies())
	switch {
	case s.Name == "":
		return nil
	case s.Nature != 0 && g.Nature != 0 && g.Nature != s.Nature:
		return fmt.Errorf("%s is always recorded as %s; give that as its nature", s.Name, words.InFull(s.Nature))
	case s.Nature != 0:
		g.Nature, g.NatureUnknown = s.Nature, false
	}
	g.Material, g.Description.Species, g.gemName = cmp.Or(g.Material, gem), s.Species, s.Name
	if g.Nature <= labGrown && !strings.Contains(g.Description.Shape, "rough") {
		g.Stage = cmp.Or(g.Stage, polished)
	}
	return nil
}

// alsoCalled maps a variety to another one that the trade names together with it, for one kind of stone.
var alsoCalled = map[string]string{
	"padparadscha": "sapphire", "paraiba": "indicolite", "onyx": "agate", "jasper": "agate", "moonstone": "labradorite",
	"tahitian": "south-sea",
}

// checkOneKind refuses a species that names several kinds of stone. The rules accept "ruby sapphire", because both are
// corundum.
func checkOneKind(species string) error {
	groups, varieties := map[string]bool{}, map[string]bool{}
	for word := range strings.FieldsFuncSeq(words.Lower(species), func(r rune) bool { return strings.ContainsRune(" ,;/&+", r) }) {
		word = strings.TrimSuffix(strings.Replace(word, "rubies", "ruby", 1), "s")
		switch group := vocabulary.SpeciesGroup(word); {
		case word == "diamond":
			groups[word] = true
		case group == "" || group == "other":
		case group == word:
			groups[group] = true
		default:
			groups[group] = true
			varieties[cmp.Or(alsoCalled[word], word)] = true
		}
	}
	if len(groups) > 1 || len(varieties) > 1 {
		return fmt.Errorf("%.60q names several kinds of stone; enter each kind by itself, with its own weight", species)
	}
	return nil
}

// GemNames returns the typed names of the other gems in the result of Registration.
func (f Fields) GemNames(r *custodyv1.ItemRegister, bill ...string) (names format.GemNames) {
	typed := func(line string) string {
		if g, err := ParseGoods(line); err == nil {
			return g.gemName
		}
		return ""
	}
	names = names.With(r.Material, r.Description.GetSpecies(), r.Nature, cmp.Or(typed(f["is"]), otherGem(f["species"]).Name))
	for i, l := range r.Bill {
		names = names.With(l.Material, l.Description.GetSpecies(), l.Nature, typed(bill[i]))
	}
	return names
}
