package auditor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditstore"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
)

// steppedWatch is a watch whose rounds and clock a test controls.
type steppedWatch struct {
	watching
	t   *testing.T
	now time.Time
	out bytes.Buffer
}

func newSteppedWatch(w auditortest.World, statePath string, now time.Time) *steppedWatch {
	s := &steppedWatch{t: w.T, now: now}
	clock := func() time.Time { return s.now }
	program := Program{Out: &s.out, Err: io.Discard, JSON: true, Now: clock, Print: func(Printable) error { return nil }}
	store := auditstore.New(statePath)
	s.watching = watching{
		session:  newSession(program, Options{Watch: true, State: statePath}, store, &audit.Auditor{State: must(store.Load(w.File))}),
		monitor:  auditalarm.New(auditalarm.Limits{CheckpointAge: time.Hour, Silence: time.Minute}, clock),
		problems: map[string]string{},
	}
	return s
}

// step plays a round that must convict nobody, and reports whether the watch printed a checkpoint.
func (s *steppedWatch) step(sources ...audit.Source) (printed bool) {
	s.t.Helper()
	s.out.Reset()
	s.auditor.Sources = sources
	report, convicted, err := s.round(s.t.Context())
	if err != nil || convicted {
		s.t.Fatalf("%+v, %v", report, err)
	}
	must(0, s.saveAndShow(report))
	return s.out.Len() > 0
}

func (s *steppedWatch) raises(kind auditalarm.Kind) bool {
	return slices.Contains(s.monitor.Alarms(), auditalarm.Alarm{Kind: kind})
}

func (s *steppedWatch) metrics() string {
	answer := httptest.NewRecorder()
	s.monitor.Handler().ServeHTTP(answer, httptest.NewRequest("GET", "/metrics", nil))
	return answer.Body.String()
}

func TestWatchThatCannotSave(t *testing.T) {
	w := auditortest.New(t)
	folder := filepath.Join(t.TempDir(), "disk")
	state := filepath.Join(folder, "state")
	watch := newSteppedWatch(w, state, time.Unix(1, 0))
	if watch.step(w.Source()) || !watch.raises(auditalarm.CannotSave) {
		t.Fatalf("without its folder, the watch printed %q and raised %v", &watch.out, watch.monitor.Alarms())
	}
	demands(t, watch.metrics(), `custody_audit_alarm{kind="cannot-save",source=""} 1`)

	// The checkpoint can be saved, but a folder is in the way of the state.
	must(0, os.MkdirAll(filepath.Join(state, "obstacle"), 0o700))
	if !watch.step(w.Source()) || !watch.raises(auditalarm.CannotSave) {
		t.Fatalf("without its state, the watch printed %q and raised %v", &watch.out, watch.monitor.Alarms())
	}
	must(0, os.RemoveAll(state))
	watch.now = watch.now.Add(watchRetrySaveAfter)
	if watch.step(w.Source()); watch.raises(auditalarm.CannotSave) {
		t.Error("the alarm stays raised")
	}
	must(os.Stat(state))
}

func TestWatchKeepsTheLastGoodState(t *testing.T) {
	early := auditortest.New(t)
	late := early.Grown(1, time.Minute)
	for name, c := range map[string]struct {
		sources []audit.Source
		want    auditortest.World // whose state is in the file
	}{
		"a rollback":                    {[]audit.Source{early.Source()}, late},
		"a fork that the state follows": {[]audit.Source{late.Grown(2, time.Minute).Source(), late.Grown(1, time.Hour).Source()}, early},
	} {
		state := filepath.Join(t.TempDir(), "state")
		watch := newSteppedWatch(early, state, time.Unix(1, 0))
		watch.step(early.Source())
		watch.step(late.Source())
		watch.auditor.Sources = c.sources
		err := watch.follow(t.Context(), &todaysNodes{named: true}, &progress{})
		saved := must(audit.Load(bytes.NewReader(must(os.ReadFile(state)))))
		if exit.Code(err) != exit.Tampered || saved.TreeHead().Root != c.want.Root() {
			t.Errorf("%s: %v; the state has %d entries", name, err, saved.Head().Size)
		}
	}
}

// The alarm lasts a day from the first sight of the recovery, however often the watch starts.
func TestLossRaisesAnAlarm(t *testing.T) {
	w := auditortest.New(t)
	lost := w.Grown(2, time.Minute)
	recovered := w.Grown(0, time.Hour)
	recovered.RecoverWithout(lost.Ledger)
	for name, seen := range map[string]auditortest.World{"the lost entries were verified": lost, "they were not": w} {
		state, noticed := filepath.Join(t.TempDir(), "state"), time.Unix(1, 0)
		watch := newSteppedWatch(w, state, noticed)
		if watch.step(seen.Source()); watch.raises(auditalarm.EntriesLost) {
			t.Errorf("%s: an alarm before the recovery", name)
		}
		if !watch.step(recovered.Source()) {
			t.Errorf("%s: the recovered ledger's checkpoint was not printed", name)
		}
		demands(t, watch.metrics(), `custody_audit_alarm{kind="entries-lost",source=""} 1`, "custody_audit_lost_entries 2")
		for after, want := range map[time.Duration]bool{time.Hour: true, auditalarm.LossAlarmLasts + time.Hour: false} {
			restarted := newSteppedWatch(w, state, noticed.Add(after))
			if restarted.step(recovered.Source()); restarted.raises(auditalarm.EntriesLost) != want {
				t.Errorf("%s, a restart after %v: %v", name, after, restarted.monitor.Alarms())
			}
		}
	}
}

func TestBackdatedEntryRaisesAnAlarm(t *testing.T) {
	w := auditortest.New(t)
	idle := w.Grown(0, time.Hour) // the same entries, cosigned an hour later
	now := time.UnixMilli(int64(idle.Now))
	backdatedThenHonest := w.Grown(1, time.Minute).Grown(1, 2*time.Hour)
	for name, c := range map[string]struct {
		clock time.Time
		next  auditortest.World
		want  bool
	}{
		"an honest entry":                  {now, idle.Grown(1, time.Second), false},
		"an entry that was slow to commit": {now, w.Grown(1, 55*time.Minute).Grown(0, time.Hour), false},
		"a backdated entry":                {now, w.Grown(1, time.Minute).Grown(0, 2*time.Hour), true},
		"an honest entry follows at once":  {now, backdatedThenHonest, true},
		"a checkpoint from the future":     {now.Add(-time.Hour), backdatedThenHonest, false},
	} {
		watch := newSteppedWatch(w, "", c.clock)
		watch.step(idle.Source())
		if watch.step(c.next.Source()); watch.raises(auditalarm.Backdated) != c.want {
			t.Errorf("%s: %v", name, watch.monitor.Alarms())
		}
		watch.now = watch.now.Add(auditalarm.LossAlarmLasts + time.Minute)
		if watch.raises(auditalarm.Backdated) {
			t.Errorf("%s: the alarm outlasts a day", name)
		}
	}
}

// hookedSource calls a function before it gives entries. An error of that function is the source's.
type hookedSource struct {
	audit.CheckpointSource
	name   string
	before func(from uint64) error
}

func (s hookedSource) Name() string { return s.name }

func (s hookedSource) Entries(ctx context.Context, from, to uint64, yield func([]byte) error) error {
	if err := s.before(from); err != nil {
		return err
	}
	return s.CheckpointSource.Entries(ctx, from, to, yield)
}

type downSource struct{ audit.Source }

func (downSource) Name() string { return "down" }

func (downSource) Head(context.Context) (audit.TreeHead, error) {
	return audit.TreeHead{}, errors.New("connection refused")
}

func TestOutageIsObservedBeforeTheSearchForARecovery(t *testing.T) {
	early := auditortest.New(t)
	watch := newSteppedWatch(early, "", time.Unix(1, 0))
	watch.step(early.Grown(1, time.Minute).Source())
	var duringSearch string
	watch.step(downSource{}, hookedSource{early.Source(), "lagging", func(uint64) error {
		duringSearch = watch.metrics()
		return nil
	}})
	demands(t, duringSearch, `custody_audit_source_up{source="down"} 0`)
}

// A source breaks off after it has shown another history. The next round must not take that history for verified.
func TestBrokenOffPassRemembersTheOtherHistory(t *testing.T) {
	early := auditortest.New(t)
	late, other := early.Grown(1, time.Minute), early.Grown(3, time.Hour)
	state := filepath.Join(t.TempDir(), "state")
	newSteppedWatch(late, state, time.Unix(1, 0)).step(late.Source())
	must(0, os.Remove(state)) // only the checkpoint is left
	watch := newSteppedWatch(early, state, time.Unix(1, 0))
	if watch.step(breakingSource{other.Source()}, downSource{}); watch.auditor.State.Expected() == nil {
		t.Fatal("the saved checkpoint was given up")
	}
	watch.auditor.Sources = []audit.Source{other.Source()}
	if _, convicted, err := watch.round(t.Context()); err != nil || !convicted {
		t.Errorf("convicted is %t, %v", convicted, err)
	}
}

// breakingSource gives its entries, but fails when the last of them are compared with its tiles.
type breakingSource struct{ audit.CheckpointSource }

func (breakingSource) CheckTile(context.Context, tile.Tile, []merkle.Hash) error {
	return errors.New("connection reset")
}

// refusingSource shows its heads, and refuses the auditor.
type refusingSource struct{ audit.CheckpointSource }

func (refusingSource) CheckAccess(context.Context) error { return errors.New("refused") }

func TestRefusingSourceOfAnIdleLedger(t *testing.T) {
	early := auditortest.New(t)
	late := early.Grown(1, time.Minute)
	watch := newSteppedWatch(early, "", time.Unix(1, 0))
	watch.step(late.Source())
	watch.step(refusingSource{hookedSource{late.Source(), "closed", func(uint64) error { return nil }}})
	demands(t, watch.metrics(), `custody_audit_source_up{source="closed"} 0`)

	// Refusing hides no rollback.
	watch.auditor.Sources = []audit.Source{refusingSource{early.Source()}}
	if _, convicted, err := watch.round(t.Context()); err != nil || !convicted {
		t.Errorf("convicted is %t, %v", convicted, err)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func demands(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
}

// A first start with the genesis of another ledger leaves no finding behind. After anything was verified, the same source does.
func TestWrongGenesisIsNoLastingFinding(t *testing.T) {
	w := auditortest.New(t)
	other := auditortest.World{Ledger: ledgertest.New(t, 3, func(g *ledger.Genesis) { g.Name = "other.example.org" }), T: t}
	for _, hasVerified := range []bool{false, true} {
		state := filepath.Join(t.TempDir(), "state")
		watch := newSteppedWatch(w, state, time.Unix(1, 0))
		if hasVerified {
			watch.step(w.Source())
		}
		watch.auditor.Sources = []audit.Source{other.Source()}
		err := watch.follow(t.Context(), &todaysNodes{named: true}, &progress{})
		if _, missing := os.Stat(state + ".finding"); exit.Code(err) != exit.Tampered || (missing == nil) != hasVerified {
			t.Errorf("verified before is %t: %v; the finding's file: %v", hasVerified, err, missing)
		}
	}
}

// The recovered ledger's checkpoints are in order, so the finding must be about the recovery, and not about the genesis.
func TestUnaccountedLossIsNamed(t *testing.T) {
	start := auditortest.New(t)
	declared := start.Grown(1, time.Minute)
	recovered := start.Grown(0, time.Hour)
	recovered.RecoverWithout(declared.Ledger)
	for name, sources := range map[string][]audit.Source{
		"a longer ledger":               {recovered.Grown(5, time.Minute).Source()},
		"a shorter ledger in an outage": {recovered.Source(), downSource{}},
	} {
		watch := newSteppedWatch(start, "", time.Unix(1, 0))
		watch.step(declared.Grown(2, time.Minute).Source())
		watch.auditor.Sources = sources
		report, convicted, err := watch.round(t.Context())
		if err != nil || !convicted || report.Findings()[0].Kind != audit.NotConsistent {
			t.Errorf("%s: convicted is %t, %v: %v", name, convicted, err, report.Findings())
		}
	}
}

// The ledger stands still, so only the loss itself can make the watch write again.
func TestWatchNoticesTheLossOfItsFolder(t *testing.T) {
	w := auditortest.New(t)
	folder := filepath.Join(t.TempDir(), "disk")
	state := filepath.Join(folder, "state")
	must(0, os.Mkdir(folder, 0o700))
	watch := newSteppedWatch(w, state, time.Unix(1, 0))
	watch.step(w.Source())
	must(0, os.RemoveAll(folder))
	if watch.step(w.Source()); !watch.raises(auditalarm.CannotSave) {
		t.Error("the watch raises no alarm without its folder")
	}

	must(0, os.Mkdir(folder, 0o700))
	watch.now = watch.now.Add(watchSaveEvery)
	if watch.step(w.Source()); watch.raises(auditalarm.CannotSave) {
		t.Error("the alarm stays raised")
	}
	must(os.Stat(state))
	must(os.Stat(state + ".checkpoint"))
}
