package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/ledger"
)

// Hold is 'custody hold'.
func Hold(a *cli.App) *cobra.Command {
	var typed oversight.Hold
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "hold ITEM --authority court --order FILE --second ASSOCIATION",
		Short: "Association: stop an item, together with a second association",
		RunE: func(_ *cobra.Command, args []string) error {
			return action.Perform(a, request.Of(typed), args[0], "Item %s is held.")
		},
	}
	cli.Choice(cmd, &typed.Authority, "authority", "who orders it")
	cli.Parsed(cmd, &typed.OrderSHA256, a.HashFile, "order", "the order as a `file`; its SHA-256 is recorded")
	cli.Require(cmd, "authority", "order")
	addSecondFlag(a, cmd, &action, &typed.Second)
	cmd.AddCommand(caseListCommand(a, "list", office.Holds, "hold", "Association: list the holds in force"))
	cmd.AddCommand(holdReleaseCommand(a))
	return addYesFlag(a, cmd, &action)
}

func holdReleaseCommand(a *cli.App) *cobra.Command {
	var typed oversight.HoldRelease
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "release ITEM EVENT --second ASSOCIATION",
		Short: "Association: end a hold, together with a second association",
		RunE: func(_ *cobra.Command, args []string) error {
			hold, err := ledger.ParseEventID(args[1])
			if err != nil {
				return err
			}
			typed.Hold = hold
			return action.Perform(a, request.Of(typed), args[0], "A hold on item %s is released.")
		},
	}
	addSecondFlag(a, cmd, &action, &typed.Second)
	return addYesFlag(a, cmd, &action)
}

// addSecondFlag adds --second, --draft and --with.
func addSecondFlag(a *cli.App, cmd *cobra.Command, action *cli.Action, second *ledger.PartyID) {
	cli.Parsed(cmd, second, a.AssociationID, "second", "the other `association`: its name or party id")
	action.AddDraftFlags(cmd)
	cmd.Flags().Lookup("draft").Usage = "write the event to this `file`, instead of posting it to the other signers' inboxes"
}
