package registry

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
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
	policy, err := rules.Parse()
	if err != nil {
		return fault.New(dealer.GoodsNotChecked, "", "the goods could not be screened; correct your screening rules: %v", err)
	}
	return s.checkEarlierOrigins(l, policy)
}

// checkEarlierOrigins covers what was withdrawn or corrected. That raises no flag, but keeps a screening from being clear.
func (s *Service) checkEarlierOrigins(l *dealer.Line, policy *screen.Policy) error {
	if l.Summary == nil {
		return fault.New(dealer.GoodsNotChecked, "", "the history of the goods could not be checked; try again later")
	}
	var countries, names []string
	for _, part := range l.Summary.Parts {
		for _, o := range part.Origins {
			countries = append(countries, o.Earlier.Countries...)
			names = slices.Concat(names, o.Earlier.Producers, o.Earlier.Refiners, o.Earlier.RefinerIDs)
		}
	}
	hides := func(what string) error {
		return fault.New(dealer.GoodsInDoubt, "",
			"the record stays, because canceling it would hide from your screening that %s was once stated", what)
	}
	for _, rule := range policy.Rules {
		for _, c := range countries {
			if slices.Contains(slices.Concat(rule.MinedIn, rule.ProcessedIn, rule.CustomsOrigin), c) ||
				len(rule.MinedOutside) > 0 && !slices.Contains(rule.MinedOutside, c) {
				return hides(telling.Country(c))
			}
		}
		if len(names) > 0 && len(rule.Producers)+len(rule.Owners) > 0 { // a rule also matches similar names and subsidiaries
			return hides(names[0])
		}
	}
	for _, name := range names {
		lists, err := s.core.Watchlists.Watchlist()
		if err != nil {
			return err
		}
		if lists != nil && slices.ContainsFunc(lists.Check(name), func(m screen.Match) bool { return m.Verdict != screen.Clear }) {
			return hides(name)
		}
	}
	return nil
}
