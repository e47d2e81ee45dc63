package joining

import (
	"slices"
	"testing"
)

// A request is whatever an applicant sent, and must not keep anybody from being erased.
func FuzzReadApplicant(f *testing.F) {
	for _, seed := range []string{"", "null", `{"event":"CgA=","legal_name":{"value":"Example BV"}}`, `{"event":"/w=="}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, request []byte) {
		a := Applicant{Names: []string{"Example BV"}}
		a.read(request)
		if a.Names[0] != "Example BV" || slices.Contains(a.Names, "") || slices.Contains(a.Names[1:], "Example BV") {
			t.Errorf("names %q", a.Names)
		}
	})
}
