package doubt

import (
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
)

// billChecker holds an assembled bill against its row. It raises doubts, and takes back what cells contradict.
type billChecker struct{ *draft.Bill }

// CheckBill raises the doubts about an assembled bill.
func CheckBill(assembled *draft.Bill) {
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
	b.checkStatedWeights()
}

// checkOtherCells holds a piece against the cells that were not read for its materials.
func (b billChecker) checkOtherCells() {
	if b.IsExported() {
		return
	}
	b.recordLess()
	hasGrown := b.HasStone(func(s *draft.StoneLine) bool { return s.Nature > terms.Natural && s.Material != terms.Pearl })
	for _, c := range b.Columns {
		rank, text := b.Prose.Ranks[c.Index], b.Cells.Cell(c.Index)
		if text == "" || terms.IsPlainNumber(text) && c.IsAmount() {
			continue
		}
		isOfStone := c.Plays("origin", "treatment", "shape", "clarity", "lab", "report", "made-in")
		isUnchecked := isOfStone || rank == table.Unread || parse.Link(text)
		if isUnchecked && !hasGrown && b.SpeaksOfGrowth(c) {
			b.DoubtNatures(c)
		}
		if hasGrown && rank != table.Unread && mayNameColorOfSubstitute(b.Text(c)) {
			b.DoubtNatures(c)
		}
		if (rank == table.Unread || rank == table.InAside) && !c.HasOptions {
			b.checkPlating(c)
		}
		if c.Use.Meaning == "measurements" && !b.MeantLoose {
			b.checkSetSize(c)
		}
	}
	b.checkTreatments()
	b.checkKarat()
	if b.HasStone(func(s *draft.StoneLine) bool { return s.Material != terms.OtherMaterial && s.Nature <= terms.Natural }) {
		askAboutSilentTreatments(b.Reading)
	}
	b.checkFurtherRows()
}

var beforeSubstitute = lazyregexp.New(`(?i)(\pL+)[ -](?:cz|cubic zirconia|moissanite)s?\b`)

// mayNameColorOfSubstitute reports whether a text has words such as "ruby CZ", which may be two kinds of stones, or only
// red cubic zirconia.
func mayNameColorOfSubstitute(text string) bool {
	for _, match := range beforeSubstitute.FindAllStringSubmatch(text, -1) {
		for _, stone := range parse.Stones(match[1]) {
			isNaturalName := stone.Material == terms.Diamond || stone.Material == terms.Gem && stone.Species != "" && stone.Nature <= terms.Natural
			if isNaturalName {
				return true
			}
		}
	}
	return false
}

// checkKarat leaves a weight of "18" carats unknown beside gold without a fineness.
func (b billChecker) checkKarat() {
	c, text := b.RoleCell("carat")
	if terms.IsGoldKarat(text) && c.Role.Slot == "" && slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Metal == terms.Gold && terms.IsBare(m.Alloy) }) {
		b.DoubtCell(readout.UnclearAmount, c)
		for _, s := range b.Stones {
			s.Micrograms = 0
		}
	}
}

// checkFurtherRows doubts that rows with a price of their own are parts of the piece above.
// It also doubts a piece whose further stones may be in a row that is not read with it.
func (b billChecker) checkFurtherRows() {
	if b.StrayLine != 0 {
		b.Doubt(readout.UnnamedParts, fmt.Sprintf("the stones in line %d", b.StrayLine))
	}
	for _, row := range b.More {
		hasPrice := func(c *table.Column) bool {
			return c.Means(dialog.PriceFields...) && row.Cell(c.Index) != "" && !slices.Contains(row.Copied, c.Index)
		}
		if !b.IsLong && slices.ContainsFunc(b.Columns, hasPrice) {
			b.Mark(readout.Competing, fmt.Sprintf("line %d is read as further parts, and may be another piece", row.Line))
		}
	}
}

var platingWord = lazyregexp.New(`(?i)plated|plating|vermeil|filled|gilt|\dk?g[pf]\b`)

// checkPlating keeps a metal from being solid if any cell calls it plated.
func (b billChecker) checkPlating(c *table.Column) {
	text := b.RemarkText(c)
	isPlated := slices.ContainsFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Plating })
	needsNoCheck := isPlated || len(text) < 4 || terms.IsPlainNumber(text) || c.Means("stock") || !c.Plated.Of(text, platingWord.MatchString) || parse.Link(text)
	if needsNoCheck {
		return
	}
	for _, a := range parse.MergeMetals(c.MetalsIn(text)) {
		if a.Plating {
			b.Doubt(readout.MayBeColor, b.Cite(c))
			b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Metal == a.Metal })
		}
	}
	if strings.EqualFold(strings.TrimSuffix(text, "?"), "plated") {
		b.Doubt(readout.MayBeColor, b.Cite(c))
		b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return m.Metal == terms.Gold })
	}
}

const unrecordedTreatment = "a cell speaks of a treatment that is not recorded"

// checkTreatments doubts a piece with a word of treatment that none of its stones has taken.
func (b billChecker) checkTreatments() {
	var codes []string
	var subjects []*draft.StoneLine
	for _, s := range b.Stones {
		if s.Treated && s.Treatments == nil && s.Nature != terms.LabGrown {
			return // StoneLine asks what was done
		}
		if codes = append(codes, s.Treatments...); s.Material != terms.OtherMaterial && s.Nature != terms.LabGrown {
			subjects = append(subjects, s)
		}
	}
	if c := b.TreatedCellBeyond(codes); c != nil && subjects != nil {
		b.DoubtCell(readout.UnclearTreatment, c)
		b.Warn(unrecordedTreatment, b.Cite(c))
		for _, s := range subjects {
			s.Treatments = slices.DeleteFunc(slices.Clone(s.Treatments), func(code string) bool { return code == "N" })
		}
	}
}

// checkSetSize leaves the weight of a group's stones unknown if their size rules it out.
func (b billChecker) checkSetSize(c *table.Column) {
	size, _ := parse.Measurements(b.Text(c)) // a sieve size or a range proves nothing
	lines := slices.DeleteFunc(slices.Clone(b.Stones), func(s *draft.StoneLine) bool { return s.Slot != c.Use.Group })
	if len(lines) != 1 || c.Use.Group == "" && b.Mapping.Rows == dialog.Mixed { // there it may be the size of a ring
		return
	}
	// Further rows and further counts add stones of other sizes to the line.
	counts := slices.DeleteFunc(slices.Clone(b.ByRole["pieces"]), func(o *table.Column) bool { return o.Role.Slot != c.Use.Group || b.Text(o) == "" })
	if len(b.More) > 0 || len(counts) > 1 {
		return
	}
	s := lines[0]
	if soMuch, soLittle := terms.SizeAllows(size, s.Micrograms, s.Count); !soMuch && s.Count > 0 || !soLittle {
		b.DoubtCell(readout.UnlikelySize, c)
		s.Micrograms = 0
	}
}

// checkPlaces marks a row whose texts name a place beside a stone, and leave open whether it is the origin.
func (b billChecker) checkPlaces() {
	for _, s := range b.Stones {
		isRecorded := s.Countries != nil && slices.Equal(s.Countries, parse.CountriesOf(s.Places)) || s.OriginColumns != nil
		if s.Places != nil && !isRecorded && s.Nature <= terms.Natural {
			b.Mark(readout.UnclearOrigin, s.Places...)
		}
		if s.Rivals != nil {
			b.Mark(readout.Competing, slices.DeleteFunc(s.Rivals, func(name string) bool { return name == "" })...)
		}
	}
}

// dropSharedAmounts leaves a weight or count unknown if it may include stones that the bill lacks, as in "Morg/Dia".
func (b billChecker) dropSharedAmounts() {
	if b.Materials.Sure() {
		return
	}
	isMissing := func(p parse.Part) bool { return p.Material != terms.OtherMaterial && b.LinesOf(p) == nil }
	for _, k := range b.Claims {
		isProse := k.Rank == table.InAside || k.Rank == table.InDescription && b.ByRole["name"] != nil
		mayBeStone := func(word string) bool {
			return !slices.ContainsFunc(b.List.Suggestions(word), terms.NamesMetal) && !b.MeantLoose
		}
		hasUnknownStone := slices.ContainsFunc(k.Suspect, mayBeStone) ||
			k.Column.Plays("stones") && k.Unknown != nil && strings.ContainsAny(b.Text(k.Column), "/&+")
		lacksNoStone := isProse || k.Column.Plays("metal") || !hasUnknownStone && !slices.ContainsFunc(k.Parts, isMissing)
		if lacksNoStone {
			continue
		}
		for _, s := range b.Stones {
			isInColumn := s.MayShare && (s.Slot == "" || !s.ByName || k.Column.Plays("stones") && k.Column.Role.Slot == s.Slot)
			isInText := s.AmountsFrom == k.Statement && s.Count == 0 && k.Total && !diamondTotal.MatchString(b.Text(k.Column))
			if terms.HasAmount(s.Part) && (isInColumn || isInText) {
				b.DropAmounts(s)
			}
		}
	}
}

// checkSplitGroups finds stones that one group only counts, and that the weight of another group may include.
// Only that weight is then recorded, since it holds either way.
func (b billChecker) checkSplitGroups() {
	for _, c := range b.ByRole["pieces"] {
		isOnlyCounted := func(s *draft.StoneLine) bool { return s.Slot == c.Role.Slot && s.Count > 0 && s.Micrograms == 0 }
		at := slices.IndexFunc(b.Stones, isOnlyCounted)
		if at < 0 || b.Text(c) == "" {
			continue
		}
		counted := b.Stones[at]
		hasOwnWeights := slices.ContainsFunc(b.ByRole["carat"], func(other *table.Column) bool { return other.Role.Slot == counted.Slot })
		weighed := slices.IndexFunc(b.Stones, func(s *draft.StoneLine) bool {
			isCenterBesideOthers := terms.IsCenter(s.Slot) && (s.Count > 0 || counted.Slot == "side")
			areToldApart := isCenterBesideOthers || s.ByName && counted.ByName || hasOwnWeights && s.Count > 0
			return s.Micrograms > 0 && s.SameKind(counted.Part) && !areToldApart
		})
		if weighed >= 0 {
			b.Doubt(readout.UnclearAmount, b.Cite(c)+" may count stones that another group weighs; if so, put both columns into one group")
			b.Stones[weighed].Count = 0
			b.Stones = slices.DeleteFunc(b.Stones, func(s *draft.StoneLine) bool { return isOnlyCounted(s) && s.SameKind(counted.Part) })
		}
	}
}

// recordLess takes from a piece what its unread cells may contradict.
func (b billChecker) recordLess() {
	for _, c := range b.Unread {
		b.Incomplete = b.Incomplete || c.Plays("metal", "fineness", "materials", "stones") ||
			c.Plays("total-carat") || c.Plays("metal-weight") && c.Role.Alloy != nil && !b.HasMetal(*c.Role.Alloy)
		mayWeighSeveral := c.Plays("quantity") && b.List.Answers[dialog.KeyQuantity] != "each" && !c.Means("in-stock") && !b.MeantLoose
		if mayWeighSeveral {
			b.DropWeights()
		}
		if c.Plays("metal") { // the cell may say that the gold in the name, or the karat beside it, is only a plating
			b.Metals = slices.DeleteFunc(b.Metals, func(m *draft.MetalLine) bool { return !m.Plating && (m.Proposed || b.hasOnlyKarat(m)) })
			b.AddBaseMetal()
		}
		if b.SpeaksOfNature(c) {
			b.DoubtNatures(c)
		}
	}
}

// hasOnlyKarat reports whether gold follows from a column of finenesses, and from no column that names metals.
func (b billChecker) hasOnlyKarat(m *draft.MetalLine) bool {
	namesGold := func(c *table.Column) bool {
		isGold := func(a parse.Alloy) bool { return a.Metal == terms.Gold }
		return c.Plays("metal", "materials") && !b.IsUnread(c) && slices.ContainsFunc(c.MetalsIn(b.Text(c)), isGold)
	}
	return m.Metal == terms.Gold && b.ByRole["fineness"] != nil && !slices.ContainsFunc(b.Columns, namesGold)
}

var diamondTotal = lazyregexp.New(`(?i)tdw|dtw`)
