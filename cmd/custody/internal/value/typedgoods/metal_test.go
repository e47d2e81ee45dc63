package typedgoods

import (
	"strings"
	"testing"
)

func TestMetalInPlainWords(t *testing.T) {
	for plain, want := range map[string]string{
		"gold 18k 4.2g": "mass=4.2g alloy=gold750", "4,2 grams 14 ct white gold": "mass=4.2g alloy=gold585", "Pt950 6g": "mass=6g alloy=platinum950",
		"sterling silver 120g": "mass=120g alloy=silver925", "18K gold mass=3g": "mass=3g alloy=gold750",
		"gold 4g": "mass=4g metal=gold", "white gold": "metal=gold", "ring 4g": "", "silver 18k 4g": "", "gold 17k 4g": "", "gold plated 18k 4g": "", "gold 18k 1,200g": "", "gold 18k -4g": "",
	} {
		if fields, err := keyed(plain); strings.Join(fields, " ") != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v", plain, fields, err)
		}
	}
}
