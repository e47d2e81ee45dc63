package proof

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
)

// signersPause is the time before each question whether enough signers run.
const signersPause = time.Second

// WhileSignersRun is context.WithTimeout for a request that a quorum must sign. A busy ledger gets the whole timeout,
// but the request ends early if a working node says that it reaches too few others.
func WhileSignersRun(ctx context.Context, c *client.Client, timeout time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	ctx, giveUp := context.WithCancelCause(ctx)
	go func() {
		for ticks := time.Tick(signersPause); ; {
			select {
			case <-ctx.Done():
				return
			case <-ticks:
			}
			status, _ := c.Status(ctx) // the request itself reports a node that does not answer
			members := c.Members().InForce
			reached := len(members.Nodes) - len(status.GetPeers().GetUnreachable())
			mayBeCutOff := status.GetLeaderNodeId() == "" // the other nodes may still have a quorum
			if !mayBeCutOff && reached < int(members.Quorum) {
				giveUp(context.DeadlineExceeded)
			}
		}
	}()
	return ctx, cancel
}
