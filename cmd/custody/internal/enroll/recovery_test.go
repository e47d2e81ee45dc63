package enroll

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

func (g *guild) recoverOn(a *account.Account, sheet RecoverySheet, keep ...string) (*Recovered, error) {
	plan, err := PlanRecovery(g.t.Context(), a, RecoveryRequest{Sheet: sheet, Nodes: a.Nodes, Keep: keep, Key: testKeyOptions})
	if err != nil {
		return nil, err
	}
	_, err = plan.Commit(g.t.Context(), Approval{})
	wantCode(g.t, err, RevokesKeys)
	return plan.Commit(g.t.Context(), Accept(RevokesKeys))
}

func TestRecoveryRevokesLast(t *testing.T) {
	g := newGuild(t, honest)
	old, sheet := g.member()
	a := g.computer()
	home := must(a.Home())
	wantKeys := func(a *account.Account, want int) {
		t.Helper()
		if got := len(must(Computers(t.Context(), a))); got != want {
			t.Fatalf("%d keys, want %d", got, want)
		}
	}

	staged := filepath.Join(home, sheet.Party+".key.recovering")
	noError(t, os.MkdirAll(filepath.Join(staged, "in the way"), 0o700))
	_, err := g.recoverOn(a, sheet)
	wantCode(t, err, KeyNotSaved)
	wantKeys(old, 1)
	noError(t, os.RemoveAll(staged))

	profiles := filepath.Join(home, "profiles")
	noError(t, os.WriteFile(profiles, nil, 0o600))
	_, err = g.recoverOn(a, sheet)
	wantCode(t, err, KeyNotInstalled)
	wantKeys(old, 2)
	noError(t, os.Remove(profiles))

	_, err = g.recoverOn(a, sheet, "00000000")
	wantCode(t, err, UnknownKeptKey)
	wantKeys(old, 3)

	must(g.recoverOn(a, sheet, ledger.KeyIDText(must(old.KeyFile()).Public.ID())))
	wantKeys(old, 2)
	must(g.recoverOn(a, sheet))
	wantKeys(a, 1)
}

func TestRecoveryNamesTheWrongLine(t *testing.T) {
	g := newGuild(t, honest)
	_, sheet := g.member()
	for field, line := range map[string]*string{FieldRecoveryKey: &sheet.Key, FieldParty: &sheet.Party, FieldFingerprint: &sheet.Fingerprint} {
		right := *line
		for code, typed := range map[fault.Code]string{SheetIncomplete: "", SheetMistyped: right[1:]} {
			*line = typed
			_, err := g.recoverOn(g.computer(), sheet)
			wantCode(t, err, code)
			if problem, _ := errors.AsType[*fault.Error](err); problem.Field != field {
				t.Errorf("%v is at %q, want %q", err, problem.Field, field)
			}
		}
		*line = right
	}
	sheet.Key = EncodePaperKey(g.Key())
	_, err := g.recoverOn(g.computer(), sheet)
	wantCode(t, err, RecoveryRefused)
}
