package stock

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Item returns an item from the book's copy of the ledger. It asks no node.
func (s *Service) Item(id ledger.ItemID) (*Item, error) {
	items, err := s.Items(book.WithID(id))
	if err != nil {
		return nil, err
	}
	if len(items) == 0 {
		return nil, fault.New(business.UnknownItem, "", "%w: %s is not among your goods", business.ErrUnknown, id)
	}
	return items[0], nil
}

// ItemOrNil is like Item, but returns nil without an error for an item that the book does not have.
func (s *Service) ItemOrNil(id ledger.ItemID) (*Item, error) {
	items, err := s.Items(book.WithID(id))
	if err != nil || len(items) == 0 {
		return nil, err
	}
	return items[0], nil
}

// Items returns the selected items of the book's copy.
func (s *Service) Items(selection book.Selection) ([]*Item, error) {
	rows, err := s.Book.Rows(selection)
	if err != nil {
		return nil, err
	}
	return s.ItemsOf(rows)
}

// ItemsByID reads items in one batch. It omits the items that the book does not have.
func (s *Service) ItemsByID(ids []ledger.ItemID) (map[ledger.ItemID]*Item, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	rows, err := s.Book.RowsByID(ids)
	if err != nil {
		return nil, err
	}
	items, err := s.ItemsOf(slices.Collect(maps.Values(rows)))
	if err != nil {
		return nil, err
	}
	byID := make(map[ledger.ItemID]*Item, len(items))
	for _, item := range items {
		byID[item.ID] = item
	}
	return byID, nil
}

// ItemsOf returns the items of rows.
func (s *Service) ItemsOf(rows []*book.Row) ([]*Item, error) {
	n, items := s.Builder(), make([]*Item, len(rows))
	for i, row := range rows {
		item, err := n.Item(row)
		if err != nil {
			return nil, err
		}
		item.Label = s.RowLabel(row)
		items[i] = item
	}
	return items, nil
}

// ItemOf returns the described item of a record that was just fetched. It leaves out queued sales, because a plan needs
// the ledger's state. With an error, the item still names the goods.
func (s *Service) ItemOf(record *records.Record) (*Item, error) {
	private, privateErr := s.Book.PrivateOf(record.ID)
	builder := s.Builder()
	builder.queued = nil
	item, err := builder.build(&book.Row{Copy: record.Copy, Private: private}, record)
	item.Label = s.RowLabel(&item.row)
	if err := errors.Join(privateErr, err); err != nil {
		return item, err
	}
	return item, s.Describe(item)
}

// Look gives an item as a node has just shown it, with its record if the reader gets that, and what else has its report number.
func (s *Service) Look(ctx context.Context, view *custodyv1.ItemView) (*Item, []records.Duplicate, error) {
	f, err := s.records.Fetch(ctx, wire.ItemID(view.Item), view, 0)
	if err != nil {
		return nil, nil, err
	}
	item, err := s.ItemOf(f)
	if err != nil {
		return nil, nil, err
	}
	duplicates, err := s.records.DuplicatesOf(ctx, f)
	if err != nil {
		return item, duplicates, err
	}
	return item, duplicates, s.refresh(ctx, []*Item{item}, wholeRecords)
}

// LookUnproven returns an item as a node describes it, with today's advisories. It reads no record.
func (s *Service) LookUnproven(ctx context.Context, id ledger.ItemID) (*Item, *records.Record, error) {
	f, err := s.records.Fetch(ctx, id, nil, 0)
	if err != nil {
		return nil, nil, s.Explain(ctx, id, err)
	}
	item, err := s.ItemOf(f)
	if err != nil {
		return item, f, err
	}
	return item, f, s.refresh(ctx, []*Item{item}, advisoriesOnly)
}

// EverNumbered returns all items with a stock number, also those that are gone, in the order of the ledger.
func (s *Service) EverNumbered(number string) ([]*Item, error) {
	items, err := s.Items(book.WithStock(number))
	slices.SortFunc(items, ByNumber)
	return items, err
}
