package store

import (
	"encoding/binary"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

func TestUnreadFeedIsBounded(t *testing.T) {
	var f feed
	entry := make([]byte, 1<<16)
	apply := func(index uint64) {
		f.add(rules.Block{Entries: []rules.Sequenced{{Entry: &ledger.Entry{Index: index}, Bytes: entry}}, Effects: []rules.Effect{{}}})
	}
	for index := range uint64(1000) {
		apply(index)
	}
	if want := feedBytesMax / decodedFactor / len(entry); len(f.batches) != want {
		t.Fatalf("%d batches are kept, want %d", len(f.batches), want)
	}
	if _, ok := f.next(500); ok || f.bytes != 0 {
		t.Fatalf("%d bytes are kept of entries that were read", f.bytes)
	}
	apply(1000)
	if b, ok := f.next(500); !ok || b.first() != 1000 {
		t.Error("the feed did not resume")
	}
}

func TestSubjectFilterHidesNoKeyWhileItLoads(t *testing.T) {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	subject := func(n int) []byte { return ofItem('F', ledger.ItemID{19: byte(n)}) }
	for n := range 150 { // three keys for each even subject
		if err := db.Set(binary.BigEndian.AppendUint64(subject(n/3*2), uint64(n)), nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	var f subjectFilter
	for step := range 76 {
		if err := f.load(db, 2); err != nil {
			t.Fatal(err)
		}
		for n := range 100 {
			if stored, lacks := n%2 == 0, f.lacks(subject(n)); stored && lacks || step == 75 && !stored && !lacks {
				t.Fatalf("step %d, subject %d: stored %v, lacks %v", step, n, stored, lacks)
			}
		}
	}
}
