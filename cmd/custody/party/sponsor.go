package party

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

func sponsorCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sponsor PARTY",
		Short: "Association: sponsor a party, or lift your suspension of it",
		RunE: func(cmd *cobra.Command, args []string) error {
			return sponsorship(a, cmd, args[0], "is sponsored by your association", (*client.Author).PartySponsor)
		},
	}
	a.RecordsOne(cmd)
	return cmd
}

func sponsorship(a *cli.App, cmd *cobra.Command, text, done string, sign func(*client.Author, ledger.PartyID) (ledger.SignedEvent, error)) error {
	party, err := a.Party(text)
	if err != nil {
		return err
	}
	s, err := a.Session()
	if err != nil {
		return err
	}
	event, err := sign(s.Author, party)
	if err != nil {
		return err
	}
	return a.Append(cmd.Context(), s.Client, event, fmt.Sprintf("Party %s %s.", party, done))
}
