package stocklist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Propose returns the Mapping that a list suggests, which was read without one. The questions are about the columns
// whose proposed meaning needs a person's decision. The mapping is nil if the list takes none.
func (l *List) Propose() (*Mapping, []*Question, error) {
	if !l.takesMapping() {
		return nil, nil, nil
	}
	headers, count := l.numberColumns()
	if count > columnsMax {
		return nil, nil, fmt.Errorf("%s has more than %d columns; delete those that you do not need", l.Name, columnsMax)
	}
	m := &Mapping{Headers: headers, Names: l.headerNames(), Rows: Mixed, Columns: l.proposed}

	// The rows are of one kind if all of them look so, once the columns have these meanings.
	looks := l.Tally.Looks
	if looks == nil || l.isHeldBack {
		answers := maps.Clone(l.answers)
		m.AddTo(answers)
		mixed, err := l.Read(answers)
		if err != nil {
			return nil, nil, err
		}
		looks = mixed.Tally.Looks
	}
	if kinds := slices.Collect(maps.Keys(looks)); len(kinds) == 1 && !l.IsKnownExport() {
		m.Rows = kinds[0]
	}
	var questions []*Question
	for t, c := range l.mappedColumns {
		if q := l.guesses[t].askMeaning(c.index, m.Columns[c.number]); q != nil {
			questions = append(questions, q)
		}
	}
	return m, questions, nil
}

// handOver gives a table whose mapping nobody has confirmed all that the guess leaves open, and the guess's reasons.
// It reports whether it has taken a use out of the mapping, because that use needs a person.
func (t *guess) handOver(to *table) (isHeldBack bool) {
	for i, c := range t.columns {
		own := to.columns[i]
		own.why, own.topics, own.decimalKey = c.why, c.topics, c.decimalKey
		if c.field != nil || c.role.meaning != "" || c.ignored {
			continue
		}
		// The header means nothing. What only the cells suggest is not signed unseen, but it may keep goods out.
		switch to.mapping.Columns[c.number].Meaning {
		case "", "note", "available", "sold", "status":
		case "materials":
			own.isKnownByCells = true
			continue
		default:
			to.mapping.Columns[c.number], isHeldBack = ColumnUse{Meaning: "note"}, true
		}
		own.isUnreadPart = t.isUnreadPart(c)
	}
	to.foreign = t.foreign
	for _, p := range t.preview.Bad {
		if !t.hasGoods || p.Header == "" { // the weight of jewelry need not be that of loose stones
			to.refuse(p)
		}
	}
	for _, q := range t.preview.Questions {
		if !t.hasGoods && !q.Optional {
			to.preview.block(q)
		}
	}
	return isHeldBack
}

// IsKnownExport reports whether the list comes from software whose columns need no confirmation.
func (l *List) IsKnownExport() bool { return l.tables[0].shop != nil || l.tables[0].isExport() }

func (l *List) proposeColumns() map[int]ColumnUse {
	l.guesses = map[*table]*guess{}
	for _, t := range l.tables {
		l.guesses[t] = newGuess(t)
	}
	uses := map[int]ColumnUse{}
	for t, c := range l.mappedColumns {
		// An empty note gets no meaning, so that the shop is asked once a later list fills the column.
		if use := l.guesses[t].useOf(c.index); use.Meaning != "note" || c.filled > 0 {
			uses[c.number] = use
		}
	}
	for _, t := range l.tables {
		l.guesses[t].proposeNumberedGroups(uses)
	}
	return uses
}

// useOf returns the use that a column's header and cells suggest.
func (t *guess) useOf(index int) ColumnUse {
	c := t.columns[index]
	return t.checkProposal(c, t.proposeUse(c)).normal()
}

// proposeUse turns what the reader guessed of a column, for loose stones and for pieces, into one use.
func (t *guess) proposeUse(c *column) ColumnUse {
	use := ColumnUse{Meaning: c.role.meaning, Group: c.role.slot}
	isOfLoose := t.hasLoose && !t.hasPieces
	if isOfLoose {
		use.Group = ""
	}
	keepsField := func() bool {
		return c.field != nil && (isOfLoose || c.isCommon() || c.means("in-stock") || c.means("nature") && c.role.stone == nil)
	}
	mayDescribeLoose := c.field != nil && (t.hasLoose || !t.hasGoods || t.weighsInNames || c.means("mounting"))
	switch {
	case t.stated(c) != "":
		use.Meaning = t.stated(c)
	case c.mayMean("price") && c.why == asAnswered: // the answer says whether it is per carat
		use.Meaning = "price"
	case c.preset != "":
		use.Meaning = c.preset
	case c.plays("serial") && !isOfLoose, c.plays(sourceMeanings...), c.plays("description", "cost"), c.plays("weight") && t.shop != nil:
	case keepsField():
		use.Meaning = c.field.name
	case isOfLoose && !(c.plays("name", "stock") && t.column(c.role.meaning) == nil):
		use = t.proposeByCells(c)
	case t.mayWeighAllStones(c):
		use.Meaning = "total-carat"
	case c.plays("stock") && c != t.keyColumn():
		use.Meaning = "note"
	case c.role.meaning != "":
	case mayDescribeLoose:
		use.Meaning = c.field.name
	default:
		use = t.proposeByCells(c)
	}
	return use
}

var sizeWords = lazyregexp.New(`(?i)size|dimensions?|measurements?|diameter|\bmm\b`)

// proposeByCells returns the use of a column whose header alone means nothing.
func (t *guess) proposeByCells(c *column) ColumnUse {
	isTitle := func(text string) bool {
		return strings.Count(text, " ") > 1 && !parse.Link(text) && (describesJewelry(text) || c.stonesIn(text) != nil)
	}
	isUsuallyFilled := c.filled*2 > t.rowsCount
	sized := readRole(sizeWords.ReplaceAllString(c.text, ""))
	holdsFlagsOrCounts := func() bool {
		return c.saysAvailable && (c.filled == 0 || c.share(isYesNo) == 100 || c.share(isCount) == 100)
	}
	holdsSizesOfStones := func() bool {
		return t.hasPieces && sized.meaning == "stones" && sizeWords.MatchString(c.text) && c.share(readBy(parse.Measurements)) >= 50
	}
	holdsOnlyTitles := func() bool {
		return t.byRole["name"] == nil && t.byRole["description"] == nil && isUsuallyFilled && !c.isAside() && c.share(isTitle) >= 60
	}
	switch {
	case c.saysUnavailable || c.topics.Has(parse.Sale):
		return ColumnUse{Meaning: "sold"}
	case holdsFlagsOrCounts():
		return ColumnUse{Meaning: "available"}
	case c.saysAvailable:
		return ColumnUse{Meaning: "status"}
	case c.hasOptions || c.isRemark() || c.topics.Has(parse.Party):
	case t.hasPieces && c.listsMaterials():
		return ColumnUse{Meaning: "materials"}
	case t.byRole["metal"] == nil && c.share(readBy(parse.Mark)) >= 50 && c.share(isMetalAndNoColor) >= 50:
		return ColumnUse{Meaning: "metal"}
	case holdsSizesOfStones():
		return ColumnUse{Meaning: "measurements", Group: sized.slot}
	case holdsOnlyTitles():
		return ColumnUse{Meaning: "description"}
	}
	return ColumnUse{Meaning: "note"}
}

var totalHeader = lazyregexp.New(`tot|ttl|ctw$|cttw|tcw|^tw$`)

// mayWeighAllStones reports whether a column such as "CTW" stands beside the weights of single groups.
func (t *guess) mayWeighAllStones(c *column) bool {
	return c.plays("carat") && c.role.slot == "" && totalHeader.MatchString(c.key) &&
		slices.ContainsFunc(t.byRole["carat"], func(other *column) bool {
			return other != c && other.filled > 0 && (other.role.slot != "" || !totalHeader.MatchString(other.key))
		})
}

// isMany reports whether so many rows say something about their column, and not only about themselves.
func (t *table) isMany(rows int) bool { return rows > 1 && rows*10 >= t.rowsCount*3 }

// askMeaning returns the question about a column whose proposed use may well be wrong, or nil.
func (t *guess) askMeaning(index int, use ColumnUse) *Question {
	c := t.columns[index]
	q := &Question{Key: MeaningKey(c.number), Column: c.number, Labels: map[string]string{}}
	switch {
	case t.stated(c) != "" || c.preset != "":
		return nil
	case use.Meaning == "total-carat" && c.filled > 0:
		q.Text, q.Choices = "Does this total include the stones that other columns weigh?", []string{"total-carat", "carat"}
		q.Labels = map[string]string{"total-carat": "Yes, it is all stones together", "carat": "No, only the other stones", "note": "I don’t know"}
	case c.plays("quantity") && c.filled == 0 && t.list.Preview.Lines == 0:
		q.Text, q.Choices = "No row has a quantity above 0. Is nothing in stock?", []string{use.Meaning}
		q.Labels = map[string]string{use.Meaning: "Nothing is in stock", "note": "The 0 means nothing"}
	case use.Meaning == "carat" && c.key == "size" && t.column("species") != nil:
		q.Text, q.Choices = "Is this size in carats or in millimeters?", []string{"carat", "measurements"}
	case (use.Meaning == "origin" || use.Meaning == "note") && c.hasUnreadCountries():
		q.Text, q.Choices = "This column has countries. Were the stones mined there?", []string{"origin", "metal-origin", "made-in"}
	case use.Meaning == "note":
		k := t.concernOf(c)
		if k.meanings == nil {
			return nil
		}
		q.Text = fmt.Sprintf("This column %s. What does it give?", k.text)
		for _, meaning := range k.meanings {
			q.Choices = append(q.Choices, ColumnUse{Meaning: meaning}.normal().Meaning)
		}
	default:
		return nil
	}
	q.Choices = append(q.Choices, "note")
	for _, meaning := range q.Choices {
		q.Labels[meaning] = cmp.Or(q.Labels[meaning], ColumnUse{Meaning: meaning}.Label())
	}
	return q
}

// concernOf returns what the header of an unread column, or many of its cells, may say of the goods.
func (t *guess) concernOf(c *column) concern {
	p, key := t.list.Preview, ColumnKey(c.name())
	if t.isUnreadPart(c) && t.hasPieces {
		return mayBePart
	}
	for _, cause := range p.Causes {
		switch {
		case cause.Key != key:
		case cause.findings != nil:
			return cause.findings[0].concern
		case t.isMany(cause.Lines) && t.shop == nil:
			return concern{text: "names materials that the other columns lack", meanings: []string{"description"}}
		}
	}
	for _, q := range p.Questions {
		for _, f := range q.findings {
			isEvidence := f.topics != 0 || namesOtherStone(f.example)
			concernsWholeColumn := q.Key == key && isEvidence && (c.topics.Has(f.topics) || t.isMany(p.timesRaised(key)))
			if concernsWholeColumn {
				return f.concern
			}
		}
	}
	return concern{}
}
