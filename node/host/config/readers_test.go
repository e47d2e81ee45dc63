package config

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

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

func TestReadersProblems(t *testing.T) {
	path := filepath.Join(t.TempDir(), "readers.yaml")
	key := publicKey(t)
	text := strings.Join([]string{
		"readers:",                 // 1
		"  - key: " + key.String(), // 2
		"    expires: 2027-01-31",  // 3
		"  - name: A",              // 4
		"    key: 01ab",            // 5
		"    expires: 31.1.2027",   // 6
		"  - name: B",              // 7
		"    key: " + key.String(), // 8
		"    expires: 2027-02-28",  // 9
		"    role: auditor",        // 10
		"  - name: C",              // 11
		"    key: " + key.String(), // 12
		"    expires: 2027-02-28",  // 13
		"  - role: Auditor",        // 14
		"    title: auditor",       // 15
	}, "\n")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := ReadReaders(path)
	for _, want := range []string{
		"readers.0.name: is required", "readers.yaml:5: readers.1.key:", "readers.yaml:6: readers.1.expires:",
		"readers.yaml:12: readers.3.key: stands twice", "readers.yaml:14: readers.4.role:", "readers.yaml:15: readers.4.title: no such key",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestOnlyAReaderWithTheRoleIsStaff(t *testing.T) {
	path := filepath.Join(t.TempDir(), "readers.yaml")
	for role, want := range map[string]bool{"": false, ", role: auditor": false, ", role: staff": true} {
		text := "readers: [{name: A, key: '" + publicKey(t).String() + "', expires: 2027-02-28" + role + "}]"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadReaders(path); err != nil || got[0].Staff != want {
			t.Errorf("%s: got %+v, %v", text, got, err)
		}
	}
}
