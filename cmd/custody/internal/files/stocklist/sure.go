package stocklist

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// This file has the checks by which a row earns "sure": no cell that was passed over speaks against the row, and the
// size of its stones agrees with their weight.

func (m Materials) has(code DoubtCode) bool {
	return slices.ContainsFunc(m.Doubts, func(d MaterialDoubt) bool { return d.Code == code })
}

// statesNature reports whether a cell of origins says "Lab diamonds" or "Natural" instead of a place.
func (c *column) statesNature(text string) bool {
	kind, err := c.kinds.read(text, parse.ReadKind)
	return err == nil && kind.Nature != 0 && isNatureOnly(strings.TrimSuffix(strings.TrimSuffix(parse.Key(text), "s"), "diamond"))
}

// doubtUnplaced marks a piece for a cell about stones or metal that none of its parts has taken.
func (b *bill) doubtUnplaced(c *column) {
	text := b.text(c)
	switch {
	case text == "", isYesNo(text) && !isYes(text), slices.Contains(b.waived, c):
	case c.plays("origin", "metal-origin", "treatment", "report", "nature", "is-lab-grown") && (len(b.stones) > 0 || !c.plays("nature")):
		b.doubtCell(UnusedCell, c)
	case (c.plays("clarity") || c.role.slot != "") && len(b.stones) == 0:
		b.doubt(UnnamedParts, b.cite(c))
	}
	saysNotNatural := c.saysNotNatural(text) && !c.plays("treatment") || c.plays("is-lab-grown") && isYes(text)
	if saysNotNatural {
		b.doubtNatures(c)
	}
}

// doubtNatures makes the nature of all stones unknown that would be natural in spite of a cell.
func (b *bill) doubtNatures(c *column) {
	for _, s := range b.stones {
		if s.Nature <= natural && s.Material != otherMaterial {
			if s.Nature, s.Doubtful = 0, true; b.nature != labGrown {
				b.doubt(UnclearNature, b.cite(c))
			}
		}
	}
}

var grownInLink = lazyregexp.New(`(?i)lab[-_]?(grown|created)|synthetic|moissanite`)

// speaksOfGrowth reports whether a cell has a word of growth or imitation that its column is not there to state.
func (r *reading) speaksOfGrowth(c *column) bool {
	text, _ := r.raw(c)
	switch {
	case !strings.ContainsFunc(text, unicode.IsLetter), c.means("stock", "customer"), c.plays("nature", "is-lab-grown", "is-natural"):
		return false
	case c.plays("treatment", "supplier"): // "glass filled" is no imitation
		return c.saysNotNatural(text) && parse.TopicsOf(text).Has(parse.Growth)
	case parse.Link(text) && !strings.Contains(text, " "):
		return grownInLink.MatchString(text[strings.LastIndexByte(strings.TrimRight(text, "/"), '/')+1:]) // not the name of the site
	}
	return c.saysNotNatural(text)
}

// speaksOfTreatment reports whether any cell of the row states or denies a treatment.
func (r *reading) speaksOfTreatment() bool {
	return r.hasCell("treatment") || slices.ContainsFunc(r.cells.Cells, anyTreatment.MatchString) || r.treatedCellBeyond(nil) != nil
}

// treatedCellBeyond returns the first column whose cell speaks of a treatment that is not among the codes, or nil.
func (r *reading) treatedCellBeyond(codes []string) *column {
	isRecorded := slices.ContainsFunc(codes, func(code string) bool { return code != "N" })
	for _, c := range r.columns {
		text, _ := r.raw(c)
		cannotSpeakOfTreatment := (len(text) < 2 || !strings.ContainsFunc(text, unicode.IsLetter)) && c.topics == 0 || c.plays("metal")
		if cannotSpeakOfTreatment {
			continue
		}
		says, _ := c.treated.read(text, func(text string) (bool, error) {
			isFlagged := c.topics.Has(parse.Treatment) && !c.topics.Has(parse.Affirms) && isYes(text)
			return isFlagged || isEnhancedCode(text) || parse.SaysTreated(text) || c.use.Meaning == "note" && !c.isAside() && namesTreatment(text), nil
		})
		isMissing := func(code string) bool { return !slices.Contains(codes, code) }
		isUnrecorded := says && (!isRecorded || !c.plays("treatment") && slices.ContainsFunc(parse.Annotation(text).Treatments, isMissing))
		if isUnrecorded {
			return c
		}
	}
	return nil
}

// checkOtherCells holds a piece against the cells that were not read for its materials.
func (b *bill) checkOtherCells() {
	if b.isExported() {
		return
	}
	b.recordLess()
	hasGrown := b.hasStone(func(s *stoneLine) bool { return s.Nature > natural && s.Material != pearl })
	for _, c := range b.columns {
		rank, text := b.prose.ranks[c.index], b.cells.Cell(c.index)
		isOfStone := c.plays("origin", "treatment", "shape", "clarity", "lab", "report", "made-in")
		isUnchecked := isOfStone || rank == unread || parse.Link(text)
		if isUnchecked && !hasGrown && b.speaksOfGrowth(c) {
			b.doubtNatures(c)
		}
		if hasGrown && rank != unread && mayNameColorOfSubstitute(b.text(c)) {
			b.doubtNatures(c)
		}
		if (rank == unread || rank == inAside) && !c.hasOptions {
			b.checkPlating(c)
		}
		if c.use.Meaning == "measurements" && !b.meantLoose {
			b.checkSetSize(c)
		}
	}
	b.checkTreatments()
	b.checkKarat()
	if b.hasStone(func(s *stoneLine) bool { return s.Material != otherMaterial && s.Nature <= natural }) {
		b.askAboutSilentTreatments()
	}
	b.checkFurtherRows()
}

var beforeSubstitute = lazyregexp.New(`(?i)(\pL+)[ -](?:cz|cubic zirconia|moissanite)s?\b`)

// mayNameColorOfSubstitute reports whether a text has words such as "ruby CZ", which may be two kinds of stones, or only
// red cubic zirconia.
func mayNameColorOfSubstitute(text string) bool {
	for _, match := range beforeSubstitute.FindAllStringSubmatch(text, -1) {
		for _, stone := range parse.Stones(match[1]) {
			isNaturalName := stone.Material == diamond || stone.Material == gem && stone.Species != "" && stone.Nature <= natural
			if isNaturalName {
				return true
			}
		}
	}
	return false
}

// checkKarat leaves a weight of "18" carats unknown beside gold without a fineness.
func (b *bill) checkKarat() {
	c, text := b.roleCell("carat")
	if isGoldKarat(text) && c.role.slot == "" && slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Metal == gold && isBare(m.Alloy) }) {
		b.doubtCell(UnclearAmount, c)
		for _, s := range b.stones {
			s.Micrograms = 0
		}
	}
}

// checkFurtherRows doubts that rows with a price of their own are parts of the piece above.
func (b *bill) checkFurtherRows() {
	for _, row := range b.more {
		hasPrice := func(c *column) bool {
			return c.means(priceFields...) && row.Cell(c.index) != "" && !slices.Contains(row.Copied, c.index)
		}
		if !b.isLong && slices.ContainsFunc(b.columns, hasPrice) {
			b.mark(Competing, fmt.Sprintf("line %d is read as further parts, and may be another piece", row.Line))
		}
	}
}

var platingWord = lazyregexp.New(`(?i)plated|plating|vermeil|filled|gilt|\dk?g[pf]\b`)

// checkPlating keeps a metal from being solid if any cell calls it plated.
func (b *bill) checkPlating(c *column) {
	text := b.remarkText(c)
	isPlated := slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Plating })
	needsNoCheck := isPlated || len(text) < 4 || c.means("stock") || !platingWord.MatchString(text) || parse.Link(text)
	if needsNoCheck {
		return
	}
	for _, a := range parse.MergeMetals(c.metalsIn(text)) {
		if a.Plating {
			b.doubt(MayBeColor, b.cite(c))
			b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.Metal == a.Metal })
		}
	}
	if strings.EqualFold(strings.TrimSuffix(text, "?"), "plated") {
		b.doubt(MayBeColor, b.cite(c))
		b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.Metal == gold })
	}
}

const unrecordedTreatment = "a cell speaks of a treatment that is not recorded"

// checkTreatments doubts a piece with a word of treatment that none of its stones has taken.
func (b *bill) checkTreatments() {
	var codes []string
	var subjects []*stoneLine
	for _, s := range b.stones {
		if s.Treated && s.Treatments == nil && s.Nature != labGrown {
			return // stoneLine asks what was done
		}
		if codes = append(codes, s.Treatments...); s.Material != otherMaterial && s.Nature != labGrown {
			subjects = append(subjects, s)
		}
	}
	if c := b.treatedCellBeyond(codes); c != nil && subjects != nil {
		b.doubtCell(UnclearTreatment, c)
		b.warn(unrecordedTreatment, b.cite(c))
		for _, s := range subjects {
			s.Treatments = slices.DeleteFunc(slices.Clone(s.Treatments), func(code string) bool { return code == "N" })
		}
	}
}

// dropMovement removes the quartz of a watch, which is its movement and no stone.
func (b *bill) dropMovement() {
	isQuartz := func(s *stoneLine) bool { return s.Species == "quartz" && s.Micrograms == 0 }
	if !b.hasStone(isQuartz) || b.isExported() {
		return
	}
	hasMovement := slices.ContainsFunc(b.columns, func(c *column) bool { return strings.Contains(c.key, "movement") && b.text(c) != "" })
	if hasMovement || b.anyClaim(func(k claim) bool { return k.Watch }) {
		b.stones = slices.DeleteFunc(b.stones, isQuartz)
		b.doubt(UnnamedParts, "watch")
	}
}

// The carats of one stone, for each cubed millimeter. The heaviest is a cube of cubic zirconia with the longest side,
// and the lightest a flat amber with the shortest.
const (
	heaviestStone = 0.03
	lightestStone = 0.0007
)

// sizeAllows reports whether stones of a size in micrometers can weigh so much, and so little.
func sizeAllows(size [3]uint32, micrograms uint64, count uint32) (soMuch, soLittle bool) {
	if size[0] == 0 || micrograms == 0 {
		return true, true
	}
	cube := func(micrometres uint32) float64 { return math.Pow(float64(micrometres)/1000, 3) }
	carats := float64(micrograms) / parse.MicrogramsPerCarat / float64(max(count, 1))
	shortest := min(size[0], cmp.Or(size[1], size[0]), cmp.Or(size[2], size[0]))
	return carats <= heaviestStone*cube(slices.Max(size[:])), carats >= lightestStone*cube(shortest)
}

// checkSetSize leaves the weight of a group's stones unknown if their size rules it out.
func (b *bill) checkSetSize(c *column) {
	size, _ := parse.Measurements(b.text(c)) // a sieve size or a range proves nothing
	lines := slices.DeleteFunc(slices.Clone(b.stones), func(s *stoneLine) bool { return s.slot != c.use.Group })
	if len(lines) != 1 || c.use.Group == "" && b.mapping.Rows == Mixed { // there it may be the size of a ring
		return
	}
	s := lines[0]
	if soMuch, soLittle := sizeAllows(size, s.Micrograms, s.Count); !soMuch && s.Count > 0 || !soLittle {
		b.doubtCell(UnlikelySize, c)
		s.Micrograms = 0
	}
}

// checkSize holds the size of loose stones against their weight.
func (r *reading) checkSize() {
	g, d := r.Register, r.Register.Description
	if d.LengthUm == 0 || g.Mass.Micrograms == 0 {
		return
	}
	c, text := r.cell("x")
	if text == "" {
		c = r.column("measurements")
	}
	soMuch, soLittle := sizeAllows([3]uint32{d.LengthUm, d.WidthUm, d.HeightUm}, g.Mass.Micrograms, g.Count)
	if !soMuch && g.OutsideIds == nil {
		r.looks = Parcels
	}
	if g.Form == bulk {
		return
	}
	if r.each && !soMuch { // recording the multiplied weight would make stones out of nothing
		q, _ := r.parcelWeight(c)
		r.fail(r.column("carat"), "the weight of one stone of this size").Remedy = &Remedy{
			When: "if it is the weight of all stones together", Statement: "The weights are of all stones together", Key: q.Key, Value: "all",
		}
		return
	}
	if !r.isConfirmed {
		if !soMuch && !r.isExported() {
			r.fail(c, "a size that fits the weight, "+parse.FormatCarats(g.Mass.Micrograms)+" ct").Remedy = &Remedy{
				When: "if the rows are parcels", Statement: "The rows are parcels", Key: KeyRows, Value: string(Parcels),
			}
		}
		return
	}
	isOdd := slices.ContainsFunc(typedgoods.SizeDoubts(g), func(d typedgoods.Doubt) bool { return d.Field == "carat" && d.Text != typedgoods.VeryHeavy })
	if soMuch && soLittle && !isOdd {
		return
	}
	r.doubtCell(UnlikelySize, c)
	r.warn("a size that does not fit the weight is not recorded", r.cite(c))
	r.partly = slices.Concat(r.partly, r.byField["measurements"], r.byField["x"], r.byField["y"], r.byField["z"])
	d.LengthUm, d.WidthUm, d.HeightUm = 0, 0, 0
	if !soMuch && g.OutsideIds == nil {
		g.Form, g.Count = bulk, 0
	}
}
