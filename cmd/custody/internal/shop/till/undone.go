package till

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// undoneRecord replaces the note of an orderRecord when its file is undone.
const undoneRecord = "{}"

// nextRound returns the record with an id that no undone import has used, since a request id is answered only once.
func (s *Service) nextRound(r orderRecord) (orderRecord, error) {
	for ; ; r.Round++ {
		if value, err := importedOrder.Text(s.book, r.id()); value != undoneRecord {
			return r, err
		}
	}
}

// nextPaymentID is like nextRound for the request id of a payment.
func (s *Service) nextPaymentID(id string) (string, error) {
	for ; ; id += "+" {
		if undone, err := book.Undone.Get(s.book, id); !undone {
			return id, err
		}
	}
}

// logNotes writes the answers, cancellations and installments of a file as a part of its action.
func (s *Service) logNotes(action *book.Action, notes []book.Note) error {
	if len(notes) == 0 {
		return nil
	}
	return s.book.Update(func(tx *book.Tx) error {
		for _, n := range notes {
			if n.Kind == importedOrder.Kind() {
				tx.WriteNote(n.Slot().Note(undoneRecord)) // the value to restore
			}
		}
		tx.LogNotes(action, notes...)
		return nil
	})
}
