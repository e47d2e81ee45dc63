package stocklist

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// ErrOtherHeaders is returned for a Mapping that was confirmed for other columns, and cannot follow them.
var ErrOtherHeaders = errors.New("the mapping is for a list with other headers; check this list's columns, and save its own mapping")

// numberColumns gives each column its position in a Mapping. Sheets with the same headers share their numbers.
func (l *List) numberColumns() (hash string, count int) {
	sum := sha256.New()
	offsets := map[string]int{}
	for _, t := range l.tables {
		var headers strings.Builder
		for _, c := range t.columns {
			headers.WriteString(strings.ToLower(c.text) + "\n")
		}
		offset, isKnown := offsets[headers.String()]
		if !isKnown {
			offset, offsets[headers.String()] = count, count
			count += len(t.columns)
			fmt.Fprintln(sum, headers.String())
		}
		for _, c := range t.columns {
			c.number = offset + c.index + 1
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:8]), count
}

// mappedColumns yields one column for each position in a Mapping.
func (l *List) mappedColumns(yield func(*table, *column) bool) {
	last := 0
	for _, t := range l.tables {
		for _, c := range t.columns {
			if c.number <= last {
				continue
			}
			if last = c.number; !yield(t, c) {
				return
			}
		}
	}
}

// takesMapping is false until the sheet is chosen, and for this program's own export, whose columns are fixed.
func (l *List) takesMapping() bool {
	asksSheet := slices.ContainsFunc(l.Preview.Questions, func(q *Question) bool { return q.Key == KeySheet })
	return !asksSheet && !l.tables[0].isExport()
}

// settleMapping gives the tables their Mapping. A column that the answers leave out gets its proposed use.
func (l *List) settleMapping() error {
	headers, count := l.numberColumns()
	m := &Mapping{Rows: Mixed, Columns: map[int]ColumnUse{}}
	if stated := l.answers.mapping(); stated != nil && l.takesMapping() {
		m, l.Mapping = stated, stated
	}
	if m.Headers != "" && m.Headers != headers {
		if err := l.follow(m); err != nil {
			return err
		}
	}
	isWhole := m.Headers != ""
	m.Headers, m.Names = headers, l.headerNames()
	for number := range m.Columns {
		if number > count {
			return fmt.Errorf("%s has no column %d; its last column is %d", l.Name, number, count)
		}
	}
	for t, c := range l.mappedColumns {
		use := m.Columns[c.number]
		if use.Meaning == "" && (c.filled > 0 || !isWhole) {
			if l.proposed == nil {
				l.proposed, l.HasNewColumns = l.proposeColumns(), true
			}
			p := l.proposed[c.number]
			use = ColumnUse{Meaning: p.Meaning, Unit: cmp.Or(use.Unit, p.Unit), Group: cmp.Or(use.Group, p.Group)}
		}
		if unit := m.Columns[c.number].Unit; unit != "" && use.normal().Unit == "" {
			return fmt.Errorf("column %d (%s) means %s, which cannot be in %s", c.number, c.name(), use.Meaning, unit)
		}
		use.Meaning = cmp.Or(t.stated(c), use.Meaning) // a flag that names the header outranks the mapping
		m.Columns[c.number] = use.normal()
	}
	for _, t := range l.tables {
		if t.mapping, t.isConfirmed = m, l.Mapping != nil; !t.isConfirmed {
			l.isHeldBack = l.guesses[t].handOver(t) || l.isHeldBack
		}
	}
	l.askAboutAdded()
	return nil
}

// settleColumns derives from the columns' fields and roles how their cells are read.
func (t *table) settleColumns() {
	t.decideStyles()
	t.completeRoles()
	t.preferShipped()
	t.decidePrice()
}

// prepareTable makes a table ready to be read through its mapping.
func prepareTable(t *table) {
	columnSetter{t}.obey()
	columnSetter{t}.addAbbreviations()
	t.settleColumns()
	t.surveyKinds()
	t.findCaptions()
	t.checkAbove()
	t.checkEncoding()
}

// columnSetter gives a table's columns the fields and roles that their uses in the mapping stand for.
type columnSetter struct{ *table }

// obey gives each column the role and the field that its use stands for.
func (t columnSetter) obey() {
	speaksOfMetal := t.material == metal || t.mapping.Rows == Mixed && t.list.answers[KeyMetal]+t.list.answers[KeyForm] != ""
	t.hasGoods = t.mapping.Rows == Pieces || t.mapping.Rows == Metal || speaksOfMetal
	for _, c := range t.columns {
		c.use = t.mapping.Columns[c.number]
		c.use.Meaning = cmp.Or(c.use.Meaning, "note")
		t.obeyRole(c)
		t.hasGoods = t.hasGoods || t.mapping.Rows == Mixed && c.showsGoods(c.use.Meaning)
	}
	weight := t.looseWeightColumn()
	if weight != nil {
		t.mainGroup = weight.use.Group
	}
	for _, c := range t.columns {
		name := t.fieldOf(c, weight)
		c.candidate = candidate{field: fieldNamed(name)}
		if at := slices.IndexFunc(c.candidates, func(option candidate) bool { return option.field == c.field }); at >= 0 && t.stated(c) == "" {
			c.rank = c.candidates[at].rank
		}
		if t.stated(c) != "" {
			c.why = asAnswered
		}
		if c.field != nil {
			t.byField[name] = append(t.byField[name], c)
		}
		c.ignored = c.use.Meaning == LeftOut
		if t.isConfirmed && c.field == nil && growthFlag.MatchString(c.key) {
			c.topics |= parse.Growth
		}
		c.hasJewelry = c.means("kind") && c.share(namesJewelry) > 0
		isState := c.means("status", "owner", "quantity", "in-stock")
		c.saysAvailable = c.means("available") || isState && availableHeader.MatchString(c.key)
		c.saysUnavailable = c.means("sold") || isState && unavailableHeader.MatchString(c.key)
	}
	if weight != nil {
		t.obeyWeightUnit(weight)
	}
}

// obeyRole sets what a column says of jewelry and metal. Of the header, only a named metal, stone or unit still counts.
func (t columnSetter) obeyRole(c *column) {
	use, guessed := c.use, c.role
	meaning := cmp.Or(rolesOfFields[use.Meaning], use.Meaning)
	if isCurrency(use.Unit) {
		c.currency = use.Unit
	}
	if slices.Contains(withoutRole, use.Meaning) || looseGrades.labelOf(use.Meaning) != "" {
		c.role = role{}
		return
	}
	c.hasOptions = false
	c.role = role{meaning: meaning, slot: use.Group, massUnit: guessed.massUnit, ofStone: guessed.ofStone || use.Group != ""}
	// Under a bare "Origin", a list of jewelry may have the country of manufacture, which is asked.
	c.role.mined = guessed.mined || use.Group != "" || t.mapping.Rows.isLoose() || guessed.meaning != "origin" && !c.mayMean("origin")
	if use.Unit != "" && !isMoney(use.Meaning) {
		c.role.massUnit = strings.TrimSuffix(use.Unit, "-each")
	}
	if !IsOfStones(use.Meaning) && use.Meaning != "total-carat" {
		c.role.alloy = guessed.alloy
		return
	}
	c.role.stone = guessed.stone
	name := t.mapping.Groups[use.Group].Stone
	if name == "" && use.Group != guessed.slot {
		name = use.Group // such as "diamond"
	}
	if named := parse.Stones(name); len(named) == 1 {
		c.role.stone = &named[0]
		c.role.isDefault = name != use.Group && (guessed.stone == nil || isVague(*guessed.stone))
	}
}

// namedStone returns the stones that all cells of the column are about, or nil.
func (c *column) namedStone() *parse.Part {
	if c.role.isDefault {
		return nil
	}
	return c.role.stone
}

// withoutRole are the meanings that say nothing of what a piece is made of.
var withoutRole = []string{LeftOut, "note", "mounting", "currency", "acquired", "basis", "discount", "measurements"}

// looseWeightColumn returns the column that weighs loose stones, or nil.
func (t columnSetter) looseWeightColumn() *column {
	weighs := t.list.answers[KeyWeighs]
	for _, fits := range []func(*column) bool{
		func(c *column) bool { return c.plays("carat") && c.use.Group == "" },
		func(c *column) bool { return c.plays("carat") },
		func(c *column) bool { return c.plays("total-carat") },
		func(c *column) bool {
			return c.plays("weight") && (weighs == "stones" || t.shop == nil && weighs != "shipping")
		},
	} {
		if at := slices.IndexFunc(t.columns, func(c *column) bool { return c.filled > 0 && fits(c) }); at >= 0 {
			return t.columns[at]
		}
	}
	return nil
}

func (t columnSetter) obeyWeightUnit(c *column) {
	unit := strings.TrimSuffix(c.use.Unit, "-each")
	if c.plays("weight") && t.hasGoods {
		unit = "" // the unit is that of the pieces, and assumeUnit deals with the stones among them
	}
	if answer := t.list.answers[KeyUnit]; !t.hasGoods || c.plays("weight") || answer != "g" {
		unit = cmp.Or(unit, answer)
	}
	switch {
	case slices.Contains(weightUnits, unit):
		c.unit = unit
	case t.hasGoods:
	case c.mayNameOtherUnit(), unit != "", c.key == "productswt" && c.unit == "", c.unit != "" && !slices.Contains(weightUnits, c.unit):
		t.preview.block(&Question{
			Key: t.unitKey(c, KeyUnit), Column: c.number, Choices: weightUnits, Labels: unitNames,
			Text: fmt.Sprintf("In which unit is %q? If it is none of these, convert the column first.", c.name()),
		})
	}
}

// fieldOf returns what a column says of loose stones, or "".
func (t columnSetter) fieldOf(c, weight *column) string {
	has := func(meaning string) bool {
		return slices.ContainsFunc(t.columns, func(other *column) bool { return other.use.Meaning == meaning })
	}
	meaning := c.use.Meaning
	countsStonesToo := func() bool { return meaning == "quantity" && t.hasGoods && c.mayMean("pieces") && !has("pieces") }
	mayBeCountryOfMaking := func() bool {
		return meaning == "origin" && t.hasGoods && !c.role.mined && !c.mayMean("origin") && t.list.answers[KeyOrigin] != "mined"
	}
	switch {
	case c == weight:
		return "carat"
	case c.use.Group != "" && c.use.Group != t.mainGroup, meaning == "carat":
		return ""
	case meaning == "stones":
		return "species"
	case meaning == "materials":
		return "material"
	case meaning == "description" && !has("name"):
		return "name"
	case meaning == "serial" && c.mayMean("stock") && !has("stock"):
		return "stock"
	case countsStonesToo():
		return "pieces" // "Pcs" counts rings in one row and the stones of a parcel in the next
	case mayBeCountryOfMaking():
		return ""
	case t.stated(c) != "", meaning == c.preset:
		return meaning
	case meaning == "note", c.plays("description", "cost", "metal", "made-in", "gross-weight", "weight", "supplier", "total-carat"):
		return "" // a loose stone keeps these cells in the private book
	default:
		return meaning
	}
}

// metalOfList returns the metal of rows that weigh metal and name none.
func (t *table) metalOfList() string {
	return cmp.Or(t.list.answers[KeyMetal], t.list.answers[KeyUnnamedMetal])
}

// listTreatments returns the codes that the shop has stated for the whole list, unless the row speaks of treatment.
func (r *reading) listTreatments() []string {
	answer := r.list.answers[KeyListTreatment]
	if answer == "" || r.speaksOfTreatment() {
		return nil
	}
	r.assume(KeyTreatment, words.OneLine(answer), asAnswered, nil)
	codes, _ := parse.Treatments(answer) // Validate has checked it
	return strings.Fields(codes)
}

// anyTreatment also matches denials, such as "unheated" and "no oil".
var anyTreatment = lazyregexp.New(`(?i)heat|treat|\boil|\bnh\b|unhtd`)

// listCountries returns the countries that the shop has stated for the whole list, unless the row speaks of origin.
func (r *reading) listCountries(stone parse.Part) []string {
	answer := r.list.answers[KeyListOrigin]
	if answer == "" || r.hasCell("origin") || stone.Places != nil {
		return nil
	}
	countries, _ := parse.Countries(answer) // Validate has checked it
	r.assume(KeyOrigin, "mined in "+typedgoods.CountryNames(countries), asAnswered, nil)
	return countries
}

// unitKey returns the key of a column's unit. An answer by position would confirm the mapping, so a list whose mapping
// is only proposed is asked under a key for the whole list.
func (t *table) unitKey(c *column, ofList string) string {
	if t.isConfirmed {
		return UnitKey(c.number)
	}
	return ofList
}

// addAbbreviations adds those that the table uses to the list's glossary. The shop's own words outrank them.
func (t columnSetter) addAbbreviations() {
	for _, c := range t.columns {
		if !c.plays("stones", "materials", "name", "description") {
			continue
		}
		for _, text := range c.samples {
			for _, word := range parse.Words(text[:min(len(text), nameBytesMax)]) {
				isClear := c.plays("stones") || word != "aqua" && word != "peri"
				if meaning := speciesAbbreviations[word]; meaning != "" && isClear && t.list.glossary[word] == "" {
					t.list.glossary[word] = meaning
				}
			}
		}
	}
}
