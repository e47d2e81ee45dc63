package store

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

const (
	// feedBytesMax is the estimated memory at which a feed takes no further batch.
	feedBytesMax = 24 << 20
	// For the estimate: decodedFactor is the memory for one byte of an entry, stateBytes that for an item or a bill line.
	decodedFactor = 4
	stateBytes    = 400
)

// feed passes what apply has decoded and decided on to a Derived. It is only a cache: apply skips a feed that is full,
// and the Derived replays whatever is missing. It is safe for concurrent use.
type feed struct {
	mu      sync.Mutex
	batches []fedBatch // ascending, with gaps
	bytes   int
}

// fedBatch is a run of entries, each with its effect. Nothing in it is modified.
type fedBatch struct {
	entries []rules.Sequenced
	effects []rules.Effect
	bytes   int
}

func (b fedBatch) first() uint64 { return b.entries[0].Entry.Index }
func (b fedBatch) end() uint64   { return b.first() + uint64(len(b.entries)) }

// Subscribe makes a store keep the results of its latest applies, which Follow then uses in place of the rules. The
// Changes of such a Step have only items, matters, attestations and claims. The store must hold d's log, and has one
// subscriber at a time.
func (d *Derived) Subscribe(s *Store) { s.feed.Store(d.feed) }

// hasRoom reports whether f is neither nil nor full.
func (f *feed) hasRoom() bool {
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.bytes < feedBytesMax
}

// add keeps a block that is not empty, if there is room and its effects tell all that it changed.
func (f *feed) add(block rules.Block) {
	c := block.Changes
	if len(block.Effects) != len(block.Entries) || len(c.Parties) > 0 || len(c.Keys) > 0 || c.Policy != nil || !f.hasRoom() {
		return
	}
	b := fedBatch{entries: block.Entries, effects: block.Effects}
	for i, e := range b.effects {
		b.bytes += decodedFactor*len(b.entries[i].Bytes) + stateBytes*(len(e.Replaced)+len(e.Items))
		for m := range e.Matters {
			b.bytes += stateBytes * (1 + len(e.Matters[m].Bill))
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.batches = append(f.batches, b)
	f.bytes += b.bytes
}

// next drops the batches before an entry and returns the first one that is left, which may begin later.
func (f *feed) next(index uint64) (fedBatch, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ; len(f.batches) > 0; f.batches = f.batches[1:] {
		if f.batches[0].end() > index {
			return f.batches[0], true
		}
		f.bytes -= f.batches[0].bytes
		f.batches[0] = fedBatch{}
	}
	return fedBatch{}, false
}

// changesOf returns an effect as a sequencer reports a single event.
func changesOf(e *rules.Effect) rules.Changes {
	return rules.Changes{
		Items:        lastWrites(e.Items, func(i *rules.Item) ledger.ItemID { return i.ID }),
		Matters:      lastWrites(e.Matters, func(m *rules.Matter) ledger.ItemID { return m.Item }),
		Attestations: lastWrites(e.Attestations, func(a *rules.Attestation) ledger.EventID { return a.Event }),
		Claims:       lastWrites(e.Claims, func(c *rules.Claim) rules.Claim { return rules.Claim{ID: c.ID, Item: c.Item} }),
	}
}

// lastWrites returns the last value of each key, in the order of first writes.
func lastWrites[K comparable, V any](writes []V, key func(*V) K) []V {
	if len(writes) < 2 {
		return writes
	}
	values := make([]V, 0, len(writes))
	positions := make(map[K]int, len(writes))
	for i := range writes {
		k := key(&writes[i])
		if at, ok := positions[k]; ok {
			values[at] = writes[i]
			continue
		}
		positions[k] = len(values)
		values = append(values, writes[i])
	}
	return values
}
