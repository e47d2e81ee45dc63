package words

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var update = flag.Bool("update", false, "rewrite docs/reference/codes.md and glossary.txt")

// declaredCodes returns the codes that any package of the client spells out.
func declaredCodes(t *testing.T) []string {
	literal := regexp.MustCompile(`(?:\w +(?:fault\.)?Code += |fault\.(?:Code|New)\(|(?:Warning|fault\.Error)\{Code: )"([^"]+)"`)
	codes := map[string]bool{}
	err := filepath.WalkDir("../../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, m := range literal.FindAllSubmatch(source, -1) {
			codes[string(m[1])] = true
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return slices.Sorted(maps.Keys(codes))
}

func TestCodeReference(t *testing.T) {
	suitetest.NeedLong(t)
	const path = "../../../../../docs/reference/codes.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	head, tables, _ := strings.Cut(string(page), "-->\n")
	meanings := map[string]string{}
	for _, m := range regexp.MustCompile("(?m)^\\| `(.+?)` \\|(.*)\\|$").FindAllStringSubmatch(tables, -1) {
		meanings[m[1]] = strings.TrimSpace(m[2])
	}
	want := []byte(head + "-->\n\n## Codes\n\n| `code` | Meaning |\n|---|---|\n")
	for _, code := range declaredCodes(t) {
		if meanings[code] == "" {
			t.Errorf("%s has no meaning; write it into its row in docs/reference/codes.md", code)
		}
		want = fmt.Appendf(want, "| `%s` | %s |\n", code, meanings[code])
	}
	want = append(want, "\n## Reasons\n\nAn error also has a `reason` if the ledger's rules or a node refuse the request.\n\n"+
		"| `reason` | Meaning |\n|---|---|\n"...)
	for _, reason := range slices.Compact(slices.Sorted(slices.Values(Reasons()))) {
		want = fmt.Appendf(want, "| `%s` | %s |\n", string(reason), Sentence(reason))
	}
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(page, want) {
		t.Error("docs/reference/codes.md is stale; run this test with -update")
	}
}
