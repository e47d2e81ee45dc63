package site

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Form is what a form shows and accepts. Each page has a table that also says what its forms do.
type Form struct {
	Name, Title, Note, Button string
	Fields                    []Field
	Reads                     bool // it neither signs nor writes to the book, so a phone may submit it by itself
	URLEncoded                bool // it can have more values than a multipart form may
	// Usual names the optional fields that are not folded away. If it is empty, none is.
	Usual []string
}

// Field is an input, named as the service's errors name it.
type Field struct {
	Name, Label, Example string
	// Type is that of the input; or "checkboxes"; or "lines", one value for each row; or "party", which suggests
	// the address book; or "carried", hidden and never set by a link. "heading", "fold" and "end-fold" only lay out others.
	// "paragraphs" is a text that keeps its line breaks. "button" submits the form, and has the value "true" if it did.
	Type           string
	Choices        []string
	Required, Wide bool
	Money          bool // Example is then a bare amount
	OnRequest      bool // it is shown only once a problem asks for it
	Linked         bool // a link to the form may fill it in
	Verbatim       bool // its choices are names
	Long           bool // it holds the ids of a selection

	Names map[string]string // how some of the choices read
	Picks string            // makes it a picker of that kind of stock; only the shop's page has those
}

func (f Field) bytesMax() int {
	if f.Long {
		return SelectionBytesMax
	}
	return ValueBytesMax
}

func (f Field) checkLength(value string) error {
	if !f.Long && f.Type != "party" && f.Type != "hidden" { // a card is longer than its name, and a hidden field names what exists
		return words.CheckField(f.Name, value)
	}
	if len(value) > f.bytesMax() {
		return fmt.Errorf("expected at most %d bytes", f.bytesMax())
	}
	return nil
}

// IsCheckbox reports whether the field is an optional yes or no. Its first choice is the default.
func (f Field) IsCheckbox() bool {
	return !f.Required && len(f.Choices) == 2 && slices.Contains(f.Choices, "true") && slices.Contains(f.Choices, "false")
}

// Shown is how a choice reads.
func (f Field) Shown(choice string) string {
	if name, ok := f.Names[choice]; ok {
		return name
	}
	if f.Verbatim {
		return choice
	}
	return choiceName(choice)
}

// choiceWords are the words of codes that read otherwise.
var choiceWords = map[string]string{
	"kimberley": "Kimberley", "g7": "G7", "mass": "weight", "cheque": "check", "colour": "color", "false": "no", "true": "yes",
}

// choiceName words one of the program's codes, such as kimberley-certificate. It must not be given a user's text.
func choiceName(code string) string {
	var name strings.Builder
	for part := range strings.SplitAfterSeq(code, "-") {
		word, more := strings.CutSuffix(part, "-")
		if word == "laboratory" || word == "non" || word == "trade" { // these keep their hyphen
			name.WriteString(part)
			continue
		}
		name.WriteString(cmp.Or(choiceWords[word], word))
		if more {
			name.WriteByte(' ')
		}
	}
	return name.String()
}

// HasButtonFields reports whether other buttons come before the form's own Button.
func (f Form) HasButtonFields() bool {
	return slices.ContainsFunc(f.Fields, func(field Field) bool { return field.Type == "button" })
}

func (f Form) isMoney(name string) bool {
	return slices.ContainsFunc(f.Fields, func(field Field) bool { return field.Name == name && field.Money })
}

// LossID is the field that names a lost entry.
var LossID = Field{Name: "event", Type: "hidden", Required: true}
