package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
)

// An earlier release stored the description of uncounted stones as that of one stone.
func TestStoredDescriptionsOfUncountedStonesAreRenewed(t *testing.T) {
	b := newBench(t)
	loose := b.buy("M-1", Castings, diamond+"form=bulk mass=4ct").Item
	ring := b.SetInPiece(b.buy("M-2", Castings, diamond+"form=bulk mass=2ct"), "gold 18k 4g").Item
	single := b.buy("D-1", Castings, botswanaStone).Item
	description := func(item ledger.ItemID) string { return Must(b.Book.RowsByID([]ledger.ItemID{item}))[item].Stone }

	const earlier = "as an earlier release described it"
	b.Fresh()
	want := map[ledger.ItemID]string{loose: description(loose), ring: description(ring), single: earlier}
	Must(0, b.Book.UpdateCopy(func(tx *book.Tx) error {
		for item := range want {
			tx.SetDescription(item, earlier)
		}
		tx.SetSetting("total weights described", "")
		return nil
	}))
	Must(0, b.Sync(t.Context()))
	for item, text := range want {
		WantEqual(t, "the description of "+b.ItemName(item), description(item), text)
	}
}
