package admin

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func keyAddCommand(a *cli.App) *cobra.Command {
	var scopesText, newPassphrasePath string
	var workFactor int
	cmd := &cobra.Command{
		Use:   "add FILE --scopes register,receive",
		Short: "Put another key of your party on the ledger",
		Long: `Put the key in FILE on the ledger as another key of your party. --key signs and
must be able to administer; the new key signs too. A clerk's key gets only what
the clerk may do: ` + ledger.ScopesAll.String() + `.
With the scope read alone, a key sees your trade and signs nothing.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			scopes, ok := ledger.ParseScopes(scopesText)
			if !ok {
				return cli.Usage(cmd, "--scopes %q: expected %s or all, with commas between", scopesText, ledger.ScopesAll)
			}
			if scopes.Has(ledger.ScopeRead) {
				if err := a.NeedVersion2(a.Context(), "the scope read"); err != nil {
					return err
				}
			}
			file, err := account.ReadKeyFile(args[0])
			if err != nil {
				return err
			}
			s, err := a.Session()
			if err != nil {
				return err
			}
			added, err := adoptKey(a, s, file, args[0], newPassphrasePath, workFactor)
			if err != nil {
				return err
			}
			if own := a.OwnNode(); own != nil {
				if err := backup.NoteOtherKey(own.Dir, added.Public().ID(), scopes); err != nil {
					return err
				}
			}
			done := fmt.Sprintf("Key %s of party %s may now: %s.", ledger.KeyIDText(added.Public().ID()), s.Author.Party(), scopes)
			return a.Show(a.Submit(&custodyv1.KeyAdd{Key: added.Public().Bytes(), Scopes: uint32(scopes)}, done, added))
		},
	}
	cmd.Flags().StringVar(&scopesText, "scopes", "", "what the key may do, with commas between")
	cmd.Flags().StringVar(&newPassphrasePath, "new-passphrase-file", "", "`file` with the passphrase of the key that is added; default: as for --key")
	cli.Require(cmd, "scopes")
	cli.WorkFactorFlag(cmd, &workFactor)
	a.RecordsOne(cmd)
	return cmd
}

// adoptKey opens the key file that is to be added and notes in it the party and
// the secret that the party's references are made with, so that an import gives
// the same references whichever of the party's keys signs.
func adoptKey(a *cli.App, s *account.Session, file *keyfile.File, path, passphrasePath string, workFactor int) (sign.PrivateKey, error) {
	passphrase, err := keyfile.Passphrase(cmp.Or(passphrasePath, a.PassphrasePath), a.Prompt)
	if err != nil {
		return sign.PrivateKey{}, fmt.Errorf("passphrase of %s: %w", path, err)
	}
	key, err := file.Open(passphrase)
	if err != nil {
		return sign.PrivateKey{}, err
	}
	if key.Party != (ledger.PartyID{}) && key.Party != s.Author.Party() {
		return sign.PrivateKey{}, fmt.Errorf("%s is a key of party %s, not of %s; make a new one", path, key.Party, s.Author.Party())
	}
	key.Party = s.Author.Party()
	if s.Key.ReferenceSecret != nil {
		key.ReferenceSecret = s.Key.ReferenceSecret
	}
	return key.Private, keyfile.Replace(path, key, passphrase, keyfile.Options{WorkFactor: workFactor})
}
