package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Changes is one page from [Client.ListChanged].
type Changes struct {
	// Items are the changed items. An item may occur more than once.
	Items []ledger.ItemID
	// Next is the index to pass to the next call.
	Next uint64
	// Size is the ledger's size. Once Next has reached it, there are no more changes.
	Size uint64
}

// ListChanged returns a party's items that were changed by entries from the index from on. One call examines a
// limited number of entries, so call again with [Changes.Next] until that reaches [Changes.Size]. Items that the
// party may no longer see, such as one whose offer was withdrawn, are left out.
//
// The read is [Linearizable], and one node supplies it without proof.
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
