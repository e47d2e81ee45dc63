package enroll

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// RecoverySheet is what a business keeps on paper: all that PlanRecovery needs.
type RecoverySheet struct {
	Business, Key, Party string
	Ledger, Fingerprint  string
	Association          string
	Nodes                []string // host:port
	// Made is set only on a sheet that replaces earlier ones. It is for people, so ParseRecoverySheet leaves it out.
	Made time.Time `json:",omitzero"`
}

// MadeText returns Made as it is printed, or "" for a first sheet. The time tells apart two sheets of one day.
func (s RecoverySheet) MadeText() string {
	if s.Made.IsZero() {
		return ""
	}
	return s.Made.Format(sheetDateLayout)
}

const sheetDateLayout = "2006-01-02 15:04:05"

// SelfKept reports whether the sheet needs a backup file in place of a node.
func (s RecoverySheet) SelfKept() bool { return selfkept.Is(s.Ledger) }

// NewRecoverySheet fills one in. Nodes are tried before those of the members.
func NewRecoverySheet(r *Request, key, ledgerName string, members client.Members, association string, nodes ...string) RecoverySheet {
	return RecoverySheet{
		Business: r.LegalName.Value, Key: key, Party: r.Party.String(), Ledger: ledgerName, Fingerprint: r.Ledger.Fingerprint(),
		Association: association, Nodes: withNodesOf(members, nodes),
	}
}

func withNodesOf(members client.Members, nodes []string) []string {
	for _, node := range members.InForce.Nodes {
		if !slices.Contains(nodes, node.ClientAddress) {
			nodes = append(slices.Clip(nodes), node.ClientAddress)
		}
	}
	return nodes
}

// ParseRecoverySheet returns the lines that it finds in a saved or typed sheet, including those of earlier versions
// and the text that comes with a request file.
func ParseRecoverySheet(text string) RecoverySheet {
	text = string(keyfile.DecodeText([]byte(text)))
	find := func(pattern string) string {
		if m := regexp.MustCompile(`(?im)` + pattern).FindStringSubmatch(text); m != nil {
			return words.OneLine(m[1])
		}
		return ""
	}
	line := func(name string) string { return find(`^[ \t]*` + name + `[ \t:]+(.*)$`) }
	return RecoverySheet{
		Business:    line("business"),
		Key:         cmp.Or(find(`\b(\w{4}(?:(?:-\s*| )\w{4}){13})\b`), line("recovery key")),
		Ledger:      line("ledger"),
		Party:       line("party id"),
		Fingerprint: cmp.Or(line("fingerprint"), find(`^\s*(\w{5}(?:-\w{5}){4})\s*$`)),
		Nodes:       strings.Fields(line("nodes?")),
	}
}

// parseFingerprint forgives case, spaces and the letters that look like digits.
func parseFingerprint(typed string) (string, error) {
	digits := strings.NewReplacer("-", "", " ", "", "O", "0", "I", "1", "L", "1").Replace(strings.ToUpper(typed))
	if len(digits) != 25 {
		return "", fmt.Errorf("the fingerprint has %d characters, expected five groups of five", len(digits))
	}
	return string(bytes.Join(slices.Collect(slices.Chunk([]byte(digits), 5)), []byte("-"))), nil
}
