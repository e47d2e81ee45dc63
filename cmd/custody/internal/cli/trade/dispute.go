package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Dispute is 'custody dispute'.
func Dispute(a *cli.App) *cobra.Command {
	body := &custodyv1.Dispute{}
	cmd := &cobra.Command{
		Use:   "dispute ITEM --ground title",
		Short: "Dispute an item whose record you appear in; its title is frozen until a ruling",
		RunE: cli.On(a.Item, func(_ *cobra.Command, item ledger.ItemID, _ []string) error {
			body.Item = item[:]
			return cli.About(a, item, "Item %s is disputed; it cannot be sold or altered until a ruling.", body)
		}),
	}
	cli.Choice(cmd, &body.Ground, "ground", "about what")
	cli.Parsed(cmd, &body.Event, cli.EventBytes, "event", "the `event` that is disputed, if it is one")
	cli.Parsed(cmd, &body.EvidenceSha256, cli.HashFile, "evidence", "`file` that bears it out; its SHA-256 is recorded")
	cli.Require(cmd, "ground")
	a.RecordsOne(cmd)
	return cmd
}
