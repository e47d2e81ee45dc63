package node

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

func publicKey(t *testing.T) sign.PublicKey {
	t.Helper()
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key.Public()
}

// TestReadersFollowTheirFile: whoever is added reads, whoever is taken out or whose last day
// is over does not, and a file that cannot be used lets nobody in.
func TestReadersFollowTheirFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "readers.yaml")
	now := time.Date(2027, 6, 30, 23, 0, 0, 0, time.UTC)
	var log bytes.Buffer
	clerk, auditor := publicKey(t), publicKey(t)
	r := newReaders(path, func() time.Time { return now }, slog.New(slog.NewTextHandler(&log, nil)))
	line := func(key sign.PublicKey, expires string) string {
		return fmt.Sprintf("  - name: Front desk\n    key: %s\n    expires: %s\n", key, expires)
	}
	write := func(text string) {
		t.Helper()
		now = now.Add(time.Second)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, now, now); err != nil {
			t.Fatal(err)
		}
	}
	version := r.Version()
	expect := func(what string, want ...sign.PublicKey) {
		t.Helper()
		for _, key := range []sign.PublicKey{clerk, auditor} {
			_, ok := r.Reader(key.ID())
			wanted := false
			for _, k := range want {
				wanted = wanted || k == key
			}
			if ok != wanted {
				t.Errorf("%s: a key reads: %v, want %v", what, ok, wanted)
			}
		}
		if next := r.Version(); next == version {
			t.Errorf("%s: no new version", what)
		} else {
			version = next
		}
	}
	write("readers:\n" + line(clerk, "2027-06-30") + line(auditor, "2027-12-31"))
	expect("two lines", clerk, auditor)
	now = now.Add(time.Hour)
	expect("after the last day of one", auditor)
	write("readers:\n" + line(clerk, "2027-07-01"))
	expect("one line deleted, one renewed", clerk)
	write("readers:\n" + line(clerk, "soon") + line(auditor, "2027-12-31"))
	expect("a mistake in one line")
	if text := log.String(); !strings.Contains(text, "readers.yaml:2: readers.0.expires") && !strings.Contains(text, "readers.0.expires") {
		t.Errorf("the log does not name the mistake: %s", text)
	}
	write("readers:\n" + line(auditor, "2027-12-31"))
	expect("corrected", auditor)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	now = now.Add(time.Second)
	expect("no file")
}

func TestReadersFileCountsByItsContent(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "etc")
	path := filepath.Join(folder, "readers.yaml")
	now := time.Date(2027, 6, 30, 23, 0, 0, 0, time.UTC)
	former, next := publicKey(t), publicKey(t)
	list := func(key sign.PublicKey) {
		must(t, os.WriteFile(path, fmt.Appendf(nil, "readers: [{name: Front desk, key: %q, expires: 2027-12-31}]", key), 0o600))
		must(t, os.Chtimes(path, time.Unix(1, 0), time.Unix(1, 0)))
	}
	must(t, os.Mkdir(folder, 0o700))
	list(former)
	var log bytes.Buffer
	r := newReaders(path, func() time.Time { return now }, slog.New(slog.NewTextHandler(&log, nil)))
	reads := func(key sign.PublicKey) bool {
		now = now.Add(time.Second)
		_, ok := r.Reader(key.ID())
		return ok
	}
	list(next)
	if reads(former) || !reads(next) {
		t.Error("a new key in a file of the same size and time went unnoticed")
	}

	// The file itself stays as it is while it cannot be read.
	if os.Geteuid() > 0 {
		must(t, os.Chmod(path, 0))
	} else {
		must(t, errors.Join(os.Rename(path, path+".away"), os.Mkdir(path, 0o700))) // no mode denies root
	}
	for range 3 {
		if reads(next) {
			t.Error("a file that cannot be read lets somebody in")
		}
	}
	if os.Geteuid() > 0 {
		must(t, os.Chmod(path, 0o600))
	} else {
		must(t, errors.Join(os.Remove(path), os.Rename(path+".away", path)))
	}
	if !reads(next) || strings.Count(log.String(), "failed to load") != 1 {
		t.Errorf("the read was not tried again, or its failure was not logged once:\n%s", &log)
	}
}
