package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/ledger"
)

// A wrong "new" would let one node record what the others refuse.
func TestNoStoredReferenceIsCalledNew(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		check := func(err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), Logger: newFailure(Options{})})
		check(err)
		defer db.Close()
		key := func(n int) []byte { return referenceKey(ledger.PartyID{byte(n % 3)}, ledger.Reference{byte(n)}) }
		var used usedReferences
		var stored [30]bool
		t.Repeat(map[string]func(*rapid.T){
			"register": func(t *rapid.T) {
				n := rapid.IntRange(0, len(stored)-1).Draw(t, "reference")
				used.put(key(n))
				check(db.Set(key(n), nil, pebble.NoSync))
				stored[n] = true
			},
			"learn":   func(t *rapid.T) { check(used.learn(reading{from: db}, rapid.IntRange(1, 4).Draw(t, "keys"))) },
			"restart": func(*rapid.T) { used = usedReferences{filter: newBlockedBloom(1000)} },
			"": func(t *rapid.T) {
				for n := range stored {
					if stored[n] && used.isNew(key(n)) {
						t.Fatalf("reference %d is called new", n)
					}
				}
			},
		})
		check(used.learn(reading{from: db}, len(stored)))
		for n := range stored {
			if used.isNew(key(n)) == stored[n] {
				t.Fatalf("with all keys learnt, reference %d is misjudged; stored: %v", n, stored[n])
			}
		}
	})
}
