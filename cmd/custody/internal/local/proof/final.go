package proof

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AddParts completes a final read that rests on a statement, which has only the weight and the count. The item's parts
// are from its signed summary, and the ids of its set items are one node's word.
func AddParts(ctx context.Context, c *client.Client, item ledger.ItemID, stated *client.Stated, now *custodyv1.ItemView) error {
	if stated.Summary != nil {
		return nil
	}
	found, err := SignedSummaries(ctx, c, item)
	if errors.Is(err, client.ErrTampered) {
		return err
	}
	if signed := found[item]; signed != nil && !signed.Portion && signed.Body.Matter.Mass == stated.Statement.Micrograms {
		stated.Item.Matter = client.MatterOf(signed.Body)
		stated.Item.Matter.Children = now.GetMatter().GetChildren()
	}
	return nil
}
