package book

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// ArchivedNumbers has the numbers that the business used before it moved, oldest first.
type ArchivedNumbers struct {
	Invoices  []string `json:"invoices"`
	Shipments []string `json:"shipments"`
}

// ArchivedNumbers returns those of all archives.
func (b *Book) ArchivedNumbers() (all ArchivedNumbers, _ error) {
	notes, err := archivedNumbers.All(b)
	for _, source := range slices.Sorted(maps.Keys(notes)) {
		all.Invoices = append(all.Invoices, notes[source].Invoices...)
		all.Shipments = append(all.Shipments, notes[source].Shipments...)
	}
	return all, err
}

// ArchivedItems returns the goods that only an archive has, oldest first. Their ids and entries are the old ledger's.
func (b *Book) ArchivedItems() ([]Item, error) {
	notes, err := ArchivedItem.All(b)
	return slices.SortedFunc(maps.Values(notes), func(a, b Item) int {
		return cmp.Or(cmp.Compare(a.Entry, b.Entry), slices.Compare(a.ID[:], b.ID[:]))
	}), err
}

// archivedItems returns the notes on the goods that were not translated.
func (a adoption) archivedItems(old *Book) (notes []Note, _ error) {
	rows, err := old.Rows(In(Shelf, Busy, Gone))
	if err != nil {
		return nil, err
	}
	byID := map[ledger.ItemID]*Row{}
	for _, row := range rows {
		byID[row.ID] = row
	}
	err = old.Items(func(i Item) (err error) {
		row := byID[i.ID]
		if _, moved := a.Items[i.ID]; moved || row == nil && i.State == Signed {
			return nil
		}
		if row != nil {
			if row.View != nil && old.StateOf(row.View) == Void {
				return nil
			}
			i.Entry = row.Entry
			i.Goods, err = proto.Marshal(row.Goods)
		}
		i.State = Left
		i.Private = Private{Stock: i.Stock, Name: i.Name, Layout: i.Layout, Source: i.Source}
		notes = append(notes, ArchivedItem.Note(i.ID, i))
		return err
	})
	return notes, err
}

// archivedPapers returns the notes on the old invoices and shipments.
func (a adoption) archivedPapers(old *Book) (notes []Note, _ error) {
	sales, salesErr := old.Trades(Sales)
	lines, err := old.outgoing(`true`)
	var numbers ArchivedNumbers
	stayed := map[Slot]bool{}
	copied := map[Slot]bool{}
	count := func(paper Slot, line ledger.EventID) {
		if _, found := a.Events[line]; found {
			copied[paper] = true
		} else {
			stayed[paper] = true
		}
	}
	for _, sale := range sales {
		if event, found := a.Events[sale.Event]; found {
			notes = append(notes, CopiedSale.Note(event, true))
		}
		if sale.Invoice != "" {
			numbers.Invoices = append(numbers.Invoices, sale.Invoice)
			count(PartialInvoice.Slot(words.Lower(sale.Invoice)), sale.Event)
		}
	}
	for _, o := range lines {
		if o.Number != "" {
			numbers.Shipments = append(numbers.Shipments, o.Number)
		}
		count(PartialShipment.Slot(o.Shipment), o.Event)
	}
	for paper := range copied {
		n := paper.Note("")
		if stayed[paper] {
			n.Value = "yes"
		}
		notes = append(notes, n)
	}
	numbers.Invoices = slices.Compact(numbers.Invoices)
	numbers.Shipments = slices.Compact(numbers.Shipments)
	return append(notes, archivedNumbers.Note(old.Ledger, numbers)), cmp.Or(salesErr, err)
}

// noteArchive stores what only the old book has, and drops the goods that have followed since an earlier move.
func (a adoption) noteArchive(b, old *Book) error {
	items, itemsErr := a.archivedItems(old)
	papers, papersErr := a.archivedPapers(old)
	earlier, err := ArchivedItem.Texts(b)
	if err := cmp.Or(itemsErr, papersErr, err); err != nil {
		return err
	}
	return b.Update(func(tx *Tx) error {
		for id := range earlier {
			if a.texts[id] != "" {
				tx.setNote(ArchivedItem.Kind(), id, "")
			}
		}
		for _, n := range slices.Concat(items, papers) {
			tx.setNote(n.Kind, n.Subject, n.Value)
		}
		return nil
	})
}
