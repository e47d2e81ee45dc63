package enroll

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of the errors of a shop on its own.
const (
	AlreadyStarted fault.Code = "already-started"
	OneComputer    fault.Code = "one-computer"
)

// unshownSheet, in a profile's folder, has the recovery sheet until the person has it.
const unshownSheet = "sheet-to-print.json"

// StartAlone founds a self-kept ledger for a business, and switches the account to its new profile. It passes
// the recovery sheet to save; if that is nil or fails, UnshownSheet has it.
// If an earlier start under that name stopped before its sheet was shown, it goes on with that one, and reports so.
func StartAlone(ctx context.Context, a *account.Account, applicant Applicant, save func(RecoverySheet) error) (resumed bool, err error) {
	if err := applicant.check(); err != nil {
		return false, err
	}
	if applicant.Key.Passphrase, err = applicant.Key.passphrase(a); err != nil {
		return false, err
	}
	s, err := newStaging(ctx, a)
	if err != nil {
		return false, err
	}
	defer s.close()
	if earlier := findAlone(a, s.folder, applicant.Name); earlier != nil {
		a.Use(earlier)
		if sheet, err := UnshownSheet(a); sheet != nil || err != nil {
			if err != nil {
				return true, err
			}
			return true, handOver(a, s.folder, save)
		}
		return false, fault.New(AlreadyStarted, "", "%s has started on this computer already; nothing was changed", applicant.Name).
			With("profile", earlier.Name)
	}
	key, sheet, err := s.found(ctx, "shop", applicant)
	if err != nil {
		return false, err
	}
	text, err := json.Marshal(sheet)
	if err != nil {
		return false, err
	}
	if err := account.SaveFile(filepath.Join(s.Profile.Dir, unshownSheet), text); err != nil {
		return false, err
	}
	if err := s.addProfile(ctx, applicant.Name); err != nil {
		return false, err
	}
	a.Use(s.Profile)
	a.KeepOpen(key)
	return false, handOver(a, s.folder, save)
}

// handOver makes the account's profile the chosen one, and passes its sheet to save.
func handOver(a *account.Account, folder string, save func(RecoverySheet) error) error {
	sheet, err := UnshownSheet(a)
	if err != nil {
		return err
	}
	if err := account.UseProfile(folder, a.Profile.Name); err != nil || save == nil || sheet == nil {
		return err
	}
	if err := save(*sheet); err != nil {
		return err
	}
	return ForgetSheet(a)
}

// findAlone returns the self-kept profile that a business uses, or nil.
func findAlone(a *account.Account, folder, name string) *account.Profile {
	profiles, _ := account.ListProfiles(folder) // adding one reports the error
	for _, p := range profiles {
		other := a.Fork(account.NoPrompt)
		if other.Use(p); other.OwnNode() != nil && other.CheckInUse() == nil && strings.EqualFold(BusinessName(other), name) {
			return p
		}
	}
	return nil
}

// BusinessName returns the name on the letterhead, if the account has a book that opens.
func BusinessName(a *account.Account) string {
	var own book.Business
	business.Peek(a, func(d business.Data) { own, _ = d.Settings.Letterhead() })
	return own.Name
}

// UnshownSheet returns the recovery sheet of a shop on its own until ForgetSheet, and otherwise nil.
func UnshownSheet(a *account.Account) (sheet *RecoverySheet, err error) {
	if a.Profile == nil {
		return nil, nil
	}
	text, err := os.ReadFile(filepath.Join(a.Profile.Dir, unshownSheet))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	err = cmp.Or(err, json.Unmarshal(text, &sheet))
	return sheet, err
}

// ForgetSheet erases the recovery key from the settings folder.
func ForgetSheet(a *account.Account) error {
	return durable.RemoveAll(filepath.Join(a.Profile.Dir, unshownSheet))
}

// found makes the ledger, the key and the book. The governance key signs the admission, and is never stored.
func (s *staging) found(ctx context.Context, ledgerName string, applicant Applicant) (key keyfile.Key, sheet RecoverySheet, err error) {
	var governance, recovery sign.PrivateKey
	for _, generated := range []*sign.PrivateKey{&governance, &recovery, &key.Private} {
		if *generated, err = sign.GenerateKey(s.Random); err != nil {
			return key, sheet, err
		}
	}
	key.Party = ledger.NewPartyID(key.Private.Public().ID())
	key.ReferenceSecret = keyfile.ReferenceSecretOf(recovery)
	if err := keyfile.Create(s.KeyPath, key, applicant.Key.Passphrase, keyfile.Options{WorkFactor: applicant.Key.WorkFactor}); err != nil {
		return key, sheet, err
	}
	if err := s.createNode(ctx, key.Party, "found", ledgerName, applicant.Country, ledger.KeyText(governance.Public())); err != nil {
		return key, sheet, err
	}
	b, err := s.NewBook()
	if err != nil {
		return key, sheet, err
	}
	defer b.Close()
	shop, err := openShop(s.Account)
	if err != nil {
		return key, sheet, err
	}
	defer shop.Close()
	c := shop.Client
	_, request, err := NewRequest(client.AdmissionConfig{
		Ledger: c.LedgerID(), Association: c.Genesis().Associations[0].AssociationID(), Governance: governance.Public(),
		Applicant: client.Applicant{Scopes: ledger.ScopesAll, Country: applicant.Country, Role: cmp.Or(applicant.role, custodyv1.Role_ROLE_DEALER)},
		Now:       s.Now(), Random: s.Random,
	}, applicant.Name, key.Private, recovery)
	if err != nil {
		return key, sheet, err
	}
	admission, err := signLast(request.Draft, governance)
	if err != nil {
		return key, sheet, err
	}
	if _, _, err := c.AppendFinal(ctx, admission); err != nil {
		return key, sheet, err
	}
	sheet = NewRecoverySheet(request, EncodePaperKey(recovery), c.Genesis().Name, client.Members{}, "")
	if err := shop.DismissReworded(); err != nil { // a new book has nothing to check
		return key, sheet, err
	}
	return key, sheet, b.SetBusiness(book.Business{Name: applicant.Name, Country: applicant.Country})
}
