package party

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Key is 'custody key'.
func Key(a *cli.App) *cobra.Command {
	return cli.Group("key", "Make, show, add and revoke signing keys",
		keyNewCommand(a), keyShowCommand(a), keyRestoreCommand(a), keyAddCommand(a), keyRevokeCommand(a))
}

// keyReport describes a key file.
type keyReport struct {
	File      string `json:"file"`
	KeyID     string `json:"key_id"`
	PublicKey string `json:"public_key"`
	Party     string `json:"party,omitempty"`
	// FirstParty is the id of the party whose first key this would be.
	FirstParty string `json:"party_as_first_key"`
}

func newKeyReport(path string, key sign.PublicKey, party ledger.PartyID) *keyReport {
	r := &keyReport{File: path, KeyID: ledger.KeyIDText(key.ID()), PublicKey: ledger.KeyText(key), FirstParty: ledger.NewPartyID(key.ID()).String()}
	if party != (ledger.PartyID{}) {
		r.Party = party.String()
	}
	return r
}

func (r *keyReport) Text(w io.Writer) {
	party := r.Party
	if party == "" {
		party = "none yet"
	}
	fmt.Fprintf(w, "key file    %s\nkey id      %s\npublic key  %s\nparty       %s\n", r.File, r.KeyID, r.PublicKey, party)
}

// newKeyFlags are the flags of commands that write a key file.
type newKeyFlags struct{ workFactor int }

func (f *newKeyFlags) add(cmd *cobra.Command) { cli.WorkFactorFlag(cmd, &f.workFactor) }

// newSecretKey draws a key with a secret for references to stock numbers.
func newSecretKey(a *cli.App) (keyfile.Key, error) {
	private, err := sign.GenerateKey(a.Random)
	if err != nil {
		return keyfile.Key{}, err
	}
	secret := make([]byte, keyfile.ReferenceSecretBytes)
	if _, err := io.ReadFull(a.Random, secret); err != nil {
		return keyfile.Key{}, fmt.Errorf("draw a secret: %w", err)
	}
	return keyfile.Key{Private: private, ReferenceSecret: secret}, nil
}

// writeKey puts a key into a new file under a new passphrase and reports it.
func writeKey(a *cli.App, path string, key keyfile.Key, flags newKeyFlags) error {
	passphrase, err := keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
	if err != nil {
		return err
	}
	if err := keyfile.Create(path, key, passphrase, keyfile.Options{WorkFactor: flags.workFactor}); err != nil {
		return err
	}
	return a.Print(newKeyReport(path, key.Private.Public(), key.Party))
}
