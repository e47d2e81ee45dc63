package advisories

import (
	"encoding/binary"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/store"
)

// tables reads the records of the entries below a size. It keeps the first error, and finds nothing after it.
type tables struct {
	table store.Table
	size  uint64
	err   error
}

func (t *tables) fail(err error) {
	if t.err == nil {
		t.err = err
	}
}

// raw returns nil for a key that is absent.
func (t *tables) raw(key []byte) []byte {
	if t.err != nil {
		return nil
	}
	value, err := t.table.Get(key)
	t.fail(err)
	return value
}

func (t *tables) get(key []byte, into record) bool {
	value := t.raw(key)
	if value != nil {
		t.fail(decode(value, into))
	}
	return value != nil && t.err == nil
}

// scan visits the keys of one subject in the order of their entries, until use returns false.
func (t *tables) scan(prefix []byte, use func(index uint64, suffix, value []byte) bool) {
	if t.err != nil {
		return
	}
	t.fail(t.table.Scan(prefix, func(key, value []byte) (bool, error) {
		rest := key[len(prefix):]
		if len(rest) < 8 {
			return false, errDamaged
		}
		index := binary.BigEndian.Uint64(rest)
		return index < t.size && use(index, rest[8:], value) && t.err == nil, nil
	}))
}

// scanFrom visits the keys that are a prefix and an entry, from an entry on, until use returns false.
func (t *tables) scanFrom(prefix []byte, from uint64, use func(index uint64, value []byte) bool) {
	more := true
	for at := from; at < t.size && more && t.err == nil; {
		free := 1 // the last bytes of the entry, which one scan leaves open
		if at%(1<<16) == 0 {
			free = 2
		}
		t.fail(t.table.Scan(binary.BigEndian.AppendUint64(slices.Clip(prefix), at)[:len(prefix)+8-free], func(key, value []byte) (bool, error) {
			if len(key) != len(prefix)+8 {
				return false, errDamaged
			}
			index := binary.BigEndian.Uint64(key[len(prefix):])
			more = index < from || index < t.size && use(index, value)
			return more, nil
		}))
		at = (at>>(8*free) + 1) << (8 * free)
	}
}

// all returns the records of one subject; only the first limit of them, unless that is 0.
func all[T any, P interface {
	*T
	record
}](t *tables, prefix []byte, limit int) (records []T) {
	t.scan(prefix, func(_ uint64, _, value []byte) bool {
		var r T
		t.fail(decode(value, P(&r)))
		records = append(records, r)
		return len(records) != limit
	})
	return records
}

func (t *tables) flagged(item ledger.ItemID) bool { return t.raw(key(keyFlag, item[:])) != nil }

// birth returns how an item was made. Index is 0 for one that was registered.
func (t *tables) birth(item ledger.ItemID) birth {
	b := birth{Parcel: item, Lot: item}
	t.get(key(keyBirth, item[:]), &b)
	return b
}

func (t *tables) change(index uint64) (c change) {
	t.get(key(keyChange, nil, index), &c)
	return c
}

func (t *tables) document(index uint64) (d document) {
	if !t.get(key(keyDocument, nil, index), &d) {
		t.fail(errDamaged)
	}
	return d
}

// uses returns the changes that an item went into.
func (t *tables) uses(item ledger.ItemID) (indexes []uint64) {
	t.scan(key(keyUse, item[:]), func(index uint64, _, _ []byte) bool {
		indexes = append(indexes, index)
		return true
	})
	return indexes
}

// parts returns what was set directly in a piece after an entry, in no order.
func (t *tables) parts(piece ledger.ItemID, at uint64) map[ledger.ItemID]bool {
	parts := map[ledger.ItemID]bool{}
	t.scan(key(keyPart, piece[:]), func(index uint64, _, value []byte) bool {
		var s setting
		if t.fail(decode(value, &s)); index > at {
			return false
		}
		if parts[s.Part] = true; s.Piece != piece {
			delete(parts, s.Part)
		}
		return true
	})
	return parts
}

// stay is the time of a part in a piece: from one entry until another, or ledger.NoLink.
type stay struct {
	piece       ledger.ItemID
	from, until uint64
}

func (t *tables) stays(part ledger.ItemID) (stays []stay) {
	t.scan(key(keyWithin, part[:]), func(index uint64, _, value []byte) bool {
		var s setting
		t.fail(decode(value, &s))
		if n := len(stays); n > 0 {
			stays[n-1].until = min(stays[n-1].until, index)
		}
		if s.Piece != (ledger.ItemID{}) {
			stays = append(stays, stay{s.Piece, index, ledger.NoLink})
		}
		return true
	})
	return stays
}

// mentions visits the items that a topic was tied to, each with the entry that did so and the one from which
// the goods are affected. They differ for a review, which is about the goods as they were when the copy was filed.
func (t *tables) mentions(about topic, use func(item ledger.ItemID, index, from uint64)) {
	t.scan(key(keyMention, about[:]), func(index uint64, item, value []byte) bool {
		if len(item) == 0 { // all subjects of the entry's document
			for _, subject := range t.document(index).Subjects {
				use(subject, index, index)
			}
			return true
		}
		if len(item) != len(ledger.ItemID{}) {
			t.fail(errDamaged)
			return false
		}
		from := index
		if len(value) == 8 {
			from = binary.BigEndian.Uint64(value)
		}
		use(ledger.ItemID(item), index, from)
		return true
	})
}

// verdicts returns the recalls of a file or a producer.
func (t *tables) verdicts(about topic) []fact { return all[fact](t, key(keyVerdict, about[:]), 0) }

func (t *tables) discreditsOf(about topic, limit int) []discredit {
	return all[discredit](t, key(keyDiscredit, about[:]), limit)
}

func (t *tables) revocations() []revocation { return all[revocation](t, []byte{keyRevocation}, 0) }
