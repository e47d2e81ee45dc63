package admin

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// newKey draws another key of a party, and gives its file under a new passphrase.
func newKey(a *cli.App, party ledger.PartyID, secret []byte, workFactor int) (key keyfile.Key, file []byte, err error) {
	passphrase, err := keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
	if err != nil {
		return key, nil, err
	}
	key = keyfile.Key{Party: party, ReferenceSecret: secret}
	if key.Private, err = sign.GenerateKey(a.Random); err != nil {
		return key, nil, err
	}
	file, err = keyfile.Encode(key, passphrase, keyfile.Options{WorkFactor: workFactor})
	return key, file, err
}

// newProfile makes a profile that lacks only its key.
func newProfile(folder, name string, p account.Profile, genesis []byte) (*account.Profile, error) {
	name, err := freeName(folder, name)
	if err != nil {
		return nil, err
	}
	own, err := account.CreateProfile(folder, name, p)
	if err != nil {
		return nil, err
	}
	return own, keyfile.Write(own.GenesisPath(), genesis, 0o600)
}

// finish adds the last signature.
func finish(d *ledger.Draft, key sign.PrivateKey) (ledger.SignedEvent, error) {
	if err := d.Sign(key); err != nil {
		return ledger.SignedEvent{}, err
	}
	return d.Signed()
}

// keyDigits is how much of a key's id is shown, and has to be typed.
const keyDigits = 8

func namesKey(typed string, id sign.KeyID) bool {
	return len(typed) >= keyDigits && strings.HasPrefix(ledger.KeyIDText(id), strings.ToUpper(typed))
}
