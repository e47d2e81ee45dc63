package audit

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// auditWith audits the ledger's export from a state file, and demands an exit code.
func (w world) auditWith(state string, code int, more ...string) auditor.Result {
	w.T.Helper()
	var out bytes.Buffer
	args := append([]string{"audit", "--genesis", w.genesis, "--dir", w.Exported(), "--state", state, "-o", "json"}, more...)
	ctx, stop := context.WithTimeout(w.T.Context(), time.Minute) // ends a watch that finds nothing
	defer stop()
	got, stderr := commandLine(ctx, w.T, &out, args...)
	var result auditor.Result
	if err := json.Unmarshal(out.Bytes(), &result); err != nil || got != code {
		w.T.Fatalf("exit code %d, want %d; %v\n%s%s", got, code, err, &out, stderr)
	}
	return result
}

// leftovers are the ways in which a state file can lag behind the saved checkpoint. Each audits two stages of a ledger,
// and returns the name of the state file.
var leftovers = map[string]func(early, late world) string{
	"the whole state": func(_, late world) string {
		state := filepath.Join(late.T.TempDir(), "state")
		late.auditWith(state, cli.ExitDone)
		return state
	},
	"an older state": func(early, late world) string {
		state := filepath.Join(late.T.TempDir(), "state")
		early.auditWith(state, cli.ExitDone)
		older := must(os.ReadFile(state))
		late.auditWith(state, cli.ExitDone)
		must(0, os.WriteFile(state, older, 0o600))
		return state
	},
	"no state": func(_, late world) string {
		state := filepath.Join(late.T.TempDir(), "state")
		late.auditWith(state, cli.ExitDone)
		must(0, os.Remove(state))
		return state
	},
}

func TestSavedCheckpointConvicts(t *testing.T) {
	suitetest.NeedLong(t)
	early := newWorld(t).grown(1, time.Minute)
	late := early.grown(3, time.Minute)
	for left, leave := range leftovers {
		state := leave(early, late)
		for name, c := range map[string]struct {
			shown  world
			proven bool
		}{
			"an old copy":                 {early, false},
			"an old copy, signed again":   {early.grown(0, time.Hour), true},
			"a shorter, other history":    {early.grown(2, time.Hour), true},
			"another history of one size": {early.grown(3, time.Hour), true},
			"a longer, other history":     {early.grown(5, time.Hour), true},
		} {
			// The audit saves nothing of a false history, so a second audit finds the same.
			for range 2 {
				source := c.shown.auditWith(state, cli.ExitTampered, "--evidence", t.TempDir()).Sources[0]
				if source.Finding.Damaged || (source.Evidence != "") != c.proven {
					t.Fatalf("%s, %s: %+v, evidence %q", left, name, source.Finding, source.Evidence)
				}
				if c.proven {
					demands(t, late.run(cli.ExitDone, "verify", source.Evidence), "has to explain node")
				}
			}
		}
		// The true history passes, also beside a source that lags.
		if result := late.grown(1, time.Minute).auditWith(state, cli.ExitDone, "--dir", early.Exported()); !result.Sources[1].Behind {
			t.Errorf("%s: %+v", left, result.Sources[1])
		}
		late.auditWith(state, cli.ExitTampered)
	}
}

func TestRecoveryMustDeclareEveryVerifiedEntry(t *testing.T) {
	suitetest.NeedLong(t)
	early := newWorld(t)
	kept := early.grown(4, time.Minute) // 7 entries
	verified := kept.grown(4, time.Minute)
	for left, leave := range leftovers {
		for declared := range 6 {
			recovered := kept.grown(0, time.Hour)
			if declared == 0 {
				recovered.Want("", recovered.Resolve(kept.Vote(kept.Recovery(kept.Note(), kept.Policy().InForce.Nodes...), kept.Founders...)))
			} else {
				recovered.RecoverWithout(kept.grown(declared, time.Minute).Ledger)
			}
			for _, shown := range []world{recovered, recovered.grown(6, time.Minute)} {
				state := leave(early, verified)
				if declared < 4 {
					shown.auditWith(state, cli.ExitTampered)
					continue
				}
				before := must(os.ReadFile(state + ".checkpoint"))
				shown.auditWith(state, cli.ExitDone)
				shown.auditWith(state, cli.ExitDone)
				if !bytes.Equal(before, must(os.ReadFile(state+".cluster-1.checkpoint"))) {
					t.Errorf("%s: the checkpoint of the lost entries was not kept", left)
				}
			}
		}

		// A recovery that declares enough may not rewrite what it claims to keep.
		rewritten := early.grown(6, time.Hour)
		rewritten.RecoverWithout(verified.Ledger)
		rewritten.auditWith(leave(early, verified), cli.ExitTampered)

		// Nor may it lose a decision of the associations.
		decided := kept.grown(0, time.Minute)
		_, proposal := decided.ProposeNewcomer(decided.Founders[0], "d")
		decided.Carry(proposal, decided.Founders[1])
		undecided := kept.grown(0, time.Hour)
		undecided.RecoverWithout(decided.Ledger)
		undecided.auditWith(leave(early, decided), cli.ExitTampered)
	}
}

func TestDamagedFilesOfTheAudit(t *testing.T) {
	early := newWorld(t)
	late := early.grown(1, time.Minute)
	state := filepath.Join(t.TempDir(), "state")
	late.auditWith(state, cli.ExitDone)
	whole := must(os.ReadFile(state))
	must(0, os.WriteFile(state, whole[:len(whole)/2], 0o600))
	demands(t, late.run(cli.ExitLocal, "audit", "--dir", late.Exported(), "--state", state), "keep "+state+".checkpoint")
	must(0, os.Remove(state))
	early.auditWith(state, cli.ExitTampered)

	// The checkpoint accuses no other ledger.
	other := newHistory(t)
	other.final()
	custody(t, cli.ExitLocal, "audit", "--genesis", other.genesis(), "--dir", other.folder, "--state", state)

	// A state file without a checkpoint file, as releases wrote it, still convicts and gains that file.
	must(0, os.WriteFile(state, whole, 0o600))
	must(0, os.WriteFile(state+".checkpoint", []byte("damaged"), 0o600))
	late.run(cli.ExitLocal, "audit", "--dir", late.Exported(), "--state", state)
	must(0, os.Remove(state+".checkpoint"))
	early.auditWith(state, cli.ExitTampered)
	late.auditWith(state, cli.ExitDone)
	must(os.Stat(state + ".checkpoint"))
}

func TestWatchRepeatsItsFinding(t *testing.T) {
	early := newWorld(t)
	late := early.grown(1, time.Minute)
	state := leftovers["the whole state"](early, late)

	// Only a watch keeps its finding.
	early.auditWith(state, cli.ExitTampered)
	if _, err := os.Stat(state + ".finding"); !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	first := early.auditWith(state, cli.ExitTampered, "--watch")
	if first.Sources[0].Finding.Kind != audit.SizeShrunk {
		t.Fatalf("%+v", first.Sources[0].Finding)
	}

	// The source is repaired. A single audit says so, and the watch still does not start.
	late.auditWith(state, cli.ExitDone)
	if again := late.auditWith(state, cli.ExitTampered, "--watch"); !reflect.DeepEqual(again, first) {
		t.Errorf("%+v, at first %+v", again, first)
	}
	must(0, os.WriteFile(state+".finding", nil, 0o600))
	late.run(cli.ExitTampered, "audit", "--watch", "--dir", late.Exported(), "--state", state)
}

// A service restarts the audit after any exit code but that of a finding.
func TestFindingOutranksAFailureToWrite(t *testing.T) {
	early := newWorld(t)
	state := leftovers["the whole state"](early, early.grown(1, time.Minute))
	early.grown(1, time.Hour).auditWith(state, cli.ExitTampered, "--watch", "--evidence", early.file(nil))
}
