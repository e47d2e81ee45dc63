package move

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/describe"
	"github.com/custodyledger/custodyledger/cmd/custody/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
)

// Reenter is 'custody reenter'.
func Reenter(a *cli.App) *cobra.Command {
	action := signing.Action{Scripted: func(*shop.Action) string { return "Item %s is back with you." }}
	var flags TakeBackFlags
	cmd := &cobra.Command{
		Use:   "reenter ITEM --identity examined [--mass 1.01ct]",
		Short: "Say that an item you released is back with you, and how you recognised it",
		RunE:  func(cmd *cobra.Command, args []string) error { return flags.Run(a, cmd, args, &action) },
	}
	flags.Add(cmd)
	cmd.Flags().Uint32Var(&flags.Count, "pieces", 0, "how many pieces were counted now")
	cli.Require(cmd, "identity")
	action.Add(cmd)
	return action.AddFlags(a, cmd)
}

// TakeBackFlags are what reenter and take-in share.
type TakeBackFlags struct{ shop.TakingIn }

// Add adds --identity and --mass.
func (f *TakeBackFlags) Add(cmd *cobra.Command) {
	cli.Choice(cmd, &f.Identity, "identity", "how it was recognised")
	cli.Parsed(cmd, &f.Mass, describe.Weighed, "mass", "what the scales show now, with its unit")
}

// Run takes the items back.
func (f *TakeBackFlags) Run(a *cli.App, cmd *cobra.Command, items []string, action *signing.Action) error {
	action.Prefer = []shop.State{shop.Gone, shop.Out}
	return action.Run(cmd.Context(), a, items, func(s *shop.Shop, t shop.Target) (*shop.Action, error) {
		return s.TakeIn(cmd.Context(), t, f.TakingIn)
	})
}
