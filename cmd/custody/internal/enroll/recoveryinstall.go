package enroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stage saves the new key before the ledger learns of it, and returns the path. The old key file stays in place
// until the new key works.
func (r *RecoveryPlan) stage(keyFile []byte) (string, error) {
	path := r.account.KeyPath
	if !r.keepsNamedFile() && (r.account.Profile == nil || r.account.Profile.Party != r.Party) {
		folder, err := r.account.Home()
		if err != nil {
			return "", err
		}
		path = filepath.Join(folder, r.Party.String()+".key")
	}
	path += ".recovering"
	return path, account.SaveFile(path, keyFile)
}

// install puts the key where commands will look for it, and sets the old file aside.
func (r *RecoveryPlan) install(ctx context.Context, view *custodyv1.PartyView, keyFile []byte, result *Recovered) error {
	if err := r.choosePlace(view); err != nil {
		return err
	}
	if err := backUpKey(r.account.KeyPath); err != nil {
		return err
	}
	if err := account.SaveFile(r.account.KeyPath, keyFile); err != nil {
		return err
	}
	if r.backup != nil {
		if err := r.account.ReplaceOtherCopies(ctx); err != nil {
			return err
		}
	}
	if err := r.selectProfile(); err != nil {
		return err
	}
	result.KeyFile = r.account.KeyPath
	result.BookKept = r.account.BookPath() != ""
	if result.SelfKept {
		return durable.RemoveAll(filepath.Join(r.account.Profile.Dir, unfinishedMark))
	}
	if result.BookKept {
		return nil
	}
	b, err := r.account.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	return b.SuggestBusiness(book.Business{Name: r.Business, Country: view.Country})
}

// backUpKey copies a key file that is about to be replaced. Moving it would leave no key if the next write failed.
func backUpKey(path string) error {
	old, err := keyfile.Read(path)
	if err != nil {
		return nil // there is no usable key to keep
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return account.SaveFile(fmt.Sprintf("%s.replaced-%.8s", path, ledger.KeyIDText(old.Public.ID())), content)
}

// keepsNamedFile reports whether the new key goes to a file that the user named, and that is no other party's.
func (r *RecoveryPlan) keepsNamedFile() bool {
	if r.account.KeyPath == "" || r.account.Profile != nil || r.account.GenesisPath == "" {
		return false
	}
	old, err := keyfile.Read(r.account.KeyPath)
	return errors.Is(err, fs.ErrNotExist) || err == nil && old.Party == r.Party
}

// choosePlace finds or makes the party's profile, unless the key goes to a named file.
func (r *RecoveryPlan) choosePlace(view *custodyv1.PartyView) error {
	if r.keepsNamedFile() || account.HasOwnNode(r.genesis) {
		return nil
	}
	folder, err := r.account.Home()
	if err != nil {
		return err
	}
	profiles, err := account.ListProfiles(folder)
	if err != nil {
		return err
	}
	if err := pinProfile(folder); err != nil {
		return err
	}
	at := slices.IndexFunc(profiles, func(p *account.Profile) bool {
		if genesis, _ := os.ReadFile(p.GenesisPath()); account.HasOwnNode(genesis) {
			return false
		}
		old, err := keyfile.Read(p.KeyPath())
		return p.Party == r.Party || err == nil && old.Party == r.Party
	})
	own := &account.Profile{Party: r.Party, Association: r.sponsor(view)}
	if r.account.Discreet && r.account.Profile != nil {
		own.DiscreetOf = cmp.Or(r.account.Profile.DiscreetOf, r.account.Profile.Name)
	}
	if at >= 0 {
		own = profiles[at]
	} else if own, err = newProfile(folder, r.Business, *own, r.genesis); err != nil {
		return err
	}
	r.account.Use(own)
	return nil
}

// selectProfile makes later commands use the recovered profile, which must have its key by now.
func (r *RecoveryPlan) selectProfile() error {
	own := r.account.Profile
	if own == nil {
		return nil
	}
	folder, err := r.account.Home()
	if err != nil {
		return err
	}
	nodes := account.LoadNodes(folder, r.client.LedgerID())
	nodes.Known = r.client.Learned()
	err = errors.Join(account.SaveNodes(folder, r.client.LedgerID(), nodes), endJoining(folder, r.Party), endPendingComputer(own))
	if own.DiscreetOf != "" { // the usual party stays the chosen one
		return err
	}
	if err != nil {
		return err
	}
	return account.UseProfile(folder, own.Name)
}

// sponsor returns the name of an association that sponsors the party, or else of one that did.
func (r *RecoveryPlan) sponsor(view *custodyv1.PartyView) (name string) {
	for _, m := range view.Memberships {
		association, ok := r.client.Members().Association(format.Party(m.Association))
		if ok && association.Left == 0 && !m.Suspended {
			return association.Name
		}
		name = cmp.Or(name, association.Name)
	}
	return name
}
