package dealer

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Builder makes the items of one answer, with one reading of the book's notes.
type Builder struct {
	Namer
	stock    *Service
	home     func() string                                      // the business's country
	private  func() (map[ledger.ItemID]summary.Concerns, error) // nil to leave those concerns out
	queued   func() (map[ledger.ItemID]Reservation, error)      // nil to leave those sales out
	repaired func() (repairParts, error)                        // what went from stock into customers' pieces
	carried  func() bool                                        // goods were moved to an association
}

// Builder starts an answer.
func (s *Service) Builder() Builder {
	n := Builder{Namer: s.Namer(), stock: s}
	n.home = sync.OnceValue(s.Home)
	n.carried = sync.OnceValue(func() bool {
		some, _ := s.Book.HasNotes(book.CarriedTo) // signing reports the error
		return some
	})
	n.queued = sync.OnceValues(s.Reservations)
	n.private = sync.OnceValues(s.NotedConcerns)
	n.repaired = sync.OnceValues(s.readRepairParts)
	return n
}
