package account

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// mailSuffix, after the name of the private book, names the folder of this computer's mail keys.
const mailSuffix = ".mail"

// Mail returns the party's mailbox and book store, or nil without a key or a private book. It never asks for
// a passphrase to sign or decrypt.
func (a *Account) Mail(c *client.Client) *mail.Box {
	path := a.BookPath()
	if path == "" {
		return nil
	}
	file, err := a.KeyFile()
	if err != nil {
		return nil
	}
	party, err := a.OwnParty()
	if err != nil {
		return nil
	}
	signer := func() (sign.PrivateKey, error) {
		key, err := a.OpenKeyWith(NoPrompt)
		return key.Private, err
	}
	decrypt := sync.OnceValues(func() (sign.PrivateKey, error) {
		key, err := a.decrypt(NoPrompt)
		return key.Private, err
	})
	unlock := func() (sign.PrivateKey, error) {
		if key, err := signer(); err != nil || key.HasSeed() {
			return key, err
		}
		return decrypt()
	}
	return mail.New(mail.Config{Client: c, Party: party, Key: file.Public.ID(), Dir: path + mailSuffix, Signer: signer, Unlock: unlock,
		Warn: a.Warn, CheckInUse: a.CheckInUse})
}

// certifyMail creates this computer's mail keys while the signing key is open. If it fails, mail reports why
// when it needs them.
func (a *Account) certifyMail(id ledger.LedgerID, key sign.PrivateKey) {
	party, err := a.OwnParty()
	if path := a.BookPath(); err == nil && path != "" && !a.IsAssociation(party) {
		_ = mail.Certify(path+mailSuffix, id, party, key)
	}
}

// SaveScopes stores the scopes of a new computer's key beside its book.
func (a *Account) SaveScopes(key sign.KeyID, scopes ledger.Scopes) error {
	return mail.SaveScopes(a.BookPath()+mailSuffix, key, scopes)
}
