package format

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// style decides how a description writes weights and materials.
type style int

const (
	exact           style = iota
	forPrograms           // exact, with the short form lab-grown that programs match
	forSpreadsheets       // exact, with "ctw" for the weight of uncounted stones
	forPeople             // grams as on a price tag, and fineness to a tenth where whole thousandths would say pure
)

// Phrase is a description of goods or their origin in every style. JSON has the one for programs.
type Phrase struct{ exact, forPrograms, forPeople string }

func phraseOf(write func(style) string) Phrase {
	return Phrase{write(exact), write(forPrograms), write(forPeople)}
}

// String returns the description for people.
func (p Phrase) String() string { return p.forPeople }

// Exact returns the description with all decimals of its weights.
func (p Phrase) Exact() string { return p.exact }

// MarshalText returns the description for programs.
func (p Phrase) MarshalText() ([]byte, error) { return []byte(p.forPrograms), nil }

// UnmarshalText uses the text for every style.
func (p *Phrase) UnmarshalText(text []byte) error {
	*p = phraseOf(func(style) string { return string(text) })
	return nil
}

// Weight is like telling.Weight, but writes grams with more than three decimals as on a price tag.
func Weight(micrograms uint64, m custodyv1.Material) string {
	if telling.Unit(m) == custodyv1.Unit_UNIT_GRAM && micrograms%1000 != 0 {
		return telling.TagWeight(micrograms, m)
	}
	return telling.Weight(micrograms, m)
}

// mass writes a mass in the unit that its trade uses: carats for stones and pearls, grams for all else.
func (s style) mass(material custodyv1.Material, micrograms uint64) string {
	switch {
	case telling.IsStone(material):
		return parse.FormatCarats(micrograms) + " ct"
	case s == forPeople && micrograms != 0:
		return Weight(micrograms, material)
	}
	return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM)
}

// material is telling.Goods of one thing. Programs match "gold 1000" and a bare species in JSON.
func (s style) material(m rules.Matter) string {
	for _, c := range m.Composition {
		if rest := m.Mass - c.Micrograms; s == forPeople && rest > 0 && rest <= m.Mass/2000 {
			tenths := min(10_000-(rest*10_000+m.Mass/2)/m.Mass, 9_999)
			return fmt.Sprintf("%s %d.%d", vocabulary.Word(c.Metal), tenths/10, tenths%10)
		}
	}
	if s == forPeople && isKaratGold(m) {
		return telling.AlloyName(m)
	}
	if m.Species == otherSpecies && (s != forPeople || m.Material != custodyv1.Material_MATERIAL_GEM) {
		text := words.Join(" ", telling.Declared(m.Stage), telling.Declared(m.Nature), m.Species)
		if m.NatureUnknown() {
			text += " of unknown nature"
		}
		return s.natures(text)
	}
	if m.Form = custodyv1.Form_FORM_SINGLE; m.Species != "" {
		m.Material = custodyv1.Material_MATERIAL_GEM
	}
	if len(m.Composition) == 1 {
		return telling.Goods(m) + " 1000"
	}
	return s.natures(telling.Goods(m))
}

// isKaratGold reports whether a karat says all that is recorded of an alloy.
func isKaratGold(m rules.Matter) bool {
	namesMore := func(c rules.Constituent) bool {
		return c.Metal != custodyv1.Metal_METAL_GOLD && c.Metal != custodyv1.Metal_METAL_OTHER
	}
	return m.Composition != nil && !slices.ContainsFunc(m.Composition, namesMore) && strings.HasSuffix(telling.AlloyName(m), "K gold")
}

// natures shortens laboratory-grown for programs. The terms are from the ledger's vocabulary, never a user's words.
func (s style) natures(terms string) string {
	const grown = custodyv1.Nature_NATURE_LAB_GROWN
	if s == forPrograms {
		return strings.ReplaceAll(terms, words.InFull(grown), words.Of(grown))
	}
	return terms
}
