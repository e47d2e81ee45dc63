package store

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// changed puts an item into the cache and tells whether it is kept. What is kept must be what was stored.
func changed(t rapid.TB, items *packedItems, item rules.Item) (kept bool) {
	stored, err := encodeItem(item)
	if err != nil {
		t.Fatal(err)
	}
	items.change(item.ID, 1, stored)
	got := items.get(item.ID, 1, new([unpackedBytesMax]byte))
	if got != nil && !bytes.Equal(got, stored) {
		t.Fatalf("stored as %x, kept as %x", stored, got)
	}
	return got != nil
}

func TestPackedItemsComeBackAsTheyAreStored(t *testing.T) {
	items := newPackedItems(1 << 20)
	rapid.Check(t, func(t *rapid.T) {
		// One id, ever less to it: no earlier state may be left where one does not fit.
		item := drawItem(t)
		changed(t, items, item)
		item.Terms, item.Offers, item.Disputes, item.Holds, item.Within = nil, nil, nil, nil, ledger.ItemID{}
		item.Registered, item.LastIndex, item.Born, item.Occurred = 1, 2, 3, 4
		for _, holder := range []rules.Holder{drawHolder(t), rules.Inside(item.Registrant), drawHolder(t)} {
			item.Custody, item.Title = holder, rules.Sole(holder)
			plain := holder.Outside == nil && !item.Lost && !item.Stolen && !item.Damaged
			if !changed(t, items, item) && plain {
				t.Fatalf("an item with one owner who has it, and no flag, is not kept: %+v", item)
			}
			item.Lost, item.Stolen, item.Damaged = false, false, false
		}
	})
}

func TestASoldStoneIsKeptWhileItsPartiesHaveNumbers(t *testing.T) {
	party := func(n int) (id ledger.PartyID) {
		binary.BigEndian.PutUint64(id[:], uint64(n))
		return id
	}
	born := uint64(time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli())
	soldTo := func(n int) rules.Item {
		holder := rules.Inside(party(n))
		return rules.Item{
			Status: rules.Live, Registrant: party(n - 1), Custody: holder, Title: rules.Sole(holder), Offered: true,
			Registered: 200_000_000, LastIndex: 250_000_000, Born: born, Occurred: born + uint64(10*365*24*time.Hour/time.Millisecond),
		}
	}
	items := newPackedItems(1 << 20)
	for n := 1; n < numberedMax; n++ {
		if !changed(t, items, soldTo(n)) {
			t.Fatalf("not kept with party %d", n)
		}
	}
	if changed(t, items, soldTo(numberedMax)) || len(items.parties) > numberedMax {
		t.Errorf("kept with %d parties, expected at most %d", len(items.parties), numberedMax)
	}
}
