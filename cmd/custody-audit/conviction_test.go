package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/report"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// incident has the files of an auditor of a made-up ledger with the nodes a, b and c.
type incident struct {
	*testing.T
	founded        auditortest.World
	a, b, c        ledger.PolicyNode
	genesis, state string
}

func newIncident(t *testing.T) incident {
	w, folder := pastWorld(t, func(*ledger.Genesis) {}), t.TempDir()
	w.Dealer = w.Admit(w.Founders[0], custodyv1.Role_ROLE_RETAILER)
	nodes := w.Policy().InForce.Nodes
	i := incident{T: t, founded: w, a: nodes[0], b: nodes[1], c: nodes[2], state: filepath.Join(folder, "state")}
	i.genesis = i.write(w.File)
	return i
}

func (i incident) write(content []byte) string {
	path := filepath.Join(i.TempDir(), "file")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		i.Fatal(err)
	}
	return path
}

// export returns a folder with a history that some nodes have signed, or all.
func (i incident) export(w auditortest.World, signers ...ledger.PolicyNode) string {
	folder := i.TempDir()
	if _, err := export.Write(i.Context(), export.Config{Folder: folder, Genesis: w.File, Note: w.Note(signers...).Encode(), Source: w}); err != nil {
		i.Fatal(err)
	}
	return folder
}

// run decodes the JSON of a command into result.
func (i incident) run(code int, result any, args ...string) {
	i.Helper()
	if err := json.Unmarshal([]byte(typed(i.T, code, append(args, "--genesis", i.genesis, "-o", "json")...)), result); err != nil {
		i.Fatal(err)
	}
}

// convictedBy returns whose signatures contradict each other in the files of an audit.
func (i incident) convictedBy(args ...string) (associations []string) {
	i.Helper()
	var result auditor.Result
	i.run(exit.Tampered, &result, append([]string{"audit", "--evidence", i.TempDir()}, args...)...)
	for _, source := range result.Sources {
		if source.Evidence != "" {
			associations = append(associations, i.signersOfBoth(source.Evidence)...)
		}
	}
	slices.Sort(associations)
	return slices.Compact(associations)
}

// signersOfBoth judges a file as if the ledger never had a recovery.
func (i incident) signersOfBoth(path string) (associations []string) {
	i.Helper()
	file, err := os.ReadFile(path)
	if err != nil {
		i.Fatal(err)
	}
	e, err := evidence.Parse(file)
	if err != nil {
		i.Fatal(err)
	}
	trust, _ := evidence.FromGenesis(i.founded.File)
	verdict, err := e.Verify(trust)
	if err != nil {
		i.Fatal(err)
	}
	for _, accused := range verdict.Convicted {
		associations = append(associations, accused.Association)
	}
	return associations
}

// members returns a bundle of the members under the last checkpoint of a history.
func (i incident) members(w auditortest.World, signers ...ledger.PolicyNode) string {
	file, err := w.Bundle(w.Note(signers...)).Encode()
	if err != nil {
		i.Fatal(err)
	}
	return i.write(file)
}

func (i incident) verify(args ...string) (convicted []string) {
	i.Helper()
	var verdict auditor.EvidenceResult
	i.run(exit.Done, &verdict, append([]string{"verify"}, args...)...)
	for _, accused := range verdict.Convicted {
		convicted = append(convicted, accused.Association)
	}
	return convicted
}

func (i incident) report(args ...string) (facts report.Facts) {
	i.Helper()
	i.run(exit.Tampered, &facts, append([]string{"report", "--auditor", "Example Audit", "--out", filepath.Join(i.TempDir(), "r.html")}, args...)...)
	return facts
}

func (i incident) want(what string, got []string, nodes ...ledger.PolicyNode) {
	i.Helper()
	var want []string
	for _, node := range nodes {
		want = append(want, node.Association)
	}
	if slices.Sort(want); !slices.Equal(slices.Sorted(slices.Values(got)), want) {
		i.Errorf("%s convicts %q, want %q", what, got, want)
	}
}

// Nodes a and b sign one history, b and c sign another, and a recovery keeps the first. Only b has signed twice.
func TestFollowingARecoveryConvictsNobody(t *testing.T) {
	for name, grown := range map[string]int{"shorter": 0, "as long": 1, "longer": 2} {
		t.Run("the recovered ledger is "+name, func(t *testing.T) {
			i := newIncident(t)
			kept, dropped := i.founded.Grown(2, time.Minute), i.founded.Grown(4, 2*time.Minute)
			recovered := kept.Grown(0, time.Hour)
			recovered.Want("", recovered.Resolve(recovered.Vote(recovered.Recovery(kept.Note(i.a, i.b), i.a, i.b, i.c), kept.Founders...)))
			recovered = recovered.Grown(grown, time.Minute)
			now, other := i.export(recovered), i.export(dropped, i.b, i.c)

			i.want("an audit of both", i.convictedBy("--dir", other, "--dir", now), i.b)
			found := i.report("--dir", other, "--dir", now).Forks[0]
			i.want("the report", found.Convicted, i.b)
			for _, h := range found.Histories {
				if isRecovered := h.Entries == uint64(3+grown) && slices.ContainsFunc(h.Sources, func(s string) bool { return filepath.Base(s) == filepath.Base(now) }); h.Kept != isRecovered {
					t.Errorf("%+v", h)
				}
			}

			i.run(exit.Done, new(any), "audit", "--dir", now, "--state", i.state)
			i.want("an audit with a state", i.convictedBy("--dir", other, "--dir", now, "--state", i.state), i.b)
			i.want("an audit of the dropped history alone", i.convictedBy("--dir", other, "--state", i.state))

			// The journal keeps the fork, and an export of the dropped history takes no counts from the recovered ledger.
			for _, sources := range [][]string{{"--dir", now}, {"--dir", other, "--dir", now}, {"--dir", now, "--dir", other}} {
				facts := i.report(append(sources, "--state", i.state)...)
				readsRecovered := len(sources) == 2 || grown == 2 // the audit follows the longest copy
				hasWrongCounts := facts.Trade != nil && int(facts.Trade.Registered) != 2+grown
				if facts.Verdict.Reasons[0] != report.TwoHistories || readsRecovered && facts.Trade == nil || hasWrongCounts {
					t.Fatalf("%v: %+v, %+v", sources, facts.Verdict, facts.Trade)
				}
				i.want("a later report", facts.Forks[0].Convicted, i.b)
				if len(facts.Forks) != 1 {
					t.Errorf("%v: %+v", sources, facts.Forks)
				}
			}
			if facts := i.report("--dir", other, "--state", i.state); facts.Trade != nil {
				t.Errorf("the dropped history alone gives counts: %+v", facts.Trade)
			}

			i.run(exit.Done, new(any), "audit", "--dir", other, "--state", i.state+"2")
			if convicted := i.convictedBy("--dir", now, "--state", i.state+"2"); slices.Contains(convicted, i.c.Association) {
				t.Errorf("an auditor of the dropped history convicts %q", convicted)
			}

			// A fork after the recovery convicts as any other does.
			one, two := recovered.Grown(1, time.Minute), recovered.Grown(2, time.Hour)
			i.want("a later fork", i.convictedBy("--dir", i.export(one, i.a, i.c), "--dir", i.export(two, i.b, i.c)), i.c)

			// Somebody else may pair the heads. A checker that knows the recovery convicts nobody by them.
			trust, _ := evidence.FromGenesis(kept.File)
			paired, err := evidence.WentBack(trust, dropped.Note(i.b, i.c), recovered.Note())
			if grown == 1 {
				paired, err = evidence.Heads(trust, dropped.Note(i.b, i.c), recovered.Note())
			} else if grown == 2 {
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			file, _ := paired.Encode()
			i.want("a checker with the members", i.verify(i.write(file), "--bundle", i.members(recovered)))

			// Nor does a checker who cannot know of the recovery.
			i.want("a checker with only the genesis", i.verify(i.write(file)))
			i.want("a checker with earlier members", i.verify(i.write(file), "--bundle", i.members(kept, i.a, i.b)))
			i.want("a checker with the dropped history's members", i.verify(i.write(file), "--bundle", i.members(dropped, i.b, i.c)))
		})
	}
}

func TestNewerMembersConvictASignerOfTwoHistories(t *testing.T) {
	i := newIncident(t)
	one, other := i.founded.Grown(2, time.Minute), i.founded.Grown(2, 2*time.Minute)
	var result auditor.Result
	i.run(exit.Tampered, &result, "audit", "--dir", i.export(one, i.a, i.b), "--dir", i.export(other, i.b, i.c), "--evidence", t.TempDir())
	file := result.Sources[1].Evidence

	var verdict auditor.EvidenceResult
	i.run(exit.Done, &verdict, "verify", file)
	if len(verdict.Convicted) != 0 || len(verdict.Answerable) != 1 || verdict.Answerable[0].Association != i.b.Association {
		t.Errorf("with only the genesis: %+v", verdict)
	}
	i.want("a checker with newer members", i.verify(file, "--bundle", i.members(one.Grown(0, time.Hour))), i.b)
}

// The evidence of a rollback convicts all who signed again, and the report names them after the repair too.
func TestRollbackNamesItsSigners(t *testing.T) {
	i := newIncident(t)
	late := i.export(i.founded.Grown(3, time.Minute))
	rolledBack := i.export(i.founded.Grown(0, time.Hour), i.b, i.c)
	i.run(exit.Done, new(any), "audit", "--dir", late, "--state", i.state)
	i.want("the audit", i.convictedBy("--dir", rolledBack, "--state", i.state), i.b, i.c)

	i.run(exit.Tampered, new(any), "watch", "--dir", rolledBack, "--state", i.state)
	if err := os.Remove(i.state + ".finding"); err != nil {
		t.Fatal(err)
	}
	i.want("the watch's note", i.report("--dir", late, "--state", i.state).Watch.Notes[0].Convicted, i.b, i.c)
}

func TestReportKeepsAForkThatASingleAuditFound(t *testing.T) {
	d := newReportDesk(t)
	typed(t, exit.Tampered, d.args("audit", "--dir", d.export, "--dir", d.Grown(2, time.Hour).Exported())...)
	f := d.report(exit.Tampered, "--dir", d.export)
	if len(f.Forks) != 1 || len(f.Forks[0].Histories) != 2 || f.Verdict.Reasons[0] != report.TwoHistories {
		t.Errorf("%+v, %+v", f.Forks, f.Verdict)
	}
	if !slices.Equal(f.Watch.NotWatched, []report.Span{f.Period}) || f.Watch.UnreadableLines != 0 {
		t.Errorf("an audit counts as a watch: %+v", f.Watch)
	}
}
