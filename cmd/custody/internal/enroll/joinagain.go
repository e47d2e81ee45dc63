package enroll

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// findLostMember makes the plan that of a business on this computer whose admission the ledger has lost, if any.
func (plan *JoinPlan) findLostMember(ctx context.Context) {
	folder, err := plan.account.Home()
	if err != nil {
		return
	}
	profiles, _ := account.ListProfiles(folder) // Commit reports the error
	for _, profile := range profiles {
		if (profile.DiscreetOf != "") != plan.account.Discreet {
			continue
		}
		if own, ok := plan.lostBusiness(ctx, profile); ok {
			plan.lost = profile
			plan.Again = true
			plan.Name = own.Name
			plan.Country = own.Country
			return
		}
	}
}

func (plan *JoinPlan) lostBusiness(ctx context.Context, profile *account.Profile) (book.Business, bool) {
	a := plan.account.Fork(account.NoPrompt)
	a.Use(profile)
	defer a.Close()
	if genesis, _, _ := a.Genesis(); !bytes.Equal(genesis, plan.genesis) || a.BookPath() == "" {
		return book.Business{}, false
	}
	s, err := openShop(a)
	if err != nil {
		return book.Business{}, false
	}
	defer s.Close()
	_, _ = s.Recovery.FindLosses(ctx) // otherwise the last result holds
	keys := s.Mail.KeyLog()
	own, err := s.Settings.Letterhead()
	return own, err == nil && keys.LockedOut() && ledger.NewPartyID(keys.Own) == s.Party
}

// renew saves p with a new request for the keys of the lost business, so party id, book and sheet stay the same.
func (plan *JoinPlan) renew(p *pendingJoin, folder string, applicant Applicant) error {
	if applicant.RecoveryKey == "" {
		return sheetError(FieldRecoveryKey, "", nil)
	}
	recovery, err := DecodePaperKey(applicant.RecoveryKey)
	if err != nil {
		return sheetError(FieldRecoveryKey, applicant.RecoveryKey, err)
	}
	prompt := plan.account.Prompt
	if applicant.Key.Passphrase != nil {
		prompt = func(string) ([]byte, error) { return slices.Clone(applicant.Key.Passphrase), nil }
	}
	a := plan.account.Fork(prompt)
	a.Use(plan.lost)
	defer a.Close()
	if typed := applicant.Key.Passphrase; typed != nil { // an agent or a passphrase file would let a wrong one pass
		if _, err := a.DecryptKeyWith(slices.Clone(typed)); err != nil {
			return err
		}
	}
	key, err := a.OpenKey()
	if err != nil {
		return err
	}
	if !bytes.Equal(key.ReferenceSecret, keyfile.ReferenceSecretOf(recovery)) {
		return sheetError(FieldRecoveryKey, applicant.RecoveryKey, errors.New("it is that of another business"))
	}
	p.Profile = plan.lost.Name
	if p.KeyFile, err = os.ReadFile(a.KeyPath); err != nil {
		return err
	}
	if p.Request, err = plan.signRequest(applicant, key.Private, recovery); err != nil {
		return err
	}
	if err := p.decode(); err != nil {
		return err
	}
	if err := endJoining(folder, key.Party); err != nil {
		return err
	}
	return p.create()
}
