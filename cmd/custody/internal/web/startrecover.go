package web

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const sheetBytesMax = 64 << 10

func (v *startVisit) readSheet() (string, error) {
	_, text, err := v.upload()
	if err != nil {
		return "", err
	}
	if len(text) > sheetBytesMax {
		return "", fault.New(fault.Invalid, "file", "this is too large for the text of a recovery sheet; type the lines from the paper")
	}
	sheet := enroll.ParseRecoverySheet(string(text))
	sheet.Business = cmp.Or(v.Value("business"), sheet.Business)
	sheet.Key = cmp.Or(v.Value(enroll.FieldRecoveryKey), sheet.Key)
	sheet.Party = cmp.Or(v.Value(enroll.FieldParty), sheet.Party)
	sheet.Fingerprint = cmp.Or(v.Value(enroll.FieldFingerprint), sheet.Fingerprint)
	if nodes := site.SplitList(v.Value(enroll.FieldNode), ", "); len(nodes) > 0 {
		sheet.Nodes = nodes
	}
	a := v.newAccount()
	defer a.Close()
	request := enroll.RecoveryRequest{Sheet: sheet, Nodes: a.Nodes, Today: v.Value("today")}
	if _, err := enroll.PlanRecovery(v.r.Context(), a, request); err != nil {
		return "", err
	}
	v.recovery = &request
	return "start/new-key", nil
}

type recoveryPage struct{ Business, IfSafe, IfMisused string }

func (v *startVisit) showRecovery() error {
	if v.recovery == nil {
		return v.redirect("start/recover")
	}
	return v.render("start-new-key", "Make a new key", recoveryPage{v.recovery.Sheet.Business, format.LinksOfSalesRemain, format.AllLinksEnd})
}

func (v *startVisit) commitRecovery() (string, error) {
	if v.recovery == nil {
		return "start/recover", nil
	}
	key, err := v.newKeyOptions()
	if err != nil {
		return "", err
	}
	request := *v.recovery
	request.Keep = site.SplitList(v.Value("keep"), ", ")
	request.Key = key
	return v.recoverWith(request)
}

func (v *startVisit) recoverWith(request enroll.RecoveryRequest) (string, error) {
	a := v.newAccount()
	defer a.Close()
	ctx := v.host.ctx // a closed tab does not stop it halfway
	plan, err := enroll.PlanRecovery(ctx, a, request)
	if err != nil {
		return "", err
	}
	approval := enroll.Accept(enroll.RevokesKeys)
	approval.Compromised = v.Value("misuse") == "yes"
	result, err := plan.Commit(ctx, approval)
	if err != nil {
		return "", err
	}
	v.stopWaiting()
	v.recovery, v.printing = nil, nil
	v.notes = recoveryNotes(result, approval.Compromised)
	recovered := a.Fork(account.NoPrompt)
	recovered.Discreet = a.Profile != nil && a.Profile.DiscreetOf != ""
	return "start/recovered", v.host.openPage(recovered) // its first backup is for the new key
}

func recoveryNotes(r *enroll.Recovered, compromised bool) []string {
	notes := []string{"Canceled: " + telling.Count(len(r.Revoked), "old key") + "."}
	notes = append(notes, r.Notes("2 January 2006, 15:04", compromised)...)
	if !r.SelfKept && r.BackupProblem == "" && !r.BookKept && r.Backup.Objects == 0 {
		notes = append(notes, "Importing your stock list again brings prices and numbers back.")
	}
	return notes
}

func (v *startVisit) showRecovered() error {
	if v.notes == nil {
		return site.ErrNoPage
	}
	return v.render("start-recovered", "You can trade again", v.notes)
}
