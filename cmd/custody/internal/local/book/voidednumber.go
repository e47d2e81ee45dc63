package book

import (
	"fmt"
	"strings"
)

// voidedNumber is a note by stock number in lower case: the concern that its goods had when they were voided.
const voidedNumber Kind = "voided number"

// VoidedNumberNotes returns the notes that goods are voided despite a concern.
func VoidedNumberNotes(stock, concern string) []Note {
	if stock == "" {
		return nil
	}
	return []Note{{Kind: voidedNumber, Subject: strings.ToLower(stock), Value: concern}}
}

// VoidedNumbers has what VoidedNumberNotes noted.
type VoidedNumbers map[string]string

// VoidedNumbers returns those of all computers.
func (b *Book) VoidedNumbers() (VoidedNumbers, error) { return b.Notes(voidedNumber) }

// Warning returns the text for somebody who uses a stock number again, or "".
func (v VoidedNumbers) Warning(stock string) string {
	concern := v[strings.ToLower(stock)]
	if concern == "" {
		return ""
	}
	return fmt.Sprintf("An earlier record of %q was canceled despite this: %s. If these are the same goods, that still applies",
		stock, concern)
}
