package book

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestInvalidationOutlastsARunningSync(t *testing.T) {
	item := ledger.ItemID{1}
	for _, c := range []struct {
		since, want   uint64
		isInvalidated bool
	}{{1, 9, false}, {8, 9, false}, {1, 1, true}, {8, 1, true}} {
		b := open(t, Owner{})
		must(t, b.UpdateCopy(func(tx *Tx) error {
			tx.SetCopy(Copy{ID: item, Entry: 7, Place: Shelf, View: &custodyv1.ItemView{Item: item[:]}, Goods: &custodyv1.ItemRegister{Count: 1}}, 8)
			tx.SetSynced(c.since, 0)
			if c.isInvalidated {
				tx.Invalidate(item, 7)
			}
			tx.SetSynced(9, c.since)
			return nil
		}))
		if got, err := b.Synced(); got != c.want || err != nil {
			t.Errorf("%+v: the copy is complete for %d entries (%v)", c, got, err)
		}
	}
}
