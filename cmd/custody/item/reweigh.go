package item

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/describe"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reweigh is 'custody reweigh'.
func Reweigh(a *cli.App) *cobra.Command {
	var massText string
	var count uint32
	var on signing.BuildOn
	cmd := &cobra.Command{
		Use:   "reweigh ITEM --mass 1.01ct",
		Short: "Say what your scales show; what is known of the origin keeps its totals",
		RunE: func(cmd *cobra.Command, args []string) error {
			mass, err := describe.Mass(massText, custodyv1.MassBasis_MASS_BASIS_WEIGHED)
			if err != nil {
				return cli.Usage(cmd, "--mass %q: %v", massText, err)
			}
			return signing.Say(cmd.Context(), a, args[0], on, "Item %s is weighed anew.", func(ref *custodyv1.ItemRef) *custodyv1.Event {
				return &custodyv1.Event{Body: &custodyv1.Event_Reweigh{Reweigh: &custodyv1.Reweigh{Item: ref, Mass: mass, Count: count}}}
			})
		},
	}
	cmd.Flags().StringVar(&massText, "mass", "", "what the scales show, with its unit")
	cmd.Flags().Uint32Var(&count, "pieces", 0, "how many pieces were counted; default: as before")
	cli.Require(cmd, "mass")
	on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
