package stock

import (
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Builder makes the items of one answer, with one reading of the book's notes.
type Builder struct {
	business.Namer
	stock    *Service
	home     func() string                                      // the business's country
	private  func() (map[ledger.ItemID]summary.Concerns, error) // nil to leave those concerns out
	queued   func() (map[ledger.ItemID]Reservation, error)      // nil to leave those sales out
	repaired func() (unrecorded.RepairParts, error)             // what went from stock into customers' pieces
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
	n.private = sync.OnceValues(s.unrecorded.NotedConcerns)
	n.repaired = sync.OnceValues(s.unrecorded.ReadRepairParts)
	return n
}

// membersToTell returns the members that bought goods or a part of them, hold them or are offered them. They see only
// the record, whenever the book was corrected.
func (n Builder) membersToTell(l *Item) (members []ledger.PartyID) {
	sales, _ := n.Book.TradesOf(l.ID, book.Sales) // lists of sales report the error
	for _, sale := range sales {
		if sale.WithMember() && sale.TakenBack.IsZero() && !slices.Contains(members, sale.Partner) {
			members = append(members, sale.Partner)
		}
	}
	if (l.State == Sent || l.State == Out) && l.With != (ledger.PartyID{}) && !slices.Contains(members, l.With) {
		members = append(members, l.With)
	}
	return members
}

// CorrectedGoods returns a row's goods with its Figures, for printing.
func CorrectedGoods(row *book.Row) *custodyv1.ItemRegister {
	return unrecorded.WithFigures(row.Goods, row.ID, row.Figures)
}

// withFigures gives an item and its parts their figures.
func withFigures(f *records.Record, figures []book.Figure) *records.Record {
	items := f.Items()
	f.Goods = unrecorded.WithFigures(f.Goods, f.ID, slices.DeleteFunc(slices.Clone(figures), func(x book.Figure) bool { return !slices.Contains(items, x.Item) }))
	for _, part := range f.Parts {
		withFigures(part, figures)
	}
	return f
}

// addFigures has a line describe its goods as the book corrects them. Its Goods stay those of the record.
func (n Builder) addFigures(l *Item) {
	if l.Figures = n.stock.unrecorded.Figures(l.ID); l.Figures == nil {
		return
	}
	if l.Goods == nil {
		rows, _ := n.Book.Rows(book.WithID(l.ID)) // the concern gives the figures anyway
		if len(rows) != 1 {
			return
		}
		l.Copy = rows[0].Copy
	}
	l.Stone = withFigures(n.stock.records.WithParts(l.Copy, 0), l.Figures).NameIn(telling.Tag{})
}

// addRepairConcerns gives a piece its repairConcerns.
func (s *Service) addRepairConcerns(l *Item, repairs unrecorded.RepairParts, noted map[ledger.ItemID]summary.Concerns) {
	concerns, err := s.unrecorded.RepairConcerns(l.ID, repairs, noted)
	if err != nil {
		l.MarkUnchecked()
	} else if len(concerns) > 0 {
		l.Concerns = l.Concerns.With(concerns...)
	}
}
