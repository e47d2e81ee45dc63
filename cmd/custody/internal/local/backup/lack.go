package backup

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Lack names what a restored book lacks of another copy, apart from sales. Goods go by their stock numbers.
type Lack struct {
	Goods     []string `json:"goods,omitempty"`     // that the book does not have at all
	Documents []string `json:"documents,omitempty"` // names of files
	Payments  []string `json:"payments,omitempty"`  // the goods that were paid for
	// Changed are the goods that lack anything else, such as a purchase, an entry on the ledger, a price or a photo.
	Changed []string `json:"changed,omitempty"`
	// Notes are the kinds of lacking notes that are about no goods, such as "supplier email".
	Notes []string `json:"notes,omitempty"`
}

// IsZero reports whether nothing is lacking.
func (l Lack) IsZero() bool {
	return len(l.Goods)+len(l.Documents)+len(l.Payments)+len(l.Changed)+len(l.Notes) == 0
}

// LackOf compares the inventory of a restored book with that of another copy. isRecorded asks the restored ledger
// for an event, since a book remembers only some of the events that it has seen.
func LackOf(restored, other book.Inventory, isRecorded func(ledger.EventID) (bool, error)) (lack Lack, err error) {
	nameOf := func(item string) string {
		goods := book.RecordID{Kind: book.GoodsRecord, Key: item}
		return cmp.Or(other[goods].Value, restored[goods].Value, item[:min(8, len(item))])
	}

	// Sort the records that the restored book lacks by their kinds. The sets hold the ids of items.
	named, changed := map[string]bool{}, map[string]bool{}
	events := map[string]string{} // the item of each event that the restored book does not know
	for id, record := range other {
		own, has := restored[id]
		if !isLacking(id.Kind, record, own, has) {
			continue
		}
		switch {
		case id.Kind == book.GoodsRecord && !has:
			lack.Goods = append(lack.Goods, nameOf(record.Item))
			named[record.Item] = true
		case id.Kind == book.SaleRecord: // Sales.NotIn names it
			named[record.Item] = true
		case id.Kind == book.FileRecord:
			lack.Documents = append(lack.Documents, record.Value)
		case id.Kind == book.PaymentRecord && record.Item != "":
			lack.Payments = append(lack.Payments, nameOf(record.Item))
		case id.Kind == book.EventRecord:
			events[id.Key] = record.Item
		case record.Topic == string(book.DocumentKind): // it comes with the document, which is named
		case record.Item != "":
			changed[record.Item] = true
		default:
			lack.Notes = append(lack.Notes, cmp.Or(record.Topic, string(id.Kind)))
		}
	}

	// Ask the ledger only about goods that are not named anyway.
	for text, item := range events {
		event, err := ledger.ParseEventID(text)
		if err != nil || named[item] || changed[item] {
			continue
		}
		recorded, err := isRecorded(event)
		if err != nil {
			return Lack{}, err
		}
		changed[item] = !recorded
	}
	for item, isChanged := range changed {
		if isChanged && !named[item] {
			lack.Changed = append(lack.Changed, nameOf(item))
		}
	}

	for _, names := range []*[]string{&lack.Goods, &lack.Documents, &lack.Payments, &lack.Changed, &lack.Notes} {
		slices.Sort(*names)
	}
	lack.Payments = slices.Compact(lack.Payments)
	lack.Notes = slices.Compact(lack.Notes)
	return lack, nil
}

// isLacking reports whether another copy's record has something that the restored book's own record, if it has one, lacks.
func isLacking(kind book.RecordKind, other, own book.Record, has bool) bool {
	switch {
	case !has:
		return !other.Ended
	case kind == book.GoodsRecord:
		// A book that began anew knows the goods from the ledger, but not their stock numbers.
		return own.Value == "" && other.Value != ""
	case kind == book.NoteRecord && other.Value == own.Value:
		return false
	}
	return other.Version > own.Version
}
