package admin

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Key is 'custody key'.
func Key(a *cli.App) *cobra.Command {
	return cli.Group("key", "Make, show, add and revoke signing keys",
		keyNewCommand(a), keyShowCommand(a), keyRestoreCommand(a), keyAddCommand(a), keyRevokeCommand(a))
}

// keyResult describes a key file.
type keyResult struct {
	File      string `json:"file"`
	KeyID     string `json:"key_id"`
	PublicKey string `json:"public_key"`
	Party     string `json:"party,omitempty"`
	// FirstParty is the id of the party whose first key this would be.
	FirstParty string `json:"party_as_first_key"`
}

func newKeyResult(path string, key sign.PublicKey, party ledger.PartyID) *keyResult {
	r := &keyResult{File: path, KeyID: ledger.KeyIDText(key.ID()), PublicKey: ledger.KeyText(key), FirstParty: ledger.NewPartyID(key.ID()).String()}
	if party != (ledger.PartyID{}) {
		r.Party = party.String()
	}
	return r
}

func (r *keyResult) Text(w io.Writer) {
	fmt.Fprintf(w, "key file    %s\nkey id      %s\npublic key  %s\nparty       %s\n", r.File, r.KeyID, r.PublicKey, cmp.Or(r.Party, "none yet"))
}
