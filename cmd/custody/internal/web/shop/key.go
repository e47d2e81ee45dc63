package shop

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"

func unlockKey(t *task) error {
	if _, err := t.Shop.Signer(); err != nil { // it renews the login too
		return err
	}
	t.Account.CloseKey()
	t.Text = "Your key is unlocked."
	if _, err := t.Account.OpenKeyWith(account.NoPrompt); err != nil {
		t.Text = "This page can read the ledger again. Each signature asks for your passphrase."
	}
	return nil
}
