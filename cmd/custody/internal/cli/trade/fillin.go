package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// FillIn is 'custody fill-in'.
func FillIn(a *cli.App) *cobra.Command {
	var typed registry.Details
	var action cli.Action
	cmd := &cobra.Command{
		Use:   `fill-in ITEM --mass 4.1g --line "1 mass=3.9g"`,
		Short: "Add a weight, count, fineness, nature or part that the record of a piece lacks",
		Long: `Add what was unknown when a piece was registered or made.
Only the owner does so, and each value can be given once.

--line takes the number of a line, as 'custody show' prints it, and any of mass=,
count=, fineness= and nature=. --bill adds a part to a piece that was registered
with --bill-incomplete, in the words of 'custody register'.`,
		Example: `  custody fill-in R-1 --line "1 gold 18k 3.9g" --line "2 count=12 nature=natural"`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.Run(a, request.Of(typed), args...)
		},
	}
	f := cmd.Flags()
	cli.Parsed(cmd, &typed.Mass, typedgoods.Weighed, "mass", "gross weight of the piece, with its unit")
	f.StringArrayVar(&typed.Lines, "line", nil, "a line's number and its `values`; may be repeated")
	f.StringArrayVar(&typed.Added, "bill", nil, "a `line` that describes a further part; may be repeated")
	f.BoolVar(&typed.Complete, "bill-complete", false, "all parts are now listed")
	action.Add(cmd)
	return addYesFlag(a, cmd, &action)
}

// addYesFlag adds --yes, --request-id, --dry-run and --wait to a command that asks only whether to sign.
func addYesFlag(a *cli.App, cmd *cobra.Command, action *cli.Action) *cobra.Command {
	cmd.Flags().BoolVarP(&action.Yes, "yes", "y", false, "sign without asking")
	return action.AddRequestFlags(a, cmd)
}
