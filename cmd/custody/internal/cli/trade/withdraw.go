package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// Withdraw is 'custody withdraw'.
func Withdraw(a *cli.App) *cobra.Command {
	action := cli.Action{Prefer: []stock.State{stock.Sent}, InLot: true}
	cmd := &cobra.Command{
		Use:   "withdraw ITEM...",
		Short: "Take back an item that you sent and that is not received yet",
		Long:  "Take back an item that you sent and that is not received yet. If the goods had\nleft already, you state that you have them back.",
		RunE: func(cmd *cobra.Command, args []string) error {
			action.Planned = func(plans []*planning.Plan) error { return warnOfOthers(a, args, plans) }
			return action.Run(a, request.Of(request.Withdrawal{}), args...)
		},
	}
	action.Add(cmd)
	action.AddOffer(cmd)
	return action.AddFlags(a, cmd)
}

// warnOfOthers warns of the pieces beside the parts that the plans have found for some stock numbers.
func warnOfOthers(a *cli.App, names []string, plans []*planning.Plan) error {
	s, err := a.Shop()
	if err != nil {
		return err
	}
	for i, p := range plans {
		left, err := s.Holdings.One(names[i], p.Item)
		if err != nil {
			return err
		}
		a.WarnOfOtherPieces(left)
	}
	return nil
}
