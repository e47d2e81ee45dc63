package trade

import (
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reweigh is 'custody reweigh'.
func Reweigh(a *cli.App) *cobra.Command {
	var mass *custodyv1.Mass
	var count uint32
	var on cli.BuildOn
	cmd := &cobra.Command{
		Use:   "reweigh ITEM --mass 1.01ct",
		Short: "Say what your scales show; what is known of the origin keeps its totals",
		RunE: func(cmd *cobra.Command, args []string) error {
			return cli.Say(cmd.Context(), a, args[0], on, "Item %s is weighed again.", func(ref *custodyv1.ItemRef) proto.Message {
				return &custodyv1.Reweigh{Item: ref, Mass: mass, Count: count}
			})
		},
	}
	cli.Parsed(cmd, &mass, stocklist.Weighed, "mass", "what the scales show, with its unit")
	cmd.Flags().Uint32Var(&count, "pieces", 0, "how many pieces were counted; default: as before")
	cli.Require(cmd, "mass")
	on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
