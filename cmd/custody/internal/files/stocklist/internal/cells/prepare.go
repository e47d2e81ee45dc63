package cells

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Prepare makes a table ready to be read through its mapping.
func Prepare(t *table.Table) {
	columnSetter{t}.obey()
	columnSetter{t}.addAbbreviations()
	t.SettleColumns()
	surveyKinds(t)
	findCaptions(t)
	checkAbove(t)
}

// columnSetter gives a table's columns the fields and roles that their uses in the mapping stand for.
type columnSetter struct{ *table.Table }

// obey gives each column the role and the field that its use stands for.
func (t columnSetter) obey() {
	speaksOfMetal := t.Material == terms.Metal || t.Mapping.Rows == dialog.Mixed && t.List.Answers[dialog.KeyMetal]+t.List.Answers[dialog.KeyForm] != ""
	t.HasGoods = t.Mapping.Rows == dialog.Pieces || t.Mapping.Rows == dialog.Metal || speaksOfMetal
	for _, c := range t.Columns {
		c.Use = t.Mapping.Columns[c.Number]
		c.Use.Meaning = cmp.Or(c.Use.Meaning, "note")
		t.obeyRole(c)
		t.HasGoods = t.HasGoods || t.Mapping.Rows == dialog.Mixed && c.ShowsGoods(c.Use.Meaning)
	}
	weight := t.looseWeightColumn()
	if weight != nil {
		t.MainGroup = weight.Use.Group
	}
	for _, c := range t.Columns {
		name := t.fieldOf(c, weight)
		c.Candidate = table.Candidate{Field: dialog.FieldNamed(name)}
		if at := slices.IndexFunc(c.Candidates, func(option table.Candidate) bool { return option.Field == c.Field }); at >= 0 && t.Stated(c) == "" {
			c.Rank = c.Candidates[at].Rank
		}
		if t.Stated(c) != "" {
			c.Why = readout.AsAnswered
		}
		if c.Field != nil {
			t.ByField[name] = append(t.ByField[name], c)
		}
		c.Ignored = c.Use.Meaning == dialog.LeftOut
		if t.IsConfirmed && c.Field == nil && table.GrowthFlag.MatchString(c.Key) {
			c.Topics |= parse.Growth
		}
		c.HasJewelry = c.Means("kind") && c.Share(terms.NamesJewelry) > 0
		isState := c.Means("status", "owner", "quantity", "in-stock")
		c.SaysAvailable = c.Means("available") || isState && table.AvailableHeader.MatchString(c.Key)
		c.SaysUnavailable = c.Means("sold") || isState && table.UnavailableHeader.MatchString(c.Key)
	}
	if weight != nil {
		t.obeyWeightUnit(weight)
	}
}

// obeyRole sets what a column says of jewelry and metal. Of the header, only a named metal, stone or unit still counts.
func (t columnSetter) obeyRole(c *table.Column) {
	use, guessed := c.Use, c.Role
	meaning := cmp.Or(table.RolesOfFields[use.Meaning], use.Meaning)
	if dialog.IsCurrency(use.Unit) {
		c.Currency = use.Unit
	}
	if slices.Contains(withoutRole, use.Meaning) || dialog.LooseGrades.LabelOf(use.Meaning) != "" {
		c.Role = table.Role{}
		return
	}
	c.HasOptions = false
	c.Role = table.Role{Meaning: meaning, Slot: use.Group, MassUnit: guessed.MassUnit, OfStone: guessed.OfStone || use.Group != ""}
	// Under a bare "Origin", a list of jewelry may have the country of manufacture, which is asked.
	c.Role.Mined = guessed.Mined || use.Group != "" || t.Mapping.Rows.IsLoose() || guessed.Meaning != "origin" && !c.MayMean("origin")
	if use.Unit != "" && !dialog.IsMoney(use.Meaning) {
		c.Role.MassUnit = strings.TrimSuffix(use.Unit, "-each")
	}
	if !dialog.IsOfStones(use.Meaning) && use.Meaning != "total-carat" {
		c.Role.Alloy = guessed.Alloy
		return
	}
	c.Role.Stone = guessed.Stone
	name := t.Mapping.Groups[use.Group].Stone
	if name == "" && use.Group != guessed.Slot {
		name = use.Group // such as "diamond"
	}
	if named := parse.Stones(name); len(named) == 1 {
		c.Role.Stone = &named[0]
		c.Role.IsDefault = name != use.Group && (guessed.Stone == nil || terms.IsVague(*guessed.Stone))
	}
}

// withoutRole are the meanings that say nothing of what a piece is made of.
var withoutRole = []string{dialog.LeftOut, "note", "mounting", "currency", "acquired", "basis", "discount", "measurements"}

// looseWeightColumn returns the column that weighs loose stones, or nil.
func (t columnSetter) looseWeightColumn() *table.Column {
	weighs := t.List.Answers[dialog.KeyWeighs]
	for _, fits := range []func(*table.Column) bool{
		func(c *table.Column) bool { return c.Plays("carat") && c.Use.Group == "" },
		func(c *table.Column) bool { return c.Plays("carat") },
		func(c *table.Column) bool { return c.Plays("total-carat") },
		func(c *table.Column) bool {
			return c.Plays("weight") && (weighs == "stones" || t.Shop == nil && weighs != "shipping")
		},
	} {
		if at := slices.IndexFunc(t.Columns, func(c *table.Column) bool { return c.Filled > 0 && fits(c) }); at >= 0 {
			return t.Columns[at]
		}
	}
	return nil
}

func (t columnSetter) obeyWeightUnit(c *table.Column) {
	unit := strings.TrimSuffix(c.Use.Unit, "-each")
	if c.Plays("weight") && t.HasGoods {
		unit = "" // the unit is that of the pieces, and assumeUnit deals with the stones among them
	}
	if answer := t.List.Answers[dialog.KeyUnit]; !t.HasGoods || c.Plays("weight") || answer != "g" {
		unit = cmp.Or(unit, answer)
	}
	switch {
	case slices.Contains(dialog.WeightUnits, unit):
		c.Unit = unit
	case t.HasGoods:
	case c.MayNameOtherUnit(), unit != "", c.Key == "productswt" && c.Unit == "", c.Unit != "" && !slices.Contains(dialog.WeightUnits, c.Unit):
		t.Preview.Block(&dialog.Question{
			Key: t.UnitKey(c, dialog.KeyUnit), Column: c.Number, Choices: dialog.WeightUnits, Labels: dialog.UnitNames,
			Text: fmt.Sprintf("In which unit is %q? If it is none of these, convert the column first.", c.Name()),
		})
	}
}

// fieldOf returns what a column says of loose stones, or "".
func (t columnSetter) fieldOf(c, weight *table.Column) string {
	has := func(meaning string) bool {
		return slices.ContainsFunc(t.Columns, func(other *table.Column) bool { return other.Use.Meaning == meaning })
	}
	meaning := c.Use.Meaning
	countsStonesToo := func() bool { return meaning == "quantity" && t.HasGoods && c.MayMean("pieces") && !has("pieces") }
	mayBeCountryOfMaking := func() bool {
		return meaning == "origin" && t.HasGoods && !c.Role.Mined && !c.MayMean("origin") && t.List.Answers[dialog.KeyOrigin] != "mined"
	}
	switch {
	case c == weight:
		return "carat"
	case c.Use.Group != "" && c.Use.Group != t.MainGroup, meaning == "carat":
		return ""
	case meaning == "stones":
		return "species"
	case meaning == "materials":
		return "material"
	case meaning == "description" && !has("name"):
		return "name"
	case meaning == "serial" && c.MayMean("stock") && !has("stock"):
		return "stock"
	case countsStonesToo():
		return "pieces" // "Pcs" counts rings in one row and the stones of a parcel in the next
	case mayBeCountryOfMaking():
		return ""
	case t.Stated(c) != "", meaning == c.Preset:
		return meaning
	case meaning == "note", c.Plays("description", "cost", "metal", "made-in", "gross-weight", "weight", "supplier", "total-carat"):
		return "" // a loose stone keeps these cells in the private book
	default:
		return meaning
	}
}

// anyTreatment also matches denials, such as "unheated" and "no oil".
var anyTreatment = lazyregexp.New(`(?i)heat|treat|\boil|\bnh\b|unhtd`)

// addAbbreviations adds those that the table uses to the list's glossary. The shop's own words outrank them.
func (t columnSetter) addAbbreviations() {
	for _, c := range t.Columns {
		if !c.Plays("stones", "materials", "name", "description") {
			continue
		}
		for _, text := range c.Samples {
			for _, word := range parse.Words(text[:min(len(text), terms.NameBytesMax)]) {
				isClear := c.Plays("stones") || word != "aqua" && word != "peri"
				if meaning := dialog.SpeciesAbbreviations[word]; meaning != "" && isClear && t.List.Glossary[word] == "" {
					t.List.Glossary[word] = meaning
				}
			}
		}
	}
}

// surveyKinds notes which kinds of stones the table has.
func surveyKinds(t *table.Table) {
	for _, c := range slices.Concat(t.ByField["species"], t.ByField["kind"]) {
		t.HasGems = t.HasGems || c.Share(func(s string) bool { return parse.Mentions(s).Species != "" }) > 0
	}
	t.HasGrown = slices.ContainsFunc(slices.Concat(t.ByField["nature"], t.ByField["kind"]), func(c *table.Column) bool { return c.Share(terms.IsGrown) > 0 })
	t.NamesGems = t.Column("name") != nil && t.Column("name").Share(terms.NamesOtherStone) > 0
	t.HasRoughHeader = t.HasHeader(parse.Stage)
	t.HasDiamonds = t.Column("color") != nil && t.Column("color").Share(terms.IsDiamondColour) >= 50
}

// checkAbove names the rows above the header, and refuses the list if stones are among them.
func checkAbove(t *table.Table) {
	isGrade := func(text string) bool { return len(text) > 1 && (terms.ReadBy(parse.Shape)(text) || isClarity(text)) }
	for _, row := range t.Above {
		if row.Filled() > 2 && slices.ContainsFunc(row.Cells, terms.IsWeight) && slices.ContainsFunc(row.Cells, isGrade) {
			t.Refuse(&readout.Problem{Line: t.HeaderLine, Got: fmt.Sprintf("another header, below the goods in line %d", row.Line), Expected: table.OneTable})
			return
		}
		t.List.Preview.Warn(readout.Place{Sheet: t.Source.Name, Line: row.Line}, "skipped: above the header", terms.Quoted(table.RowText(row)))
	}
}

func isClarity(text string) bool {
	clarity, _ := parse.Clarity(text)
	return clarity != ""
}
