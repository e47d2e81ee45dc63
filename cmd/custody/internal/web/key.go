package web

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func (t *task) askPassphrase(string) ([]byte, error) {
	answer, err := t.ask(t.ctx, prompt{Passphrase: true, Error: t.passphraseError})
	t.passphraseTyped = true
	return []byte(answer.Get("answer")), err
}

// retryPassphrase makes open ask again after a mistyped passphrase.
func (t *task) retryPassphrase(open func() (dealer.Signer, error)) func() (dealer.Signer, error) {
	return func() (dealer.Signer, error) {
		for t.passphraseError = ""; ; t.passphraseError = "That is not the passphrase. Try again." {
			if signer, err := open(); !t.passphraseTyped || !errors.Is(err, keyfile.ErrPassphrase) {
				return signer, err
			}
		}
	}
}

func unlockKey(t *task) error {
	if _, err := t.shop.Signer(); err != nil { // it renews the login too
		return err
	}
	t.account.CloseKey()
	t.Text = "Your key is unlocked."
	if _, err := t.account.OpenKeyWith(account.NoPrompt); err != nil {
		t.Text = "This page can read the ledger again. Each signature asks for your passphrase."
	}
	return nil
}

func lockKey(t *task) error {
	t.server.locks.Add(1)
	t.server.account.CloseKey()
	t.account.Agents().Lock()
	t.Text = "Locked. The next signature asks for the passphrase."
	return nil
}
