package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DisputeEnd returns how a dispute that the caller opened has ended, by one node's word, and whether the dispute is
// recorded. The end is nil while the dispute is open, and from a node of an earlier version.
func (c *Client) DisputeEnd(ctx context.Context, dispute ledger.EventID) (end *custodyv1.DisputeEnd, recorded bool, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		request := &custodyv1.GetReceiptRequest{EventId: dispute[:], DisputeEnd: true}
		response, err := n.ledger.GetReceipt(ctx, request)
		if err != nil && classify(err).reason == ledger.UnknownField {
			request.DisputeEnd = false
			response, err = n.ledger.GetReceipt(ctx, request)
		}
		end, recorded = response.GetDisputeEnd(), response.GetReceipt() != nil
		return err
	})
	return end, recorded, err
}
