package audit

import (
	"fmt"
	"hash/maphash"
)

// table keeps rows in the order in which they came, and finds them by key. Its index
// holds four bytes a row, a third or more of its slots empty, and compares keys in the
// rows themselves, so that no key is stored twice. Rows are never removed.
type table[K comparable, V any] struct {
	rows  []V
	key   func(*V) K
	seed  maphash.Seed
	slots []uint32 // row + 1, or 0
}

func newTable[K comparable, V any](key func(*V) K) *table[K, V] {
	return &table[K, V]{key: key, seed: maphash.MakeSeed(), slots: make([]uint32, 16)}
}

func (t *table[K, V]) find(key K) (row uint32, ok bool) {
	slot := t.slots[t.slot(key)]
	return slot - 1, slot != 0
}

// row finds a key that the rules have vouched for.
func (t *table[K, V]) row(key K) uint32 {
	row, ok := t.find(key)
	if !ok {
		panic(fmt.Sprintf("audit: %T %[1]v is not in the ledger", key))
	}
	return row
}

func (t *table[K, V]) get(key K) (value V, ok bool) {
	if row, ok := t.find(key); ok {
		return t.rows[row], true
	}
	return value, false
}

// put adds a row, or replaces the one that is known under the value's key.
func (t *table[K, V]) put(key K, value V) (row uint32, known bool) {
	if (len(t.rows)+1)*3 > len(t.slots)*2 {
		t.grow()
	}
	slot := &t.slots[t.slot(key)]
	if *slot != 0 {
		t.rows[*slot-1] = value
		return *slot - 1, true
	}
	t.rows = append(t.rows, value)
	*slot = uint32(len(t.rows))
	return *slot - 1, false
}

// slot gives the position of the key's row, or of the empty slot for it.
func (t *table[K, V]) slot(key K) uint64 {
	mask := uint64(len(t.slots) - 1)
	at := maphash.Comparable(t.seed, key) & mask
	for t.slots[at] != 0 && t.key(&t.rows[t.slots[at]-1]) != key {
		at = (at + 1) & mask
	}
	return at
}

func (t *table[K, V]) grow() {
	before := t.slots
	t.slots = make([]uint32, 2*len(before))
	for _, slot := range before {
		if slot != 0 {
			t.slots[t.slot(t.key(&t.rows[slot-1]))] = slot
		}
	}
}
