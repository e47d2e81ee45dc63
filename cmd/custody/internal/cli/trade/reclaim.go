package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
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
			return action.Perform(a, request.Of(request.Reclaim{Association: found.ID}), args[0], "Item %s is reclaimed.")
		},
	}
	cmd.Flags().StringVar(&association, "association", "", "an association that sponsors the holder, or any if those have left: its name or party id")
	action.AddDraftFlags(cmd)
	cli.Require(cmd, "association")
	return action.AddRequestFlags(a, cmd)
}
