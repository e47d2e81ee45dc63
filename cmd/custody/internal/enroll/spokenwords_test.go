package enroll

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
)

func TestWords(t *testing.T) {
	for _, test := range []struct {
		hash  [32]byte
		words string
	}{
		{[32]byte{}, "abandon abandon abandon abandon"},
		{[32]byte{0x00, 0x20, 0x08, 0x01, 0x80, 0x40}, "ability able about above"},
		{[32]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xf0}, "zoo zoo zoo zoo"},
		{[32]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}, "zoo zoo zoo zoo"}, // what follows 44 bits does not count
	} {
		if got := SpokenWords(test.hash); got != test.words {
			t.Errorf("%x: %q, expected %q", test.hash[:6], got, test.words)
		}
	}
}

// TestListIsDistinct holds the list to what Same relies on.
func TestListIsDistinct(t *testing.T) {
	seen := map[string]bool{}
	for _, word := range wordList {
		start := word[:min(len(word), distinct)]
		if seen[start] {
			t.Errorf("two words begin with %s", start)
		}
		seen[start] = true
	}
	if len(seen) != 1<<wordBits {
		t.Errorf("%d words", len(seen))
	}
}

func TestSame(t *testing.T) {
	const words = "acid zebra youth add"
	for typed, same := range map[string]bool{
		words: true, "Acid, Zebra, Youth - Add.": true, "acid zebr yout add": true, "acid\nzebra\nyouth\nadd\n": true,
		"": false, "acid zebra youth": false, "zebra acid youth add": false, "acid zeb youth add": false, "acid zebra youth address": false,
		"acid zebra youth add add": false, "acid zebras youth add": false,
	} {
		if SameWords(words, typed) != same {
			t.Errorf("%q: expected %v", typed, same)
		}
	}
}

// Both sides of a telephone call must see the same words, whichever release they run.
func TestListIsBIP39(t *testing.T) {
	const want = "2f5eed53a4727b4bf8880d8f3f199efc90e58503646d9ff8eff3a2ed3b24dbda"
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(wordList, "\n")+"\n"))); got != want {
		t.Errorf("SHA-256 of the list = %s, want %s", got, want)
	}
}
