package store

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// itemWays is how many items share a set. With few, a crowded set forgets items that are
	// in use while the one beside it has room. The tags of 32 fill one line of the processor's cache.
	itemWays = 32
	// itemSlotBytes hold a packed item with one owner who has it. Larger ones, as with an open offer, are not kept.
	itemSlotBytes = 62
	itemSetBytes  = 1 + itemWays*(2+itemBytes+1+itemSlotBytes)
	itemShards    = 256
)

// itemCache keeps items as bytes. Pebble's cache keeps whole blocks, and of one
// block of random ids hardly a second item is asked for. This one is set-associative, forgets
// what was used least recently, and has no pointers for the garbage collector to follow.
//
// It has each item as it is after the last batch, and answers only a reader of a size for
// which that is right. Safe for concurrent use.
type itemCache struct {
	setsMax int // of a shard
	shards  [itemShards]itemShard
}

// itemShard has the items whose ids begin with one byte. It grows with them, so that a small
// ledger takes little memory. Once it cannot grow, an item goes to the emptier of two sets:
// with one, the first sets are crowded while a fifth of the room is free.
type itemShard struct {
	mu      sync.Mutex
	changed uint64 // size of the ledger after the last batch that changed one of its items
	count   int
	sets    []itemSet
	grown   bool                   // it has as many sets as it may
	newer   map[ledger.ItemID]bool // during a shardLoad: what has changed since it began
}

type itemSet struct {
	taken uint8             // ways that were ever used; the others are last
	ways  [itemWays]itemWay // the most recently used first
	slots [itemWays]itemSlot
}

// itemWay spares a lookup the slots of other items.
type itemWay struct{ tag, slot uint8 }

type itemSlot struct {
	id    ledger.ItemID
	size  uint8 // 0: free, or its item is too large for now
	value [itemSlotBytes]byte
}

func newItemCache(bytes int64) *itemCache {
	c := &itemCache{}
	c.setsMax = max(1, int(bytes/int64(len(c.shards)*itemSetBytes)))
	return c
}

// get copies an item, as it is in the ledger of a size, into buffer. It gives nil if it is not kept.
func (c *itemCache) get(id ledger.ItemID, size uint64, buffer *[itemSlotBytes]byte) []byte {
	shard := &c.shards[id[0]]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if shard.changed > size || len(shard.sets) == 0 {
		return nil
	}
	set, way := shard.find(id)
	if way < 0 {
		return nil
	}
	slot := set.use(way)
	if slot.size == 0 {
		return nil
	}
	*buffer = slot.value
	return buffer[:slot.size]
}

// keep takes an item that was read in the ledger of a size, unless it may have changed since.
func (c *itemCache) keep(id ledger.ItemID, size uint64, value []byte) {
	shard := &c.shards[id[0]]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	if shard.changed <= size {
		shard.put(id, value, c.setsMax)
	}
}

// change takes an item of the batch that grows the ledger to a size. It must be called before
// anybody can read that batch.
func (c *itemCache) change(id ledger.ItemID, size uint64, value []byte) {
	shard := &c.shards[id[0]]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	shard.changed = size
	if shard.newer != nil {
		shard.newer[id] = true
	}
	shard.put(id, value, c.setsMax)
}

// find gives the set and way of an item, or the set that would take it and -1.
func (s *itemShard) find(id ledger.ItemID) (_ *itemSet, way int) {
	first := s.setOf(id[2:])
	if way = first.find(id); way >= 0 || !s.grown {
		return first, way
	}
	second := s.setOf(id[6:])
	if way = second.find(id); way >= 0 || second.taken < first.taken {
		return second, way
	}
	return first, -1
}

func (s *itemShard) setOf(random []byte) *itemSet {
	return &s.sets[binary.BigEndian.Uint32(random)%uint32(len(s.sets))]
}

func (s *itemShard) put(id ledger.ItemID, value []byte, setsMax int) {
	if len(s.sets) < setsMax && s.count >= len(s.sets)*itemWays*2/3 {
		sets := min(max(1, 2*len(s.sets)), setsMax)
		s.grown = sets == setsMax
		s.grow(sets)
	}
	if len(value) > itemSlotBytes {
		value = nil
	}
	set, way := s.find(id)
	if way < 0 && value == nil {
		return
	}
	if way < 0 {
		way, set.taken = itemWays-1, min(set.taken+1, itemWays)
	}
	slot := set.use(way)
	s.count += min(len(value), 1) - min(int(slot.size), 1)
	set.ways[0].tag, slot.id, slot.size = id[1], id, uint8(copy(slot.value[:], value))
}

func (s *itemShard) grow(sets int) {
	old := s.sets
	s.sets, s.count = make([]itemSet, sets), 0
	for i := range s.sets {
		for way := range uint8(itemWays) {
			s.sets[i].ways[way].slot = way
		}
	}
	for i := range old {
		for _, way := range slices.Backward(old[i].ways[:]) {
			if slot := &old[i].slots[way.slot]; slot.size > 0 {
				s.put(slot.id, slot.value[:slot.size], sets)
			}
		}
	}
}

// find gives the way of an item, or -1.
func (s *itemSet) find(id ledger.ItemID) int {
	return slices.IndexFunc(s.ways[:], func(way itemWay) bool { return way.tag == id[1] && s.slots[way.slot].id == id })
}

// use makes a way the first and gives its slot.
func (s *itemSet) use(way int) *itemSlot {
	used := s.ways[way]
	copy(s.ways[1:], s.ways[:way])
	s.ways[0] = used
	return &s.slots[used.slot]
}
