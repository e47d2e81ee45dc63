package enroll

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Polling backs off from pollMin to pollMax.
const (
	pollMin = 500 * time.Millisecond
	pollMax = 10 * time.Second
)

// joinWatcher asks the ledger whether the admission is on it, and the association's node whether
// it was refused.
type joinWatcher struct {
	pending *pendingJoin
	ledger  *client.Client
	node    *client.JoinNode
}

func newJoinWatcher(a *account.Account, p *pendingJoin) (*joinWatcher, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	n, err := dialInviter(a, p.invitation)
	return &joinWatcher{p, c, n}, err
}

func (w *joinWatcher) admitted(ctx context.Context) (bool, error) {
	receipt, _, err := w.ledger.Receipt(ctx, w.pending.event, client.Linearizable)
	return receipt != nil, err
}

// wait returns when the business is admitted. Nodes that do not answer are waited for.
func (w *joinWatcher) wait(ctx context.Context) error {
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
			err = checkNotRefused(found)
		}
		if err != nil && !errors.Is(err, client.ErrUnreachable) {
			return err
		}
	}
}

func checkNotRefused(found *custodyv1.GetInvitationResponse) error {
	if found.State != custodyv1.InvitationState_INVITATION_STATE_REFUSED {
		return nil
	}
	return fault.New(JoinRefused, "", "your association refused the request")
}
