package holding

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// The same goods may have several records in turn: a parcel gets a new one whenever a part is taken out, and a stone
// when it loses much weight in a treatment. Links lead to the latest record of goods.

// MadeLinks returns the item that goods were taken or made from alone, and the items that were taken or made from the
// goods. A part that was used up is replaced by what was made of it, and a part that has left the shop is omitted.
func (f *Finder) MadeLinks(item ledger.ItemID) (from, into []ledger.ItemID, _ error) {
	records, source, err := f.recordsOf(item)
	if err != nil {
		return nil, nil, err
	}
	if source != nil {
		from = []ledger.ItemID{source.ID}
	}
	for i, record := range records {
		outputs, err := f.Book.OutputsOf(record)
		if err != nil {
			return nil, nil, err
		}
		for _, output := range outputs {
			if isNextRecord := i > 0 && output.ID == records[i-1].ID; isNextRecord {
				continue
			}
			products, err := f.productsOf(output)
			if err != nil {
				return nil, nil, err
			}
			into = append(into, products...)
		}
	}
	return from, into, nil
}

// recordsOf returns an item's record and the earlier records of the same goods, the latest first. source is what the
// earliest record came from, or nil.
func (f *Finder) recordsOf(item ledger.ItemID) (records []*book.Row, source *book.Row, _ error) {
	ancestry, rows, err := f.Book.AncestryWithRows(item)
	if err != nil || rows[item] == nil {
		return nil, nil, err
	}
	records = []*book.Row{rows[item]}
	for _, step := range ancestry {
		parent := rows[step.From]
		mayBeSellers := step.Sent > 0 && parent != nil && parent.Place == book.Gone // the parcel that a part was bought from
		if parent == nil || mayBeSellers {
			break
		}
		isSame, err := f.continues(rows[step.Item], parent)
		if err != nil {
			return nil, nil, err
		}
		if !isSame {
			source, err = f.latestRecord(parent)
			return records, source, err
		}
		records = append(records, parent)
	}
	return records, nil, nil
}

// continues reports whether an item is the same goods as the item that it came from.
func (f *Finder) continues(item, parent *book.Row) (bool, error) {
	if item.Stock != "" && item.Stock == parent.Stock {
		return true, nil
	}
	return f.IsRest(item.ID)
}

func (f *Finder) latestRecord(record *book.Row) (*book.Row, error) {
	outputs, err := f.Book.OutputsOf(record)
	if err != nil {
		return nil, err
	}
	for _, output := range outputs {
		isSame, err := f.continues(output, record)
		if err != nil {
			return nil, err
		}
		if isSame {
			return f.latestRecord(output)
		}
	}
	return record, nil
}

// productsOf returns the items that a list of links has for one output of an event.
func (f *Finder) productsOf(output *book.Row) (products []ledger.ItemID, _ error) {
	latest, err := f.latestRecord(output)
	if err != nil {
		return nil, err
	}
	isPart, err := f.Book.IsSplitOff(output.ID)
	if err != nil || !isPart || latest.Place != book.Gone {
		return []ledger.ItemID{latest.ID}, err
	}
	made, err := f.Book.OutputsOf(latest)
	for _, row := range made {
		more, err := f.productsOf(row)
		if err != nil {
			return nil, err
		}
		products = append(products, more...)
	}
	return products, err
}
