package stock

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

func TestUrgency(t *testing.T) {
	naming := func(code summary.Code, country string) summary.Concern {
		return summary.Concern{Code: code, Found: summary.Finding{Countries: []string{country}}}
	}
	for _, test := range []struct {
		concern summary.Concern
		want    Urgency
	}{
		{summary.Concern{Code: summary.Recalled}, Stopped},
		{summary.Concern{Code: summary.SupplierListed}, Sanctioned},
		{naming(summary.CountryListed, "RU"), Sanctioned},
		{naming(summary.DocumentsDiffer, "RU"), Sanctioned},
		{naming(summary.AnswerUnrecorded, "VE"), Sanctioned},
		{naming(summary.DocumentsDiffer, "CA"), Ordinary},
		{summary.Concern{Code: summary.Upgraded}, Ordinary},
	} {
		for _, kind := range []Kind{Contested, ToCall, Late} {
			if got := urgencyOf(kind, summary.List(test.concern)); got != test.want {
				t.Errorf("%s, %s %v: urgency %d, want %d", kind, test.concern.Code, test.concern.Found.Countries, got, test.want)
			}
		}
	}
}
