package format

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// Treatments names AGTA codes in words: heated, dyed.
func Treatments(codes []string) string {
	var names []string
	for _, code := range codes {
		treatment, _ := vocabulary.TreatmentOf(code)
		names = append(names, cmp.Or(treatment.Words, code))
	}
	return strings.Join(names, ", ")
}
