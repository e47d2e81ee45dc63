package declaration

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// statementPage is filed alone, and its wording may speak of the whole shipment,
// so it names the diamonds that it leaves out.
type statementPage struct {
	*Statement
	Covered   *lineRow[string]
	Uncovered *lineRow[string]  // the other items with diamonds, or nil
	Beside    string            // the labels of those that share a line with a covered item
	Elsewhere []*lineRow[Cause] // their listed countries and names
	Unknown   []*lineRow[Cause] // one row for the covered diamonds of unknown origin, if there are any
	Against   Causes            // the stops and warnings of the covered items
}

func newStatementPage(s *Statement, items []*Item) statementPage {
	page := statementPage{Statement: s, Covered: &lineRow[string]{}}
	others := &lineRow[string]{}
	coveredLines := map[int]bool{}
	for _, item := range items {
		if _, ok := item.statement(s.Kind); ok {
			page.Covered.add(item)
			coveredLines[item.line] = true
		} else if len(item.diamonds()) > 0 {
			others.add(item)
			page.Uncovered = others
		}
	}
	var beside []string
	for _, item := range others.items {
		if item.numbered && coveredLines[item.line] {
			beside = append(beside, item.Label)
		}
	}
	if beside != nil {
		page.Beside = labelRanges(beside)
	}
	page.Elsewhere = lineRows(others.items, (*Item).listedOfDiamonds)
	for _, row := range page.Elsewhere {
		row.Urgent = true
	}
	page.Against = group(page.Covered.items, func(item *Item) []Cause {
		own, _ := item.statement(s.Kind)
		return slices.Concat(own.printed, item.ownObjections())
	}).Adverse()
	page.Unknown = unknownRows(s, page.Covered.items)
	return page
}

// unknownRows returns the row that both a statement and the list of gaps have.
func unknownRows(s *Statement, covered []*Item) []*lineRow[Cause] {
	amount := s.UnknownOrigin.String()
	if s.UnknownOrigin.Micrograms == 0 {
		amount = telling.Count(s.UnknownOrigin.Unweighed, "unweighed part")
	}
	gap := []Cause{{Text: tradeform.UnknownOriginLead + amount + "."}}
	return lineRows(covered, func(item *Item) []Cause {
		if own, _ := item.statement(s.Kind); own.form.UnknownOrigin == (Mass{}) {
			return nil
		}
		return gap
	})
}

// WordingNote says whose text the statement is, or returns "" for a draft.
func (p statementPage) WordingNote() string {
	switch {
	case p.OwnWording:
		return tradeform.OwnWordingNote
	case p.Source != "":
		return "Wording: " + p.Source + "."
	}
	return ""
}

func (item *Item) diamonds() []*Material {
	return slices.DeleteFunc(slices.Clone(item.Materials), func(m *Material) bool { return !m.diamond })
}

// listedOfDiamonds returns a line for each country under sanctions and each listed name behind the item's diamonds.
func (item *Item) listedOfDiamonds() (list []Cause) {
	diamonds := item.diamonds()
	var told []string
	for _, m := range diamonds {
		named := slices.Concat(m.Countries, m.Others)
		if slices.ContainsFunc(named, func(country string) bool { return slices.Contains(sanctioned, country) }) {
			list = append(list, Cause{Text: "The record of a diamond names a country under sanctions: " + m.OriginText() + "."})
			told = append(told, named...)
		}
		list = append(list, m.listed...)
	}
	return append(list, item.sanctionedAmong(diamonds, told)...)
}
