package enroll

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// KeyOptions say how to encrypt a new key.
type KeyOptions struct {
	Passphrase []byte // if nil, it comes from the account's passphrase file or prompt
	WorkFactor int    // 0 for the default
}

func (o KeyOptions) passphrase(a *account.Account) ([]byte, error) {
	if o.Passphrase != nil {
		return o.Passphrase, nil
	}
	return keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
}

// newKey generates another key of a party, and returns it with its encrypted file.
func newKey(a *account.Account, party ledger.PartyID, secret []byte, options KeyOptions) (key keyfile.Key, file []byte, err error) {
	passphrase, err := options.passphrase(a)
	if err != nil {
		return key, nil, err
	}
	key = keyfile.Key{Party: party, ReferenceSecret: secret}
	if key.Private, err = sign.GenerateKey(a.Random); err != nil {
		return key, nil, err
	}
	file, err = keyfile.Encode(key, passphrase, keyfile.Options{WorkFactor: options.WorkFactor})
	return key, file, err
}

// signLast adds the last signature.
func signLast(d *ledger.Draft, key sign.PrivateKey) (ledger.SignedEvent, error) {
	if err := d.Sign(key); err != nil {
		return ledger.SignedEvent{}, err
	}
	return d.Signed()
}

// KeyDigits is how much of a key's id is shown, and has to be typed.
const KeyDigits = 8

func matchesKey(typed string, id sign.KeyID) bool {
	return len(typed) >= KeyDigits && strings.HasPrefix(ledger.KeyIDText(id), strings.ToUpper(typed))
}
