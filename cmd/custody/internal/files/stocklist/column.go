package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// guess is a draft of a table, in which headers and cells decide what the columns mean. It reads no row into goods.
// All that later steps get from it is a Mapping, and the questions that leave that Mapping open.
type guess struct {
	table
	// hasLoose and hasPieces say whether a row looks like loose stones, and whether one looks like jewelry or metal.
	hasLoose, hasPieces bool
}

func newGuess(of *table) *guess {
	t := &guess{table: *of}
	t.preview = &Preview{}
	t.byField, t.byRole, t.columns = map[string][]*column{}, map[string][]*column{}, nil
	for _, c := range of.columns {
		t.columns = append(t.columns, new(*c))
	}
	t.guessFields()
	t.settleColumns()
	t.surveyRows()
	return t
}

// surveyRows looks at the rows until it has seen both loose stones and other goods.
func (t *guess) surveyRows() {
	weight := t.column("carat")
	if !t.hasGoods {
		t.hasLoose = weight != nil
		return
	}
	hasUsableWeight := weight != nil && weight.filled > 0 && !t.preview.Blocked
	for row := range t.rows {
		if t.isNoteRow(row) || slices.ContainsFunc(row.Cells, parse.Total) {
			continue
		}
		looksLoose := hasUsableWeight && !weight.isEmpty(row.Cell(weight.index)) && t.material != metal && !t.marksGoods(row)
		if looksLoose {
			t.hasLoose = true
		} else {
			t.hasPieces = true
		}
		if t.hasPieces && (t.hasLoose || !hasUsableWeight) {
			return
		}
	}
}

// guessFields decides by headers and cells what the columns say of loose stones.
func (t *guess) guessFields() {
	for _, c := range t.columns {
		switch stated := t.stated(c); {
		case stated == "" && c.preset != "":
			c.candidate, c.why = candidate{field: fieldNamed(c.preset)}, ""
		case stated == "":
			t.decide(c)
		case stated == LeftOut:
			c.ignored = true
		default:
			c.candidate, c.why = candidate{field: fieldNamed(stated)}, "as you said"
		}
		c.saysAvailable = c.means("available") || availableHeader.MatchString(c.key) && !c.means("sold")
		c.saysUnavailable = c.means("sold") || unavailableHeader.MatchString(c.key) && !c.means("available")
		if c.field != nil {
			t.byField[c.field.name] = append(t.byField[c.field.name], c)
		}
	}
	for _, f := range fields {
		t.keepBest(f)
	}
	t.checkWeightColumn()
	t.splitRepeatedGroups()
}

// surveyKinds notes which kinds of stones the table has.
func (t *table) surveyKinds() {
	for _, c := range slices.Concat(t.byField["species"], t.byField["kind"]) {
		t.hasGems = t.hasGems || c.share(func(s string) bool { return parse.Mentions(s).Species != "" }) > 0
	}
	t.hasGrown = slices.ContainsFunc(slices.Concat(t.byField["nature"], t.byField["kind"]), func(c *column) bool { return c.share(isGrown) > 0 })
	t.namesGems = t.column("name") != nil && t.column("name").share(namesOtherStone) > 0
	t.hasRoughHeader = t.hasHeader(parse.Stage)
	t.hasDiamonds = t.column("color") != nil && t.column("color").share(isDiamondColour) >= 50
}

// notWestern matches what other scripts look like in a Western code page.
var notWestern = lazyregexp.New(`[^[:ascii:]]{2}`)

// checkEncoding never blocks: a garbled grade is an error anyway, so only private text is at stake.
func (t *table) checkEncoding() {
	sample, encoding := t.sheet.Unsure, t.sheet.Format.Encoding
	if notWestern.MatchString(sample) {
		text := fmt.Sprintf("The file does not name its encoding. As %s it reads %q. Which encoding is it?", encoding, sample)
		t.list.Preview.ask(&Question{Key: KeyEncoding, Text: text, Choices: sheet.CodePages, Optional: true})
	} else if sample != "" {
		t.list.Preview.warn(Place{}, fmt.Sprintf(`read as %s; if %q is wrong, save the list as "CSV UTF-8"`, encoding, sample), "")
	}
}

// stated gives what the dealer said that a column means.
func (t *table) stated(c *column) string {
	if strings.EqualFold(t.list.answers[KeyWeight], c.name()) {
		return "carat"
	}
	if strings.EqualFold(t.list.answers[KeyCount], c.name()) {
		return "in-stock"
	}
	return cmp.Or(t.list.answers[ColumnKey(c.name())], t.list.answers[ColumnKey(c.text)])
}

// share gives the percentage of sampled cells that fit.
func (c *column) share(fits func(string) bool) int {
	count := 0
	for _, text := range c.samples {
		if fits == nil || fits(text) {
			count++
		}
	}
	return (count*100 + max(len(c.samples)-1, 0)) / max(len(c.samples), 1)
}

func (t *guess) decide(c *column) {
	best := -1
	for _, option := range c.candidates {
		share := t.fit(c, option)
		isBetter := share >= 0 && (!option.weak || share >= 50) && (share > best || share == best && !option.weak && c.weak)
		if isBetter {
			c.candidate, best = option, share
		}
	}
	if c.weak || len(c.candidates) > 1 && c.filled > 0 {
		c.why = "by its cells"
	}
	if !c.isAside() && slices.Equal(slices.Compact(slices.Sorted(slices.Values(c.samples))), []string{"L", "N"}) {
		c.topics |= parse.Growth
	}
	isFlag := c.share(isYesNo) == 100
	flagsGrowth := func() bool { return isFlag && (c.field == nil || c.means("lab")) && growthFlag.MatchString(c.key) }
	holdsStages := func() bool {
		return c.field == nil && !c.isAside() && c.share(isStage) == 100 && c.share(mentionsRough) > 0
	}
	holdsUnknownSpecies := func() bool {
		return c.field == nil && c.mayMean("species") && t.material != diamond && c.share(c.hasUnknownWord) >= 50
	}
	holdsLinksToReports := func() bool {
		return c.means("report", "lab") && c.share(parse.Link) > 50
	}
	holdsNatures := func() bool {
		return c.field == nil && c.filled*10 >= t.rowsCount*8 && c.share(isNatureOnly) == 100 && c.share(isGrown) > 0
	}
	switch {
	case flagsGrowth(): // "Lab?": grown in one, or graded by one
		c.candidate = candidate{}
		c.topics |= parse.Growth
	case c.field == nil && c.topics.Has(parse.Metal) && c.topics.Has(parse.Grams|parse.Jewelry|parse.OtherUnit):
		c.field = fieldNamed("mounting")
	case c.field == nil && isFlag && c.topics == parse.Treatment:
		c.field = fieldNamed("treatment")
	case holdsStages():
		c.field = fieldNamed("stage")
	case holdsUnknownSpecies():
		c.field = fieldNamed("species") // unknown names are asked about
	case holdsLinksToReports(),
		c.field != nil && c.key == "report" && c.share(isYesNo) == 100:
		c.candidate, c.why = candidate{}, "by its cells"
	case c.field == nil && c.share(isKindOnly) == 100:
		c.candidate, c.why = candidate{field: fieldNamed("kind")}, "by its cells"
	case c.key == "shade" || c.key == "tinge": // LG is light green there
	case holdsNatures():
		c.candidate, c.why = candidate{field: fieldNamed("nature")}, "by its cells"
	}
}

var growthFlag = lazyregexp.New(`^(is)?lab(o|or|orato.*|stone|dia.*)?(yn|flag)?$|^(is)?(created|mined|cultured)$`)

func (c *column) mayMean(name string) bool {
	return slices.ContainsFunc(c.candidates, func(option candidate) bool { return option.field.name == name })
}

func mentionsRough(text string) bool { return parse.TopicsOf(text).Has(parse.Stage) }

func isNatureOnly(text string) bool { return len(parse.Words(text)) <= 2 && isNature(text) }

// isGrown keeps out a column that says "Natural" throughout, perhaps of a colour, and one that says "Lab" of a place.
func isGrown(text string) bool {
	kind, _ := parse.ReadKind(text)
	return kind.Nature == labGrown && !strings.EqualFold(text, "lab")
}

// isKindOnly leaves out "Emerald", which is a shape.
func isKindOnly(text string) bool {
	kind := parse.Mentions(text)
	return kind.Species != "" && kind.Species != "other" && len(parse.Words(text)) == 1 && !readBy(parse.Shape)(text)
}

// fit tells how well the cells suit a meaning, in percent; below 0 rules it out.
func (t *guess) fit(c *column, option candidate) int {
	name := option.field.name
	isLengthInstead := c.unit == "mm" && (name == "carat" || name == "depth" || name == "table")
	countsInstead := func() bool {
		return name == "stock" && (len(c.candidates) > 1 && t.isQuantity(c) ||
			option.weak && (c.countsRows() || c.distinct()*2 <= len(c.samples)))
	}
	isCategoryInstead := func() bool {
		return name == "stock" && c.key == "item" && (c.share(isCode) < 100 || c.distinct() < len(c.samples))
	}
	isStatusInstead := func() bool {
		return name == "stock" && len(c.candidates) > 1 && c.filled > 0 &&
			c.share(option.field.fits) == 0 && c.distinct()*2 <= len(c.samples)
	}
	isPerOtherUnit := func() bool {
		return slices.Contains(priceFields, name) && c.unit != "" && (c.unit != "ct" || name == "total-price")
	}
	switch {
	case c.unit == "mm" && name == "measurements":
		return 100
	case isLengthInstead, c.unit == "%" && (name == "z" || name == "carat"):
		return -1
	case countsInstead():
		return -1
	case isCategoryInstead():
		return -1
	case isStatusInstead(): // "in stock"
		return -1
	case isPerOtherUnit():
		return -1
	case name == "carat" && strings.HasPrefix(c.key, "kara") && c.share(isGoldKarat) == 100:
		if slices.ContainsFunc(t.columns, func(other *column) bool { return other != c && other.mayMean("carat") }) {
			c.topics |= parse.Metal
		}
		return -1
	case name == "clarity" && c.key == "purity" && c.share(fineness.MatchString) >= 50:
		c.topics |= parse.Metal
		return -1
	case name == "in-stock" && option.weak && !t.isQuantity(c):
		return -1
	}
	return c.share(option.field.fits)
}

// isCode reports whether a cell is one word with a digit, and names no metal as "14K" does.
func isCode(text string) bool {
	return hasDigit(text) && !strings.Contains(text, " ") && !isMetalAndNoColor(text)
}

var fineness = lazyregexp.New(`^(0?\.)?\d{3}|^\d\d? ?[Kk]`)

func isGoldKarat(text string) bool {
	return slices.Contains([]string{"9", "10", "14", "18", "22", "24"}, strings.TrimRight(text, "KkTt "))
}

func (c *column) distinct() int { return len(slices.Compact(slices.Sorted(slices.Values(c.samples)))) }

// isQuantity tells a column Stock from stock numbers: it has small numbers that repeat, or
// another column has the stock numbers.
func (t *guess) isQuantity(c *column) bool {
	small := func(text string) bool { return len(text) <= 2 && isCount(text) }
	return c.share(small) >= 90 && (c.distinct()*5 <= len(c.samples)*4 || slices.ContainsFunc(t.columns, func(other *column) bool {
		return other != c && other.filled > 0 && t.stated(other) != LeftOut && len(other.candidates) == 1 && other.candidates[0].field.name == "stock" && !other.candidates[0].weak
	}))
}

// countsRows tells whether the cells are 1, 2, 3: next month they will stand beside other stones.
func (c *column) countsRows() bool {
	for i, text := range c.samples {
		if text != strconv.Itoa(i+1) && !parse.Total(text) {
			return false
		}
	}
	return true
}

// keepBest chooses among the columns with one meaning.
func (t *guess) keepBest(f *field) {
	rivals := t.byField[f.name]
	if t.hasGoods && !f.many && slices.ContainsFunc(rivals, func(c *column) bool { return !c.isOfPieces() }) {
		rivals = slices.DeleteFunc(rivals, func(c *column) bool {
			if c.isOfPieces() {
				c.candidate = candidate{}
			}
			return c.field == nil
		})
		t.byField[f.name] = rivals
	}
	order := func(c *column) []bool { return []bool{c.rank > 0, c.filled == 0, c.share(f.fits) < 50, c.weak} }
	slices.SortStableFunc(rivals, func(a, b *column) int {
		return cmp.Or(slices.CompareFunc(order(a), order(b), falseFirst), a.rank-b.rank)
	})
	if len(rivals) < 2 || f.many {
		return
	}
	best, next := rivals[0], rivals[1]
	tie := slices.Equal(order(best), order(next)) && !slices.Equal(best.samples, next.samples)
	areRivalWeights := tie && f.name == "carat" && best.text != next.text && next.unit != "g" && best.rank > 0
	areTwins := tie && best.rank == next.rank && best.currency == next.currency && best.unit == next.unit
	switch {
	case areRivalWeights:
		t.askWeight("Two columns have weights, and they differ.", []string{best.text, next.text})
	case f.name == "stock" && best.weak: // id and _id
	case areTwins:
		p := &Problem{Line: t.headerLine, Column: next.index + 1, Got: quoted(next.text),
			Expected: fmt.Sprintf("the column %s once; column %d is it already, so rename or leave out one of them", f.name, best.index+1)}
		if !t.hasGoods || best.isCommon() {
			t.refuse(p)
		}
	}
	for _, c := range rivals[1:] {
		c.candidate, c.why = candidate{}, fmt.Sprintf("%s is read instead", best.text)
		if !best.means("name", "material") && c.unit != "g" {
			c.topics |= parse.Aside
		}
	}
	t.byField[f.name] = rivals[:1]
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}

func (t *guess) askWeight(reason string, headers []string) {
	t.preview.block(&Question{Key: KeyWeight, Text: reason + " Which column has the weight in carats?", Choices: headers})
}

func (t *guess) checkWeightColumn() {
	c := t.column("carat")
	if c == nil {
		t.askWeight(fmt.Sprintf("No header in line %d is known to mean carats; if that is not the header line, add one.", t.headerLine), t.headers())
		return
	}
	t.foreign = !englishWeight.MatchString(c.key) || c.key == "carati"
	unit := t.list.answers[KeyUnit]
	answerHolds := slices.Contains(weightUnits, unit) && (!t.hasGoods || c.plays("weight") || unit != "g")
	if answerHolds {
		c.unit = unit
	}
	if c.topics.Has(parse.Metal | parse.Jewelry) {
		t.refuse(&Problem{Line: t.headerLine, Column: c.index + 1, Header: c.text, Got: "a weight of metal", Expected: "a weight of stones"})
	}
	mayBeMillimeters := c.key == "size" && c.weak && t.column("species") != nil && t.column("measurements") == nil && t.column("x") == nil
	if mayBeMillimeters {
		t.askWeight("Of coloured stones, "+c.text+" may be millimetres.", t.headers())
	}
	mayBeForShipping := t.shop != nil && t.shop.IsOwn(c.index) && c.plays("weight") && t.stated(c) == ""
	if mayBeForShipping {
		switch t.list.answers[KeyWeighs] {
		case "":
			t.preview.block(askWeighs(c, "stones", "shipping"))
		case "shipping":
			t.askWeight(c.text+" is for shipping.", t.headers())
		}
	}
}

// mayNameOtherUnit reports whether the header of a weight may have a unit that is not understood.
func (c *column) mayNameOtherUnit() bool {
	return c.unit == "" && (c.topics.Has(parse.OtherUnit) || c.candidates == nil && unitInHeader.MatchString(c.text))
}

var unitInHeader = lazyregexp.New(`[(\[（]|(?i: (in|en) )`)

var priceFields = []string{"total-price", "price", "price-per-carat"}

// decideStyles settles how each column reads 1.250 and 1,250, as far as other cells prove it.
func (t *table) decideStyles() {
	for _, name := range append([]string{"carat", "measurements", "x", "y", "z", "depth", "table"}, priceFields...) {
		if c := t.column(name); c != nil {
			t.decimal |= c.decimal
		}
	}
	const both = parse.Point | parse.Comma
	for _, c := range t.columns {
		if c.field == nil {
			continue
		}
		shown := cmp.Or(c.decimal, t.decimal)
		c.decimalKey = cmp.Or(c.decimalKey, c.field.name+".decimal")
		switch answer := t.list.answers[c.decimalKey]; {
		case answer == "point":
			c.style = parse.Style{Decimal: parse.Point, Thousands: parse.Comma}
		case answer == "comma":
			c.style = parse.Style{Decimal: parse.Comma, Thousands: parse.Point}
		case shown == both:
		case c.field.name == "carat": // three decimals are usual, and a thousand carats are not
			c.style.Decimal = cmp.Or(shown, parse.Point)
		case shown == 0 && t.sheet.Format.Separator == ",":
			c.style.Thousands = parse.Comma
		case shown != 0:
			if c.style.Thousands = both &^ shown; c.threePlaces {
				c.style.Decimal = shown
			}
		}
		c.style.Unit = c.unit
		c.addReplacements(t.list.answers, c.field.name)
	}
}

// addReplacements notes the answers that say what to read in place of cells with a meaning.
func (c *column) addReplacements(answers Answers, meaning string) {
	for key, answer := range answers {
		if text, ok := strings.CutPrefix(key, meaning+":"); ok {
			if c.replaced == nil {
				c.replaced = map[string]string{}
			}
			c.replaced[strings.ToLower(words.OneLine(text))] = answer
		}
	}
}
