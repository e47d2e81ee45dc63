package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
)

// Repair is 'custody repair'.
func Repair(a *cli.App) *cobra.Command {
	var typed workshop.Repair
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "repair ITEM [--hand-back]",
		Short: "Take in a piece that you sold for repair, or hand it back; it stays the customer's",
		Long: `Take in a piece that you sold, without buying it back.
The piece is neither stock nor a new sale. While you have it, you can record work with
'custody transform rework', and pass it to a member with 'custody send --mode service'.

Pieces that other shops sold cannot be taken in this way.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			action.Prefer = []stock.State{stock.Gone}
			if typed.HandBack {
				action.Prefer = []stock.State{stock.InRepair}
			}
			return action.Run(a, request.Of(typed), args...)
		},
	}
	cmd.Flags().BoolVar(&typed.HandBack, "hand-back", false, "the customer has it again")
	action.Add(cmd)
	return action.AddFlags(a, cmd)
}
