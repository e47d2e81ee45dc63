package format

import "testing"

func TestWithoutOldSize(t *testing.T) {
	for name, want := range map[string]string{
		"Halo ring sz 7": "Halo ring", "Halo ring, Size 6 1/2, 14K": "Halo ring, 14K", "SZ7.25 band": "band",
		"Band (size N½)": "Band", "Band (14K, sz. 7)": "Band (14K)", "Band (sz 7, 14K)": "Band (14K)",
		"Band sz 5.5": "Band sz 5.5", "Oversize 7 stone ring": "Oversize 7 stone ring", "King size 14K ring": "King size 14K ring",
	} {
		if got := WithoutOldSize(name, `{"Ring Size":"5.5"}`); got != want {
			t.Errorf("%q became %q, want %q", name, got, want)
		}
		if got := WithoutOldSize(name, `{"note":"never sized"}`); got != name {
			t.Errorf("%q became %q without a new size", name, got)
		}
	}
}

func FuzzWithoutOldSize(f *testing.F) {
	f.Add("Band (sz 7, 14K)")
	f.Fuzz(func(t *testing.T, name string) {
		if got := WithoutOldSize(name, `{"size":"other"}`); (got != name) != NamesSize(name) {
			t.Errorf("%q became %q", name, got)
		}
	})
}
