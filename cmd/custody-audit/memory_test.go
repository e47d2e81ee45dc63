package main

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// plainUser audits with neither --state nor --evidence.
type plainUser struct {
	incident
	home string
}

func newPlainUser(t *testing.T) plainUser {
	return plainUser{incident: newIncident(t), home: t.TempDir()}
}

func (u plainUser) memory() string {
	return filepath.Join(u.home, "audits", ledger.GenesisID(u.founded.File).String()+".checkpoint")
}

// served returns the flags that name a server with a history, under a checkpoint that some nodes have signed, or all.
func (u plainUser) served(w auditortest.World, signers ...ledger.PolicyNode) []string {
	server := httptest.NewServer(http.FileServer(http.Dir(u.export(w, signers...))))
	u.Cleanup(server.Close)
	return []string{"--tiles", server.URL}
}

// audit returns the result, and what the command wrote to standard error.
func (u plainUser) audit(code int, sources ...string) (result auditor.Result, said string) {
	u.Helper()
	var stdout, stderr bytes.Buffer
	args := append([]string{"audit", "--genesis", u.genesis, "-o", "json"}, sources...)
	if got := run(u.Context(), args, homeIn(u.home), &stdout, &stderr); got != code {
		u.Fatalf("%v: exit code %d, want %d\n%s%s", args, got, code, &stdout, &stderr)
	}
	if err := json.Unmarshal(stdout.Bytes(), &result); err != nil {
		u.Fatal(err)
	}
	return result, stderr.String()
}

func TestAuditRemembersAndKeepsEvidenceByDefault(t *testing.T) {
	u := newPlainUser(t)
	seen := u.founded.Grown(3, time.Minute)
	u.audit(exit.Done, u.served(seen)...)

	for name, shown := range map[string]auditortest.World{
		"another history of one size": u.founded.Grown(3, time.Hour),
		"a longer, other history":     u.founded.Grown(5, time.Hour),
		"an old copy, signed again":   u.founded.Grown(0, time.Hour),
	} {
		result, said := u.audit(exit.Tampered, u.served(shown, u.b, u.c)...)
		file := result.Sources[0].Evidence
		if filepath.Dir(file) != filepath.Join(u.home, "audits", "evidence") || !strings.Contains(said, filepath.Base(u.memory())) {
			t.Fatalf("%s: the evidence is %q, and the audit says %s", name, file, said)
		}
		u.want(name, u.signersOfBoth(file), u.b, u.c)
	}

	// The findings have not replaced the memory, and another ledger has its own.
	u.audit(exit.Done, u.served(seen.Grown(1, time.Minute))...)
	t.Run("another ledger", func(t *testing.T) {
		other := plainUser{incident: newIncident(t), home: u.home}
		other.audit(exit.Done, other.served(other.founded)...)
	})

	err := filepath.WalkDir(filepath.Join(u.home, "audits"), func(path string, entry fs.DirEntry, err error) error {
		if info, _ := os.Stat(path); err == nil && info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows" {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestShorterSourceIsBehindTheMemory(t *testing.T) {
	keys := apitest.New(t)
	u := newPlainUser(t)
	u.founded = pastWorld(t, func(g *ledger.Genesis) { g.Nodes[0].TLSKeySHA256 = keys.Genesis.Nodes[0].TLSKeySHA256 })
	u.founded.Dealer = u.founded.Admit(u.founded.Founders[0], custodyv1.Role_ROLE_RETAILER)
	u.genesis = u.write(u.founded.File)
	early := u.founded.Grown(1, time.Minute)
	late := early.Grown(3, time.Minute)
	u.audit(exit.Done, u.served(late)...)

	hasEntriesOnly := standIn{world: late, final: early.Note().Encode()}.start(t, keys.Certificate(0))
	for _, source := range [][]string{u.served(early), hasEntriesOnly} {
		result, _ := u.audit(exit.Done, source...)
		if got := result.Sources[0]; got.Standing != auditor.Lagging || got.Final == nil || got.Final.Size != early.Head.Size {
			t.Errorf("%v: %+v", source, got)
		}
	}

	// A source that is behind is still checked, and the memory has kept the larger checkpoint.
	if result, _ := u.audit(exit.Tampered, u.served(early, u.a)...); result.Sources[0].Finding.Kind != "not-final" {
		t.Errorf("with one cosigner: %+v", result.Sources[0].Finding)
	}
	u.audit(exit.Tampered, u.served(early.Grown(3, time.Hour))...)
}

func TestAuditOfAFolderUsesNoMemory(t *testing.T) {
	u := newPlainUser(t)
	one, other := u.founded.Grown(2, time.Minute), u.founded.Grown(2, time.Hour)
	u.audit(exit.Done, "--dir", u.export(other))
	u.audit(exit.Done, u.served(one)...)
	u.audit(exit.Done, "--dir", u.export(other.Grown(1, time.Minute)))
	u.audit(exit.Done, u.served(one)...)

	if result, _ := u.audit(exit.Tampered, "--dir", u.export(one), "--dir", u.export(other)); result.Sources[1].Evidence == "" {
		t.Errorf("no evidence is kept: %+v", result.Sources)
	}
}

func TestUnusableMemoryOnlyWarns(t *testing.T) {
	u := newPlainUser(t)
	source := u.served(u.founded)
	u.audit(exit.Done, source...)
	if err := os.WriteFile(u.memory(), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, said := u.audit(exit.Done, source...); !strings.Contains(said, u.memory()) {
		t.Errorf("with a damaged file: %q", said)
	}
	if _, said := u.audit(exit.Done, source...); said != "" {
		t.Errorf("after the file was replaced: %q", said)
	}

	u.home = u.write(nil) // a file, in which no folder can be made
	if _, said := u.audit(exit.Done, source...); !strings.Contains(said, "warning: could not write") {
		t.Errorf("without a folder: %q", said)
	}
	u.audit(exit.Tampered, append(u.served(u.founded.Grown(1, time.Minute)), u.served(u.founded.Grown(1, time.Hour))...)...)
}
