package admin

import (
	"bytes"
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// joinComputer is 'custody join' on a business's second computer.
func joinComputer(a *cli.App, folder, path string, f joinFlags) (err error) {
	if f.code == "" && a.Interactive() {
		f.code, err = a.Ask("The eight words that the first computer showed", "")
	}
	if f.code == "" {
		return cmp.Or(err, errors.New("this file opens with eight words from the first computer; say them with --code"))
	}
	var i computerInvitation
	if err := readSealed(path, f.code, &i); err != nil {
		return err
	}
	if a.Now().After(i.Expires) {
		return errors.New("this invitation has ended; make a new one with 'custody computer invite' on the first computer")
	}
	key, file, err := newKey(a, i.Party, i.Secret, f.workFactor)
	if err != nil {
		return err
	}
	answer, err := i.answer(a, key)
	if err != nil {
		return err
	}
	if err := writeSealed(path+".answer", f.code, answer); err != nil {
		return err
	}
	if err := i.install(a, folder, file); err != nil {
		return errors.Join(err, os.Remove(path+".answer"))
	}
	a.KeepOpen(key)
	name := ""
	if chosen, _ := account.ChooseProfile(folder, ""); chosen == nil || chosen.Name != a.Profile.Name {
		name = " Commands here act with it after 'custody profile use " + a.Profile.Name + "'."
	}
	return a.Say("This computer has its own key and a copy of the private book.%s\nTake %s.answer back to the first computer, and type there:\n\n    custody computer admit %s",
		name, path, words.Quote(filepath.Base(path)+".answer"))
}

// answer is the event that adds the key, signed by that key alone.
func (i *computerInvitation) answer(a *cli.App, key keyfile.Key) ([]byte, error) {
	inviter, err := ledger.ParseKeyText(i.Inviter)
	if err != nil {
		return nil, err
	}
	author, err := client.NewAuthor(client.AuthorConfig{
		Ledger: ledger.GenesisID(i.Genesis), Party: i.Party, Key: key.Private, Now: a.Now, Random: a.Random, NotAfter: computerInvitationValid,
	})
	if err != nil {
		return nil, err
	}
	body := &custodyv1.KeyAdd{Key: key.Private.Public().Bytes(), Scopes: uint32(i.Scopes)}
	d, err := author.Draft(ledger.EventOf(body), nil, inviter)
	if err != nil {
		return nil, err
	}
	return dealer.EncodeDraft(d)
}

func (i *computerInvitation) install(a *cli.App, folder string, keyFile []byte) error {
	if err := stayChosen(folder); err != nil {
		return err
	}
	own, err := newProfile(folder, i.Name, account.Profile{Party: i.Party, Association: i.Association, DiscreetOf: i.DiscreetOf}, i.Genesis)
	if err != nil {
		return err
	}
	members, _ := client.ReadMembers(i.Genesis, i.Members) // without them it asks the founders
	if err := errors.Join(keyfile.Write(own.KeyPath(), keyFile, 0o600), a.KeepMembers(i.Genesis, members), account.SaveNodes(folder, ledger.GenesisID(i.Genesis), i.Nodes)); err != nil {
		return err
	}
	a.Use(own)
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	return b.Restore(bytes.NewReader(i.Book), book.Shared(i.Secret))
}
