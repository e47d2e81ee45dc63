package backup_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/store"
)

func TestSchedule(t *testing.T) {
	dataDir, ledger, trade := dataFolder(t)
	defer ledger.Close()
	now, room := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), true
	series := backup.Series{Dir: filepath.Join(t.TempDir(), "backups"), Node: "node-a", Ledger: ledger.LedgerID()}
	start := func() *backup.Schedule {
		return &backup.Schedule{
			Series: series, Every: 12 * time.Hour, Keep: 2, KeepDays: 3, DataDir: dataDir, Store: ledger,
			HasRoom: func(_, _, _ uint64) bool { return room }, Clock: func() time.Time { return now },
		}
	}
	s := start()
	step := func(what string, later time.Duration, wantTried, wantError bool) []backup.Dated {
		t.Helper()
		now = now.Add(later)
		if tried, err := s.Step(t.Context()); tried != wantTried || (err != nil) != wantError {
			t.Fatalf("%s: tried %v, error %v", what, tried, err)
		}
		all, err := series.List()
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	step("the first", 0, true, false)
	foreign := filepath.Join(series.Dir, "node-a-2020-01-01T000000Z")
	if err := os.Mkdir(foreign, 0o700); err != nil {
		t.Fatal(err)
	}
	s = start()
	step("soon after, and after a restart", time.Hour, false, false)
	if !s.State().SharesDisk {
		t.Error("a backup beside the data folder counts as on another disk")
	}
	now = now.Add(-time.Hour)
	var all []backup.Dated
	for range 7 {
		all = step("when it is due", 12*time.Hour, true, false)
	}
	var kept string
	for _, b := range all {
		kept += b.Made.Format("02T15 ")
	}
	if want := "04T12 04T00 03T12 02T12 "; kept != want {
		t.Errorf("kept %s, want %s", kept, want)
	}
	if _, err := backup.Verify(t.Context(), all[0].Dir, trade.File, nil); err != nil {
		t.Error(err)
	}

	// Failures remove no good backup, and do not count as one.
	room = false
	step("on a full disk", 12*time.Hour, true, true)
	step("a minute later", time.Minute, false, false)
	room = true
	invitations := filepath.Join(dataDir, datadir.RequestsFolder, "invitations.json")
	if err := errors.Join(os.Mkdir(filepath.Dir(invitations), 0o700), os.WriteFile(invitations, []byte("{"), 0o600)); err != nil {
		t.Fatal(err)
	}
	after := step("with damaged invitations", 10*24*time.Hour, true, true)
	if state := s.State(); len(after) != len(all) || !state.Overdue || state.Problem == nil || !state.Good.Equal(all[0].Made) {
		t.Errorf("%d backups, state %+v", len(after), state)
	}
	if err := os.Remove(invitations); err != nil {
		t.Fatal(err)
	}

	step("after the repair", time.Hour, true, false)

	// What changed while the node was stopped is backed up at once, and a later manual backup is restored first.
	if err := os.WriteFile(invitations, []byte(`{"format": "custody-invitations/v1", "next_number": 2}`), 0o600); err != nil {
		t.Fatal(err)
	}
	s = start()
	all = step("after an erasure", time.Minute, true, false)
	manual, later := filepath.Join(series.Dir, "by-hand"), now.Add(time.Minute)
	if err := errors.Join(os.CopyFS(manual, os.DirFS(all[0].Dir)), os.Chtimes(filepath.Join(manual, "backup.json"), later, later)); err != nil {
		t.Fatal(err)
	}
	if found, err := series.ListWithManual(); err != nil || found[0].Dir != manual {
		t.Errorf("to restore: %v, %v", found, err)
	}

	// A clock that was ahead neither stops backups nor pushes out later ones.
	step("a year ahead", 400*24*time.Hour, true, false)
	step("after the correction", time.Hour-400*24*time.Hour, true, false)
	if all = step("the next", 12*time.Hour, true, false); !all[0].Made.Equal(now) || s.State().Overdue {
		t.Errorf("backups %v, state %+v", all, s.State())
	}
	if files, _ := os.ReadDir(series.Dir); len(files) != len(all)+2 {
		t.Errorf("the folder has %v, want the backups, %s and %s", files, foreign, manual)
	}
}

// A backup at each restart would push out the good backups from before a loss.
func TestWhichStartsMakeABackup(t *testing.T) {
	t.Parallel()
	dataDir, live, trade := dataFolder(t)
	defer live.Close()
	now, membersChangedAt := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), uint64(0)
	series := backup.Series{Dir: filepath.Join(t.TempDir(), "backups"), Node: "node-a", Ledger: live.LedgerID()}
	start := func() *backup.Schedule {
		return &backup.Schedule{
			Series: series, Every: 24 * time.Hour, Keep: 3, DataDir: dataDir, Store: live, MembersChangedAt: func() uint64 { return membersChangedAt },
			HasRoom: func(_, _, _ uint64) bool { return true }, Clock: func() time.Time { return now },
		}
	}
	step := func(what string, s *backup.Schedule, wantBackup bool) {
		t.Helper()
		now = now.Add(time.Minute)
		if tried, err := s.Step(t.Context()); tried != wantBackup || err != nil {
			t.Fatalf("%s: tried %v, error %v", what, tried, err)
		}
	}
	step("the first start", start(), true)

	backedUp, _ := live.Head()
	for size, index := backedUp, uint64(2000); size == backedUp; index++ {
		submission := trade.Next()
		trade.Twin.Apply(trade.Now, submission)
		batch := store.Batch{At: trade.Now, Submissions: []ledger.Submission{submission}}
		if _, err := live.Apply(ledger.Position{Cluster: [32]byte{1}, Index: index, Term: 1}, []store.Batch{batch}); err != nil {
			t.Fatal(err)
		}
		size, _ = live.Head()
	}
	step("a restart after trade", start(), false)

	membersChangedAt = backedUp
	running := start()
	step("a restart after a recovery", running, true)
	step("a minute later", running, false)
	if err := os.RemoveAll(series.Dir); err != nil {
		t.Fatal(err)
	}
	step("after the backups were deleted", running, true)
}
