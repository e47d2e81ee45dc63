package parse

import "testing"

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"Côte d'Ivoire": "CI", "Cote d'Ivoire": "CI", "Côte d’Ivoire": "CI", "Curacao": "CW",
		"BE": "BE", "be": "BE", " Belgium ": "BE", "België": "BE", "belgique": "BE", "UK": "GB", "USA": "US", "United  States": "US",
		"Deutschland": "DE", "Schweiz": "CH", "भारत": "IN", "ישראל": "IL", "中国": "CN",
		"": "", "XX": "", "Belgiun": "", "Antwerp": "", "BEL": "",
	} {
		if got, ok := Country(text); got != want || ok != (want != "") {
			t.Errorf("%q: %q, %v; expected %q", text, got, ok, want)
		}
	}
}
