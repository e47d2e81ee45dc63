package suitetest

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// WantEveryError fails for each message of errors.New or fmt.Errorf in the Go files that matches none of seen.
// A message that contains one of exempt is skipped.
func WantEveryError(t testing.TB, seen, exempt []string, files ...string) {
	t.Helper()
	message := regexp.MustCompile(`(?:errors\.New|fmt\.Errorf)\("([^"]+)"`)
	verb := regexp.MustCompile(`%[\\.0-9]*[a-z]`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range message.FindAllStringSubmatch(string(source), -1) {
			pattern := regexp.MustCompile(verb.ReplaceAllString(regexp.QuoteMeta(match[1]), ".*"))
			isExempt := slices.ContainsFunc(exempt, func(part string) bool { return strings.Contains(match[1], part) })
			if !isExempt && !slices.ContainsFunc(seen, pattern.MatchString) {
				t.Errorf("%s: no case gives %q", file, match[1])
			}
		}
	}
}
