package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// Dispute is 'custody dispute'.
func Dispute(a *cli.App) *cobra.Command {
	var typed oversight.Dispute
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "dispute ITEM --ground title",
		Short: "Dispute an item whose record you appear in; its title is frozen until a ruling",
		RunE: func(_ *cobra.Command, args []string) error {
			return action.Perform(a, request.Of(typed), args[0], "Item %s is disputed; it cannot be sold or altered until a ruling.")
		},
	}
	cli.Choice(cmd, &typed.Ground, "ground", "about what")
	cli.Parsed(cmd, &typed.Event, cli.EventBytes, "event", "the `event` that is disputed, if it is one")
	cli.Parsed(cmd, &typed.EvidenceSHA256, a.HashFile, "evidence", "`file` that bears it out; its SHA-256 is recorded")
	cli.Require(cmd, "ground")
	cmd.AddCommand(caseListCommand(a, "list", office.Disputes, "open dispute", "Association: list the open disputes"))
	return addYesFlag(a, cmd, &action)
}
