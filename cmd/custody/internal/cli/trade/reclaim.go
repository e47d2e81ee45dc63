package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger"
)

// Reclaim is 'custody reclaim'.
func Reclaim(a *cli.App) *cobra.Command {
	var association string
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "reclaim ITEM --association NAME --draft FILE",
		Short: "Take custody of your goods back after their term; an association of the holder countersigns",
		RunE: func(_ *cobra.Command, args []string) error {
			found, err := a.Association(a.Context(), association)
			if err != nil {
				return err
			}
			planner := func(s *shop.Service) cli.Planner[ledger.PartyID] { return s.Reports.PlanReclaim }
			return cli.Perform(a, &action, args[0], planner, found.ID,
				"Item %s is reclaimed.")
		},
	}
	cmd.Flags().StringVar(&association, "association", "", "an association that sponsors the holder, or any if those have left: its name or party id")
	action.AddDraftFlags(cmd)
	cli.Require(cmd, "association")
	return action.AddRequestFlags(a, cmd)
}
