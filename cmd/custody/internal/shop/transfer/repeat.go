package transfer

import (
	"cmp"
	"crypto/sha256"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// lineSlot returns the note for the item that a line of the invoice became. It outlasts a supplier's change of ledger.
func (r *planner) lineSlot(stock string) book.Slot {
	sum := sha256.Sum256([]byte(words.Lower(fmt.Sprintf("%q %q %q", r.Supplier, r.Invoice, stock))))
	return book.Slot{Kind: book.ReceivedItem, Subject: fmt.Sprintf("%x", sum[:16])}
}

// checkRepeat refuses a line whose supplier, invoice and stock number were imported before as other goods.
func (r *planner) checkRepeat(stock string) error {
	slot := r.lineSlot(stock)
	noted, err := r.book.Note(slot.Kind, slot.Subject)
	if noted == "" || r.Invoice == "" {
		return err
	}
	item, idErr := ledger.ParseItemID(noted)
	rows, err := r.book.Rows(book.WithID(item))
	if err := cmp.Or(idErr, err); err != nil || len(rows) > 0 && !stands(rows[0]) {
		return err
	}
	return fault.New(InStock, "", "you have imported %s on invoice %s of this supplier before; "+
		"if these are further goods, give another invoice number", stock, r.Invoice)
}

// isArchived reports whether goods were imported before the business moved, and stayed in its old records.
func (r *planner) isArchived(identity string) (bool, error) {
	noted, err := r.book.Note(book.ReceivedItem, identity)
	if noted == "" {
		return false, err
	}
	archived, err := r.book.Note(book.ArchivedItem, noted)
	return archived != "", err
}
