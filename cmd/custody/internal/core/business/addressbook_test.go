package business

import "testing"

func TestSameBusinessIgnoresLegalForms(t *testing.T) {
	for typed, want := range map[string]bool{
		"harbor gems": true, "Harbor Gems, L.L.C.": true, "HarborGems Co., Ltd.": true, "Harbor Gems Pvt Ltd": true,
		"Harbor": false, "Harbor Gemsa": false, "LLC": false, "": false,
	} {
		if SameBusiness("Harbor Gems LLC", typed) != want || SameBusiness(typed, "Harbor Gems") != want {
			t.Errorf("%q: want %v", typed, want)
		}
	}
}
