package book

import (
	"fmt"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestCopyThatMissedADescriptionIsReadAgain(t *testing.T) {
	b := open(t, Owner{})
	item := ledger.ItemID{1}
	must(t, Sealed.Set(b, item, "shape=heart"))
	for offset, want := range map[time.Duration]string{time.Hour: "entry 7, synced 8", -time.Hour: "entry 0, synced 1"} {
		must(t, b.UpdateCopy(func(tx *Tx) error {
			tx.SetCopy(Copy{ID: item, Entry: 7, View: &custodyv1.ItemView{Item: item[:]}, Goods: &custodyv1.ItemRegister{Count: 1}}, 8)
			tx.SetSynced(8)
			tx.InvalidateDescribedSince([]ledger.ItemID{item}, time.Now().Add(offset))
			return nil
		}))
		rows, rowsErr := b.Rows(WithID(item))
		synced, err := b.Synced()
		must(t, rowsErr, err)
		if got := fmt.Sprintf("entry %d, synced %d", rows[0].Entry, synced); got != want {
			t.Errorf("fetched %v after the description: %s, want %s", offset, got, want)
		}
	}
}
