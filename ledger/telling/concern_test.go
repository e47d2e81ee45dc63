package telling

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestEveryCodeHasItsOwnWords(t *testing.T) {
	seen := map[string]summary.Code{}
	for _, code := range summary.Codes() {
		c := summary.Concern{Code: code}
		if _, ok := wordings[code]; !ok {
			t.Errorf("%s has no wording", code)
		}
		for _, text := range []string{Label(c), Sentence(c)} {
			if seen[text] != "" || strings.ContainsAny(text, "{}[]") {
				t.Errorf("%s is worded %q (also: %q)", code, text, seen[text])
			}
			seen[text] = code
		}
	}
}

func TestValuesStayText(t *testing.T) {
	got := Clause(summary.Concern{Code: summary.Recalled, Ground: "theft", Detail: "[{ground}] %s\x1b\n"})
	if !strings.Contains(got, "[{ground}] %s") || strings.ContainsAny(got, "\x1b\n") {
		t.Errorf("got %q", got)
	}
}

func TestUnknownCodeKeepsItsRank(t *testing.T) {
	list := summary.List(summary.Concern{Code: summary.Damaged}, summary.Concern{Code: "later-code", Rank: summary.Stop})
	if got := Sentences(list.Adverse()); len(got) != 2 || !strings.Contains(got[0], "later-code") {
		t.Errorf("got %q", got)
	}
}
