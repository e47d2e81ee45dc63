package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

const notOwn = "not your own stock"

func askOwner(key, text string) *dialog.Question {
	return &dialog.Question{Key: key, Text: text, Choices: dialog.OwnerChoices, Labels: map[string]string{
		"own":     "they are my own, also if I have lent them out",
		"not-own": "they are not mine: leave them out",
	}}
}

// readOwner skips a row that is sold or somebody else's, and asks where a cell or title leaves that open.
func (r tradeReader) readOwner() {
	for _, c := range slices.Concat(r.ByField["status"], r.ByField["owner"]) {
		text, _ := r.Raw(c)
		switch own, ok := owned(c, text); {
		case parse.Sold(text):
			r.Skip = "sold"
		case c.FlagsUnavailable(text): // showsUnavailable reads it
		case ok && !own, !ok && c.Means("owner") && r.IsExported():
			r.Skip = notOwn
		case !ok:
			listed := r.Cells.Cell(c.Index)
			r.Ask(c, "to be told whether these goods are your own",
				askOwner(c.Field.Name+":"+listed, fmt.Sprintf("Whose are the goods with %s %s?", c.Name(), terms.Quoted(listed))))
		}
	}
	for _, c := range slices.Concat(r.Captions, r.goneRemarks()) {
		if !c.Topics.Has(parse.Ownership) {
			continue
		}
		switch cmp.Or(r.List.Answers[c.Key(dialog.KeyOwner)], r.List.Answers[dialog.KeyOwner]) {
		case "own":
		case "not-own":
			r.Skip = notOwn
		default:
			r.Blocking = append(r.Blocking, askOwner(c.Key(dialog.KeyOwner), fmt.Sprintf("Whose are the goods with %s?", c)))
		}
	}
	if slices.ContainsFunc(r.Columns, r.showsSale) {
		r.Skip = "sold"
	}
	if r.Skip == "" && !r.IsExported() && slices.ContainsFunc(r.Columns, r.showsUnavailable) {
		r.Skip = "not available"
	}
}

// goneWords leaves out "report not available".
var goneWords = lazyregexp.New(`(?i)\b(sold|out[ -]of[ -]stock|not in stock|no stock)\b|` +
	`(^|[,;.:(-] *)((item|piece|is|currently|now|temporarily) )*(not |no longer |un)available\b|` +
	`^(sld|scrapped|melted( down)?|missing|lost|stolen)[^\pL]*$`)

// goneRemarks returns the remarks that may say that the goods are sold or not available.
func (r tradeReader) goneRemarks() (found []table.Caption) {
	for _, c := range r.Columns {
		text := r.Cells.Cell(c.Index)
		if text == "" || len(text) >= terms.NameBytesMax || !c.IsRemark() {
			continue
		}
		if goneWords.MatchString(text) && !howItIsSold.MatchString(text) && !r.IsExported() {
			found = append(found, table.Caption{Source: c.Name(), Text: words.OneLine(text), Topics: parse.Ownership})
		}
	}
	return found
}

// showsUnavailable reports whether a cell marks the goods as not available, as "false" under "In Stock" does.
func (r tradeReader) showsUnavailable(c *table.Column) bool {
	text, _ := r.Raw(c)
	mayShow := c.SaysAvailable || c.SaysUnavailable || c.Means("available", "status")
	if text == "" || !mayShow || r.IsPassedOver(c) {
		return false
	}
	yes, isFlag := parse.YesNo(text)
	saysGone := parse.Sold(text) || parse.Key(text) == "notavailable"
	switch {
	case c.Means("available") && !isFlag:
		own, known := parse.Owned(text)
		return saysGone || !terms.IsCheckMark(text) && !terms.IsCount(text) && (!known || !own)
	case c.SaysAvailable:
		return isFlag && !yes || saysGone
	case c.SaysUnavailable:
		return yes || terms.IsCheckMark(text) || saysGone
	}
	return saysGone && c.Means("status")
}

// showsSale reports whether the row has an entry under a header such as "Date Sold".
func (r tradeReader) showsSale(c *table.Column) bool {
	isNoColumnOfSales := !c.Topics.Has(parse.Sale) || c.Ignored || c.Why == readout.AsAnswered || r.IsConfirmed && !c.Means("sold")
	if isNoColumnOfSales {
		return false
	}
	text := r.Text(c)
	return text != "" && (terms.IsYes(text) || !terms.IsYesNo(text))
}

// owned reads a cell of a status or owner column. ok is false if the dealer must be asked.
func owned(c *table.Column, text string) (own, ok bool) {
	yes, isFlag := parse.YesNo(text)
	switch {
	case isFlag && c.Topics.Has(parse.Affirms):
		return yes, true
	case isFlag && (c.Means("owner") || c.Topics.Has(parse.Ownership)):
		return true, !yes && parse.TopicsOf(c.Text).Has(parse.Ownership) // "Consignment: no"
	case isFlag || c.IsEmpty(text) || text == "100%":
		return true, true
	case c.Means("status") && !strings.ContainsFunc(text, unicode.IsLetter):
		return true, true
	}
	return parse.Owned(text)
}
