package proposal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// LetterFormat starts the body of a letter between members. One line of JSON follows, a Letter:
//
//	{"sale":"…","serial":1798884000000,"changes":[
//	  {"line":1,"material":"gold 750","alike":1,"was":{"material":"gold 750"},"now":{"material":"gold 585"}}]}
const LetterFormat = "custody-proposal/v1\n"

// ReplyFile is the file of a reply that has its proposals: a JSON object with a list of Change for each declared item,
// by its id.
const ReplyFile = "proposals.json"

// Limits of what is received.
const (
	ChangesMax = 256 // for one sale

	valueBytesMax = 1 << 10
	bytesMax      = 4 << 20
	commasMax     = 200_000 // bounds what decoding allocates
)

// Letter is all that a seller proposes about one sale. It replaces the letters with a lower serial, so a letter without
// changes is a withdrawal. It names no business, stock number or price.
type Letter struct {
	Sale    ledger.EventID `json:"sale"` // the offer
	Serial  int64          `json:"serial"`
	Changes []Change       `json:"changes"`
}

// ParseLetter reads and checks the body of a letter.
func ParseLetter(body []byte) (Letter, error) {
	text, hasFormat := bytes.CutPrefix(body, []byte(LetterFormat))
	if !hasFormat {
		return Letter{}, errors.New("it is no proposal")
	}
	var l Letter
	if err := decode(text, &l); err != nil {
		return Letter{}, err
	}
	if l.Serial <= 0 {
		return Letter{}, errors.New("it has no serial")
	}
	return l, Check(l.Changes)
}

// ParseReply reads and checks a ReplyFile.
func ParseReply(text []byte) (map[string][]Change, error) {
	var byItem map[string][]Change
	if err := decode(text, &byItem); err != nil {
		return nil, err
	}
	for _, changes := range byItem {
		if err := Check(changes); err != nil {
			return nil, err
		}
	}
	return byItem, nil
}

func decode(text []byte, target any) error {
	if len(text) > bytesMax || bytes.Count(text, []byte(",")) > commasMax {
		return errors.New("it is too large")
	}
	return json.Unmarshal(text, target)
}

// Check returns an error unless a buyer's program takes the changes.
func Check(changes []Change) error {
	if len(changes) > ChangesMax {
		return fmt.Errorf("it has %d changes: expected at most %d", len(changes), ChangesMax)
	}
	for _, c := range changes {
		if err := c.check(); err != nil {
			return err
		}
	}
	return nil
}

// itemNames are the values that no line has.
var itemNames = slices.Concat(typedgoods.NumberNames, typedgoods.PlaceNames, []string{"hs", "bill-incomplete"})

func (c Change) check() error {
	switch {
	case min(c.Line, c.Alike) < 0 || max(c.Line, c.Alike) > 2*ledger.BillLinesMax:
		return errors.New("a change is about a line that no piece has")
	case len(c.Now) == 0, c.Adds() && c.Now["material"] == "", c.Drops() && (c.Line == 0 || len(c.Now) > 1):
		return errors.New("a change does not say what the goods are")
	case !isPlain(c.Material):
		return errors.New("a material is too long, or not plain text")
	}
	for _, values := range []typedgoods.Values{c.Was, c.Now} {
		for name, value := range values {
			if !slices.Contains(typedgoods.MatterNames, name) && !slices.Contains(itemNames, name) {
				return fmt.Errorf("goods have no value %.40q", name)
			}
			if !isPlain(value) {
				return fmt.Errorf("the value of %s is too long, or not plain text", name)
			}
		}
	}
	_, _, err := c.Stated()
	return err
}

func isPlain(text string) bool { return len(text) <= valueBytesMax && text == words.OneLine(text) }
