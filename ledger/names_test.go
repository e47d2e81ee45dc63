package ledger

import (
	"regexp"
	"strings"
	"testing"
)

// FuzzNames compares the checks of names with the patterns that specify them.
func FuzzNames(f *testing.F) {
	for _, name := range []string{"", "a", "-", "a-", ".a", "a.b", "a/b", "a-b", "A", "a b", "a\n", "é", "a\xffb"} {
		f.Add(name)
	}
	for _, length := range []int{16, 32, 33, 64, 65, 100, 101} {
		f.Add(strings.Repeat("a", length))
	}
	checks := map[*regexp.Regexp]func(string) bool{
		regexp.MustCompile(`^[a-z0-9]([a-z0-9./-]{0,98}[a-z0-9])?$`): isLedgerName,
		regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]{0,62}[a-z0-9])?$`):  isShortName,
		regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$`):   isNodeName,
		regexp.MustCompile(`^[0-9a-f]{16}$`):                         func(s string) bool { return isHex(s, 16) },
	}
	f.Fuzz(func(t *testing.T, name string) {
		for pattern, check := range checks {
			if check(name) != pattern.MatchString(name) {
				t.Errorf("%q: %t, unlike %s", name, check(name), pattern)
			}
		}
	})
}
