package book

import (
	"fmt"
	"strings"
)

// VoidedNumberNotes returns the notes that goods are voided despite a concern.
func VoidedNumberNotes(stock, concern string) []Note {
	if stock == "" {
		return nil
	}
	return []Note{voidedNumber.Note(strings.ToLower(stock), concern)}
}

// VoidedNumbers has what VoidedNumberNotes noted.
type VoidedNumbers map[string]string

// VoidedNumbers returns those of all computers.
func (b *Book) VoidedNumbers() (VoidedNumbers, error) {
	all, err := voidedNumber.All(b)
	return VoidedNumbers(all), err
}

// Warning returns the text for somebody who uses a stock number again, or "".
func (v VoidedNumbers) Warning(stock string) string {
	concern := v[strings.ToLower(stock)]
	if concern == "" {
		return ""
	}
	return fmt.Sprintf("An earlier record of %q was canceled despite this: %s. If these are the same goods, that still applies",
		stock, concern)
}
