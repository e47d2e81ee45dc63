package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// Reweigh is 'custody reweigh'.
func Reweigh(a *cli.App) *cobra.Command {
	var request workshop.Weighing
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "reweigh ITEM --mass 1.01ct",
		Short: "Say what your scales show; what is known of the origin keeps its totals",
		RunE: func(_ *cobra.Command, args []string) error {
			planner := func(s *shop.Service) cli.Planner[workshop.Weighing] { return s.Workshop.PlanReweigh }
			return cli.Perform(a, &action, args[0], planner, request,
				"Item %s is weighed again.")
		},
	}
	cli.Parsed(cmd, &request.Mass, typedgoods.Weighed, "mass", "what the scales show, with its unit")
	cmd.Flags().Uint32Var(&request.Count, "pieces", 0, "how many pieces were counted; default: as before")
	cli.Require(cmd, "mass")
	action.Add(cmd)
	return action.AddRequestFlags(a, cmd)
}
