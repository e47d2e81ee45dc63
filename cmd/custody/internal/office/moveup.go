package office

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MoveUpNotice is what a shop on its own confirms before MoveUp.
const MoveUpNotice = "Your records move up to rules version 5. You can then fix goods that were worked on, lent or sold, " +
	"and undo a fix. This is permanent. Older releases of this program cannot open your records afterward, " +
	"and they reject your new proofs as invalid, so whoever checks your papers must upgrade too."

// CanMoveUp reports whether the account is a shop on its own under rules version 4. It asks the node, because a
// restored backup may be from before the shop moved up.
func CanMoveUp(ctx context.Context, a *account.Account, c *client.Client) (bool, error) {
	if a.OwnNode() == nil {
		return false, nil
	}
	status, err := c.Status(ctx)
	return status.GetRulesVersion() == ledger.RulesVersion4, err
}

// MoveUp brings rules version 5 into force for a shop on its own, which needs no vote. It is safe to repeat.
func MoveUp(ctx context.Context, c *client.Client) error {
	release := &custodyv1.RulesRelease{Version: ledger.RulesVersion5, Release: version.Release()}
	resolution, err := ledger.NewResolution(&custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: release}})
	if err != nil {
		return err
	}
	return c.SubmitResolution(ctx, resolution.Encode(), false)
}
