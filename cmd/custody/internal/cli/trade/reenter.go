package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// Reenter is 'custody reenter'.
func Reenter(a *cli.App) *cobra.Command {
	var action cli.Action
	flags := TakeBackFlags{TakingIn: retail.TakingIn{Exactly: true}}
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
type TakeBackFlags struct {
	retail.TakingIn
	with []string
}

// Add adds --identity and --mass.
func (f *TakeBackFlags) Add(cmd *cobra.Command) {
	cli.Choice(cmd, &f.Identity, "identity", "how it was recognised")
	cli.Parsed(cmd, &f.Mass, typedgoods.Weighed, "mass", "what the scales show now, with its unit")
}

// Run takes the items back.
func (f *TakeBackFlags) Run(a *cli.App, cmd *cobra.Command, items []string, action *cli.Action) error {
	action.Prefer = holding.ComingBack
	return action.Commit(a, func(s *shop.Service) (request.Request, error) {
		targets, err := action.Targets(a, items)
		if err != nil {
			return request.Request{}, err
		}
		in := f.TakingIn
		for _, name := range f.with {
			item, err := s.Holdings.ResolveItem(cmd.Context(), name, stock.Out)
			if err != nil {
				return request.Request{}, err
			}
			in.With = append(in.With, item)
		}
		return request.Of(in, targets...), nil
	})
}
