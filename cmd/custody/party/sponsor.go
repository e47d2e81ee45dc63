package party

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func sponsorCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sponsor PARTY",
		Short: "Association: sponsor a party, or lift your suspension of it",
		RunE: cli.On(a.Party, func(_ *cobra.Command, party ledger.PartyID, _ []string) error {
			return a.Show(a.Submit(&custodyv1.PartySponsor{Party: party[:]}, fmt.Sprintf("Party %s is sponsored by your association.", party)))
		}),
	}
	a.RecordsOne(cmd)
	return cmd
}
