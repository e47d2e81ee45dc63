package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

// initNode matches a whole command line, or a container's arguments, that makes a node's identity.
var initNode = regexp.MustCompile(`(?m)custodyd init node .*--id (?:.*\\\n)*.*|^ *- init\n *- node\n(?: *- --.*\n)+`)

// A ledger that is founded without --rules is on version 1, which has no recovery.
func TestExamplesFoundOnTheNewestRules(t *testing.T) {
	newest := regexp.MustCompile(fmt.Sprintf(`--rules[ =]%d\b`, ledger.RulesVersionNewest))
	examples := 0
	for _, top := range []string{"README.md", "deploy", "docs", "cmd/custodyd/main.go", "cmd/custodyd/init.go"} {
		err := filepath.WalkDir(filepath.Join("..", "..", top), func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := os.ReadFile(path)
			for _, command := range initNode.FindAllString(string(text), -1) {
				if joinsRunningLedger := strings.HasSuffix(command, "# new"); joinsRunningLedger {
					continue
				}
				examples++
				if !newest.MatchString(command) {
					t.Errorf("%s founds a ledger on older rules:\n%s", path, command)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if examples < 6 {
		t.Errorf("found only %d examples; has their form changed?", examples)
	}
}
