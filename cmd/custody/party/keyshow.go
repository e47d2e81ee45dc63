package party

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
)

func keyShowCommand(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "show FILE",
		Short: "Show what a key file says without its passphrase",
		Args:  cli.Arguments("FILE"),
		RunE: func(_ *cobra.Command, args []string) error {
			file, err := cli.ReadKeyFile(args[0])
			if err != nil {
				return err
			}
			return a.Print(newKeyReport(args[0], file.Public, file.Party))
		},
	}
}
