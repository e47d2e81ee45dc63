package client

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SignedHeads returns a node's last final checkpoint, and the last checkpoint that the node signed itself. Both are
// signed notes, or nil if the node has none. They are not verified, because this call is the input of an audit. For
// a verified checkpoint, use [Client.Final].
func (c *Client) SignedHeads(ctx context.Context) (final, own []byte, err error) {
	_, err = c.with(ctx, asking, func(ctx context.Context, n *node) error {
		response, err := n.audit.GetCheckpoint(ctx, &custodyv1.GetCheckpointRequest{})
		if err == nil {
			final, own = response.Final, response.Own
		}
		return err
	})
	return final, own, err
}
