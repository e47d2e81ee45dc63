package site

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func (t *Task) askPassphrase(string) ([]byte, error) {
	answer, err := t.Ask(t.Ctx, Prompt{Passphrase: true, Error: t.passphraseError})
	t.passphraseTyped = true
	return []byte(answer.Get("answer")), err
}

// RetryPassphrase makes open ask again after a mistyped passphrase.
func (t *Task) RetryPassphrase(open func() (business.Signer, error)) func() (business.Signer, error) {
	return func() (business.Signer, error) {
		for t.passphraseError = ""; ; t.passphraseError = "That is not the passphrase. Try again." {
			if signer, err := open(); !t.passphraseTyped || !errors.Is(err, keyfile.ErrPassphrase) {
				return signer, err
			}
		}
	}
}

// LockKey locks the key for this page and for commands.
func (t *Task) LockKey() error {
	t.server.Locks.Add(1)
	t.server.Account.CloseKey()
	t.Account.Agents().Lock()
	t.Text = "Locked. The next signature asks for the passphrase."
	return nil
}
