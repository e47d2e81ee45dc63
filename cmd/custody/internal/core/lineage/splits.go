package lineage

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// KeepSplits notes the items that an entry separated from another item: by a split, by bench work, or by accepting
// only part of an offer.
func KeepSplits(t *book.Tx, entry client.Entry) {
	add := func(from *custodyv1.ItemRef, output int, sent uint64) {
		t.AddSplit(ledger.NewItemID(entry.Event.ID, uint32(output)),
			book.Split{From: wire.ItemID(from.GetItem()), Entry: entry.Index, Sent: sent})
	}
	switch body := entry.Event.Body.(type) {
	case *custodyv1.Transform:
		if body.Process == custodyv1.Process_PROCESS_SPLIT && len(body.Inputs) == 1 {
			for i := range body.Outputs {
				add(body.Inputs[0], i, 0)
			}
		}
		meltsOne := body.Process == custodyv1.Process_PROCESS_MELT && len(body.Inputs) == 1 && len(body.Additions) == 0
		hasOneSource := meltsOne || body.Process == custodyv1.Process_PROCESS_CUT
		for i, o := range body.Outputs {
			if (hasOneSource || o.BillLine != 0) && len(body.Inputs) > 0 {
				t.AddMadeFrom(ledger.NewItemID(entry.Event.ID, uint32(i)), wire.ItemID(body.Inputs[0].GetItem()), entry.Index)
			}
		}
	case *custodyv1.Accept:
		if body.Received != nil {
			add(body.Item, 0, body.Received.Micrograms)
		}
	}
}

// TraceSplits returns the splits that led to an item. It first copies the splits that no sync has seen, because their
// outputs were split again before the next sync.
func (s *Tracer) TraceSplits(ctx context.Context, item ledger.ItemID) ([]book.Split, error) {
	// Each round copies the history of the oldest known ancestor, until no older ancestor turns up.
	for asked := (ledger.ItemID{}); ; {
		splits, err := s.Book.Splits()
		if err != nil {
			return nil, err
		}
		chain := splits.Of(item)
		top := item
		if len(chain) > 0 {
			top = chain[len(chain)-1].From
		}
		if top == asked {
			return chain, nil
		}
		asked = top
		for entry, err := range s.Client.History(ctx, top, client.Linearizable) {
			if errors.Is(err, client.ErrRefused) || errors.Is(err, client.ErrPartial) { // another business's item
				break
			}
			if err != nil {
				return nil, err
			}
			err = s.Book.UpdateCopy(func(t *book.Tx) error {
				KeepSplits(t, entry)
				return nil
			})
			if err != nil {
				return nil, err
			}
		}
	}
}

// HeirsOf returns the heirs of each source: the source itself, and all items split off it, made of it or set with it.
func (s *Tracer) HeirsOf(sources []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	splits, err := s.Book.Splits()
	if err != nil {
		return nil, err
	}
	heirs := splits.Below(sources...)
	for source, parts := range heirs {
		heirs[source] = slices.Insert(parts, 0, source)
	}
	made, err := s.Book.MadeOf(slices.Concat(slices.Collect(maps.Values(heirs))...))
	if err != nil {
		return nil, err
	}
	for source, parts := range heirs {
		for _, part := range parts {
			heirs[source] = append(heirs[source], made[part]...)
		}
	}
	return heirs, nil
}

// HeirsOfLots is like HeirsOf, but begins at the lot that each source was split off. The remainder of a lot keeps the
// lot's stock number, so a supplier's answer about the lot is stored on the remainder. The answer also applies to the
// parts that were sold or set earlier.
func (s *Tracer) HeirsOfLots(sources []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	splits, err := s.Book.Splits()
	if err != nil {
		return nil, err
	}
	lotOf := map[ledger.ItemID]ledger.ItemID{}
	for _, source := range sources {
		lotOf[source] = splits.LotOf(source)
	}
	ofLots, err := s.HeirsOf(slices.Collect(maps.Values(lotOf)))
	if err != nil {
		return nil, err
	}
	heirs := map[ledger.ItemID][]ledger.ItemID{}
	for source, lot := range lotOf {
		heirs[source] = ofLots[lot]
	}
	return heirs, nil
}
