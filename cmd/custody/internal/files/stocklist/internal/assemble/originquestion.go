package assemble

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/cells"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the questions that keep a column of origins from being dropped. Each is asked once for the column.

// answerAboutOrigin returns the answer to a question about a column of origins. If there is none, it returns "" and the
// question. The key has the form of an answer about a cell, and books store it in that form.
func (r originReader) answerAboutOrigin(c *table.Column, subject, text string, choices ...string) (string, *dialog.Question) {
	key := "origin:" + subject + " under " + strings.ToLower(c.Name())
	choices = append(choices, dialog.OriginPrivate)
	answer := r.List.Answers[key]
	if answer == dialog.OriginPrivate {
		r.Waived = append(r.Waived, c)
	}
	if slices.Contains(choices, answer) {
		return answer, nil
	}
	return "", &dialog.Question{
		Key: key, Text: fmt.Sprintf(text, terms.Quoted(c.Name())), Choices: choices,
		Labels: map[string]string{
			dialog.OriginOfOne: "yes, only of that stone", dialog.OriginOfAll: "it is the origin of all the stones", dialog.OriginPrivate: "no, or not sure: keep it in my private book",
		},
	}
}

// ownersOfOrigin returns those of several stones that a column of origins is about, or nil if that is open.
func (b stoneReader) ownersOfOrigin(c *table.Column, stones []*draft.StoneLine) []*draft.StoneLine {
	subject := "center stone"
	one := slices.DeleteFunc(slices.Clone(stones), func(s *draft.StoneLine) bool { return !terms.IsCenter(s.Slot) })
	if len(one) != 1 {
		subject, one = "colored stone", slices.DeleteFunc(slices.Clone(stones), func(s *draft.StoneLine) bool { return s.Material == terms.Diamond })
	}
	text, choices := "Some pieces have several kinds of stone. Is %s the origin of the "+subject+"?", []string{dialog.OriginOfOne, dialog.OriginOfAll}
	if len(one) != 1 {
		subject, text, choices = "several stones", "Some pieces have several kinds of stone, and no center stone. Is %s the origin of them all?", choices[1:]
	}
	switch answer, q := (originReader{b.Reading}).answerAboutOrigin(c, subject, text, choices...); answer {
	case dialog.OriginOfOne:
		return one
	case dialog.OriginOfAll:
		return stones
	case "":
		b.Questions = append(b.Questions, q.AsOptional())
	}
	return nil
}

// isMinedThere reports whether the answer "mined", for a whole column, holds for this piece. Such a column often has the
// mining countries of stones beside the countries that chains were made in, so a center of jewelry making is asked about.
func (b stoneReader) isMinedThere(c *table.Column, stones []*draft.StoneLine) bool {
	country, _ := parse.Country(b.Text(c))
	isCenter, hasMines := parse.MakesJewelry(country)
	isColoredStone := func(s *draft.StoneLine) bool { return s.Material == terms.Gem && s.Nature <= terms.Natural } // diamonds have their own question
	switch {
	case isCenter && len(stones) == 0:
		return b.confirmCountry(c, "plain metal", "%s has countries where jewelry is made. Was the metal of those pieces mined there?")
	case isCenter && !hasMines && slices.ContainsFunc(stones, isColoredStone):
		return b.confirmCountry(c, "set stones", "%s has countries where jewelry is made, and that have few mines. Were the stones mined there?")
	}
	return true
}

// isMetalMinedThere is isMinedThere for a cell that is about the metal. There a center of jewelry making that has mines,
// such as Mexico, is asked about only if the piece was also made in it.
func (b stoneReader) isMetalMinedThere(c *table.Column) bool {
	country, _ := parse.Country(b.Text(c))
	_, hasMines := parse.MakesJewelry(country)
	saysMadeThere := func(other *table.Column) bool {
		if !other.Plays("made-in") {
			return false
		}
		madeIn, _ := parse.Country(b.Text(other))
		return madeIn == country
	}
	return hasMines && !slices.ContainsFunc(b.Columns, saysMadeThere) || b.isMinedThere(c, nil)
}

// isMadeThere is isMinedThere for the answer "made-in". A country that is known as a source of the piece's stones is
// asked about, if the column has centers of jewelry making too.
func (b stoneReader) isMadeThere(c *table.Column, country string, stones []*draft.StoneLine) bool {
	namesCenter := func(text string) bool {
		code, _ := parse.Country(text)
		isCenter, _ := parse.MakesJewelry(code)
		return isCenter
	}
	place := []string{strings.Join(parse.Words(telling.Country(country)), " ")}
	isSource := slices.ContainsFunc(stones, func(s *draft.StoneLine) bool { return s.ComesFrom(place) })
	if !isSource || namesCenter(country) || !slices.ContainsFunc(c.Samples, namesCenter) {
		return true
	}
	return b.confirmCountry(c, "pieces", "For some pieces, %s has a country where their stones are mined. Were the pieces made there?")
}

// confirmCountry reports whether the shop stands by a cell. While the question is open, the row is doubtful.
func (b stoneReader) confirmCountry(c *table.Column, subject, text string) bool {
	answer, q := originReader{b.Reading}.answerAboutOrigin(c, subject, text, dialog.OriginHolds)
	if q != nil {
		b.Questions = append(b.Questions, q.AsOptional())
		b.DoubtCell(readout.UnclearOrigin, c)
	}
	if answer != dialog.OriginHolds {
		b.KeepPrivately(c, "the column may have both mining countries and countries of manufacture")
	}
	return answer == dialog.OriginHolds
}

// cultivatedBareOrigin returns the origin of cultured pearls or grown stones whose cell has only countries, if the shop
// has said that they were farmed or grown there. Otherwise the cell stays private.
func (r originReader) cultivatedBareOrigin(c *table.Column, countries []string) *typedgoods.Origin {
	nature := r.Register.Nature
	subject, text, why := "grown stones", "Were the laboratory-grown stones grown in the country under %s?", grownIsNotMined
	if nature != terms.LabGrown {
		subject, text = "pearls", "Were the pearls farmed in the country under %s?"
		why = `cultured pearls have no mining country (write "farmed in" before it)`
	}
	switch answer, q := r.answerAboutOrigin(c, subject, text, dialog.OriginHolds); {
	case answer == dialog.OriginHolds:
		return r.cultivatedOrigin(&typedgoods.Origin{Kind: typedgoods.CultivationOf(nature), Countries: countries}, nature)
	case q != nil:
		r.Questions = append(r.Questions, q.AsOptional())
	}
	r.KeepPrivately(c, why)
	return nil
}

// isMinedWithoutMines reports whether the shop stands by a country that is not known to mine diamonds.
func (r originReader) isMinedWithoutMines(c *table.Column, country string) bool {
	const text = "%s has countries that are not known to mine diamonds. Were the diamonds mined there?"
	answer, q := r.answerAboutOrigin(c, "diamonds", text, dialog.OriginHolds)
	switch answer {
	case "":
		r.Ask(c, "where it was mined, and "+telling.Country(country)+" has no diamond mines", q)
	case dialog.OriginPrivate:
		r.KeepPrivately(c, "this country has no diamond mines")
	}
	return answer == dialog.OriginHolds
}

// originColumn returns the column to read the origin from, or nil if there are no columns. The other cells stay in the
// private book. If cells name different origins, the row is refused until a person says which column is right.
func (r originReader) originColumn(columns []*table.Column, nature custodyv1.Nature) *table.Column {
	if len(columns) == 0 {
		return nil
	}
	chosen := columns[0]
	if len(columns) > 1 {
		chosen = r.chooseOrigin(columns, nature)
	}
	for _, c := range columns {
		if c != chosen {
			r.Partly = append(r.Partly, c)
		}
	}
	return chosen
}

func (r originReader) chooseOrigin(columns []*table.Column, nature custodyv1.Nature) *table.Column {
	var naming []*table.Column
	var first *typedgoods.Origin
	differ := false
	for i, c := range columns {
		origin, err := peekOrigin(&r.Reader, c, nature)
		if err != nil && (i == 0 || c.Role.Mined) {
			return c // reading this cell raises the question what it means
		}
		if origin == nil {
			continue
		}
		if naming = append(naming, c); first == nil {
			first = origin
		}
		differ = differ || origin.Kind != first.Kind || !slices.Equal(origin.Countries, first.Countries)
	}
	switch {
	case naming == nil: // reading a filled cell tells the shop why the cell is not recorded
		return columns[max(0, slices.IndexFunc(columns, func(c *table.Column) bool { return r.Cells.Cell(c.Index) != "" }))]
	case differ:
		return r.askWhichOrigin(naming, nature)
	}
	return naming[0]
}

// peekOrigin returns the origin that a cell names, without asking or warning. It returns nil if the cell leaves the
// origin open, or if goods of this nature cannot have the origin. It returns an error if the cell cannot be read.
func peekOrigin(r *cells.Reader, c *table.Column, nature custodyv1.Nature) (*typedgoods.Origin, error) {
	cultivation, text := cultivationIn(r, c, nature)
	if nature != terms.LabGrown && cultivation == 0 && terms.IsGrown(text) {
		return &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}, nil
	}
	if c.IsEmpty(text) || c.StatesNature(text) || cultivation != typedgoods.CultivationOf(nature) {
		return nil, nil
	}
	origin, err := parseOrigin(c, text)
	switch {
	case errors.Is(err, parse.ErrNoWord), origin.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
		return nil, nil
	case err != nil:
		return nil, err
	}
	slices.Sort(origin.Countries)
	return origin, nil
}

// askWhichOrigin returns the column that a person has chosen for the rows in which these columns differ.
// Without that answer it refuses the row, and returns any of the columns.
func (r originReader) askWhichOrigin(rivals []*table.Column, nature custodyv1.Nature) *table.Column {
	rivals = slices.SortedFunc(slices.Values(rivals), func(a, b *table.Column) int { return a.Index - b.Index })
	var names []string
	for _, c := range rivals {
		name := words.OneLine(c.Name())
		if slices.ContainsFunc(rivals, func(other *table.Column) bool { return other != c && strings.EqualFold(other.Text, c.Text) }) {
			name = fmt.Sprint("column ", c.Index+1)
		}
		names = append(names, name)
	}

	// The key has the form of an answer about a cell, and books store it in that form.
	key := "origin:" + strings.ToLower(strings.Join(names, " or "))
	answer := r.List.Answers[key]
	if at := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, answer) }); at >= 0 {
		r.warnOfSetAside(rivals[at], rivals, nature)
		r.Waived = append(r.Waived, rivals...)
		return rivals[at]
	}

	var cells []string
	for _, c := range rivals {
		cells = append(cells, r.Cite(c))
	}
	r.Mark(readout.Competing, cells...)
	last := rivals[len(rivals)-1]
	r.Ask(last, "one origin, but the row has "+telling.List(cells, "and"), &dialog.Question{
		Key: key, Column: last.Number, Choices: names,
		Text: telling.List(names, "and") + " name different origins. Where they differ, which column says where the goods were mined or grown?",
	})
	return rivals[0]
}

// warnOfSetAside warns if a column that lost to the chosen one names a country that import rules list. One answer
// settles all rows, so the person may never have seen this row.
func (r originReader) warnOfSetAside(chosen *table.Column, rivals []*table.Column, nature custodyv1.Nature) {
	countriesIn := func(c *table.Column) []string {
		if origin, err := peekOrigin(&r.Reader, c, nature); err == nil && origin != nil {
			return origin.Countries
		}
		return nil
	}
	recorded := countriesIn(chosen)
	for _, c := range rivals {
		for _, country := range countriesIn(c) {
			if !slices.Contains(recorded, country) && builtin.Mentions([]string{country}, nil) {
				r.Warn(fmt.Sprintf("%s names %s, which import rules list; you chose %s, so that country is not recorded and not screened",
					words.OneLine(c.Name()), telling.Country(country), words.OneLine(chosen.Name())), r.Cite(chosen))
			}
		}
	}
}
