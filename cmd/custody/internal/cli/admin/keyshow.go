package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
)

func keyShowCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Show what a key file says without its passphrase",
		RunE: func(_ *cobra.Command, args []string) error {
			file, inSSHAgent, err := account.ReadAnyKey(args[0])
			if err != nil {
				return err
			}
			if inSSHAgent {
				file.Party = a.AssociationGovernedBy(file.Public)
			}
			return a.Print(newKeyResult(args[0], file.Public, file.Party))
		},
	}
}
