package api

import (
	"bytes"
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// What a streaming read takes from the store at once. Snapshots are not held
// while a caller takes its time.
const (
	chunkEntriesMax = 256
	chunkBytesMax   = 512 << 10
)

type rawEntry struct {
	index uint64
	bytes []byte
}

// Watch streams entries as this node applies them.
func (s *ledgerService) Watch(request *custodyv1.WatchRequest, stream custodyv1.LedgerService_WatchServer) error {
	ctx := stream.Context()
	var item *ledger.ItemID
	if len(request.Item) > 0 {
		if f := fixed(request.Item, len(ledger.ItemID{}), "item", "an item id"); f != nil {
			return f
		}
		id := ledger.ItemID(request.Item)
		item = &id
	}
	switch {
	case item != nil && request.ConcerningMe:
		return invalid(contract.ReasonInvalidArgument, "concerning_me", "name an item, or ask for what concerns you, not both")
	case item == nil && !request.ConcerningMe:
		if f := mayAsk(callerOf(ctx), access.Log); f != nil {
			return f
		}
	}
	if err := s.mayWatch(ctx, request.FromIndex, item); err != nil {
		return err
	}
	if request.ConcerningMe {
		ctx = asLoggedIn(ctx)
	}
	next := request.FromIndex
	for {
		entries, upTo, err := s.chunk(ctx, next, item, request.ConcerningMe)
		if err != nil {
			return err
		}
		for _, e := range entries {
			if err := stream.Send(&custodyv1.WatchResponse{Entry: &custodyv1.RawEntry{Index: e.index, Entry: e.bytes}}); err != nil {
				return err
			}
		}
		if item == nil && upTo-next == chunkEntriesMax { // it reads the past
			if err := readTurn(ctx, s.config.Shares, true, chunkEntriesMax*share.EntryCost); err != nil {
				return err
			}
		}
		if more := upTo > next; more {
			next = upTo
			continue
		}
		if err := s.backend.WaitSize(ctx, next+1); err != nil {
			return err
		}
	}
}

// asLoggedIn makes a caller to whom all reads are open the party of its login, if it shows one:
// what it may see is not what concerns it.
func asLoggedIn(ctx context.Context) context.Context {
	if g := callerOf(ctx).unchecked; g != nil {
		if c, f := g.identifyParty(ctx); f == nil && c.party != (ledger.PartyID{}) {
			return context.WithValue(ctx, callerKey{}, c)
		}
	}
	return ctx
}

// mayWatch refuses what would wait for ever.
func (s *ledgerService) mayWatch(ctx context.Context, from uint64, item *ledger.ItemID) error {
	snapshot, err := reader{s.backend}.atLeast(ctx, from, "from_index")
	if err != nil {
		return err
	}
	if item != nil {
		_, _, err = itemFor(ctx, snapshot, item[:], "item")
	}
	if broken := snapshot.Err(); broken != nil {
		err = broken
	}
	if closing := snapshot.Close(); err == nil {
		err = closing
	}
	return err
}

// chunk copies the next entries that are there, all, those that name an item, or those
// that concern the caller, and gives the index from which to go on. It gives only what
// the caller may see now.
func (s *ledgerService) chunk(ctx context.Context, from uint64, item *ledger.ItemID, concerning bool) (entries []rawEntry, next uint64, err error) {
	snapshot, err := reader{s.backend}.sound(s.backend.Read(ctx, stale))
	if err != nil {
		return nil, 0, err
	}
	defer func() {
		if closing := snapshot.Close(); err == nil {
			err = closing
		}
	}()
	if err := checkOpenReads(ctx, snapshot); err != nil || snapshot.Size() <= from {
		return nil, from, err
	}
	if item == nil {
		entries, next, err = copyEntries(snapshot, from, snapshot.Size())
		if err == nil && concerning {
			entries, err = concernsOf(callerOf(ctx), snapshot, entries)
		}
		return entries, next, err
	}
	_, sight, err := itemFor(ctx, snapshot, item[:], "item")
	if err != nil {
		return nil, 0, err
	}
	v := viewer{callerOf(ctx), snapshot, *item, sight}
	size := 0
	next = snapshot.Size()
	err = snapshot.ItemEntries(*item, from, func(index uint64, entry []byte) (bool, error) {
		if len(entries) == chunkEntriesMax || size >= chunkBytesMax {
			next = index
			return false, nil
		}
		if shown, err := v.shows(index); err != nil || !shown {
			return err == nil, err
		}
		entries = append(entries, rawEntry{index, entry})
		size += len(entry)
		return true, nil
	})
	if err != nil {
		return nil, 0, err
	}
	return entries, next, nil
}

// concernsOf leaves those entries that a party signed or is named in, and those on items
// as far as it sees them. An entry of its own that names other items is shown whole: the
// party signed it.
func concernsOf(c caller, snapshot *store.Snapshot, entries []rawEntry) ([]rawEntry, error) {
	var kept []rawEntry
	for _, e := range entries {
		event, err := eventOf(e.index, e.bytes)
		if err != nil {
			return nil, err
		}
		if event == nil {
			continue
		}
		shown := c.takesPartIn(event)
		for _, item := range event.Touches() {
			if shown {
				break
			}
			sight, err := sightOfParty(snapshot, c, item)
			if err != nil {
				return nil, err
			}
			if shown, err = (viewer{c, snapshot, item, sight}).shows(e.index); err != nil {
				return nil, err
			}
		}
		if shown {
			kept = append(kept, e)
		}
	}
	return kept, nil
}

// copyEntries copies entries of [from, to) up to the size of a chunk.
func copyEntries(snapshot *store.Snapshot, from, to uint64) (entries []rawEntry, next uint64, err error) {
	to = min(to, from+chunkEntriesMax)
	size := 0
	err = snapshot.Entries(from, to, func(index uint64, entry []byte) error {
		if size > 0 && size+len(entry) > chunkBytesMax {
			return errChunkFull
		}
		entries = append(entries, rawEntry{index, bytes.Clone(entry)})
		size += len(entry)
		return nil
	})
	if err != nil && !errors.Is(err, errChunkFull) {
		return nil, 0, err
	}
	return entries, from + uint64(len(entries)), nil
}

var errChunkFull = errors.New("api: a chunk is full")
