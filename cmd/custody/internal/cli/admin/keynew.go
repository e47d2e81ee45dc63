package admin

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func keyNewCommand(a *cli.App) *cobra.Command {
	var workFactor int
	cmd := &cobra.Command{
		Use:   "new FILE",
		Short: "Make a signing key in an encrypted file",
		Long:  "Make a signing key in a file that only its passphrase opens. Nobody can restore\nthe passphrase. The key is on no ledger until 'party admit' or 'key add'.",
		RunE: func(_ *cobra.Command, args []string) error {
			secret := make([]byte, keyfile.ReferenceSecretBytes)
			if _, err := io.ReadFull(a.Random, secret); err != nil {
				return err
			}
			key, err := cli.NewKeyFile(a, args[0], keyfile.Key{ReferenceSecret: secret}, workFactor)
			if err != nil {
				return err
			}
			return a.Print(newKeyResult(args[0], key.Public(), ledger.PartyID{}))
		},
	}
	cli.WorkFactorFlag(cmd, &workFactor)
	return cmd
}
