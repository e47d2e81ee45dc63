package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Changes are the items of a party that some entries have changed.
type Changes struct {
	Items []ledger.ItemID // may be repeated
	Next  uint64          // the first entry that was not looked at
	Size  uint64          // of the ledger; there is no more if Next has reached it
}

// ListChanged looks at some entries from an index on. It is linearizable, and the node's word.
// Items that the party may no longer see, such as one whose offer was withdrawn, are not named.
// Nodes of earlier versions refuse the call.
func (c *Client) ListChanged(ctx context.Context, party ledger.PartyID, from uint64) (*Changes, error) {
	var changes *Changes
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
		response, err := n.ledger.ListChanged(ctx, &custodyv1.ListChangedRequest{Party: party[:], FromIndex: from})
		if err != nil {
			return err
		}
		changes = &Changes{Next: response.NextIndex, Size: response.ReadAt.GetSize()}
		if changes.Next <= from && changes.Next < changes.Size {
			return n.tampered("a list of changes that does not advance")
		}
		for _, item := range response.Items {
			if len(item) != len(ledger.ItemID{}) {
				return n.tampered("an item id of %d bytes", len(item))
			}
			changes.Items = append(changes.Items, ledger.ItemID(item))
		}
		return nil
	})
	return keep(changes, err)
}
