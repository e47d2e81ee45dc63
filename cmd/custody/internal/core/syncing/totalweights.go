package syncing

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// totalWeightsSetting is set once the book's descriptions say "total weight" of stones that nobody counted.
const totalWeightsSetting book.Setting = "total weights described"

// describeTotalWeights writes the stored description of goods with uncounted stones anew, once for each book. Earlier
// releases described such stones like a single stone, and tags and invoices print the stored description.
func (s *Syncer) describeTotalWeights() error {
	if done, err := s.Book.Setting(totalWeightsSetting); err != nil || done != "" {
		return err
	}
	var open []ledger.ItemID
	err := s.Book.Goods(book.Everything(), func(item ledger.ItemID, goods *custodyv1.ItemRegister) {
		isUncounted := func(line *custodyv1.BillLine) bool { return telling.IsUncounted(telling.MatterOf(line)) }
		if telling.IsUncounted(telling.MatterOf(goods)) || slices.ContainsFunc(goods.Bill, isUncounted) {
			open = append(open, item)
		}
	})
	if err != nil {
		return err
	}

	// The description of a piece includes what is set in it, so each round goes one piece further out.
	descriptions := map[ledger.ItemID]string{}
	for depth := 0; len(open) > 0 && depth <= wire.NestingMax; depth++ {
		rows, err := s.Book.Rows(book.WithID(open...))
		if err != nil {
			return err
		}
		open = nil
		for _, row := range rows {
			whole, err := s.records.WithParts(row.Copy, 0)
			if err != nil {
				return err
			}
			if len(whole.Parts) == len(row.View.GetMatter().GetChildren()) {
				descriptions[row.ID] = whole.NameIn(telling.Tag{})
			}
			if piece := row.View.GetWithin(); len(piece) > 0 {
				open = append(open, wire.ItemID(piece))
			}
		}
	}
	return s.Book.UpdateCopy(func(t *book.Tx) error {
		for item, description := range descriptions {
			t.SetDescription(item, description)
		}
		t.Outdate(book.Listings, slices.Collect(maps.Keys(descriptions)))
		t.SetSetting(totalWeightsSetting, "yes")
		return nil
	})
}
