package cli

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// WriteDraft puts a draft into a new file.
func WriteDraft(path string, d *ledger.Draft) error {
	b, err := business.EncodeDraft(d)
	if err != nil {
		return err
	}
	return WriteNew(path, b)
}

// GovernanceKey gives the key that an association is to countersign with: one whose id was
// chosen, else its oldest.
func GovernanceKey(association client.Association, chosen []string) sign.PublicKey {
	at := slices.IndexFunc(association.Keys, func(key sign.PublicKey) bool { return slices.Contains(chosen, ledger.KeyIDText(key.ID())) })
	return association.Keys[max(at, 0)]
}

// NewKeyFile draws the private half of a key, and writes it to a new file under a new passphrase.
func NewKeyFile(a *App, path string, key keyfile.Key, workFactor int) (_ sign.PrivateKey, err error) {
	if err := MustBeNew(path); err != nil {
		return key.Private, err
	}
	if key.Private, err = sign.GenerateKey(a.Random); err != nil {
		return key.Private, err
	}
	return key.Private, a.CreateKeyFile(path, key, workFactor)
}
