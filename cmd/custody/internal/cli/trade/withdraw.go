package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
)

// Withdraw is 'custody withdraw'.
func Withdraw(a *cli.App) *cobra.Command {
	action := cli.Action{Prefer: []stock.State{stock.Sent}, InLot: true}
	cmd := &cobra.Command{
		Use:   "withdraw ITEM...",
		Short: "Take back an item that you sent and that is not received yet",
		Long:  "Take back an item that you sent and that is not received yet. If the goods had\nleft already, you state that you have them back.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.Run(cmd.Context(), a, args, func(s *shop.Service, t stock.Target) (*planning.Plan, error) {
				return s.Shipping.PlanWithdrawal(cmd.Context(), t)
			})
		},
	}
	action.Add(cmd)
	action.AddOffer(cmd)
	return action.AddFlags(a, cmd)
}
