package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func keyShowCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Show what a key file says without its passphrase",
		RunE: cli.On(account.ReadKeyFile, func(_ *cobra.Command, file *keyfile.File, args []string) error {
			return a.Print(newKeyResult(args[0], file.Public, file.Party))
		}),
	}
}
