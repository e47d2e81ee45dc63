package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
)

// Withdraw is 'custody withdraw'.
func Withdraw(a *cli.App) *cobra.Command {
	action := cli.Action{
		Prefer:   []dealer.State{dealer.Sent},
		Scripted: func(*dealer.Result) string { return "Item %s is withdrawn; it stays with you." },
	}
	cmd := &cobra.Command{
		Use:   "withdraw ITEM...",
		Short: "Take back an item that you sent and that is not received yet",
		Long:  "Take back an item that you sent and that is not received yet. If the goods had\nleft already, you state that you have them back.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.Run(cmd.Context(), a, args, func(s *shop.Service, t dealer.Target) (*dealer.Plan, error) {
				return s.Shipping.PlanWithdrawal(cmd.Context(), t)
			})
		},
	}
	action.Add(cmd)
	action.AddOffer(cmd)
	return action.AddFlags(a, cmd)
}
