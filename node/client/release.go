package client

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
)

// withAnyRelease is with for a read that papers depend on, and that a node of an earlier release may lack. Such a
// node's refusal does not end the call: the other nodes are asked, because a quorum may sign without that node.
// If no node can serve the call, the error is the first refusal.
func (c *Client) withAnyRelease(ctx context.Context, op func(context.Context, *node) error) (*call, error) {
	return c.with(ctx, reading, func(ctx context.Context, n *node) error {
		err := op(ctx, n)
		if isUnsupported(err) {
			return unsupportedError{err}
		}
		return err
	})
}

// isUnsupported reports whether a node lacks a method, a version or a field of the request. The status code differs
// between releases, so only the reason counts.
func isUnsupported(err error) bool {
	if err == nil {
		return false
	}
	reason := classify(err).reason
	return reason == ReasonMethodClosed || reason == ledger.UnknownField
}

// unsupportedError marks a refusal after which the next node is asked.
type unsupportedError struct{ error }

func (e unsupportedError) Unwrap() error { return e.error }
