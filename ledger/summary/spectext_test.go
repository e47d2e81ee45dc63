package summary

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// specText returns the group of the first match of a pattern in the specification, with white space collapsed.
func specText(t *testing.T, pattern string) string {
	t.Helper()
	for _, part := range []string{"summaries.md", "log.md"} {
		text, err := os.ReadFile("../../ledger/spec/" + part)
		if err != nil {
			t.Fatal(err)
		}
		collapsed := strings.Join(strings.Fields(string(text)), " ")
		if match := regexp.MustCompile(pattern).FindStringSubmatch(collapsed); match != nil {
			return match[1]
		}
	}
	t.Fatalf("the specification has nothing like %s", pattern)
	return ""
}

// wantInSpec fails the test unless specText is these values, separated by a comma and a space.
func wantInSpec(t *testing.T, pattern string, values ...string) {
	t.Helper()
	if want := strings.Split(specText(t, pattern), ", "); !slices.Equal(values, want) {
		t.Errorf("%s: the code has %q, and the specification %q; a change takes a new version", pattern, values, want)
	}
}
