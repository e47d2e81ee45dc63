package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DisputeEnd returns the ruling on a dispute that the caller opened, and whether the dispute is recorded at all.
// The ruling is nil while the dispute is open. One node supplies the answer, without proof.
func (c *Client) DisputeEnd(ctx context.Context, dispute ledger.EventID) (end *custodyv1.DisputeEnd, recorded bool, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		request := &custodyv1.GetReceiptRequest{EventId: dispute[:], DisputeEnd: true}
		response, err := n.ledger.GetReceipt(ctx, request)
		end, recorded = response.GetDisputeEnd(), response.GetReceipt() != nil
		return err
	})
	return end, recorded, err
}
