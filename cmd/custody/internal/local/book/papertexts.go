package book

import (
	"maps"
	"slices"
	"time"
)

// The notes that hold what a business says on its own papers.
const (
	InvoiceText Kind = "invoice text" // by the day from which it applies: a JSON string
	FormWording Kind = "form wording" // by the name of a form
	StatedRole  Kind = "stated role"  // of a business on its own; it has no subject
)

// SetInvoiceText sets the text at the foot of the invoices and memos of a day and of all later days. It may be empty.
func (b *Book) SetInvoiceText(from time.Time, text string) error {
	texts, err := b.Notes(InvoiceText)
	if err != nil {
		return err
	}
	first := from.Format(time.DateOnly)
	return b.Update(func(t *Tx) error {
		t.SetNote(InvoiceText, first, JSONText(text))
		for day := range texts {
			if day > first { // a computer's clock was ahead
				t.SetNote(InvoiceText, day, JSONText(text))
			}
		}
		return nil
	})
}

// InvoiceTextOn returns the text for an invoice or memo of a day. For the zero time it returns the newest text.
func (b *Book) InvoiceTextOn(day time.Time) (string, error) {
	texts, err := JSONNotes[string](b, InvoiceText)
	if err != nil {
		return "", err
	}
	for _, from := range slices.Backward(slices.Sorted(maps.Keys(texts))) {
		if day.IsZero() || from <= day.Format(time.DateOnly) {
			return texts[from], nil
		}
	}
	return "", nil
}
