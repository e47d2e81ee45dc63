package web

import (
	"cmp"
	"errors"
	"io"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

var errStillWorking = errors.New("the open business is still working or waiting for your answer; finish that first")

// mayLeave fails while a real business has a job that has not ended.
func (h *host) mayLeave() error {
	if page := h.currentPage(); h.isWorking() && !page.IsSample() {
		return errStillWorking
	}
	return nil
}

// Roles returns those that a business can start with.
func (*startVisit) Roles() []string { return declaration.Roles }

func (v *startVisit) startAlone() (string, error) {
	key, err := v.newKeyOptions()
	if err := cmp.Or(err, v.host.mayLeave()); err != nil {
		return "", err
	}
	a := v.newAccount()
	defer a.Close()
	applicant := enroll.Applicant{Name: v.Value("name"), Country: v.Value("country"), OwnRole: v.Value("role"), Key: key}
	resumed, err := enroll.StartAlone(v.host.ctx, a, applicant, nil)
	if err != nil {
		return "", err
	}
	if resumed {
		return "", fault.New(enroll.AlreadyStarted, "", "%s has started on this computer already, with the passphrase of that time", applicant.Name)
	}
	return v.enter(v.accountOf(a.Profile))
}

// openAlone opens a new shop's page once its sheet is on paper.
func (v *startVisit) openAlone(a *account.Account) (string, error) {
	if err := enroll.ForgetSheet(a); err != nil {
		return "", err
	}
	v.printing = nil
	return v.enter(a)
}

func (v *startVisit) openSample() (string, error) {
	if err := v.host.mayLeave(); err != nil {
		return "", err
	}
	a := v.newAccount()
	if err := enroll.UseSample(v.host.ctx, a); err != nil {
		return "", err
	}
	return "", v.host.openPage(a)
}

// stopOf says what is wrong with the book of a shop on its own, if anything.
func stopOf(a *account.Account) (problem site.Problem) {
	if a.OwnNode() == nil {
		return problem
	}
	s, err := shop.Open(a)
	if err != nil {
		return problem // choosing the business reports it
	}
	defer s.Close()
	if stop := s.OwnBackup.Check(); stop != nil {
		problem = site.ProblemOf(words.Member, stop)
	}
	return problem
}

// goOnWithNewBook replaces the open shop's missing book, and opens its page again with the new one.
func (v *startVisit) goOnWithNewBook() (string, error) {
	page := v.host.currentPage()
	if page == nil || page.Shop.OwnBackup == nil || !page.Shop.Storage.Absent() {
		return "", nil
	}
	if _, err := page.Shop.OwnBackup.GoOn(v.host.ctx); err != nil {
		return "", err
	}
	return "", v.host.openPage(page.Account.Fork(account.NoPrompt))
}

// restoreAlone brings a shop back from its backup folder or file in one step, since that deletes nothing.
func (v *startVisit) restoreAlone() (string, error) {
	key, err := v.newKeyOptions()
	if err := cmp.Or(err, v.host.mayLeave()); err != nil {
		return "", err
	}
	request := enroll.RecoveryRequest{
		Sheet: enroll.RecoverySheet{Key: v.Value(enroll.FieldRecoveryKey)}, Key: key, Today: v.Value("today"),
		Backup: strings.Trim(v.Value("folder"), `"'`),
	}
	if request.Backup != "" {
		if _, err := os.Stat(request.Backup); err != nil {
			return "", fault.New(fault.Invalid, "folder", "there is no folder %s; plug in its drive, and paste its whole path", request.Backup)
		}
		return v.recoverWith(request)
	}
	upload, _, err := v.r.FormFile("backup")
	if err != nil {
		return "", fault.New(fault.Missing, "backup", "paste the path of your backup folder, or choose a backup file")
	}
	defer upload.Close()
	file, err := os.CreateTemp("", "custody-backup-") // it is encrypted
	if err != nil {
		return "", err
	}
	defer os.Remove(file.Name())
	_, err = io.Copy(file, upload)
	if err := errors.Join(err, file.Close()); err != nil {
		return "", err
	}
	request.Backup = file.Name()
	return v.recoverWith(request)
}
