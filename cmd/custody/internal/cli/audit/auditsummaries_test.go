package audit

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/summaries"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

// exportedCopy is a source for export.Write.
type exportedCopy struct{ log *summaries.Copy }

func (c exportedCopy) Entries(_ context.Context, from, to uint64, use func(uint64, []byte) error) error {
	return c.log.Entries(from, to, use)
}

func TestAuditConvictsTheSignersOfAFalseSummary(t *testing.T) {
	suitetest.NeedLong(t)
	t.Setenv("PATH", programtest.Dir(t))
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(content []byte) string {
		path := filepath.Join(t.TempDir(), "file")
		check(os.WriteFile(path, content, 0o600))
		return path
	}
	w := provenancetest.NewVersion4(t)
	ring, _ := w.Ring()
	members, before := w.Bundle()
	w.Recall(&custodyv1.Recall{Item: ring[:]})
	log, err := summaries.NewCopy(w.GenesisFile)
	check(err)
	check(log.Append(w.Entries()[1:]...))
	latest, _ := w.Bundle()
	final, err := bundle.Parse(latest)
	check(err)
	folder := t.TempDir()
	_, err = export.Write(t.Context(), export.Config{Folder: folder, Genesis: w.GenesisFile, Note: final.Note, Source: exportedCopy{log}})
	check(err)

	subject := signed.Subject{Item: ring, CutOff: w.Item(ring).Registered}
	honest, err := log.Recompute(t.Context(), []signed.Head{
		{Subject: subject, Size: before.Checkpoint.Size}, {Subject: subject, Size: log.Size()},
		{Version: signed.Version2, Subject: subject, Size: log.Size()},
	})
	check(err)
	early, err := signed.Parse(honest[0].Payload)
	check(err)
	late, err := signed.Parse(honest[2].Payload)
	check(err)
	if !late.Body.LateNews {
		t.Fatal("version 2 was computed as version 1")
	}

	type finding struct {
		Differs  string
		SignedBy []string `json:"signed_by"`
		Evidence string   `json:"evidence_file"`

		Signed   struct{ Status string } `json:"signed_body"`
		Computed struct{ Status string } `json:"computed_body"`
	}
	audit := func(path string) (int, []finding) {
		var out bytes.Buffer
		args := []string{"audit", "--genesis", write(w.GenesisFile), "--dir", folder, "--summaries", path, "--evidence", t.TempDir(), "-o", "json"}
		code, stderr := commandLine(t.Context(), t, &out, args...)
		own := exec.CommandContext(t.Context(), "custody-audit", args...)
		own.Env = append(os.Environ(), settings.Variable+"="+t.TempDir())
		if printed, err := own.Output(); own.ProcessState.ExitCode() != code || !bytes.Equal(printed, out.Bytes()) {
			t.Errorf("custody-audit ends with %v, and custody with %d; they print\n%s\nand\n%s", err, code, printed, &out)
		}
		var result struct{ Summaries struct{ False []finding } }
		if err := json.NewDecoder(&out).Decode(&result); err != nil {
			t.Fatal(err, stderr)
		}
		return code, result.Summaries.False
	}
	for _, c := range []struct {
		name    string
		edit    func(*signed.Summary)
		code    int
		differs string
	}{
		{"true", func(*signed.Summary) {}, cli.ExitDone, ""},
		{"true before the recall", func(s *signed.Summary) { *s = *early }, cli.ExitDone, ""},
		{"true in version 2", func(s *signed.Summary) { *s = *late }, cli.ExitDone, ""},
		{"recall left out", func(s *signed.Summary) { s.Body = early.Body }, cli.ExitTampered, "content"},
		{"another country", func(s *signed.Summary) { s.Body.Parts[0].Origins[0].Countries = "AQ" }, cli.ExitTampered, "content"},
		{"made-up goods", func(s *signed.Summary) { s.Item[0]++ }, cli.ExitTampered, "goods"},
		{"another time", func(s *signed.Summary) { s.At++ }, cli.ExitTampered, "checkpoint"},
		{"newer than the log", func(s *signed.Summary) { s.Size++ }, cli.ExitUnreachable, ""},
	} {
		s, err := signed.Parse(honest[1].Payload)
		check(err)
		if !s.Body.Concerns.Has(summary.Recalled) {
			t.Fatal("the true summary lacks the recall")
		}
		c.edit(s)
		s.Payload, err = signed.Encode(s.Head, s.Body)
		check(err)
		s.Signatures = w.SignedByNodes(signed.PayloadType, s.Payload)
		file, err := signed.EncodeFile(members, []*signed.Summary{s})
		check(err)
		code, found := audit(write(file))
		if code != c.code || (len(found) > 0) != (c.differs != "") {
			t.Fatalf("%s: exit code %d and %+v, want %d and %q", c.name, code, found, c.code, c.differs)
		}
		for _, f := range found {
			if again, _ := audit(f.Evidence); f.Differs != c.differs || len(f.SignedBy) != 2 || again != cli.ExitTampered {
				t.Errorf("%s: %+v, and exit code %d for its evidence", c.name, f, again)
			}
			if f.Signed.Status != "live" || (f.Computed.Status == "live") != (f.Differs != "goods") {
				t.Errorf("%s: the bodies are %+v and %+v", c.name, f.Signed, f.Computed)
			}
		}
	}
}
