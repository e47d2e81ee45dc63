package trade

import (
	"errors"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reclaim is 'custody reclaim'.
func Reclaim(a *cli.App) *cobra.Command {
	var association string
	var two cli.Countersigning
	cmd := &cobra.Command{
		Use:   "reclaim ITEM --association NAME --draft FILE",
		Short: "Take custody of your goods back after their term; an association of the holder countersigns",
		RunE: func(cmd *cobra.Command, args []string) error {
			found, err := a.Association(a.Context(), association)
			if err != nil {
				return err
			}
			guild := found.ID
			return cli.Together(cmd.Context(), a, args[0], two, ledger.ScopeAdminister, func(ref *custodyv1.ItemRef, view *custodyv1.ItemView, _ ledger.PartyID) (proto.Message, []ledger.PartyID, error) {
				from := view.GetCustody().GetParty()
				if len(from) == 0 {
					return nil, nil, errors.New("the item is outside the ledger; 'custody reenter' brings it back")
				}
				body := &custodyv1.Reclaim{Item: ref, From: from, Association: guild[:]}
				return body, []ledger.PartyID{guild}, nil
			})
		},
	}
	cmd.Flags().StringVar(&association, "association", "", "an association that sponsors the holder, or any if those have left: its name or party id")
	cli.DraftFlags(cmd, &two.Draft, &two.With)
	cli.Require(cmd, "association")
	a.RecordsOne(cmd)
	return cmd
}
