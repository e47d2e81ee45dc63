package admin

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// keyRestoreCommand is the way back from paper: a recovery key is of use only
// if it can be typed in again.
func keyRestoreCommand(a *cli.App) *cobra.Command {
	var workFactor int
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Make a key file from a printed key, such as the recovery key",
		Long:  "Make a key file from the digits of a printed key, read from standard input or\nasked for on a terminal. Say with --party whose key it is: the\nrecovery sheet has the id. Stock that the party registered is known again if\n'custody join' made the sheet.",
		RunE: func(_ *cobra.Command, args []string) error {
			var party ledger.PartyID
			err := cli.MustBeNew(args[0])
			if err == nil && a.PartyText != "" {
				party, err = a.OwnParty()
			}
			if err != nil {
				return err
			}
			if a.Output != "json" {
				fmt.Fprintln(a.Err, "A recovery key only manages other keys. To trade again in one step, use 'custody recover'.")
			}
			private, err := readPaper(a)
			if err != nil {
				return err
			}
			key := keyfile.Key{Private: private, Party: party, ReferenceSecret: keyfile.ReferenceSecretOf(private)}
			if err := a.CreateKeyFile(args[0], key, workFactor); err != nil {
				return err
			}
			return a.Print(newKeyResult(args[0], private.Public(), party))
		},
	}
	cli.WorkFactorFlag(cmd, &workFactor)
	return cmd
}

func readPaper(a *cli.App) (sign.PrivateKey, error) {
	text, err := a.Prompt("The digits of the printed key: ")
	if errors.Is(err, keyfile.ErrNoTerminal) {
		text, err = io.ReadAll(io.LimitReader(a.In, 1024))
	}
	if err != nil {
		return sign.PrivateKey{}, err
	}
	return enroll.DecodePaperKey(string(keyfile.DecodeText(text)))
}
