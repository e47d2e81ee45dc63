package party

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
)

func keyNewCommand(a *cli.App) *cobra.Command {
	var flags newKeyFlags
	cmd := &cobra.Command{
		Use:   "new FILE",
		Short: "Make a signing key in an encrypted file",
		Long:  "Make a signing key in a file that only its passphrase opens. Nobody can restore\nthe passphrase. The key is on no ledger until 'party admit' or 'key add'.",
		RunE: func(_ *cobra.Command, args []string) error {
			if err := cli.MustBeNew(args[0]); err != nil {
				return err
			}
			key, err := newSecretKey(a)
			if err != nil {
				return err
			}
			return writeKey(a, args[0], key, flags)
		},
	}
	flags.add(cmd)
	return cmd
}
