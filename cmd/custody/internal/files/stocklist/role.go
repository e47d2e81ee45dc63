package stocklist

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

//go:embed roles.txt
var rolesTable string

// role is what a column says of jewelry, metal, or the source of any goods. A column's field is what it says
// of a loose stone: one list may have both kinds of rows.
type role struct {
	meaning   string       // one of Columns, or ""
	slot      string       // ties together the columns of one stone: "center", "2", "diamond"
	stone     *parse.Part  // that the header names
	alloy     *parse.Alloy // likewise
	massUnit  string
	mined     bool // an origin is that of the mine, and not where the piece was made
	isDefault bool // stone is what the shop has stated for rows that name none
	ofStone   bool // the header speaks of stones
}

// sourceMeanings are the roles that hold for loose stones too.
var sourceMeanings = []string{"mine", "producer", "supplier", "supplier-stock", "invoice", "purchased"}

var roleWords = sync.OnceValues(func() (whole, parts map[string]string) {
	whole, parts = map[string]string{}, map[string]string{}
	for meaning, spellings := range parse.Entries(rolesTable) {
		for _, spelling := range spellings {
			if key := strings.Join(roleHeaderWords(spelling), ""); strings.ContainsAny(meaning[:1], "+@_") {
				parts[key] = meaning
			} else {
				whole[key] = meaning
			}
		}
	}
	return whole, parts
})

var (
	wordBoundary = lazyregexp.New(`(\p{Ll})(\p{Lu})|(\pL)(\d)|(\d)(\pL)`)
	metafield    = lazyregexp.New(`\s*\(product\.metafields\..*\)$|^Meta: `)
	// headerHint matches what a template says that a column may hold: "Metal (gold/silver/brass)".
	headerHint = lazyregexp.New(`(?i)\s*\([^()]*(e\.g\.|\pL{4}[/,] ?\pL{4,}[/,])[^()]*\)$`)
	// optionsHeader matches the words of a header whose cells are what a customer may order.
	optionsHeader = lazyregexp.New(`\b(options|choices)\b|^available (metal|stone|gem|color|finish|karat)`)
	sameWords     = map[string]string{"number": "no", "num": "no", "nr": "no", "colour": "color", "coloured": "colored", "certificate": "cert"}
)

func roleHeaderWords(text string) []string {
	all := headerWords(wordBoundary.ReplaceAllString(text, "$1$3$5 $2$4$6"))
	for i, word := range all {
		all[i] = cmp.Or(sameWords[word], word)
	}
	return all
}

// readRole returns what a header means by itself. It is zero if the header has a word that is not known.
func readRole(text string) (r role) {
	if text = headerHint.ReplaceAllString(metafield.ReplaceAllString(text, ""), ""); len(text) > headerBytesMax {
		return r
	}
	whole, parts := roleWords()
	all := roleHeaderWords(text)
	bare := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return word == "dollar" || slices.Contains(headerCurrencies, word) })
	if r.meaning = whole[strings.Join(bare, "")]; r.meaning != "" {
		return r
	}
	text = strings.Join(all, " ")
	said := map[string]bool{}
	number := ""
	for len(all) > 0 {
		n := min(len(all), 3)
		for n > 0 && parts[strings.Join(all[:n], "")] == "" {
			n--
		}
		word := all[0]
		isUnknown := func() bool {
			return !hasDigit(word) && parse.MassUnit(word) == "" && parse.Metals(word) == nil && parse.Stones(word) == nil
		}
		switch {
		case n > 0:
			said[parts[strings.Join(all[:n], "")]] = true
		case len(word) == 1 && hasDigit(word) && word != "9":
			number = word
		case isUnknown():
			return role{}
		}
		all = all[max(n, 1):]
	}
	if alloys := parse.MergeMetals(parse.Metals(text)); len(alloys) == 1 {
		r.alloy = &alloys[0]
	}
	if said["@diamond"] {
		text, said["+carat"] = "diamond", true
	}
	if stones := parse.Stones(text); said["@colored"] {
		r.stone, r.slot = &parse.Part{Material: gem}, "colored"
	} else if len(stones) == 1 && (stones[0].Material != gem || stones[0].Species != "") {
		r.stone = &stones[0]
		r.slot = words.Join(" ", words.Of(r.stone.Nature), cmp.Or(r.stone.Species, words.Of(r.stone.Material)))
	}
	for _, position := range []string{"center", "side"} {
		if said["@"+position] {
			r.slot = words.Join(" ", position, r.slot)
		}
	}
	ofStone := r.slot != "" || said["@stone"]
	if ofStone {
		r.slot = words.Join(" ", r.slot, number)
	}
	if said["+count"] && strings.HasPrefix(text, "variant") && strings.HasSuffix(text, "count") {
		return role{} // of the variants
	}
	r.massUnit, r.mined = parse.MassUnit(text), said["+mined"] || ofStone
	r.ofStone = ofStone
	r.meaning = meaningOf(said, ofStone, r.alloy != nil || said["@metal"], r.massUnit)
	return r
}

func meaningOf(said map[string]bool, ofStone, ofMetal bool, unit string) string {
	weight := said["+weight"] || unit != "" && unit != "ct"
	isFineness := func() bool { return !ofStone && !weight && (said["+fineness"] || ofMetal && said["+carat"]) }
	switch {
	case ofMetal && (said["+origin"] || said["+mined"]):
		return "metal-origin"
	case said["@fine"] && (weight || len(said) == 1):
		return "fine-weight"
	case said["@gross"] && (weight || len(said) == 1):
		return "gross-weight"
	case ofMetal && weight:
		return "metal-weight"
	case isFineness():
		return "fineness"
	case ofMetal && !ofStone:
		return "metal"
	case said["+carat"] || weight && ofStone:
		return "carat"
	case weight:
		return "weight"
	case said["+count"] && ofStone:
		return "pieces"
	case said["+count"]:
		return "quantity"
	case said["+origin"] || said["+mined"]:
		return "origin"
	}
	for _, meaning := range []string{"treatment", "nature", "shape", "color", "clarity", "report", "lab", "mine", "producer"} {
		if said["+"+meaning] && ofStone {
			return meaning
		}
	}
	if ofStone {
		return "stones"
	}
	return ""
}

// isUnreadPart reports whether a header that is not understood has a word for a stone, a metal or a weight.
func (t *guess) isUnreadPart(c *column) bool {
	hasMeaning := c.role.meaning != "" || t.stated(c) != "" || c.preset != "" || c.isCommon()
	if hasMeaning || c.hasOptions || c.isAboutOtherThings() {
		return false
	}
	_, parts := roleWords()
	all := roleHeaderWords(c.text)
	isOfParts := slices.ContainsFunc(all, func(word string) bool {
		return slices.Contains([]string{"+weight", "+carat", "@stone", "@colored", "@diamond"}, parts[word]) || parse.Stones(word) != nil || namesMetal(word)
	})
	return isOfParts && !slices.ContainsFunc(all, func(word string) bool { return slices.Contains(notParts, word) })
}

// notParts are words that make a header say nothing of what a piece is made of.
var notParts = strings.Fields("size sizes mm cut setting rate value amount amt loss charge charges labor labour quality grade measurements dimensions package ship")

// isGoodsHeader reports whether a text is surely a header of such a list. A name alone, such as Gold, may be a cell.
func isGoodsHeader(text string) bool {
	r := readRole(text)
	return r.meaning != "" && r.meaning != "stones" && (r.meaning != "metal" || r.alloy == nil) && (r.meaning != "fineness" || r.alloy == nil) &&
		(r.meaning != "weight" && r.meaning != "carat" || !hasDigit(text) || r.slot != "")
}

// rolesOfFields maps what a column says of a loose stone to what it says of a piece.
var rolesOfFields = map[string]string{
	"species": "stones", "material": "materials", "mounting": "metal", "in-stock": "quantity", "shipped": "quantity", "is-lab-grown": "is-lab-grown",
	"is-natural": "is-natural", "nature": "nature", "treatment": "treatment", "shape": "shape", "color": "color", "clarity": "clarity",
	"lab": "lab", "report": "report", "name": "name", "kind": "kind", "quantity": "quantity", "origin": "origin",
}

// headerReader notes what headers and a web shop's profile say by themselves, before any mapping.
type headerReader struct{ *table }

// decideRoles gives the columns their roles by header and cells, and finds out whether the table has jewelry or metal.
func (t headerReader) decideRoles() {
	afterStoneWeight := false
	for _, c := range t.columns {
		c.role = readRole(strings.TrimSpace(c.text + " " + c.unitBelow))
		if c.ownMeaning = c.role.meaning; c.ownMeaning == "" && len(c.candidates) > 0 {
			c.ownMeaning = c.candidates[0].field.name
		}
		c.checkRole(afterStoneWeight && !slices.ContainsFunc(t.columns, func(o *column) bool { return readRole(o.text).meaning == "pieces" }))
		c.hasOptions = c.preset == "" && optionsHeader.MatchString(strings.Join(roleHeaderWords(c.text), " "))
		c.namesStone = !c.hasOptions && t.stated(c) == "note" && parse.Stones(strings.Join(roleHeaderWords(c.text), " ")) != nil
		if c.plays("invoice") && t.isInventoryNumber(c) {
			c.role.meaning = "stock"
		}
		if stated := cmp.Or(t.stated(c), c.preset); stated != "" {
			c.role.meaning = cmp.Or(rolesOfFields[stated], stated)
			c.role.mined = true
			if stated == LeftOut || stated == "note" {
				c.role = role{}
			}
		}
		if c.plays("carat", "gross-weight", "metal-weight", "weight") {
			afterStoneWeight = c.plays("carat")
		}
		t.hasGoods = t.hasGoods || c.showsGoods(t.stated(c))
	}
	t.weighsInNames = !t.mayHaveWeights() && slices.ContainsFunc(t.columns, (*column).namesWeighedStones)
	t.hasGoods = t.hasGoods || t.weighsInNames || t.material == custodyv1.Material_MATERIAL_METAL || t.list.answers[KeyMetal] != "" || t.list.answers[KeyForm] != ""
}

// isInventoryNumber reports whether "Inv No" is the stock number: each row has its own, and no column a supplier or another such number.
func (t headerReader) isInventoryNumber(c *column) bool {
	return strings.HasPrefix(c.key, "invno") && len(c.samples) > 4 && c.distinct() == len(c.samples) &&
		!slices.ContainsFunc(t.columns, func(o *column) bool {
			return readRole(o.text).meaning == "supplier" || o.mayMean("stock") && o.filled*2 > t.rowsCount
		})
}

// checkRole corrects a role by the column's cells.
func (c *column) checkRole(afterStoneWeight bool) {
	numeric := c.filled > 0 && c.share(isMass) >= 80
	r := &c.role
	holdsKarats := func() bool {
		return r.meaning == "carat" && r.slot == "" && c.filled > 0 && c.share(isGoldKarat) == 100 && !strings.Contains(c.key, "wt")
	}
	holdsWeightsOfMetal := func() bool {
		return r.meaning == "metal" && r.alloy != nil && numeric && c.share(isGoldKarat) < 100 && c.share(isYesNo) < 100
	}
	switch {
	case holdsKarats():
		if strings.HasPrefix(c.key, "kara") || c.share(isWeight) < 100 {
			r.meaning = "fineness"
		}
	case r.meaning == "color" && c.share(func(text string) bool { return parse.Stones(text) != nil }) >= 50:
		r.meaning = "stones"
	case strings.HasPrefix(c.key, "colo") && c.filled > 0 && c.share(isMetalAndNoColor) >= 80:
		r.meaning = "metal"
	case r.meaning == "fineness" && c.share(isFineness) < 50:
		*r = role{}
	case holdsWeightsOfMetal():
		r.meaning = "metal-weight"
	case r.meaning == "stones" && numeric && c.share(isYesNo) < 100:
		if r.meaning = "carat"; c.share(isCount) == 100 {
			r.meaning = "pieces"
		}
	case r.meaning == "quantity" && afterStoneWeight && slices.Contains([]string{"count", "pcs", "pieces"}, strings.TrimRight(c.key, "0123456789")):
		r.meaning = "pieces"
	case r.meaning == "stock" && c.share(hasDigit) < 50, r.meaning == "weight-unit" && c.share(isMassUnit) < 50:
		*r = role{}
	}
}

func isMass(text string) bool {
	_, err := parse.Mass(text, parse.Style{Decimal: anyStyle.Decimal, Unit: "ozt"})
	return err == nil
}

func isMassUnit(text string) bool { return parse.MassUnit(text) != "" }

func isFineness(text string) bool { return readBy(parse.Fineness)(text) || namesMetal(text) }

func namesMetal(text string) bool { return len(parse.MergeMetals(parse.Metals(text))) > 0 }

// showsGoods reports whether some of the column's cells belong to jewelry or metal.
func (c *column) showsGoods(stated string) bool {
	switch {
	case c.filled == 0:
		return false
	case c.plays("metal-weight", "fine-weight", "fineness"), stated == "mounting", stated == "gross-weight":
		return true
	case c.plays("metal", "materials"):
		return c.share(namesMetal) > 0 || c.share(namesJewelry) > 0
	case c.plays("name", "kind", "description"):
		return slices.ContainsFunc(c.samples, namesJewelry) || slices.ContainsFunc(c.samples, describesJewelry)
	}
	return stated == "" && c.preset == "" && (c.mayMean("mounting") || (c.mayMean("name") || c.mayMean("kind")) && c.share(namesJewelry) > 0)
}

// completeRoles takes what headers alone did not settle from the columns' fields.
func (t *table) completeRoles() {
	for _, c := range t.columns {
		switch {
		case c.means("stock", "status", "available", "sold", "owner", "customer") && !c.plays("serial") || c.means(priceFields...):
			c.role = role{}
		case c.role.meaning == "" && c.field != nil && !c.means("mounting"):
			c.role.meaning = rolesOfFields[c.field.name]
		}
		if c.plays("brand") && !slices.ContainsFunc(t.columns, func(o *column) bool { return o.plays("serial") }) {
			c.role = role{}
		}
		if c.role.meaning != "" {
			t.byRole[c.role.meaning] = append(t.byRole[c.role.meaning], c)
			t.decideRoleStyle(c)
		}
		if c.plays("name", "kind", "description", "metal", "materials", "stones") {
			c.glossary = t.list.glossary
		}
		if c.plays("carat", "total-carat", "pieces", "stones") && !slices.Contains(t.slots, c.role.slot) {
			t.slots = append(t.slots, c.role.slot)
		}
		if c.plays("metal", "fineness", "materials", "name") && c.share(namesPlating) > 0 {
			t.hasPlated = true
		}
	}
	t.isLong = slices.ContainsFunc(t.byRole["materials"], func(c *column) bool {
		only := func(metal bool) func(string) bool {
			return func(text string) bool { return namesMetal(text) == metal && (parse.Stones(text) == nil) == metal }
		}
		key := t.keyColumn()
		return c.share(only(true)) > 0 && c.share(only(false)) > 0 && key != nil && (key.filled < c.filled || key.distinct() < len(key.samples))
	})
}

func namesPlating(text string) bool {
	return slices.ContainsFunc(parse.MergeMetals(parse.Metals(text)), func(a parse.Alloy) bool { return a.Plating })
}

func (t *table) decideRoleStyle(c *column) {
	key := c.role.meaning + ".decimal"
	c.roleStyle = parse.Style{Decimal: cmp.Or(c.decimal, t.decimal, parse.Point)}
	switch t.list.answers[key] {
	case "point":
		c.roleStyle = parse.Style{Decimal: parse.Point, Thousands: parse.Comma}
	case "comma":
		c.roleStyle = parse.Style{Decimal: parse.Comma, Thousands: parse.Point}
	}
	if c.field == nil || t.hasGoods && c.means("mounting") {
		c.decimalKey = key
	}
	c.addReplacements(t.list.answers, c.role.meaning)
	for _, text := range c.samples {
		c.dayOrder |= parse.OrderShown(text)
	}
}

// plays reports whether the column has one of the roles.
func (c *column) plays(meanings ...string) bool { return slices.Contains(meanings, c.role.meaning) }

// keyColumn returns the column that tells one piece from the next, or nil.
func (t *table) keyColumn() *column {
	for _, candidates := range [][]*column{t.byField["stock"], t.byRole["stock"], t.byRole["name"]} {
		if len(candidates) > 0 {
			return candidates[0]
		}
	}
	return nil
}

// label returns the role for people.
func (r role) label() string {
	of := strings.TrimSpace(r.slot)
	if r.alloy != nil && !strings.HasPrefix(r.meaning, "metal-o") {
		of = alloyName(*r.alloy)
	}
	if text := roleLabels[r.meaning]; text != "" {
		return text + words.After(": ", of)
	}
	return fieldNamed(r.meaning).label + words.After(": ", of)
}

var roleLabels = map[string]string{
	"carat": "weight of the stones", "pieces": "number of stones", "origin": "origin of the stones", "weight": "weight",
	"name": "name (buyers see it), read for materials",
}

// isOfPieces reports whether the header is about a piece or one kind of its stones, as "Dia Wt" beside "Carat".
func (c *column) isOfPieces() bool {
	return c.role.slot != "" || c.plays("gross-weight", "metal-weight", "fine-weight")
}

func (t headerReader) addUnits(row sheet.Row) {
	t.headerLine = row.Line
	for _, c := range t.columns {
		if unit := row.Cell(c.index); isUnit(unit) {
			with := readHeader(c.text + " " + unit)
			keepsMeaning := with.candidates == nil &&
				(with.unit != c.unit || with.unit == parse.Unit(unit) && with.unit != "" || parse.Unit(unit) == "pcs")
			if keepsMeaning {
				with.candidates = c.candidates // "Carat" above "ct"
			}
			with.topics = parse.HeaderTopics(c.text + " " + unit)
			c.header, c.unitBelow = with, unit
		}
	}
}
