package office

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTableKeepsNamesAsText(t *testing.T) {
	for _, name := range []string{"=1+1", "@SUM(A1)", `Société "Exemple", SA`, ""} {
		var table bytes.Buffer
		if err := WriteMembers(&table, []Member{{Party: ledger.PartyID{1}, Name: name}}); err != nil {
			t.Fatal(err)
		}
		hasFormula := bytes.Contains(table.Bytes(), []byte(",=")) || bytes.Contains(table.Bytes(), []byte(",@"))
		read, err := ReadMembers(table.Bytes(), "")
		if err != nil || hasFormula || read[0].Name != name || read[0].Party != (ledger.PartyID{1}) {
			t.Errorf("%q was written as %q and read as %v; %v", name, &table, read, err)
		}
	}
}

func FuzzReadMembers(f *testing.F) {
	f.Add([]byte("name;party\nExample Gems;" + ledger.PartyID{1}.String()))
	f.Add([]byte("Party\n\""))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, content []byte) {
		if members, err := ReadMembers(content, ""); (err == nil) != (len(members) > 0) {
			t.Errorf("%d members, and the error %v", len(members), err)
		}
	})
}

func TestOldestComputerDecidesReadiness(t *testing.T) {
	member := func(name string, rules ...uint32) Member {
		seen := &custodyv1.MemberActivity{}
		for _, version := range rules {
			seen.Programs = append(seen.Programs, &custodyv1.MemberProgram{RulesVersion: version})
		}
		return Member{Name: name, Activity: activityOf(seen)}
	}
	r := ReadinessFor(5, []Member{member("ready", 5, 6), member("behind", 5, 4), member("unknown"), {Name: "of another association"}})
	for want, group := range map[string][]Member{"ready": r.Ready, "behind": r.Behind, "unknown": r.Unknown} {
		if len(group) != 1 || group[0].Name != want {
			t.Errorf("%s: %v", want, group)
		}
	}
}
