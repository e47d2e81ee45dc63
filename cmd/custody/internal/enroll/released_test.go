package enroll

import (
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
)

func TestReleasedInvitationsOpen(t *testing.T) {
	dir := t.TempDir()
	releasedtest.Unpack(t, "4e1d08d", releasedtest.Ledger, dir)
	letter, err := LoadInvitation(filepath.Join(dir, "letter-waiting.txt"))
	if err != nil {
		t.Fatal(err)
	}
	unfinished, err := loadPendingJoins(dir)
	if err != nil || len(unfinished) != 1 {
		t.Fatalf("%d unfinished joins, %v; want one", len(unfinished), err)
	}
	if p := unfinished[0]; p.invitation.Code != letter.Code || p.request.LegalName.Value != "Waiting Example" {
		t.Errorf("the unfinished join of %q does not match its letter", p.request.LegalName.Value)
	}
	var content map[string]any
	code := releasedtest.ReadResults(t, dir).Names["bench_code"]
	if err := must(loadSealed(filepath.Join(dir, "bench.invitation"))).open(code, &content); err != nil {
		t.Errorf("a computer's invitation: %v", err)
	}
}
