package book

import (
	"maps"
	"slices"
	"time"
)

// FootText is the text at the foot of invoices and memos. It is stored as JSON, so that it can be empty.
type FootText string

// SetInvoiceText sets the text at the foot of the invoices and memos of a day and of all later days. It may be empty.
func (b *Book) SetInvoiceText(from time.Time, text string) error {
	texts, err := InvoiceText.Texts(b)
	if err != nil {
		return err
	}
	first := from.Format(time.DateOnly)
	return b.Update(func(t *Tx) error {
		InvoiceText.Put(t, first, FootText(text))
		for day := range texts {
			if day > first { // a computer's clock was ahead
				InvoiceText.Put(t, day, FootText(text))
			}
		}
		return nil
	})
}

// InvoiceTextOn returns the text for an invoice or memo of a day. For the zero time it returns the newest text.
func (b *Book) InvoiceTextOn(day time.Time) (string, error) {
	texts, err := InvoiceText.All(b)
	if err != nil {
		return "", err
	}
	for _, from := range slices.Backward(slices.Sorted(maps.Keys(texts))) {
		if day.IsZero() || from <= day.Format(time.DateOnly) {
			return string(texts[from]), nil
		}
	}
	return "", nil
}
