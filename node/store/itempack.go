package store

import (
	"encoding/binary"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// numberedMax bounds the parties that get a number, about 60 bytes each. Items of further ones are not kept.
	numberedMax = 1 << 18
	// unpackedBytesMax is the longest stored item that may fit a slot.
	unpackedBytesMax = itemSlotBytes + 2*(partyBytes-1)
)

// packedItems is an itemCache in which a short number stands for an item's registrant, and one
// for its holder: ids of the same few parties would take a third of it. Its methods are those of
// itemCache, for stored items. Safe for concurrent use. A nil one keeps nothing.
type packedItems struct {
	cache *itemCache

	mu      sync.RWMutex
	numbers map[ledger.PartyID]uint64
	parties []ledger.PartyID // by number; a number is never given up
}

func newPackedItems(bytes int64) *packedItems {
	return &packedItems{cache: newItemCache(bytes), numbers: map[ledger.PartyID]uint64{}}
}

func (p *packedItems) get(id ledger.ItemID, size uint64, buffer *[unpackedBytesMax]byte) []byte {
	if p == nil {
		return nil
	}
	var slot [itemSlotBytes]byte
	packed := p.cache.get(id, size, &slot)
	if packed == nil {
		return nil
	}
	head, rest := packed[:itemHeadBytes], packed[itemHeadBytes:]
	registrant, rest := p.party(rest)
	stored := append(append(buffer[:0], head...), registrant[:]...)
	if !endsWithParty(head) {
		return append(stored, rest...)
	}
	last, rest := p.party(rest)
	return append(append(stored, rest...), last[:]...)
}

func (p *packedItems) keep(id ledger.ItemID, size uint64, stored []byte) {
	if p != nil {
		var buffer [unpackedBytesMax]byte
		p.cache.keep(id, size, p.pack(buffer[:0], stored))
	}
}

func (p *packedItems) change(id ledger.ItemID, size uint64, stored []byte) {
	var buffer [unpackedBytesMax]byte
	p.cache.change(id, size, p.pack(buffer[:0], stored))
}

// pack writes: head | registrant's number | number of the party at the end, if any | what stands between.
// It gives nil for an item that cannot be kept.
func (p *packedItems) pack(b, stored []byte) []byte {
	if len(stored) > unpackedBytesMax {
		return nil
	}
	head, rest := stored[:itemHeadBytes], stored[itemHeadBytes+partyBytes:]
	b, ok := p.appendNumber(append(b, head...), ledger.PartyID(stored[itemHeadBytes:]))
	if end := len(rest) - partyBytes; ok && endsWithParty(head) {
		b, ok = p.appendNumber(b, ledger.PartyID(rest[end:]))
		rest = rest[:end]
	}
	if !ok {
		return nil
	}
	return append(b, rest...)
}

func (p *packedItems) appendNumber(b []byte, party ledger.PartyID) (_ []byte, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	number, ok := p.numbers[party]
	if !ok && len(p.parties) < numberedMax {
		number, ok = uint64(len(p.parties)), true
		p.numbers[party], p.parties = number, append(p.parties, party)
	}
	return binary.AppendUvarint(b, number), ok
}

// party takes a number off b.
func (p *packedItems) party(b []byte) (_ ledger.PartyID, rest []byte) {
	number, n := binary.Uvarint(b)
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.parties[number], b[n:]
}
