package lineage

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reach is what became of goods that the business registered.
type Reach struct {
	Lot []ledger.ItemID // the goods, and all that was split off them
	// Sold has the items that others own now: parts of the lot, pieces in which parts are set, and goods made of parts.
	Sold []ledger.ItemID
	// Worked means that some of the lot was merged, cut, melted or taken apart.
	Worked bool
}

// ReachOf returns the Reach of each registered item. It asks no node.
func (s *Tracer) ReachOf(registered ...ledger.ItemID) (map[ledger.ItemID]*Reach, error) {
	splits, err := s.Book.Splits()
	if err != nil {
		return nil, err
	}
	heirs, err := s.HeirsOf(registered)
	if err != nil {
		return nil, err
	}
	rows, err := s.rowsWithPieces(slices.Concat(slices.Collect(maps.Values(heirs))...))
	if err != nil {
		return nil, err
	}
	wasSplit := map[ledger.ItemID]bool{}
	for _, split := range splits {
		wasSplit[split.From] = wasSplit[split.From] || split.Sent == 0
	}
	all, parts := map[ledger.ItemID]*Reach{}, splits.Below(registered...)
	for root, items := range heirs {
		r := &Reach{}
		seen, isPart := map[ledger.ItemID]bool{}, business.SetOf(parts[root])
		for _, item := range items {
			inLot := item == root || isPart[item]
			if inLot && !seen[item] {
				r.Lot = append(r.Lot, item)
			}

			// An item that is set in a piece has the owner and the status of the outermost piece.
			outer := item
			for n := 0; n < wire.NestingMax && rows[outer] != nil && len(rows[outer].View.Within) > 0; n++ {
				outer = wire.ItemID(rows[outer].View.Within)
			}
			switch row := rows[outer]; {
			case row == nil && wasSplit[outer]: // the outputs of the split are counted instead
			case row != nil && row.View.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE:
				isConsumed := row.View.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED
				if inLot && isConsumed && !wasSplit[item] {
					r.Worked = true
				}
			case (row == nil || !s.Owns(row.View)) && !seen[outer]:
				r.Sold = append(r.Sold, outer)
			}
			seen[item] = true
			seen[outer] = true
		}
		all[root] = r
	}
	return all, nil
}

// rowsWithPieces returns the rows of items, and of the pieces that they are set in.
func (s *Tracer) rowsWithPieces(items []ledger.ItemID) (map[ledger.ItemID]*book.Row, error) {
	all := map[ledger.ItemID]*book.Row{}
	for len(items) > 0 {
		rows, err := s.Book.RowsByID(items)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, rows)
		items = nil
		for _, row := range rows {
			if piece := wire.ItemID(row.View.Within); len(row.View.Within) > 0 && all[piece] == nil {
				items = append(items, piece)
			}
		}
	}
	return all, nil
}

// Told describes who receives news that is reported about a part of a lot.
type Told struct {
	Registered ledger.ItemID // the first item of the lot
	Items      int           // the number of items that others own; 0 unless the business registered the lot
	Buyers     []string
}

// WhoIsTold returns the buyers of the lot that an item belongs to, if the business registered the lot. It asks no node.
func (s *Tracer) WhoIsTold(item ledger.ItemID) (told Told, err error) {
	told.Registered = item
	splits, err := s.Book.Splits()
	if err != nil {
		return told, err
	}
	for _, split := range splits.Of(item) {
		told.Registered = split.From
	}
	rows, err := s.Book.Rows(book.WithID(told.Registered))
	if err != nil {
		return told, err
	}
	if len(rows) == 0 || rows[0].View.Registration == nil || !s.IsMe(rows[0].View.RegisteredBy) {
		return told, nil
	}
	reach, err := s.ReachOf(told.Registered)
	if err != nil {
		return told, err
	}
	r := reach[told.Registered]
	told.Items = len(r.Sold)
	sales, err := s.Book.TradesAbout(slices.Concat(r.Lot, r.Sold), book.Sales)
	if err != nil {
		return told, err
	}
	for _, sale := range sales {
		if sale.TakenBack.IsZero() && sale.WithMember() {
			told.Buyers = words.AppendOnce(told.Buyers, s.PartyName(sale.Partner))
		}
	}
	return told, nil
}

// String names the goods and their owners: "3 items that you sold (bought by Example Jewels)".
func (t Told) String() string {
	text := telling.Count(t.Items, "item") + " that you sold"
	if len(t.Buyers) > 0 {
		text += " (bought by " + words.Some(t.Buyers, 3, "and") + ")"
	}
	return text
}
