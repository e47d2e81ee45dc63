package api

import (
	"encoding/json"
	"strings"
	"testing"
)

// The check must refuse exactly the strings in which package json replaces a character.
func FuzzCheckUnicode(f *testing.F) {
	for _, seed := range []string{"Ö", "\xd6", `\ud83d\udc8d`, `\ud83d`, `\udc8d\ud83d`, `\ud83d\u0041`, `\\ud83d`, `\\\ud83d`, `\ud83d\\udc8d`, `\u12`, `\`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_ = checkUnicode([]byte(text)) // It must not panic at the end of a body that is cut short.
		body := []byte(`"` + text + `"`)
		var decoded string
		hasReplacement := strings.Contains(text, "\ufffd") || strings.Contains(strings.ToLower(text), `\ufffd`)
		if json.Unmarshal(body, &decoded) != nil || hasReplacement {
			return
		}
		if err := checkUnicode(body); (err != nil) != strings.Contains(decoded, "\ufffd") {
			t.Errorf("%q decodes to %q, and the check gives %v", text, decoded, err)
		}
	})
}
