package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Sheet is what a business keeps on paper: all that 'custody recover' needs.
type Sheet struct {
	Business, Key, Party string
	Ledger, Fingerprint  string
	Association          string
	Nodes                []string // host:port
}

// NewSheet fills one in. Nodes are tried before those of the members.
func NewSheet(r *enroll.Request, key, ledgerName string, members client.Members, association string, nodes ...string) Sheet {
	return Sheet{r.LegalName.Value, key, r.Party.String(), ledgerName, r.Ledger.Fingerprint(), association, withNodesOf(members, nodes)}
}

func withNodesOf(members client.Members, nodes []string) []string {
	for _, node := range members.InForce.Nodes {
		if !slices.Contains(nodes, node.ClientAddress) {
			nodes = append(slices.Clip(nodes), node.ClientAddress)
		}
	}
	return nodes
}

func (s Sheet) String() string {
	return fmt.Sprintf(`RECOVERY SHEET

Print this, or copy it by hand, and keep it where you keep your stones. It gives
your business back to you when the computer or the passphrase is lost. Whoever has
it can act as you: show it to nobody, your association included.

  business       %s
  recovery key   %s
  party id       %s
%s
To use it, type 'custody recover' on any computer, and answer from this sheet.
`, s.Business, s.Key, s.Party, s.Whereabouts())
}

// Whereabouts gives the lines by which a new computer finds the ledger.
func (s Sheet) Whereabouts() string {
	return fmt.Sprintf("  ledger         %s\n  fingerprint    %s\n  association    %s\n  nodes          %s\n",
		s.Ledger, s.Fingerprint, s.Association, strings.Join(s.Nodes, " "))
}

// readSheet takes what it finds in a sheet that was saved or typed, in those of earlier versions,
// and in what 'custody party request' prints.
func readSheet(text string) Sheet {
	text = string(keyfile.DecodeText([]byte(text)))
	find := func(pattern string) string {
		if m := regexp.MustCompile(`(?im)` + pattern).FindStringSubmatch(text); m != nil {
			return words.OneLine(m[1])
		}
		return ""
	}
	line := func(name string) string { return find(`^[ \t]*` + name + `[ \t:]+(.*)$`) }
	return Sheet{
		Business:    line("business"),
		Key:         cmp.Or(find(`\b(\w{4}(?:[- ]\w{4}){13})\b`), line("recovery key")),
		Party:       line("party id"),
		Fingerprint: cmp.Or(line("fingerprint"), find(`^\s*(\w{5}(?:-\w{5}){4})\s*$`)),
		Nodes:       strings.Fields(line("nodes?")),
	}
}

// tidyFingerprint forgives case, spaces and the letters that look like digits.
func tidyFingerprint(typed string) (string, error) {
	digits := strings.NewReplacer("-", "", " ", "", "O", "0", "I", "1", "L", "1").Replace(strings.ToUpper(typed))
	if len(digits) != 25 {
		return "", fmt.Errorf("the fingerprint has %d characters, expected five groups of five", len(digits))
	}
	return string(bytes.Join(slices.Collect(slices.Chunk([]byte(digits), 5)), []byte("-"))), nil
}
