package stocklist

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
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

// billChecker holds an assembled bill against its row. It raises doubts, and takes back what cells contradict.
type billChecker struct{ *bill }

// checkBill raises the doubts about an assembled bill.
func checkBill(assembled *bill) {
	b := billChecker{assembled}
	b.checkClaims()
	b.checkPlaces()
	b.checkStyleNames()
	b.dropSharedAmounts()
	b.checkSplitGroups()
	b.checkOtherCells()
	b.checkStatedAmounts()
	b.settleRivalFineness()
	b.settleRivalWeight()
	b.settleContradictions()
}

// checkOtherCells holds a piece against the cells that were not read for its materials.
func (b billChecker) checkOtherCells() {
	if b.isExported() {
		return
	}
	b.recordLess()
	hasGrown := b.hasStone(func(s *stoneLine) bool { return s.Nature > natural && s.Material != pearl })
	for _, c := range b.columns {
		rank, text := b.prose.ranks[c.index], b.cells.Cell(c.index)
		if text == "" || isPlainNumber(text) && c.isAmount() {
			continue
		}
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
func (b billChecker) checkKarat() {
	c, text := b.roleCell("carat")
	if isGoldKarat(text) && c.role.slot == "" && slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Metal == gold && isBare(m.Alloy) }) {
		b.doubtCell(UnclearAmount, c)
		for _, s := range b.stones {
			s.Micrograms = 0
		}
	}
}

// checkFurtherRows doubts that rows with a price of their own are parts of the piece above.
func (b billChecker) checkFurtherRows() {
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
func (b billChecker) checkPlating(c *column) {
	text := b.remarkText(c)
	isPlated := slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Plating })
	needsNoCheck := isPlated || len(text) < 4 || isPlainNumber(text) || c.means("stock") || !c.plated.of(text, platingWord.MatchString) || parse.Link(text)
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
func (b billChecker) checkTreatments() {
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

var sizeInText = lazyregexp.New(`(?i)(\d*[.,]?\d+ ?(mm)? ?[x×*] ?){0,2}\d*[.,]?\d+ ?mm\b`)

// outweighsSizesIn reports whether a text has sizes, such as "8x6 mm", and stones of none of them can weigh so much.
func outweighsSizesIn(text string, micrograms uint64, count uint32) bool {
	const heaviestCutStone = 0.02 // carats for each cubed millimeter of a box that is as deep as it is wide
	var caratsMax float64
	for _, found := range sizeInText.FindAllString(text, -1) {
		size, _ := parse.Measurements(found) // a size that cannot be read is 0, and proves nothing
		slices.Sort(size[:])
		length, width := float64(size[2])/1000, float64(cmp.Or(size[1], size[2]))/1000
		caratsMax = max(caratsMax, heaviestCutStone*length*width*width*float64(max(count, 1)))
	}
	return caratsMax > 0 && float64(micrograms)/parse.MicrogramsPerCarat > caratsMax
}

// checkSetSize leaves the weight of a group's stones unknown if their size rules it out.
func (b billChecker) checkSetSize(c *column) {
	size, _ := parse.Measurements(b.text(c)) // a sieve size or a range proves nothing
	lines := slices.DeleteFunc(slices.Clone(b.stones), func(s *stoneLine) bool { return s.slot != c.use.Group })
	if len(lines) != 1 || c.use.Group == "" && b.mapping.Rows == Mixed { // there it may be the size of a ring
		return
	}
	// Further rows and further counts add stones of other sizes to the line.
	counts := slices.DeleteFunc(slices.Clone(b.byRole["pieces"]), func(o *column) bool { return o.role.slot != c.use.Group || b.text(o) == "" })
	if len(b.more) > 0 || len(counts) > 1 {
		return
	}
	s := lines[0]
	if soMuch, soLittle := sizeAllows(size, s.Micrograms, s.Count); !soMuch && s.Count > 0 || !soLittle {
		b.doubtCell(UnlikelySize, c)
		s.Micrograms = 0
	}
}

// checkPlaces marks a row whose texts name a place beside a stone, and leave open whether it is the origin.
func (b billChecker) checkPlaces() {
	for _, s := range b.stones {
		isRecorded := s.Countries != nil && slices.Equal(s.Countries, parse.CountriesOf(s.Places)) || s.originColumns != nil
		if s.Places != nil && !isRecorded && s.Nature <= natural {
			b.mark(UnclearOrigin, s.Places...)
		}
		if s.rivals != nil {
			b.mark(Competing, slices.DeleteFunc(s.rivals, func(name string) bool { return name == "" })...)
		}
	}
}

// dropSharedAmounts leaves a weight or count unknown if it may include stones that the bill lacks, as in "Morg/Dia".
func (b billChecker) dropSharedAmounts() {
	if b.Materials.Sure() {
		return
	}
	isMissing := func(p parse.Part) bool { return p.Material != otherMaterial && b.linesOf(p) == nil }
	for _, k := range b.claims {
		isProse := k.rank == inAside || k.rank == inDescription && b.byRole["name"] != nil
		mayBeStone := func(word string) bool {
			return !slices.ContainsFunc(b.list.suggestions(word), namesMetal) && !b.meantLoose
		}
		hasUnknownStone := slices.ContainsFunc(k.Suspect, mayBeStone) ||
			k.column.plays("stones") && k.Unknown != nil && strings.ContainsAny(b.text(k.column), "/&+")
		lacksNoStone := isProse || k.column.plays("metal") || !hasUnknownStone && !slices.ContainsFunc(k.Parts, isMissing)
		if lacksNoStone {
			continue
		}
		for _, s := range b.stones {
			isInColumn := s.mayShare && (s.slot == "" || !s.byName || k.column.plays("stones") && k.column.role.slot == s.slot)
			isInText := s.amountsFrom == k.Statement && s.Count == 0 && k.Total && !diamondTotal.MatchString(b.text(k.column))
			if hasAmount(s.Part) && (isInColumn || isInText) {
				b.dropAmounts(s)
			}
		}
	}
}

// checkSplitGroups finds stones that one group only counts, and that the weight of another group may include.
// Only that weight is then recorded, since it holds either way.
func (b billChecker) checkSplitGroups() {
	for _, c := range b.byRole["pieces"] {
		isOnlyCounted := func(s *stoneLine) bool { return s.slot == c.role.slot && s.Count > 0 && s.Micrograms == 0 }
		at := slices.IndexFunc(b.stones, isOnlyCounted)
		if at < 0 || b.text(c) == "" {
			continue
		}
		counted := b.stones[at]
		hasOwnWeights := slices.ContainsFunc(b.byRole["carat"], func(other *column) bool { return other.role.slot == counted.slot })
		weighed := slices.IndexFunc(b.stones, func(s *stoneLine) bool {
			isCenterBesideOthers := isCenter(s.slot) && (s.Count > 0 || counted.slot == "side")
			areToldApart := isCenterBesideOthers || s.byName && counted.byName || hasOwnWeights && s.Count > 0
			return s.Micrograms > 0 && s.SameKind(counted.Part) && !areToldApart
		})
		if weighed >= 0 {
			b.doubt(UnclearAmount, b.cite(c)+" may count stones that another group weighs; if so, put both columns into one group")
			b.stones[weighed].Count = 0
			b.stones = slices.DeleteFunc(b.stones, func(s *stoneLine) bool { return isOnlyCounted(s) && s.SameKind(counted.Part) })
		}
	}
}

// recordLess takes from a piece what its unread cells may contradict.
func (b billChecker) recordLess() {
	for _, c := range b.unread {
		b.incomplete = b.incomplete || c.plays("metal", "fineness", "materials", "stones") ||
			c.plays("total-carat") || c.plays("metal-weight") && c.role.alloy != nil && !b.hasMetal(*c.role.alloy)
		mayWeighSeveral := c.plays("quantity") && b.list.answers[KeyQuantity] != "each" && !c.means("in-stock") && !b.meantLoose
		if mayWeighSeveral {
			b.dropWeights()
		}
		if c.plays("metal") { // the cell may say that the gold in the name, or the karat beside it, is only a plating
			b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return !m.Plating && (m.proposed || b.hasOnlyKarat(m)) })
			b.addBaseMetal()
		}
		if b.speaksOfNature(c) {
			b.doubtNatures(c)
		}
	}
}

// hasOnlyKarat reports whether gold follows from a column of finenesses, and from no column that names metals.
func (b billChecker) hasOnlyKarat(m *metalLine) bool {
	namesGold := func(c *column) bool {
		isGold := func(a parse.Alloy) bool { return a.Metal == gold }
		return c.plays("metal", "materials") && !b.isUnread(c) && slices.ContainsFunc(c.metalsIn(b.text(c)), isGold)
	}
	return m.Metal == gold && b.byRole["fineness"] != nil && !slices.ContainsFunc(b.columns, namesGold)
}
