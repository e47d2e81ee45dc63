package account

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestProfiles(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "custody")
	choose := func(name, want, problem string) {
		t.Helper()
		p, err := ChooseProfile(folder, name)
		got := ""
		if p != nil {
			got = p.Name
		}
		if got != want || (problem == "") != (err == nil) || err != nil && !strings.Contains(err.Error(), problem) {
			t.Errorf("choose %q: %q, %v; want %q, %q", name, got, err, want, problem)
		}
	}
	choose("", "", "")
	choose("north", "", "no profile")
	north, err := CreateProfile(folder, "north", Profile{Party: ledger.PartyID{1}, Association: "guild-a.example.org"})
	if err != nil {
		t.Fatal(err)
	}
	choose("", "north", "")
	if _, err := CreateProfile(folder, "north", Profile{}); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a name twice: %v", err)
	}
	for _, name := range []string{"", "..", "a/b", ".hidden", "a b", strings.Repeat("x", 65)} {
		if _, err := CreateProfile(folder, name, Profile{}); err == nil {
			t.Errorf("a profile named %q", name)
		}
	}
	if err := os.Mkdir(filepath.Join(folder, profilesDir, "süd"), 0o700); err != nil { // as a crash leaves it
		t.Fatal(err)
	}
	if _, err := CreateProfile(folder, "süd", Profile{}); err != nil {
		t.Fatal(err)
	}
	choose("", "", "north, süd")
	if err := UseProfile(folder, "south"); err == nil {
		t.Error("a profile that is not there was chosen")
	}
	if err := UseProfile(folder, "süd"); err != nil {
		t.Fatal(err)
	}
	choose("", "süd", "")
	choose("north", "north", "")
	if err := os.RemoveAll(filepath.Join(folder, profilesDir, "süd")); err != nil {
		t.Fatal(err)
	}
	choose("", "north", "") // what was chosen is gone
	all, err := ListProfiles(folder)
	if err != nil || len(all) != 1 || *all[0] != *north {
		t.Errorf("%v, %v", all, err)
	}
	info, err := os.Stat(north.Dir)
	if err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder can be read by others: %v, %v", info, err)
	}
}

func TestLostProfileFileIsNamed(t *testing.T) {
	folder := t.TempDir()
	a := &Account{Env: func(string) string { return folder }}
	variant := func() string {
		if err := a.ChooseProfile(); err != nil {
			t.Fatal(err)
		}
		_, _, err := a.Genesis()
		typed, ok := errors.AsType[*fault.Error](err)
		if !ok || typed.Code != NoLedger {
			t.Fatalf("without a profile: %v", err)
		}
		return typed.Values["variant"]
	}
	if got := variant(); got != "" {
		t.Errorf("a computer that has never joined gives the variant %q", got)
	}
	if err := SaveFile(filepath.Join(ProfileDir(folder, "north-gems"), keyFile), nil); err != nil {
		t.Fatal(err)
	}
	if got := variant(); got != "profile" {
		t.Errorf("a key without its profile gives the variant %q", got)
	}
}
