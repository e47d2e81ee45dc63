package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file reads the words of loose stones. An odd word concerns only its own row.

// stoneStatements yields what the row's name and its cells of kinds say.
func (r *reading) stoneStatements(yield func(*column, *parse.Statement) bool) {
	for _, c := range r.columns {
		if !c.means("name", "species", "material", "kind") || r.text(c) == "" {
			continue
		}
		if r.prose == nil {
			r.prose = r.surveyProse()
		}
		for _, st := range r.prose.statements(c, r.text(c)) {
			if !yield(c, st) {
				return
			}
		}
	}
}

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

// withNamedStone adds what the name says and the columns do not.
func (r *reading) withNamedStone(said parse.Kind) parse.Kind {
	stone, _ := r.namedStone()
	nameAddsSpecies := stone.Material != 0 && said.Species == "" && (said.Material == 0 || said.Material == gem || said.Material == stone.Material)
	if nameAddsSpecies {
		said.Material, said.Species = stone.Material, stone.Species
		if stone.Species != "" {
			r.assume(KeyMaterial, stone.Species, "by their names", nil)
		}
	}
	// Sellers call cultured pearls natural, so a name can make a pearl only cultured or an imitation.
	if stone.Nature > natural || said.Material != pearl && r.nature <= natural {
		said.Nature = cmp.Or(said.Nature, stone.Nature)
	}
	_, name := r.cell("name")
	said.Rough = said.Rough || said.Material != pearl && (stone.Rough || len(name) < nameBytesMax && parse.Mentions(name).Rough)
	return said
}

// mayBeRareGem reports whether a cell of kinds has a name that is not known, and that is neither shorthand nor a word of
// growth. No other cell of the row may name a stone.
func (r *reading) mayBeRareGem(c *column, text string) bool {
	isRuledOut := !r.isConfirmed || !c.means("species") || len(text) < 5 || r.stone != (parse.Kind{}) || r.gradedAsDiamond()
	if isRuledOut {
		return false
	}
	stone, isSeveral := r.namedStone()
	return stone.Material == 0 && !isSeveral && c.hasUnknownWord(text) && !r.speaksOfNature(c) && r.shorthandIn(c) == nil
}

// takeForOtherGem asks what such a cell means, and makes the row doubtful instead of bad.
func (r *reading) takeForOtherGem(c *column) {
	problems := r.problems
	r.askCell(c, "", looseKindChoices...)
	r.problems = problems
	r.doubtCell(UnusedCell, c)
}

// takeNamedTreatments adds the treatments beside the stone's name, or else those of the whole list.
func (r *reading) takeNamedTreatments() {
	g := r.Register
	if g.Nature == labGrown {
		return
	}
	stone, _ := r.namedStone()
	// Only a column can claim "untreated", and HPHT beside a name may mean grown.
	codes := slices.DeleteFunc(stone.Treatments, func(code string) bool { return code == "N" || code == "HP" })
	for _, code := range codes {
		if g.Treatments == nil {
			r.assume(KeyTreatment, parse.TreatmentWords(code), fromDescription, nil)
		}
	}
	if len(codes) == 0 && g.Treatments == nil {
		codes = r.listTreatments()
	}
	if stated := g.Treatments.GetCodes(); len(codes) > 0 && !slices.Contains(stated, "N") {
		codes = slices.Sorted(slices.Values(append(codes, stated...)))
		g.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: typedgoods.TreatmentCodes(codes, r.list.RulesVersion)}
	}
	if g.Nature == natural && slices.Contains(g.Treatments.GetCodes(), "F") && vocabulary.SpeciesGroup(g.Description.Species) == "corundum" {
		g.Nature = custodyv1.Nature_NATURE_COMPOSITE
		r.warn("a filled ruby or sapphire is recorded as composite, as the trade's rules demand", r.Stock)
	}
}

// countriesBesideColumn returns the mining countries that the name or the shop states for a row without an origin.
func (r *reading) countriesBesideColumn() []string {
	if r.Register.Nature != natural || r.hasCell("origin") {
		return nil
	}
	stone, _ := r.namedStone()
	if stone.Countries == nil {
		return r.listCountries(stone)
	}
	return slices.Compact(slices.Sorted(slices.Values(stone.Countries)))
}

// growthWordIn returns the words of a cell that may mean grown or imitation, or "".
func (r *reading) growthWordIn(c *column) string {
	text := r.text(c)
	if c.statesStone() || c.means("name") {
		if _, answered := r.raw(c); answered {
			return ""
		}
		for from, st := range r.stoneStatements {
			if from == c && st.Growth != nil && len(st.Growth[0]) < 30 {
				return st.Growth[0]
			}
		}
	}
	isNote := c.ignored || c.use.Meaning == "note"
	flagsGrowth := func() bool { return isNote && text != "" && isYesNo(text) && r.headerTopics(c, text).Has(parse.Growth) }
	switch {
	case flagsGrowth(), isNote && !c.isAside() && parse.GrownCode(text):
		return text
	case !r.speaksOfGrowth(c):
		return ""
	}
	all := parse.Words(plainText(text))
	for length := 1; length <= 2; length++ {
		for i := 0; i+length <= len(all); i++ {
			if phrase := strings.Join(all[i:i+length], " "); c.saysNotNatural(phrase) {
				return phrase
			}
		}
	}
	return fmt.Sprintf("%.60s", words.OneLine(text))
}

// cellQuestion is a question with the column that raises it.
type cellQuestion struct {
	*Question
	column *column
}

// readGrowthWords applies the answers about such words, and returns the questions that are open. One answer settles
// all rows that have the word in that column.
func (r *reading) readGrowthWords() (open []cellQuestion) {
	for _, c := range r.columns {
		if r.Register.Nature != natural || r.isExported() {
			break
		}
		word := r.growthWordIn(c)
		if word == "" {
			continue
		}
		q := &Question{
			Key: "note:" + c.name() + " has " + word, Choices: []string{"laboratory-grown", "imitation", "composite", "natural"},
			Text: fmt.Sprintf("What are the stones with %s under %s?", quoted(word), c.name()),
		}
		forWholeCell := choice[custodyv1.Nature](r.list.answers, "note:"+words.OneLine(r.remarkText(c)), 0)
		if nature := choice(r.list.answers, q.Key, forWholeCell); nature != 0 {
			r.Register.Nature = nature
		} else {
			open = append(open, cellQuestion{q, c})
		}
	}
	return open
}

// checkLooseWords raises a doubt for each word that may change what the stones are, and that is not recorded.
func (r *reading) checkLooseWords() {
	if r.isExported() {
		return
	}
	g := r.Register
	for c, st := range r.stoneStatements {
		for _, word := range st.Unknown {
			mayBeShorthand := r.list.suggestions(word) != nil || r.said.Material == 0 && !r.gradedAsDiamond()
			mayBeBrand := slices.Contains(st.Brands, word) && g.Nature == natural && g.OutsideIds == nil
			isHarmless := g.Nature == labGrown && parse.GrownCode(word) || !slices.Contains(parse.Leftover(r.text(c)), word)
			mayChangeStones := !isHarmless && !slices.Contains(r.cited, c) &&
				(c.means("species", "material") || c.hasJewelry || mayBeShorthand || mayBeBrand)
			if mayChangeStones {
				r.mark(UnknownWords, word)
			}
		}
		if c.means("species") && st.Unknown == nil && namesTreatmentCode(r.unsignedWords(c, c.gloss(r.text(c)).text)) {
			r.doubtCell(UnclearTreatment, c)
		}
	}
	r.checkNamedAmounts()
	if c := r.treatedCellBeyond(g.Treatments.GetCodes()); c != nil && g.Nature != labGrown {
		r.doubtCell(UnclearTreatment, c)
		r.warn(unrecordedTreatment, r.cite(c))
		if slices.Contains(g.Treatments.GetCodes(), "N") {
			g.Treatments = nil
		}
	}
	for _, c := range r.columns {
		text := r.text(c)
		if text == "" || c.use.Meaning != "note" || c.field != nil {
			continue
		}
		topics := r.cellTopics(c, text)
		speaksOfOtherGoods := topics.Has(parse.Stage) || topics.Has(parse.Jewelry) && r.mapping.Rows == Mixed ||
			r.contradictsDiamond(c, text) && namesOtherStone(text)
		if speaksOfOtherGoods {
			r.doubtCell(OtherKind, c)
		}
	}
	r.checkOwnerHints()
	if g.Nature == natural {
		r.askAboutSilentTreatments()
	}
	r.takeNamedColor()
}

func namesTreatmentCode(text string) bool {
	codes, err := parse.Treatments(text)
	return err == nil && codes != ""
}

// checkNamedAmounts holds the kind, count and weight in the name against those of the columns.
func (r *reading) checkNamedAmounts() {
	g := r.Register
	stone, isSeveral := r.namedStone()
	r.settleRivalTraits(stone)
	weight := g.Mass.Micrograms
	const slack = parse.MicrogramsPerCarat / 10 // names round
	switch {
	case isSeveral:
		r.mark(Competing, "several kinds of stone")
		r.checkNamedKind()
	case stone.Count > 1 && g.Form == single:
		g.Form = bulk
		r.mark(UnclearAmount, telling.Count(int(stone.Count), "stone"))
	case stone.Micrograms != 0 && g.Form == single && max(weight, stone.Micrograms)-min(weight, stone.Micrograms) > slack:
		r.mark(Competing, typedgoods.ExactWeight(stone.Micrograms, gem), typedgoods.ExactWeight(weight, gem))
		r.fail(r.column("carat"), "the same weight as beside the name of the stone")
	}
}
