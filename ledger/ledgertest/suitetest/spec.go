package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// SpecText returns the group of the first match of a pattern in ledger/spec. There, each run of white space is one space.
func SpecText(tb testing.TB, pattern string) string {
	tb.Helper()
	for root := "."; len(root) < len("../")*8; root = filepath.Join(root, "..") {
		text, err := os.ReadFile(filepath.Join(root, "ledger", "spec", "summaries.md"))
		if err != nil {
			continue
		}
		logPart, err := os.ReadFile(filepath.Join(root, "ledger", "spec", "log.md"))
		if err != nil {
			tb.Fatal(err)
		}
		text = append(text, logPart...)
		match := regexp.MustCompile(pattern).FindStringSubmatch(strings.Join(strings.Fields(string(text)), " "))
		if match == nil {
			tb.Fatalf("the specification has nothing like %s", pattern)
		}
		return match[1]
	}
	tb.Fatal("no folder above this one has ledger/spec")
	return ""
}

// WantInSpec fails the test unless SpecText is these values, with a comma and a space between two.
func WantInSpec(tb testing.TB, pattern string, values ...string) {
	tb.Helper()
	if want := strings.Split(SpecText(tb, pattern), ", "); !slices.Equal(values, want) {
		tb.Errorf("%s: the code has %q, and the specification %q; a change of a signed byte takes a new version", pattern, values, want)
	}
}
