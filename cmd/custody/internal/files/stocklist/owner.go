package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

const notOwn = "not your own stock"

var otherParty = lazyregexp.New(`(?i)^(vendor|supplier|customer|client|partner|theirs)$`)

var ownerChoices = []string{"own", "not-own"}

func askOwner(key, text string) *Question {
	return &Question{Key: key, Text: text, Choices: ownerChoices, Labels: map[string]string{
		"own":     "they are my own, also if I have lent them out",
		"not-own": "they are not mine: leave them out",
	}}
}

// readOwner skips a row that is sold or somebody else's, and asks where a cell or title leaves that open.
func (r tradeReader) readOwner() {
	for _, c := range slices.Concat(r.byField["status"], r.byField["owner"]) {
		text, _ := r.raw(c)
		switch own, ok := c.owned(text); {
		case parse.Sold(text):
			r.skip = "sold"
		case c.flagsUnavailable(text): // showsUnavailable reads it
		case ok && !own, !ok && c.means("owner") && r.isExported():
			r.skip = notOwn
		case !ok:
			listed := r.cells.Cell(c.index)
			r.ask(c, "to be told whether these goods are your own",
				askOwner(c.field.name+":"+listed, fmt.Sprintf("Whose are the goods with %s %s?", c.name(), quoted(listed))))
		}
	}
	for _, c := range slices.Concat(r.captions, r.goneRemarks()) {
		if !c.topics.Has(parse.Ownership) {
			continue
		}
		switch cmp.Or(r.list.answers[c.key(KeyOwner)], r.list.answers[KeyOwner]) {
		case "own":
		case "not-own":
			r.skip = notOwn
		default:
			r.blocking = append(r.blocking, askOwner(c.key(KeyOwner), fmt.Sprintf("Whose are the goods with %s?", c)))
		}
	}
	if slices.ContainsFunc(r.columns, r.showsSale) {
		r.skip = "sold"
	}
	if r.skip == "" && !r.isExported() && slices.ContainsFunc(r.columns, r.showsUnavailable) {
		r.skip = "not available"
	}
}

// These match the keys of headers.
var (
	availableHeader = lazyregexp.New(`^(is|item|product|variant|currently)?(avail(able|ability)?(forsale|now|qty|quantity)?|instock|onhand|` +
		`stock(status|available)|verfugbar|lieferbar|auflager|vorratig|beschikbaar|opvoorraad|disponible|disponibile|enstock)(yn)?$`)
	unavailableHeader = lazyregexp.New(`^(is)?(unavailable|notavailable|outofstock|sold|soldout|verkauft|verkocht|vendu)(yn)?$`)
	remarkHeader      = lazyregexp.New(`(note|remark|comment)s?\d?$`)
)

// goneWords leaves out "report not available".
var goneWords = lazyregexp.New(`(?i)\b(sold|out[ -]of[ -]stock|not in stock|no stock)\b|` +
	`(^|[,;.:(-] *)((item|piece|is|currently|now|temporarily) )*(not |no longer |un)available\b|` +
	`^(sld|scrapped|melted( down)?|missing|lost|stolen)[^\pL]*$`)

// goneRemarks returns the remarks that may say that the goods are sold or not available.
func (r tradeReader) goneRemarks() (found []caption) {
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		if text == "" || len(text) >= nameBytesMax || !c.isRemark() {
			continue
		}
		if goneWords.MatchString(text) && !howItIsSold.MatchString(text) && !r.isExported() {
			found = append(found, caption{source: c.name(), text: words.OneLine(text), topics: parse.Ownership})
		}
	}
	return found
}

func isCheckMark(text string) bool { return slices.Contains([]string{"x", "X", "✓", "✔"}, text) }

// flagsUnavailable reports whether a cell is a yes or a no under a header such as "Sold".
func (c *column) flagsUnavailable(text string) bool {
	return c.saysUnavailable && (isYesNo(text) || isCheckMark(text) || parse.Sold(text))
}

// showsUnavailable reports whether a cell marks the goods as not available, as "false" under "In Stock" does.
func (r tradeReader) showsUnavailable(c *column) bool {
	text, _ := r.raw(c)
	mayShow := c.saysAvailable || c.saysUnavailable || c.means("available", "status")
	if text == "" || !mayShow || r.isPassedOver(c) {
		return false
	}
	yes, isFlag := parse.YesNo(text)
	saysGone := parse.Sold(text) || parse.Key(text) == "notavailable"
	switch {
	case c.means("available") && !isFlag:
		own, known := parse.Owned(text)
		return saysGone || !isCheckMark(text) && !isCount(text) && (!known || !own)
	case c.saysAvailable:
		return isFlag && !yes || saysGone
	case c.saysUnavailable:
		return yes || isCheckMark(text) || saysGone
	}
	return saysGone && c.means("status")
}

// showsSale reports whether the row has an entry under a header such as "Date Sold".
func (r tradeReader) showsSale(c *column) bool {
	isNoColumnOfSales := !c.topics.Has(parse.Sale) || c.ignored || c.why == asAnswered || r.isConfirmed && !c.means("sold")
	if isNoColumnOfSales {
		return false
	}
	text := r.text(c)
	return text != "" && (isYes(text) || !isYesNo(text))
}

// owned reads a cell of a status or owner column. ok is false if the dealer must be asked.
func (c *column) owned(text string) (own, ok bool) {
	yes, isFlag := parse.YesNo(text)
	switch {
	case isFlag && c.topics.Has(parse.Affirms):
		return yes, true
	case isFlag && (c.means("owner") || c.topics.Has(parse.Ownership)):
		return true, !yes && parse.TopicsOf(c.text).Has(parse.Ownership) // "Consignment: no"
	case isFlag || c.isEmpty(text) || text == "100%":
		return true, true
	case c.means("status") && !strings.ContainsFunc(text, unicode.IsLetter):
		return true, true
	}
	return parse.Owned(text)
}
