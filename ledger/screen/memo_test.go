package screen

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestMemoChangesNoJudgment(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		policy := randomPolicy(r)
		sizes := []uint64{0, anyStone.Low, anyStone.High}
		for _, rule := range policy.Rules {
			sizes = append(sizes, max(rule.SizeFrom, 1)-1, rule.SizeFrom, rule.SizeFrom+1)
		}
		plain := NewScreener(policy)
		many := plain.ForMany()
		for range 5 {
			facts := *randomFacts(r)
			facts.anonymous = true
			for range 10 {
				a, b := pick(r, sizes...), pick(r, sizes...)
				facts.Stone = Range{min(a, b), max(a, b)}
				got, want := many.judgment(new(facts), false), plain.judgment(new(facts), false)
				got.facts, want.facts = nil, nil
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("%+v:\ngot  %+v\nwant %+v", facts, got, want)
				}
			}
		}
	}
}
