package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Void is 'custody void'.
func Void(a *cli.App) *cobra.Command {
	reason := custodyv1.VoidReason_VOID_REASON_MISTAKE
	var action cli.Action
	var strict bool
	cmd := &cobra.Command{
		Use:   "void ITEM",
		Short: "Take back your own registration, before the item was ever sent or sold",
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.Run(a, request.Of(request.Void{Reason: reason, IsStrict: strict}), args...)
		},
	}
	cli.Choice(cmd, &reason, "reason", "why")
	cmd.Flags().BoolVar(&strict, "strict", false, "sign nothing if that would hide a stop, a warning or a listed country")
	action.Add(cmd)
	return action.AddFlags(a, cmd)
}
