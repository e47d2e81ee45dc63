package memberlog

import (
	"os"
	"path/filepath"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachKeyKeepsItsLatestProgram(t *testing.T) {
	l, err := Open(t.TempDir())
	must(t, err)
	party := ledger.PartyID{1}
	call := func(key byte, rules uint32, atMs uint64) []*custodyv1.MemberProgram {
		l.NoteContact(party, &custodyv1.MemberProgram{KeyId: []byte{key}, RulesVersion: rules, ContactMs: atMs})
		return l.Member(party).Programs
	}
	call(1, 4, 1)
	call(2, 4, 2)
	if got := call(1, 5, 3); len(got) != 2 || got[0].RulesVersion != 5 || got[1].RulesVersion != 4 {
		t.Errorf("after one of two computers was upgraded: %v", got)
	}
	for key := range byte(2 * programsMax) {
		if got := call(key, 5, 4); len(got) > programsMax {
			t.Fatalf("%d programs", len(got))
		}
	}
	if got := call(1, 5, retiredAfterMs+5); len(got) != 1 {
		t.Errorf("after the other computers were retired: %v", got)
	}
}

// A file is either refused, or keeps a name until the member is erased.
func FuzzFile(f *testing.F) {
	f.Add([]byte(`{}`))
	f.Add([]byte(`{"members":[{"party":"AQ=="}]}`))
	f.Fuzz(func(t *testing.T, content []byte) {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, fileName), content, 0o600))
		l, err := Open(dir)
		if err != nil {
			return
		}
		party := ledger.PartyID{1}
		must(t, l.SetName(party, "Example Gems"))
		restarted, err := Open(dir)
		must(t, err)
		must(t, l.Erase(party))
		erased, err := Open(dir)
		must(t, err)
		if restarted.Member(party).Name != "Example Gems" || !proto.Equal(erased.Member(party), &custodyv1.MemberActivity{Party: party[:]}) {
			t.Errorf("restarted: %v; erased: %v", restarted.Member(party), erased.Member(party))
		}
	})
}
