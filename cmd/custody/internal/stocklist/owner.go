package stocklist

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
)

const notOwn = "not your own stock"

var ownerChoices = []string{"own", "not-own"}

func askOwner(key, text string) *Question {
	return &Question{Key: key, Text: text, Choices: ownerChoices, Labels: map[string]string{
		"own":     "they are my own, also if I have lent them out",
		"not-own": "they are not mine: leave them out",
	}}
}

// readOwner skips a row that is sold or somebody else's, and asks where a cell or title leaves that open.
func (r *reading) readOwner() {
	for _, c := range slices.Concat(r.byField["status"], r.byField["owner"]) {
		text, _ := r.raw(c)
		switch own, ok := c.owned(text); {
		case parse.Sold(text):
			r.skip = "sold"
		case ok && !own, !ok && c.means("owner") && r.isExported():
			r.skip = notOwn
		case !ok:
			listed := r.cells.Cell(c.index)
			r.ask(c, "to be told whether these goods are your own",
				askOwner(c.field.name+":"+listed, fmt.Sprintf("Whose are the goods with %s %s?", c.name(), quoted(listed))))
		}
	}
	if !r.titleTopics.Has(parse.Ownership) {
		return
	}
	switch r.list.answers[KeyOwner] {
	case "":
		const text = "A title or sheet name speaks of memo, consignment or an owner. Whose are the goods under it?"
		r.blocking = append(r.blocking, askOwner(KeyOwner, text))
	case "not-own":
		r.skip = notOwn
	}
}

// owned reads a cell of a status or owner column. ok is false if the dealer must be asked.
func (c *column) owned(text string) (own, ok bool) {
	yes, isFlag := parse.YesNo(text)
	switch {
	case isFlag && c.topics.Has(parse.Affirms):
		return yes, true
	case isFlag && (c.means("owner") || c.topics.Has(parse.Ownership)):
		return true, !yes && parse.TopicsOf(c.text).Has(parse.Ownership) // "Consignment: no"
	case isFlag || c.isEmpty(text):
		return true, true
	case c.means("status") && !strings.ContainsFunc(text, unicode.IsLetter):
		return true, true
	}
	return parse.Owned(text)
}
