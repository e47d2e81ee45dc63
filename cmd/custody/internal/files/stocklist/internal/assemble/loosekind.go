package assemble

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	natures      = []string{"natural", "laboratory-grown"}
	askNature    = &dialog.Question{Key: dialog.KeyNature, Text: "The list does not say whether the goods are natural or laboratory-grown. Which are they?", Choices: natures, Open: true}
	askHeading   = &dialog.Question{Key: dialog.KeyHeading, Text: "A title or sheet name mentions laboratory-grown goods. What are the rows under it?", Choices: natures}
	askPearls    = &dialog.Question{Key: dialog.KeyPearls, Text: "Pearls of these kinds are nearly always cultured. Which are yours?", Choices: []string{"cultured", "natural"}}
	gemShape     = lazyregexp.New(`(?i)cab|bead`)
	farmedPearls = []string{"akoya", "south-sea", "tahitian", "freshwater"}
)

// kindReader settles the material, species and nature of loose stones.
type kindReader struct{ *draft.Reading }

// readKind settles material, species and nature. What the row says comes before the dealer's
// answers, and an answer is not applied to a row that hints at something else.
func (r kindReader) readKind() {
	r.useGroupFacts()
	said := r.withCaptions(r.withNamedStone(r.statedKind()))
	r.Said = said
	g := r.Register
	g.Material, g.Nature, g.Description.Species, g.Description.Growth = said.Material, said.Nature, said.Species, said.Growth
	if said.Rough {
		g.Stage = custodyv1.Stage_STAGE_ROUGH
	}
	if _, text := r.Cell("mounting"); text != "" && (terms.IsYes(text) || !terms.IsYesNo(text)) {
		r.Jewelry = true
	}
	if g.Material == 0 && g.Description.Species != "" {
		g.Material = cmp.Or(r.Material, terms.Gem)
	}
	if g.Material == 0 || g.Material == terms.Gem && g.Description.Species == "" {
		r.assumeStone()
	}
	if g.Nature == 0 {
		g.Nature = r.assumedNature()
		if g.Nature == terms.Natural && g.Material == custodyv1.Material_MATERIAL_PEARL {
			r.checkPearl()
		}
		if r.Nature != 0 {
			r.Assume(dialog.KeyNature, words.InFull(g.Nature), readout.AsAnswered, nil)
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
	for _, c := range r.Columns {
		if text := r.Text(c); !c.Ignored && c.StatesStone() && parse.Stones(text) != nil {
			texts = append(texts, text)
		}
	}
	if _, name := r.Cell("name"); texts == nil {
		texts = []string{name, r.List.Answers[dialog.KeySpecies]}
	}
	for _, s := range parse.Stones(strings.Join(texts, "; ")) {
		isFurtherName := s.Material == terms.Gem && s.Name != "" && (s.Nature == 0 || s.Nature == r.Register.Nature) && !slices.Contains(names, s.Name)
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
	r.Register.Nature = dialog.Choice(r.List.Answers, dialog.KeyPearls, terms.Natural)
	farmed := slices.ContainsFunc(farmedPearls, func(name string) bool { return strings.Contains(r.Register.Description.Species, name) })
	switch {
	case r.List.Answers[dialog.KeyPearls] != "":
	case farmed:
		r.Blocking = append(r.Blocking, askPearls)
	default:
		r.Warn("read as a natural pearl; most are cultured, which a column nature can say", "")
	}
}

// assumeStone settles material and species of a row that names no stone.
func (r kindReader) assumeStone() {
	g := r.Register
	g.Material = cmp.Or(g.Material, r.Material, r.Stone.Material)
	g.Description.Species = r.Stone.Species
	isGradedAsOtherStone := func() bool {
		return r.Stone.Species != "" && r.Stone.Species != "other" && r.Said.Material == 0 && r.HasLetterGrade()
	}
	switch {
	case isGradedAsOtherStone():
		r.Fail(r.Column("color"), "the colour of a "+r.Stone.Species+", as you said; name each row's stone in a column species")
	case r.Stone.Species != "":
		g.Material = cmp.Or(g.Material, terms.Gem)
		r.Assume(dialog.KeyMaterial, r.Stone.Species, readout.AsAnswered, nil)
	case g.Material == terms.Gem:
		r.Questions = append(r.Questions, dialog.AskStone)
	case g.Material != 0:
		r.Assume(dialog.KeyMaterial, words.Of(g.Material), readout.AsAnswered, nil)
	default:
		g.Material = terms.Diamond
		if len(r.Problems) == 0 {
			r.checkDiamond()
		}
	}
}

// statedKind gathers the columns that are there to say what the goods are.
func (r kindReader) statedKind() (said parse.Kind) {
	for _, name := range []string{"material", "nature", "species", "kind", "is-lab-grown", "is-natural"} {
		for _, c := range r.ByField[name] {
			text, _ := r.Raw(c)
			text = c.Gloss(text).Text
			kind, err := c.Kinds.Read(text, func(text string) (parse.Kind, error) { return kindIn(c, text) })
			if err != nil && terms.NamesJewelry(text) {
				r.Jewelry = true
				continue
			}
			if err != nil && r.IsNamedBeside(c) {
				continue // checkLooseWords raises a doubt about the unknown word
			}
			if err != nil && r.mayBeRareGem(c, text) {
				r.takeForOtherGem(c)
				kind, err = parse.Kind{Material: terms.Gem, Species: "other"}, nil
			}
			if err != nil && !errors.Is(err, parse.ErrNoWord) {
				r.askKind(c, err)
				continue
			}
			if namesUnknownStone(c, text, kind) && !(r.IsConfirmed && c.Means("kind")) {
				r.AskCell(c, "a kind of stone that is known", looseKindChoices...)
				continue
			}
			r.Accept(c, err)
			if kind.Species == "other" {
				r.Accept(c, parse.ErrNoWord)
			}
			if kind.Jewelry {
				r.Jewelry = true
			}
			if with := said.With(kind); with.Mixed {
				r.Fail(c, "the same kind of goods as in the row's other cells")
			} else {
				said = with
			}
		}
	}
	return said
}

// namesUnknownStone reports whether a cell has a nature and a word that may be the stone, as "synthetic rutile" has.
func namesUnknownStone(c *table.Column, text string, kind parse.Kind) bool {
	return kind.Nature != 0 && kind.Material == 0 && kind.Species == "" && !kind.Jewelry && len(parse.Words(text)) > 1 &&
		c.HasUnknownWord(text) && parse.ReadStatement(text).Unknown != nil
}

func (r kindReader) askKind(c *table.Column, err error) {
	if c.Means("species", "material") {
		r.AskCell(c, err.Error(), looseKindChoices...)
	} else {
		r.AskCell(c, err.Error(), natures...)
	}
}

func kindIn(c *table.Column, text string) (parse.Kind, error) {
	name := c.Field.Name
	yes, isFlag := parse.YesNo(text)
	flagsNatural := isFlag && (name == "is-lab-grown" && !yes || name == "is-natural" && yes)
	switch {
	case flagsNatural:
		return parse.Kind{Nature: terms.Natural}, nil
	case isFlag && name == "is-natural":
		return parse.Kind{}, errors.New("what it is if it is not natural: laboratory-grown, imitation or composite")
	case isFlag && name == "is-lab-grown":
		return parse.Kind{Nature: terms.LabGrown}, nil
	case parse.Empty(text):
		return parse.Kind{}, nil
	}
	kind, err := parse.ReadKind(text)
	mayNameStonePlainly := kind.Material == 0 && !kind.Jewelry && !parse.Negated(text) && !strings.Contains(text, "?")
	if mayNameStonePlainly {
		if parts := c.StonesIn(text); len(parts) == 1 && parts[0].Material != terms.OtherMaterial { // such as "LG dia"
			kind.Material, kind.Species, kind.Nature, err = parts[0].Material, parts[0].Species, max(kind.Nature, parts[0].Nature), nil
		}
	}
	if name == "kind" && err != nil && parse.Mentions(text).Nature <= terms.Natural {
		return parse.Kind{Jewelry: parse.Mentions(text).Jewelry}, parse.ErrNoWord // a shop's own category
	}
	if name == "nature" && kind.Nature == 0 {
		return kind, errors.New("natural, laboratory-grown, cultured, imitation or composite")
	}
	return kind, err
}

func (r kindReader) assumedNature() custodyv1.Nature {
	if r.Heading.Nature == terms.LabGrown && r.Nature != terms.LabGrown && r.Nature != 0 {
		if r.List.Answers[dialog.KeyHeading] == "" {
			r.Blocking = append(r.Blocking, askHeading)
		}
		return dialog.Choice(r.List.Answers, dialog.KeyHeading, r.Nature)
	}
	if _, origin := r.Cell("origin"); origin != "" && r.takesNatureFrom(origin) {
		kind, _ := parse.ReadKind(origin)
		return kind.Nature
	}
	if r.Nature == 0 {
		r.Blocking = append(r.Blocking, askNature)
	}
	if r.Nature == terms.Natural && r.HasGrown {
		r.Warn("read as natural, while other rows say laboratory-grown", "")
	}
	if r.Nature == terms.LabGrown && r.Heading.Nature == terms.Natural {
		r.Warn("read as laboratory-grown, under a title that says natural", "")
	}
	return r.Nature
}

// checkDiamond doubts that a row is a diamond just because it names no kind of stone.
func (r kindReader) checkDiamond() {
	c, colour := r.Cell("color")
	_, name := r.Cell("name")
	switch {
	case r.GradedAsDiamond():
		r.Assume(dialog.KeyMaterial, "diamond", "by their colour grades", nil)
	case r.HasGems || r.Heading.Species != "":
		r.Ask(cmp.Or(r.Column("species"), r.Column("kind")), "the kind of stone in a column species, since the list has other stones than diamonds", dialog.AskStone)
	case parse.Mentions(name).Material == terms.Diamond:
		r.Assume(dialog.KeyMaterial, "diamond", "by their names", nil)
	default:
		r.GuessedDiamond = true
		r.Assume(dialog.KeyMaterial, "diamond", readout.Unsaid, dialog.AskStone)
		if reason := r.againstDiamond(); reason != "" {
			r.Blocking = append(r.Blocking, dialog.AskStone.Because(reason))
		} else if colour != "" {
			r.Warn("read as a diamond, though the colour is no grade; for other stones add a column species", c.Text+" "+terms.Quoted(colour))
		}
	}
}

// againstDiamond returns what makes the default unlikely for a row, or "".
func (r kindReader) againstDiamond() string {
	_, colour := r.Cell("color")
	_, shape := r.Cell("shape")
	_, treatment := r.Cell("treatment")
	codes, _ := parse.Treatments(treatment)
	unit := r.Column("carat").Unit
	switch {
	case colour != "" && !r.HasDiamonds && !r.HasFancyIntensity():
		return fmt.Sprintf("The colour %s is no grade of diamonds.", terms.Quoted(colour))
	case codes == "H" || strings.Contains(parse.Key(treatment), "heat") || gemShape.MatchString(shape):
		return "Diamonds are seldom heated or cut as cabochons or beads."
	case unit == "momme", unit == "g" && r.Register.Mass.Micrograms >= 1e6:
		return "Diamonds are seldom weighed in " + dialog.AskUnit.Label(unit) + "."
	case r.HasHeader(parse.Pearl) && !r.HasDiamonds && r.Column("clarity") == nil:
		return "The list has columns that describe pearls."
	case r.NamesGems:
		return "The list has other stones than diamonds."
	case terms.IsOtherStone(r.List.Named) && !r.HasDiamonds:
		return "The file's name speaks of other stones than diamonds."
	}
	return ""
}

// withNamedStone adds what the name says and the columns do not.
func (r kindReader) withNamedStone(said parse.Kind) parse.Kind {
	stone, _ := r.NamedStone()
	nameAddsSpecies := stone.Material != 0 && said.Species == "" && (said.Material == 0 || said.Material == terms.Gem || said.Material == stone.Material)
	if nameAddsSpecies {
		said.Material, said.Species = stone.Material, stone.Species
		if stone.Species != "" {
			r.Assume(dialog.KeyMaterial, stone.Species, "by their names", nil)
		}
	}
	// Sellers call cultured pearls natural, so a name can make a pearl only cultured or an imitation.
	if stone.Nature > terms.Natural || said.Material != terms.Pearl && r.Nature <= terms.Natural {
		said.Nature = cmp.Or(said.Nature, stone.Nature)
	}
	_, name := r.Cell("name")
	said.Rough = said.Rough || said.Material != terms.Pearl && (stone.Rough || len(name) < terms.NameBytesMax && parse.Mentions(name).Rough)
	return said
}

// mayBeRareGem reports whether a cell of kinds has a name that is not known, and that is neither shorthand nor a word of
// growth. No other cell of the row may name a stone.
func (r kindReader) mayBeRareGem(c *table.Column, text string) bool {
	isRuledOut := !r.IsConfirmed || !c.Means("species") || len(text) < 5 || r.Stone != (parse.Kind{}) || r.GradedAsDiamond()
	if isRuledOut {
		return false
	}
	stone, isSeveral := r.NamedStone()
	return stone.Material == 0 && !isSeveral && c.HasUnknownWord(text) && !r.SpeaksOfNature(c) && r.ShorthandIn(c) == nil
}

// takeForOtherGem asks what such a cell means, and makes the row doubtful instead of bad.
func (r kindReader) takeForOtherGem(c *table.Column) {
	problems := r.Problems
	r.AskCell(c, "", looseKindChoices...)
	r.Problems = problems
	r.DoubtCell(readout.UnusedCell, c)
}

// useGroupFacts applies to loose stones what holds for the group whose columns they use.
func (r kindReader) useGroupFacts() {
	if named := r.Column("carat").Role.Stone; named != nil && (named.Material != terms.Gem || named.Species != "") {
		r.Stone = parse.Kind{Material: named.Material, Species: named.Species}
		r.Nature = cmp.Or(named.Nature, r.Nature)
	}
	r.Nature = cmp.Or(r.Mapping.Groups[r.MainGroup].NatureValue(), r.Nature)
}

// checkListNature holds back loose stones that the list's nature does not cover. The ledger needs their nature.
func (r kindReader) checkListNature() {
	const expected = "to be told whether these stones are natural: only set stones can be of unknown nature"
	c, text := r.Cell("species")
	stone := parse.Part{Material: r.Said.Material, Species: r.Said.Species}
	isUnnamedGem := func() bool {
		return r.IsConfirmed && text != "" && r.Register.Nature == terms.Natural && stone.Species == "other" && r.gemName() == ""
	}
	switch {
	case r.IsSaidUnknown(stone):
		r.Fail(nil, expected)
	case isUnnamedGem():
		r.AskCell(c, expected, looseKindChoices...)
	}
}

// takesNatureFrom reports whether a cell of origins gives the nature. "Lab grown" there outranks the list's nature.
func (r kindReader) takesNatureFrom(origin string) bool {
	return r.Nature == 0 && terms.IsNature(origin) || terms.IsGrown(origin)
}

var looseKindChoices = []string{"other natural gem", "other laboratory-grown gem", "diamond", "other imitation gem"}
