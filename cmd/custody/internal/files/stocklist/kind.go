package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	natures    = []string{"natural", "laboratory-grown"}
	askNature  = &Question{Key: KeyNature, Text: "The list does not say whether the goods are natural or laboratory-grown. Which are they?", Choices: natures, Open: true}
	askHeading = &Question{Key: KeyHeading, Text: "A title or sheet name mentions laboratory-grown goods. What are the rows under it?", Choices: natures}
	askPearls  = &Question{Key: KeyPearls, Text: "Pearls of these kinds are nearly always cultured. Which are yours?", Choices: []string{"cultured", "natural"}}
	askStone   = &Question{
		Key: KeySpecies, Text: "Which stones are these, where their row does not say?",
		Choices: []string{"diamond", "sapphire", "ruby", "emerald", "pearl"}, Open: true,
	}
	gemShape     = lazyregexp.New(`(?i)cab|bead`)
	farmedPearls = []string{"akoya", "south-sea", "tahitian", "freshwater"}
)

// kindReader settles the material, species and nature of loose stones.
type kindReader struct{ *reading }

// readKind settles material, species and nature. What the row says comes before the dealer's
// answers, and an answer is not applied to a row that hints at something else.
func (r kindReader) readKind() {
	r.useGroupFacts()
	said := r.withCaptions(r.withNamedStone(r.statedKind()))
	r.said = said
	g := r.Register
	g.Material, g.Nature, g.Description.Species, g.Description.Growth = said.Material, said.Nature, said.Species, said.Growth
	if said.Rough {
		g.Stage = custodyv1.Stage_STAGE_ROUGH
	}
	if _, text := r.cell("mounting"); text != "" && (isYes(text) || !isYesNo(text)) {
		r.jewelry = true
	}
	if g.Material == 0 && g.Description.Species != "" {
		g.Material = cmp.Or(r.material, gem)
	}
	if g.Material == 0 || g.Material == gem && g.Description.Species == "" {
		r.assumeStone()
	}
	if g.Nature == 0 {
		g.Nature = r.assumedNature()
		if g.Nature == natural && g.Material == custodyv1.Material_MATERIAL_PEARL {
			r.checkPearl()
		}
		if r.nature != 0 {
			r.assume(KeyNature, words.InFull(g.Nature), asAnswered, nil)
		}
		r.checkListNature()
	}
	if g.Description.Species == "other" {
		r.GemNames = r.GemNames.With(g.Material, "other", g.Nature, r.gemName())
	}
}

// gemName returns the only word that a row has for an other gem. A name counts if no column states the stone.
func (r kindReader) gemName() string {
	var texts, names []string
	for _, c := range r.columns {
		if text := r.text(c); !c.ignored && c.statesStone() && parse.Stones(text) != nil {
			texts = append(texts, text)
		}
	}
	if _, name := r.cell("name"); texts == nil {
		texts = []string{name, r.list.answers[KeySpecies]}
	}
	for _, s := range parse.Stones(strings.Join(texts, "; ")) {
		isFurtherName := s.Material == gem && s.Name != "" && (s.Nature == 0 || s.Nature == r.Register.Nature) && !slices.Contains(names, s.Name)
		if isFurtherName {
			names = append(names, s.Name)
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

func (r kindReader) checkPearl() {
	r.Register.Nature = choice(r.list.answers, KeyPearls, natural)
	farmed := slices.ContainsFunc(farmedPearls, func(name string) bool { return strings.Contains(r.Register.Description.Species, name) })
	switch {
	case r.list.answers[KeyPearls] != "":
	case farmed:
		r.blocking = append(r.blocking, askPearls)
	default:
		r.warn("read as a natural pearl; most are cultured, which a column nature can say", "")
	}
}

// assumeStone settles material and species of a row that names no stone.
func (r kindReader) assumeStone() {
	g := r.Register
	g.Material = cmp.Or(g.Material, r.material, r.stone.Material)
	g.Description.Species = r.stone.Species
	isGradedAsOtherStone := func() bool {
		return r.stone.Species != "" && r.stone.Species != "other" && r.said.Material == 0 && r.hasLetterGrade()
	}
	switch {
	case isGradedAsOtherStone():
		r.fail(r.column("color"), "the colour of a "+r.stone.Species+", as you said; name each row's stone in a column species")
	case r.stone.Species != "":
		g.Material = cmp.Or(g.Material, gem)
		r.assume(KeyMaterial, r.stone.Species, asAnswered, nil)
	case g.Material == gem:
		r.questions = append(r.questions, askStone)
	case g.Material != 0:
		r.assume(KeyMaterial, words.Of(g.Material), asAnswered, nil)
	default:
		g.Material = diamond
		if len(r.problems) == 0 {
			r.checkDiamond()
		}
	}
}

func namesOtherStone(text string) bool { return isOtherStone(parse.Mentions(text)) }

// isOtherStone reports whether a kind is certainly no diamond. Emerald is a shape too.
func isOtherStone(kind parse.Kind) bool {
	return kind.Material == custodyv1.Material_MATERIAL_PEARL || kind.Species != "" && kind.Species != "emerald"
}

// isStoneName reports whether a text names one kind of stone and says nothing else that would be signed.
func isStoneName(text string) bool {
	kind, err := parse.ReadKind(text)
	return err == nil && parse.Leftover(text) == nil &&
		kind == parse.Kind{Material: kind.Material, Species: kind.Species} && kind != parse.Kind{Material: gem}
}

// statedKind gathers the columns that are there to say what the goods are.
func (r kindReader) statedKind() (said parse.Kind) {
	for _, name := range []string{"material", "nature", "species", "kind", "is-lab-grown", "is-natural"} {
		for _, c := range r.byField[name] {
			text, _ := r.raw(c)
			text = c.gloss(text).text
			kind, err := c.kinds.read(text, c.readKind)
			if err != nil && namesJewelry(text) {
				r.jewelry = true
				continue
			}
			if err != nil && r.isNamedBeside(c) {
				continue // checkLooseWords raises a doubt about the unknown word
			}
			if err != nil && r.mayBeRareGem(c, text) {
				r.takeForOtherGem(c)
				kind, err = parse.Kind{Material: gem, Species: "other"}, nil
			}
			if err != nil && !errors.Is(err, parse.ErrNoWord) {
				r.askKind(c, err)
				continue
			}
			if c.namesUnknownStone(text, kind) && !(r.isConfirmed && c.means("kind")) {
				r.askCell(c, "a kind of stone that is known", looseKindChoices...)
				continue
			}
			r.accept(c, err)
			if kind.Species == "other" {
				r.accept(c, parse.ErrNoWord)
			}
			if kind.Jewelry {
				r.jewelry = true
			}
			if with := said.With(kind); with.Mixed {
				r.fail(c, "the same kind of goods as in the row's other cells")
			} else {
				said = with
			}
		}
	}
	return said
}

// namesUnknownStone reports whether a cell has a nature and a word that may be the stone, as "synthetic rutile" has.
func (c *column) namesUnknownStone(text string, kind parse.Kind) bool {
	return kind.Nature != 0 && kind.Material == 0 && kind.Species == "" && !kind.Jewelry && len(parse.Words(text)) > 1 &&
		c.hasUnknownWord(text) && parse.ReadStatement(text).Unknown != nil
}

func (r kindReader) askKind(c *column, err error) {
	if c.means("species", "material") {
		r.askCell(c, err.Error(), looseKindChoices...)
	} else {
		r.askCell(c, err.Error(), natures...)
	}
}

func (c *column) readKind(text string) (parse.Kind, error) {
	name := c.field.name
	yes, isFlag := parse.YesNo(text)
	flagsNatural := isFlag && (name == "is-lab-grown" && !yes || name == "is-natural" && yes)
	switch {
	case flagsNatural:
		return parse.Kind{Nature: natural}, nil
	case isFlag && name == "is-natural":
		return parse.Kind{}, errors.New("what it is if it is not natural: laboratory-grown, imitation or composite")
	case isFlag && name == "is-lab-grown":
		return parse.Kind{Nature: labGrown}, nil
	case parse.Empty(text):
		return parse.Kind{}, nil
	}
	kind, err := parse.ReadKind(text)
	mayNameStonePlainly := kind.Material == 0 && !kind.Jewelry && !parse.Negated(text) && !strings.Contains(text, "?")
	if mayNameStonePlainly {
		if parts := c.stonesIn(text); len(parts) == 1 && parts[0].Material != otherMaterial { // such as "LG dia"
			kind.Material, kind.Species, kind.Nature, err = parts[0].Material, parts[0].Species, max(kind.Nature, parts[0].Nature), nil
		}
	}
	if name == "kind" && err != nil && parse.Mentions(text).Nature <= natural {
		return parse.Kind{Jewelry: parse.Mentions(text).Jewelry}, parse.ErrNoWord // a shop's own category
	}
	if name == "nature" && kind.Nature == 0 {
		return kind, errors.New("natural, laboratory-grown, cultured, imitation or composite")
	}
	return kind, err
}

func (r kindReader) assumedNature() custodyv1.Nature {
	if r.heading.Nature == labGrown && r.nature != labGrown && r.nature != 0 {
		if r.list.answers[KeyHeading] == "" {
			r.blocking = append(r.blocking, askHeading)
		}
		return choice(r.list.answers, KeyHeading, r.nature)
	}
	if _, origin := r.cell("origin"); origin != "" && r.takesNatureFrom(origin) {
		kind, _ := parse.ReadKind(origin)
		return kind.Nature
	}
	if r.nature == 0 {
		r.blocking = append(r.blocking, askNature)
	}
	if r.nature == natural && r.hasGrown {
		r.warn("read as natural, while other rows say laboratory-grown", "")
	}
	if r.nature == labGrown && r.heading.Nature == natural {
		r.warn("read as laboratory-grown, under a title that says natural", "")
	}
	return r.nature
}

func isDiamondColour(text string) bool {
	colour, _ := parse.Colour(text)
	return parse.IsLetterGrade(colour) || strings.HasPrefix(colour, "fancy")
}

// checkDiamond doubts that a row is a diamond just because it names no kind of stone.
func (r kindReader) checkDiamond() {
	c, colour := r.cell("color")
	_, name := r.cell("name")
	switch {
	case r.gradedAsDiamond():
		r.assume(KeyMaterial, "diamond", "by their colour grades", nil)
	case r.hasGems || r.heading.Species != "":
		r.ask(cmp.Or(r.column("species"), r.column("kind")), "the kind of stone in a column species, since the list has other stones than diamonds", askStone)
	case parse.Mentions(name).Material == diamond:
		r.assume(KeyMaterial, "diamond", "by their names", nil)
	default:
		r.guessedDiamond = true
		r.assume(KeyMaterial, "diamond", unsaid, askStone)
		if reason := r.againstDiamond(); reason != "" {
			r.blocking = append(r.blocking, askStone.because(reason))
		} else if colour != "" {
			r.warn("read as a diamond, though the colour is no grade; for other stones add a column species", c.text+" "+quoted(colour))
		}
	}
}

// againstDiamond returns what makes the default unlikely for a row, or "".
func (r kindReader) againstDiamond() string {
	_, colour := r.cell("color")
	_, shape := r.cell("shape")
	_, treatment := r.cell("treatment")
	codes, _ := parse.Treatments(treatment)
	unit := r.column("carat").unit
	switch {
	case colour != "" && !r.hasDiamonds && !r.hasFancyIntensity():
		return fmt.Sprintf("The colour %s is no grade of diamonds.", quoted(colour))
	case codes == "H" || strings.Contains(parse.Key(treatment), "heat") || gemShape.MatchString(shape):
		return "Diamonds are seldom heated or cut as cabochons or beads."
	case unit == "momme", unit == "g" && r.Register.Mass.Micrograms >= 1e6:
		return "Diamonds are seldom weighed in " + askUnit.Label(unit) + "."
	case r.hasHeader(parse.Pearl) && !r.hasDiamonds && r.column("clarity") == nil:
		return "The list has columns that describe pearls."
	case r.namesGems:
		return "The list has other stones than diamonds."
	case isOtherStone(r.list.named) && !r.hasDiamonds:
		return "The file's name speaks of other stones than diamonds."
	}
	return ""
}

// nameBytesMax tells a name from sales talk, which recommends any stone for a ring.
const nameBytesMax = 100

func mentions(text string) (parse.Kind, error) {
	if !strings.ContainsFunc(text, unicode.IsLetter) {
		return parse.Kind{}, nil
	}
	return parse.Mentions(text), nil
}

// withNamedStone adds what the name says and the columns do not.
func (r kindReader) withNamedStone(said parse.Kind) parse.Kind {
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
func (r kindReader) mayBeRareGem(c *column, text string) bool {
	isRuledOut := !r.isConfirmed || !c.means("species") || len(text) < 5 || r.stone != (parse.Kind{}) || r.gradedAsDiamond()
	if isRuledOut {
		return false
	}
	stone, isSeveral := r.namedStone()
	return stone.Material == 0 && !isSeveral && c.hasUnknownWord(text) && !r.speaksOfNature(c) && r.shorthandIn(c) == nil
}

// takeForOtherGem asks what such a cell means, and makes the row doubtful instead of bad.
func (r kindReader) takeForOtherGem(c *column) {
	problems := r.problems
	r.askCell(c, "", looseKindChoices...)
	r.problems = problems
	r.doubtCell(UnusedCell, c)
}

// useGroupFacts applies to loose stones what holds for the group whose columns they use.
func (r kindReader) useGroupFacts() {
	if named := r.column("carat").role.stone; named != nil && (named.Material != gem || named.Species != "") {
		r.stone = parse.Kind{Material: named.Material, Species: named.Species}
		r.nature = cmp.Or(named.Nature, r.nature)
	}
	r.nature = cmp.Or(r.mapping.Groups[r.mainGroup].nature(), r.nature)
}

// checkListNature holds back loose stones that the list's nature does not cover. The ledger needs their nature.
func (r kindReader) checkListNature() {
	const expected = "to be told whether these stones are natural: only set stones can be of unknown nature"
	c, text := r.cell("species")
	stone := parse.Part{Material: r.said.Material, Species: r.said.Species}
	isUnnamedGem := func() bool {
		return r.isConfirmed && text != "" && r.Register.Nature == natural && stone.Species == "other" && r.gemName() == ""
	}
	switch {
	case r.isSaidUnknown(stone):
		r.fail(nil, expected)
	case isUnnamedGem():
		r.askCell(c, expected, looseKindChoices...)
	}
}

// takesNatureFrom reports whether a cell of origins gives the nature. "Lab grown" there outranks the list's nature.
func (r kindReader) takesNatureFrom(origin string) bool {
	return r.nature == 0 && isNature(origin) || isGrown(origin)
}
