package builtin

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

var update = flag.Bool("update", false, "write the rules of the TypeScript package")

// The package is built without Go, so it has a copy of the rules.
func TestTypeScriptHasTheRules(t *testing.T) {
	const path = "../../../node/client/typescript/rules.json"
	var words struct {
		Placeholders []string `json:"placeholders"`
		RoleWords    []string `json:"role_words"`
	}
	if err := json.Unmarshal(telling.ScriptTable(), &words); err != nil {
		t.Fatal(err)
	}
	want, err := json.Marshal(map[string]any{"listed": ScriptTable(), "homes": FlagTable(), "concerns": words})
	if err != nil {
		t.Fatal(err)
	}
	want = append(bytes.ReplaceAll(want, []byte("},{"), []byte("},\n{")), '\n')
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, _ := os.ReadFile(path); !bytes.Equal(got, want) {
		t.Errorf("%s is not current; run this test with -update", path)
	}
}

func TestRulesUseOnlyWhatTypeScriptJudges(t *testing.T) {
	for name := range countriesOf {
		for _, r := range Policy(name).Rules {
			usesMore := r.Until != 0 || len(r.MinedOutside)+len(r.Owners)+len(r.Parties)+len(r.Species) > 0
			for _, e := range r.Exempt {
				usesMore = usesMore || e != screen.Exemption{Located: e.Located}
			}
			if usesMore && !r.Inconclusive {
				t.Errorf("rule %s has a condition that flagFields and importrules.ts lack", r.ID)
			}
		}
	}
}
