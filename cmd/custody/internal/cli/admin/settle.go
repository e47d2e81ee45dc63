package admin

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// settle makes the profile, or what is missing of it.
func settle(folder string, p *pending) (*account.Profile, error) {
	own, err := account.CreateProfile(folder, p.Profile, account.Profile{Association: p.association(), DiscreetOf: p.DiscreetOf})
	if errors.Is(err, fs.ErrExist) {
		var profiles []*account.Profile
		if profiles, err = account.ListProfiles(folder); err == nil {
			own = profiles[slices.IndexFunc(profiles, func(other *account.Profile) bool { return other.Name == p.Profile })]
		}
	}
	if err != nil {
		return nil, err
	}
	for _, file := range []struct {
		path    string
		content []byte
	}{{own.GenesisPath(), p.Genesis}, {own.KeyPath(), p.KeyFile}} {
		if there, err := os.ReadFile(file.path); err == nil && bytes.Equal(there, file.content) {
			continue
		}
		if err := keyfile.WriteNew(file.path, file.content, 0o600); err != nil {
			return nil, err
		}
	}
	return own, nil
}

// fillBook notes the business's own name, and the cards that came with its invitation.
func fillBook(a *cli.App, p *pending) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	if own, err := s.Book.Business(); err != nil || own.Name != "" { // done before
		return err
	}
	for _, card := range dealer.Cards(strings.Join(p.Cards, " ")) {
		if card.Party == s.Book.Party {
			continue
		}
		if err := s.AddCard(card); err != nil {
			a.Warn(err)
		}
	}
	return s.Book.SetBusiness(book.Business{Name: p.request.LegalName.Value, Country: p.request.Admit.Country})
}

// stayChosen keeps commands acting for the business that they act for now, when it gets a second profile.
func stayChosen(folder string) error {
	if only, err := account.ChooseProfile(folder, ""); err == nil && only != nil {
		return account.UseProfile(folder, only.Name)
	}
	return nil
}

// showSheet writes the recovery sheet and shows it, and forgets the key on it after that.
func showSheet(a *cli.App, p *pending) error {
	if p.Recovery == "" {
		return nil
	}
	sheet := NewSheet(p.request, p.Recovery, p.genesis.Name, a.MembersOf(p.Genesis), p.association(), p.invitation.Addresses...).String()
	if err := keyfile.Write(p.Sheet, []byte(sheet), 0o600); err != nil {
		return fmt.Errorf("the recovery sheet cannot be written; run 'custody join --sheet FILE' with another place: %w", err)
	}
	if a.Output == "text" {
		if _, err := fmt.Fprintf(a.Out, "\n%s\nThis is in the file %s too. Delete it once you have it on paper.\n", sheet, p.Sheet); err != nil {
			return err
		}
	}
	p.Recovery = ""
	return p.save()
}
