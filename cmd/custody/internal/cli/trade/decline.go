package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Decline is 'custody decline'.
func Decline(a *cli.App) *cobra.Command {
	reason := custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED
	action := cli.Action{Prefer: []stock.State{stock.Waiting}}
	cmd := &cobra.Command{
		Use:   "decline ITEM...",
		Short: "Decline an item that was sent to you",
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.Run(a, request.Of(reason), args...)
		},
	}
	cli.Choice(cmd, &reason, "reason", "why")
	action.Add(cmd)
	action.AddOffer(cmd)
	return action.AddFlags(a, cmd)
}
