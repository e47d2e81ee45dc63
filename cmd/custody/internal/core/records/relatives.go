package records

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LotOf describes the lot that an item was bought out of.
// It returns nil unless the reader can see that an acceptance created the item.
func LotOf(ctx context.Context, c *client.Client, view *custodyv1.ItemView) *format.FromLot {
	if view.GetRegisteredIndex() == 0 || view.Registration != nil || view.Output != nil {
		return nil
	}
	for entry, err := range c.History(ctx, ledger.ItemID(view.Item), client.Linearizable) {
		if err != nil || entry.Index > view.RegisteredIndex {
			break
		}
		if _, accepts := entry.Event.Body.(*custodyv1.Accept); accepts && entry.Index == view.RegisteredIndex {
			from, _ := c.Confidential(ctx)
			return &format.FromLot{Confidential: from != 0 && entry.Index >= from}
		}
	}
	return nil
}

// OutermostPiece returns the view of the outermost piece around an item. It returns nil if the item is loose, or if
// the node does not show all the pieces around it.
func (s *Reader) OutermostPiece(ctx context.Context, view *custodyv1.ItemView) (*custodyv1.ItemView, error) {
	seen := map[string]bool{} // a node could name pieces in a circle
	for len(view.Within) > 0 && !seen[string(view.Within)] {
		seen[string(view.Within)] = true
		piece, err := s.Client.GetItem(ctx, ledger.ItemID(view.Within), client.Linearizable)
		if wire.RefusedFor(err, client.ReasonNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		isPart := func(child []byte) bool { return slices.Equal(child, view.Item) }
		if !slices.ContainsFunc(piece.Item.Matter.GetChildren(), isPart) {
			return nil, nil
		}
		view = piece.Item
		if len(view.Within) == 0 {
			return view, nil
		}
	}
	return nil, nil
}

// IsSplitOff reports whether the reader can see that a split made an item.
func IsSplitOff(ctx context.Context, c *client.Client, view *custodyv1.ItemView) bool {
	if view.RegisteredIndex == 0 || view.Output == nil {
		return false
	}
	for entry, err := range c.History(ctx, ledger.ItemID(view.Item), client.Linearizable) {
		if err != nil || entry.Index > view.RegisteredIndex {
			break
		}
		if body, ok := entry.Event.Body.(*custodyv1.Transform); ok && entry.Index == view.RegisteredIndex {
			return body.Process == custodyv1.Process_PROCESS_SPLIT
		}
	}
	return false
}
