package web

import (
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// invitedJoin is an invitation that its node has confirmed.
type invitedJoin struct {
	account *account.Account
	plan    *enroll.JoinPlan
}

// printingJoin has keys, and sends nothing until its sheet is on paper.
type printingJoin struct {
	account *account.Account
	join    *enroll.Join // nil for a shop on its own
	sheet   *enroll.RecoverySheet
	keptKey bool
}

// unfinishedJoin returns the join of the account's profile, or nil. A business that has read the ledger is at work,
// whether or not it waited for its admission.
func unfinishedJoin(a *account.Account) (*enroll.Join, error) {
	if a.Profile == nil || hasReadLedger(a) {
		return nil, nil
	}
	joins, err := enroll.PendingJoins(a)
	for _, j := range joins {
		if j.Status().Profile == a.Profile.Name {
			return j, nil
		}
	}
	return nil, err
}

func hasReadLedger(a *account.Account) bool {
	var size uint64
	business.Peek(a, func(d business.Data) { size, _ = d.Storage.Synced() })
	return size > 0
}

func (v *startVisit) readInvitation() (string, error) {
	_, text, err := v.upload()
	if err != nil {
		return "", err
	}
	field := "file"
	if len(text) == 0 {
		field, text = "invitation", []byte(v.r.PostForm.Get("invitation"))
	}
	if len(text) == 0 {
		return "", fault.New(fault.Missing, field, "paste the invitation, or choose its file")
	}
	invitation, err := enroll.ReadInvitation(string(text))
	if errors.Is(err, enroll.ErrDamagedInvitation) {
		return "", fault.New(fault.Invalid, field, "a part of the invitation is missing or changed; copy the whole e-mail, or save it and choose that file")
	}
	if err != nil {
		return "", fault.At(field, err)
	}
	a := v.newAccount()
	j, err := enroll.FindJoin(a, invitation)
	if err != nil {
		return "", err
	}
	if j != nil {
		return v.continueJoin(a, j, false)
	}
	plan, err := enroll.PlanJoin(v.r.Context(), a, enroll.JoinRequest{Invitation: invitation, Cards: business.Cards(parse.EmailText(text))})
	if err != nil {
		return "", err
	}
	v.invited = &invitedJoin{a, plan}
	return "start/applicant", nil
}

func (v *startVisit) showApplicant() error {
	if v.invited == nil {
		return v.resume()
	}
	return v.render("start-applicant", "Your business", v.invited.plan)
}

func (v *startVisit) makeKeys() (string, error) {
	if v.invited == nil {
		return "start/resume", nil
	}
	key, err := v.newKeyOptions()
	if v.invited.plan.Again { // the key exists
		key.Passphrase = []byte(v.r.PostForm.Get("passphrase"))
		err = nil
	}
	if err != nil {
		return "", err
	}
	v.stopWaiting() // the new join may take over the keys of the one that waits
	invited := v.invited
	j, err := invited.plan.Commit(enroll.Applicant{
		Name: v.Value("name"), Country: v.Value("country"), Key: key, RecoveryKey: v.Value(enroll.FieldRecoveryKey),
	})
	if err != nil {
		return "", err
	}
	v.invited = nil
	return v.continueJoin(invited.account, j, !j.HasNewKey())
}

// continueJoin shows the sheet unless it is printed, and otherwise sends the request.
func (s *starter) continueJoin(a *account.Account, j *enroll.Join, keptKey bool) (string, error) {
	s.stopWaiting()
	s.printing = nil
	sheet, err := j.Prepare()
	if err != nil {
		return "", err
	}
	if sheet == nil {
		return s.awaitJoin(a, j, keptKey), nil
	}
	s.printing = &printingJoin{a, j, sheet, keptKey}
	return "start/sheet", nil
}

func (v *startVisit) showSheet() error {
	if v.printing == nil {
		return v.resume()
	}
	return v.render("start-sheet", "Recovery sheet", v.printing.sheet)
}

func (v *startVisit) confirmSheet() (string, error) {
	p := v.printing
	if p == nil {
		return "start/resume", nil
	}
	if v.Value("printed") != p.sheet.Party { // an old tab cannot confirm the sheet of another business
		return "", fault.New(enroll.SheetNotShown, "printed", "print the sheet or copy it by hand, then check the box")
	}
	if p.join == nil {
		return v.openAlone(p.account)
	}
	if err := p.join.SheetShown(""); err != nil {
		return "", err
	}
	return v.continueJoin(p.account, p.join, p.keptKey)
}

func (v *startVisit) joinComputer() (string, error) {
	name, content, err := v.upload()
	if err != nil {
		return "", err
	}
	if len(content) == 0 {
		return "", fault.New(fault.Missing, "file", "choose the invitation that your first computer saved")
	}
	key, err := v.newKeyOptions()
	if err != nil {
		return "", err
	}
	a := v.newAccount()
	defer a.Close()
	err = enroll.JoinComputerFrom(a, enroll.SealedFile{Name: name, Content: content}, v.Value("words"), key)
	if fault.CodeOf(err) == enroll.WrongCode {
		return "", fault.At("words", err)
	}
	if err != nil {
		return "", err
	}
	return v.enter(v.accountOf(a.Profile))
}
