package words

import (
	"fmt"
	"slices"
	"unicode/utf8"
)

// Limits of text that may go into the book or on a paper. The help of 'custody import' states them.
const (
	NameRunesMax = 256
	TextBytesMax = 4 << 10
)

// nameFields are the flags and the fields of forms that hold a name, a number or an address.
var nameFields = []string{
	"name", "supplier", "customer", "to", "issuer", "title", "invoice", "number", "model", "size", "address", "telephone", "email",
}

// CheckName returns an error that states the limit if a name, number or address is too long.
func CheckName(text string) error {
	if isLongName(text) {
		return fmt.Errorf("expected at most %d characters", NameRunesMax)
	}
	return nil
}

func isLongName(text string) bool {
	return len(text) > NameRunesMax && utf8.RuneCountInString(text) > NameRunesMax
}

// CheckField is like CheckName for the limit of a flag or of a field of a form.
func CheckField(field, text string) error {
	if slices.Contains(nameFields, field) {
		return CheckName(text)
	}
	if len(text) > TextBytesMax {
		return fmt.Errorf("expected at most %d bytes", TextBytesMax)
	}
	return nil
}

const ellipsis = "…"

// CutName shortens a text to what CheckName accepts, and marks the cut.
func CutName(text string) string {
	if !isLongName(text) {
		return text
	}
	return fmt.Sprintf("%.*s", NameRunesMax-1, text) + ellipsis
}

// CutText shortens a text to TextBytesMax, and marks the cut.
func CutText(text string) string {
	if len(text) <= TextBytesMax {
		return text
	}
	end := TextBytesMax - len(ellipsis)
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + ellipsis
}
