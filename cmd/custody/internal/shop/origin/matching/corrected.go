package matching

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// BeforeChanges returns the descriptions that a buyer may have of goods which the seller has corrected: without each
// one of the changes, and without the last few of them up to all. A change that the goods do not show is applied
// instead, since the seller may have passed it on without adopting it.
func BeforeChanges(goods *custodyv1.ItemRegister, changes []proposal.Change) (earlier []Facts) {
	if goods == nil {
		return nil
	}
	withoutLater := goods
	for _, c := range slices.Backward(changes) {
		withoutLater = toggled(withoutLater, c)
		earlier = append(earlier, OfRegistration(toggled(goods, c)), OfRegistration(withoutLater))
		if c.Drops() { // the buyer still has a part that the goods no longer list
			earlier[len(earlier)-1].Partial = true
		}
	}
	return earlier
}

// toggled reverses a change that goods show, and applies one that they do not. If neither is possible, it returns the goods.
func toggled(goods *custodyv1.ItemRegister, c proposal.Change) *custodyv1.ItemRegister {
	c.Reverts = false
	switch {
	case !c.IsIn(goods):
		c, _ = c.Against(goods)
	case c.Adds():
		c.Now = typedgoods.Values{"material": ""}
	case c.Drops():
		return goods
	default:
		c.Now = c.Was
	}
	if other, _, err := typedgoods.Restate(goods, c.Values(), nil); err == nil && other != nil {
		return other
	}
	return goods
}
