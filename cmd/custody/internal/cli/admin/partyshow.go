package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
)

func partyShowCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show [PARTY]",
		Short: "Show a party, its sponsors and its keys",
		Long:  "Show a party, its sponsors and its keys. Without an id, the party of --key.",
		RunE: func(cmd *cobra.Command, args []string) error {
			party, err := a.PartyOf(args)
			if err != nil {
				return err
			}
			return cli.ShowParty(cmd.Context(), a, party)
		},
	}
}
