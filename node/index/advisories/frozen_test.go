package advisories

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// Signed lists and summaries depend on these tables of SPEC.md, section 21.

func TestFrozenLimits(t *testing.T) {
	for pattern, limit := range map[string]int{
		`against the first (\d+) of the ledger`:   rivalsMax,
		`The first (\d+) withdrawals and denials`: rivalsMax,
		`of the (\d+) nearest ancestors`:          ancestorsMax,
		`A detail is cut at (\d+) bytes`:          detailMax,
		`among the first (\d+) on that number`:    sharersMax,
	} {
		suitetest.WantInSpec(t, pattern, fmt.Sprint(limit))
	}
	var many []news
	for index := range uint64(1000) {
		many = append(many, news{kind: advisory.Recalled, scope: advisory.Own, cause: cause{Index: index}})
	}
	suitetest.WantInSpec(t, `passes on the (\d+) earliest`, fmt.Sprint(len(merge(many))))
}

func TestFrozenFindings(t *testing.T) {
	suitetest.WantInSpec(t, "\\| 1 `withdrawn` \\| (.*?);", quotedInOrder(withdrawals)...)
	suitetest.WantInSpec(t, "\\| 5 `recalled` \\| (.*?) \\|", quotedInOrder(grounds)...)
}

func quotedInOrder[E ~int32](findings map[E]advisory.Finding) (list []string) {
	for _, value := range slices.Sorted(maps.Keys(findings)) {
		list = append(list, fmt.Sprintf("`%s`", findings[value]))
	}
	return list
}

func TestFrozenSameNumber(t *testing.T) {
	same := func(number, a, b string) bool {
		return store.SameNumber(
			rules.OutsideID{Kind: reportNumber, Issuer: a, Number: number},
			rules.OutsideID{Kind: reportNumber, Issuer: b, Number: number})
	}
	number := "1"
	for !same(number, "", "GL") && len(number) < 32 {
		number += "1"
	}
	suitetest.WantInSpec(t, `must have (\d+) characters or more`, fmt.Sprint(len(number)))

	var skipped []string
	for word := range strings.FieldsSeq("AND DE DER FOR OF THE VAN VOOR") {
		if same("1", "GL", "Gem "+word+" Laboratory") {
			skipped = append(skipped, word)
		}
	}
	suitetest.WantInSpec(t, `initials without the words (.*?)\.`, skipped...)
}
