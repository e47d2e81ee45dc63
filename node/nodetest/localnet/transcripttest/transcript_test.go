package transcripttest

import (
	"strings"
	"testing"
)

func TestExcerpt(t *testing.T) {
	for _, test := range []struct {
		shown, printed string
		want           bool
	}{
		{"due 2026-01-05", "due  2031-12-24", true},
		{"item " + strings.Repeat("A", 33), "item " + strings.Repeat("7", 33), true},
		{"a\n...\nb\nc", "a\nb\nx\nb\nc", true},
		{"a", "a\nwarning", false},
		{"...\nb\n...\na", "a\nb", false},
		{"1.01 ct", "1.02 ct", false},
		{"mined in CA", "mined in RU", false},
		{"origin STATED", "origin UNKNOWN", false},
	} {
		if _, got := Excerpt(Lines(test.shown), Lines(test.printed)); got != test.want {
			t.Errorf("%q matches %q: %t, want %t", test.shown, test.printed, got, test.want)
		}
	}
}
