package stockimport

import "testing"

func TestListedOrigin(t *testing.T) {
	var r GridRow
	r.Bill = "gold 585, origin unknown; 3 natural diamond 0.90 ct, mined in Botswana"
	for material, want := range map[string]string{"diamond": "Botswana", "14K gold": "", "": ""} {
		if got := r.ListedOrigin(EditPart{Material: material}); got != want {
			t.Errorf("%q: got %q, want %q", material, got, want)
		}
	}
}
