package item

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Dispute is 'custody dispute'.
func Dispute(a *cli.App) *cobra.Command {
	var ground custodyv1.DisputeGround
	var event, file string
	cmd := &cobra.Command{
		Use:   "dispute ITEM --ground title",
		Short: "Dispute an item that you are or were concerned with; its title rests until a ruling",
		RunE: cli.On(a.Item, func(cmd *cobra.Command, item ledger.ItemID, _ []string) error {
			body := &custodyv1.Dispute{Item: item[:], Ground: ground}
			if event != "" {
				id, err := ledger.ParseEventID(event)
				if err != nil {
					return err
				}
				body.Event = id[:]
			}
			if file != "" {
				var err error
				if body.EvidenceSha256, err = hashFile(file); err != nil {
					return err
				}
			}
			return signing.About(cmd.Context(), a, item, "Item %s is disputed; its title and matter rest until a ruling.", &custodyv1.Event{Body: &custodyv1.Event_Dispute{Dispute: body}})
		}),
	}
	cli.Choice(cmd, &ground, "ground", "about what")
	cmd.Flags().StringVar(&event, "event", "", "the `event` that is disputed, if it is one")
	cmd.Flags().StringVar(&file, "evidence", "", "`file` that bears it out; its SHA-256 is recorded")
	cli.Require(cmd, "ground")
	a.RecordsOne(cmd)
	return cmd
}
