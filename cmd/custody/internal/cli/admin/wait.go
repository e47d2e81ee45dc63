package admin

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Whoever waits asks soon at first, and later less often.
const (
	pollMin = 500 * time.Millisecond
	pollMax = 10 * time.Second
)

// wait asks the ledger whether the admission is on it, and the association's node whether
// it was refused.
type wait struct {
	pending *pending
	ledger  *client.Client
	node    *client.JoinNode
}

func newWait(a *cli.App, p *pending) (*wait, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	n, err := nodeOf(a, p.invitation)
	return &wait{p, c, n}, err
}

func (w *wait) admitted(ctx context.Context) (bool, error) {
	receipt, _, err := w.ledger.Receipt(ctx, w.pending.event, client.Linearizable)
	return receipt != nil, err
}

// until returns when the business is admitted. Nodes that do not answer are waited for.
func (w *wait) until(ctx context.Context) error {
	for pause := pollMin; ; pause = min(pause*5/4, pollMax) {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		admitted, err := w.admitted(ctx)
		if admitted {
			return nil
		}
		if err != nil && !errors.Is(err, client.ErrUnreachable) {
			return err
		}
		found, err := w.node.Invitation(ctx, w.pending.invitation.Code[:])
		if err == nil {
			err = refused(found)
		}
		if err != nil && !errors.Is(err, client.ErrUnreachable) {
			return err
		}
	}
}

// refused tells whether the association said no.
func refused(found *custodyv1.GetInvitationResponse) error {
	if found.State != custodyv1.InvitationState_INVITATION_STATE_REFUSED {
		return nil
	}
	return &cli.ExitError{Code: cli.ExitRefused, Err: errors.New("your association refused the request"), Hint: "Call it. If it sends a new invitation, 'custody join LINK' takes the same keys."}
}
