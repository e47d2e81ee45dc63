package lazyregexp

import (
	"regexp"
	"testing"
)

func FuzzFilterAdmitsEveryMatch(f *testing.F) {
	for _, pattern := range []string{`(?i)\b(sold|repair)\b`, `SOLD|\d`, `(un)?sold|`, `x*(ol)+d{0,2}`, `(?i)\x{17f}old`, `(?i)18k`, `[Ss]o`} {
		for _, text := range []string{"", "Sold", "SOLD", "in repair", "18\u212a", "\u017fold", "18K"} {
			f.Add(pattern, text)
		}
	}
	f.Fuzz(func(t *testing.T, pattern, text string) {
		if matches, _ := regexp.MatchString(pattern, text); matches && !New(pattern).mayMatch(text) {
			t.Errorf("the filter of %q refuses %q", pattern, text)
		}
	})
}

func TestFilterRefusesTextWithoutTheWords(t *testing.T) {
	if New(`(?i)\b(sold|repair)\b`).mayMatch("Ruby ring") {
		t.Error("the text would be searched")
	}
}
