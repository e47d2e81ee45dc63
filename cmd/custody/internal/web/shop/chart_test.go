package shop

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
)

func TestTodayLeadsWithDisputesAndTheLargestGaps(t *testing.T) {
	type materials = []*origin.MaterialShares
	toAsk := func(name string, items int) *origin.MaterialShares {
		return &origin.MaterialShares{Material: name, ToAsk: items}
	}
	disputed := func(name string) *origin.MaterialShares {
		m := toAsk(name, 0)
		m.Shares[declaration.Disputed].Unweighed = 1
		return m
	}
	diamond := func(name string, items, russian int) *origin.MaterialShares {
		return &origin.MaterialShares{Material: name, ToAsk: items, MayBeNaturalDiamond: true, Russian: russian}
	}
	for _, test := range []struct {
		stock materials
		want  []string
	}{
		{materials{toAsk("agate", 0), diamond("natural", 0, 0)}, nil},
		{materials{toAsk("gold", 115), diamond("natural", 37, 0), toAsk("pearl", 38), disputed("ruby")}, []string{"ruby", "natural", "gold"}},
		{materials{toAsk("gold", 115), diamond("natural", 0, 1)}, []string{"natural", "gold"}},
		{materials{toAsk("agate", 1), toAsk("beryl", 5), toAsk("gold", 9), disputed("ruby")}, []string{"ruby", "gold", "beryl"}},
		{
			materials{disputed("agate"), disputed("diamond"), toAsk("gold", 9), disputed("opal"), disputed("ruby")},
			[]string{"agate", "diamond", "opal", "ruby"},
		},
	} {
		var got []string
		for _, row := range (chart{OriginShares: &origin.OriginShares{Materials: test.stock}}).Leading() {
			got = append(got, row.Material)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("Today leads with %v, want %v", got, test.want)
		}
	}
}
