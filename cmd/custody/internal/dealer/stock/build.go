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
)

// Builder makes items. It is the one place where the ledger's record and the private book are joined.
// A builder reads the clock, the address book and the book's notes once, so use a new one for each answer.
type Builder struct {
	business.Namer
	stock *Service

	home     func() string                                      // the business's country
	private  func() (map[ledger.ItemID]summary.Concerns, error) // nil to leave private concerns and corrections out
	queued   func() (map[ledger.ItemID]Reservation, error)      // nil to leave queued sales out
	lost     func() (map[ledger.ItemID]*LostSale, error)        // nil to leave lost sales out
	repaired func() (unrecorded.RepairParts, error)             // what went from stock into customers' pieces
	carried  func() bool                                        // some goods were moved to an association's ledger
}

// Builder returns a builder for one answer.
func (s *Service) Builder() *Builder {
	return &Builder{
		Namer:    s.Namer(),
		stock:    s,
		home:     sync.OnceValue(s.Home),
		private:  sync.OnceValues(s.unrecorded.NotedConcerns),
		queued:   sync.OnceValues(s.Reservations),
		lost:     sync.OnceValues(s.lostSales),
		repaired: sync.OnceValues(s.unrecorded.ReadRepairParts),
		carried: sync.OnceValue(func() bool {
			some, _ := s.Book.HasNotes(book.CarriedTo) // signing reports the error
			return some
		}),
	}
}

// Item returns the item of a row of the book. It leaves the Label to the caller, since that may take a query.
func (b *Builder) Item(row *book.Row) *Item {
	item := b.build(row, nil)
	if item.State == Waiting { // a list discloses the treatments of goods before they are accepted
		_ = b.stock.Describe(item) // the plan of a receipt reports a damaged book
	}
	return item
}

// build takes a row, and its record if that was just fetched from a node.
func (b *Builder) build(row *book.Row, fetched *records.Record) *Item {
	item := Sketch("", row)
	item.builder = b
	item.fetched = fetched
	b.locate(item)
	b.applyBook(item)
	b.subtractQueuedSales(item)
	b.markLostSale(item)
	return item
}

// Sketch returns an item that has only what a row says. It lets a plan name goods that the book does not have, such as
// those that the plan is about to register.
func Sketch(label string, row *book.Row) *Item {
	return &Item{
		ID:          row.ID,
		Label:       label,
		Private:     row.Private,
		HasPicture:  row.HasPicture,
		Goods:       Goods{row.Goods},
		Description: row.Stone,
		Report:      row.Report,
		Micrograms:  row.Micrograms,
		Entry:       row.Entry,
		row:         *row,
	}
}

// applyBook gives an item its concerns, and corrects its goods.
func (b *Builder) applyBook(item *Item) {
	item.Concerns = b.stock.records.ConcernsOf(&item.row)
	item.left = b.stock.records.HasLeft(item.row.Copy)
	if route := item.row.Cached.Route; route != nil {
		item.Route = *route
	}
	if b.private == nil {
		return
	}
	noted, _ := b.private()    // lists and plans report the error
	repairs, _ := b.repaired() // likewise
	item.Concerns = item.Concerns.With(noted[item.ID]...)
	b.stock.addRepairConcerns(item, repairs, noted)
	if slices.ContainsFunc(item.Concerns, isNewsToMembers) {
		item.toTell = b.membersToTell(item)
	}
	if slices.ContainsFunc(item.Concerns, summary.Concern.Corrects) {
		b.correctGoods(item)
	}
}

// correctGoods puts the book's corrections into Goods and Description. Item.setSummary does that for the Summary.
func (b *Builder) correctGoods(item *Item) {
	item.Figures = b.stock.unrecorded.Figures(item.ID)
	if !item.loadGoods() { // the concerns still give the corrections
		return
	}
	whole := item.correctedParts()
	item.Goods = Goods{whole.Goods}
	if item.Figures != nil {
		item.Description = whole.NameIn(telling.Tag{})
	}
}

// loadGoods reads the goods of a brief item, and reports whether the item has them now.
func (item *Item) loadGoods() bool {
	if item.row.Goods != nil || item.builder == nil {
		return item.row.Goods != nil
	}
	rows, err := item.builder.Book.Rows(book.WithID(item.ID))
	if err != nil || len(rows) != 1 {
		return false
	}
	item.row.Copy = rows[0].Copy
	item.Goods = Goods{item.row.Goods}
	return true
}

// WithGoods returns the item, or for a brief item a copy that has its Goods if the book can be read.
func (item *Item) WithGoods() *Item {
	if item.row.Goods != nil {
		return item
	}
	whole := *item
	whole.loadGoods() // an item with corrections is never brief
	return &whole
}

// recordedParts returns the item's record with the records of all that is set in it. The caller must not change them.
func (item *Item) recordedParts() *records.Record {
	switch {
	case item.fetched != nil:
		return item.fetched
	case item.builder == nil:
		return &records.Record{Copy: item.row.Copy}
	}
	return item.builder.stock.records.WithParts(item.row.Copy, 0)
}

// correctedParts returns a copy of recordedParts in which all Goods have the book's corrections.
func (item *Item) correctedParts() *records.Record {
	return correctRecord(item.recordedParts(), item.Figures, item.Concerns.Filter(summary.Concern.Corrects))
}

func correctRecord(record *records.Record, figures []book.Figure, corrections summary.Concerns) *records.Record {
	corrected := &records.Record{Copy: record.Copy}
	if len(figures) > 0 {
		// The figure of a set item also changes the weight of each piece around it.
		inside := record.Items()
		figures = slices.DeleteFunc(slices.Clone(figures), func(f book.Figure) bool { return !slices.Contains(inside, f.Item) })
		corrected.Goods = unrecorded.WithFigures(record.Goods, record.ID, figures)
	}
	corrected.Goods = unrecorded.WithCountries(corrected.Goods, corrections)
	for _, part := range record.Parts {
		corrected.Parts = append(corrected.Parts, correctRecord(part, figures, corrections))
	}
	return corrected
}

// addRepairConcerns gives a piece its repairConcerns.
func (s *Service) addRepairConcerns(item *Item, repairs unrecorded.RepairParts, noted map[ledger.ItemID]summary.Concerns) {
	concerns, err := s.unrecorded.RepairConcerns(item.ID, repairs, noted)
	if err != nil {
		item.MarkUnchecked()
	} else if len(concerns) > 0 {
		item.Concerns = item.Concerns.With(concerns...)
	}
}

// membersToTell returns the members that bought goods or a part of them, hold them or are offered them. Those members
// see only the record, so the business has to tell them what its book says against it.
func (b *Builder) membersToTell(item *Item) (members []ledger.PartyID) {
	add := func(member ledger.PartyID) {
		if member != (ledger.PartyID{}) && !slices.Contains(members, member) {
			members = append(members, member)
		}
	}
	sales, _ := b.Book.TradesOf(item.ID, book.Sales) // lists of sales report the error
	for _, sale := range sales {
		if sale.WithMember() && sale.TakenBack.IsZero() {
			add(sale.Partner)
		}
	}
	if item.State == Sent || item.State == Out {
		add(item.With)
	}
	return members
}
