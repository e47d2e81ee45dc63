package store

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// An item's history is read along the links of its entries, from the last one back.
// Every sixteenth entry or so has a landmark, at which a walk may begin: an item of few
// entries has none, and no page of a long history costs more than its own entries and
// about sixteen others. What has one follows from the entry's leaf, which nobody who
// signs an event can choose.

const (
	entriesPerLandmark = 16
	shortHistoryMax    = 2 // entries after the first
)

func isLandmark(leaf merkle.Hash) bool { return leaf[0]%entriesPerLandmark == 0 }

// EstimateItemEntries estimates the number of entries that name an item, without reading any of them. Each entry adds
// 16 with a chance of one in 16. The estimate stops once it has reached limit.
func (s *Snapshot) EstimateItemEntries(item rules.Item, limit int) (entries int, err error) {
	if item.LastIndex == item.Registered {
		return 0, nil
	}
	from, to := landmarkKey(item.ID, item.Registered), landmarkKey(item.ID, item.LastIndex+1)
	err = s.scan(from, to, "a landmark of an item", func(_, _ []byte) (bool, error) {
		entries += entriesPerLandmark
		return entries < limit, nil
	})
	return entries, err
}

// ItemEntries hands the entries that name an item to use, its registration first and
// those from index from on, until use says stop; use may keep the bytes. An item that
// is not in the ledger has none. An error of use ends the call and is returned as it
// is; another one is a CorruptError that names the entry.
func (s *Snapshot) ItemEntries(item ledger.ItemID, from uint64, use func(index uint64, entry []byte) (more bool, err error)) error {
	state, ok, err := s.item(item)
	if err != nil || !ok {
		return err
	}
	if from <= state.Registered {
		entry, err := s.entry(state.Registered)
		if err != nil {
			return err
		}
		if more, err := use(state.Registered, entry); err != nil || !more {
			return err
		}
	}
	for next := max(from, state.Registered+1); next <= state.LastIndex; {
		walked, err := s.stretch(item, next, state.LastIndex)
		if err != nil {
			return err
		}
		for _, w := range slices.Backward(walked) {
			if more, err := use(w.index, w.entry); err != nil || !more {
				return err
			}
		}
		next = walked[0].index + 1
	}
	return nil
}

// stretch gives the next entries that name an item, from an index on and up to its last entry at most, the latest
// first. Most histories are short, and reading a few entries costs less than seeking a landmark.
func (r reading) stretch(item ledger.ItemID, from, last uint64) ([]walkedEntry, error) {
	walked, err := r.walkBack(item, last, from, shortHistoryMax+1)
	if err == nil && len(walked) <= shortHistoryMax { // damage at the end must not hide the earlier stretches
		return walked, nil
	}
	if last, err = r.landmark(item, from, last); err != nil {
		return nil, err
	}
	return r.walkBack(item, last, from, math.MaxInt)
}

// landmark gives the first one of [from, last), else last.
func (r reading) landmark(item ledger.ItemID, from, last uint64) (uint64, error) {
	found := last
	err := r.scan(landmarkKey(item, from), landmarkKey(item, last), "a landmark of an item", func(key, _ []byte) (bool, error) {
		found = binary.BigEndian.Uint64(key[1+itemBytes:])
		return false, nil
	})
	return found, err
}

type walkedEntry struct {
	index uint64
	entry []byte
}

// walkBack gives the entries that name an item from index at, which does, back to the
// first one that is not below least, and at most count of them.
func (r reading) walkBack(item ledger.ItemID, at, least uint64, count int) ([]walkedEntry, error) {
	var walked []walkedEntry
	for at >= least && len(walked) < count {
		e, err := r.event(at)
		if err != nil {
			return nil, err
		}
		links, named := e.event.ItemLinks(e.entry.Links), slices.Index(e.event.Names(), item)
		if named < 0 || named >= len(links) || links[named] >= at {
			return nil, corruptEntry(at, nil, "it has no link to the entry before it that names item "+item.String())
		}
		walked = append(walked, walkedEntry{at, e.bytes})
		at = links[named]
	}
	return walked, nil
}
