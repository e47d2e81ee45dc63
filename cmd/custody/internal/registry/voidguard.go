package registry

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// CheckVoid returns an error if voiding goods could hide something, since a new registration starts without a past.
// The code is dealer.GoodsInDoubt for a stop, a warning or a flag of the business's own screening, and
// dealer.GoodsNotChecked if there may be one. The line needs today's concerns: call CheckGoods first, or PlansFromCopy
// after a sync.
func (s *Service) CheckVoid(l *dealer.Line) error {
	for _, c := range l.Concerns.Filter(dealer.IsChecked) {
		if c.Rank >= summary.Warning || dealer.IsFlag(c) {
			return fault.New(dealer.GoodsInDoubt, "", "the record stays, because canceling it would hide this: %s", format.Ranked(c))
		}
	}
	if l.Concerns.Has(summary.NotChecked) {
		return fault.New(dealer.GoodsNotChecked, "", "the goods could not be checked for warnings; try again later")
	}
	rules, err := s.core.Watchlists.Rules()
	if err != nil {
		return err
	}
	if _, err := rules.Parse(); err != nil {
		return fault.New(dealer.GoodsNotChecked, "", "the goods could not be screened; correct your screening rules: %v", err)
	}
	return nil
}
