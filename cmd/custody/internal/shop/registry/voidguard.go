package registry

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CheckVoid returns an error if voiding goods could hide something, since a new registration starts without a past.
// The code is planning.GoodsInDoubt for a stop, a warning, a flag, or a country or name that screening rules list, and
// planning.GoodsNotChecked if there may be one. The line needs today's concerns: call CheckGoods first, or PlansFromCopy
// after a sync.
func (s *Service) CheckVoid(l *stock.Item) error {
	hidden, err := s.hiddenByVoid(l, l.Concerns)
	return cmp.Or(err, errHides(hidden))
}

func errHides(hidden string) error {
	if hidden == "" {
		return nil
	}
	return fault.New(planning.GoodsInDoubt, "", "the record stays, because canceling it would hide this: %s", hidden)
}

// hiddenByVoid describes the worst that a new record of the goods would lack, or returns "".
func (s *Service) hiddenByVoid(l *stock.Item, concerns summary.Concerns) (string, error) {
	for _, c := range concerns.Filter(records.IsChecked) {
		if c.Code == summary.SupplierListed { // the text is stored, and would keep a name that was deleted
			c.Detail = ""
		}
		if (c.Rank >= summary.Warning || records.IsFlag(c)) && !records.IsHomeFlag(c) { // listedMention covers that flag
			return format.Ranked(c), nil
		}
	}
	if concerns.Has(summary.NotChecked) || l.RawSummary() == nil {
		return "", fault.New(planning.GoodsNotChecked, "", "the goods could not be checked for warnings; try again later")
	}
	listed, err := s.listedMention(l.RawSummary().Summary)
	if listed == "" {
		return "", err
	}
	return "its record has named " + listed + ", which screening rules list", err
}

// mentions is all that a record has ever named.
type mentions struct {
	countries, names []string
	makers           []string // those of the names that are from the serial of a bar
	// These were withdrawn or corrected, which raises no flag, but keeps a screening from being clear.
	earlierCountries, earlierNames []string
}

func (m *mentions) add(o summary.Origin) {
	earlier := slices.Concat(o.Earlier.Producers, o.Earlier.Refiners, o.Earlier.RefinerIDs)
	m.earlierCountries = append(m.earlierCountries, o.Earlier.Countries...)
	m.earlierNames = append(m.earlierNames, earlier...)
	m.countries = slices.Concat(m.countries, strings.Fields(o.Countries), o.Earlier.Countries)
	m.names = slices.Concat(m.names, without([]string{o.Producer, o.Refiner}, []string{""}), earlier)
	for _, former := range o.Former {
		m.add(former.Origin)
	}
}

// countryOf returns the name of a mentioned country that a rule lists, or "".
func (m *mentions) countryOf(rule screen.Rule) string {
	for _, c := range slices.Concat(rule.MinedIn, rule.ProcessedIn, rule.CustomsOrigin, rule.ExportedFrom) {
		if slices.Contains(m.countries, c) {
			return telling.Country(c)
		}
	}
	return ""
}

// restrictedBy returns the country of an inconclusive rule if the goods are flagged, or if the business chose that
// rule and it applies to them. Most goods of such a country are lawful.
func (m *mentions) restrictedBy(policy *screen.Policy, chosen bool, goods *summary.Summary, now uint64) string {
	for _, rule := range policy.Rules {
		country := m.countryOf(rule)
		if country == "" {
			continue
		}
		for _, c := range screen.NewScreener(policy).Summary(ledger.ItemID{}, goods, now, 0).Components {
			if c.Verdict == screen.Flagged || chosen && slices.ContainsFunc(c.Reasons, func(r screen.Reason) bool { return r.Rule == rule.ID }) {
				return country
			}
		}
	}
	return ""
}

// listedBy returns a country or a name that a rule file lists, whatever the size and setting of the goods.
func (m *mentions) listedBy(policy *screen.Policy, chosen bool) string {
	byName := *policy
	byName.Rules = nil
	byName.Evidence = 0
	byName.UnknownProducerPermitted = true
	for _, rule := range policy.Rules {
		if len(rule.Producers)+len(rule.Owners) > 0 {
			byName.Rules = append(byName.Rules, screen.Rule{Producers: rule.Producers, Owners: rule.Owners})
		}
		if country := m.countryOf(rule); country != "" && !rule.Inconclusive {
			return country
		}
		if outside := without(m.earlierCountries, rule.MinedOutside); len(rule.MinedOutside) > 0 && len(outside) > 0 {
			return telling.Country(outside[0])
		}
	}
	screener := sync.OnceValue(func() *screen.Screener { return screen.NewScreener(&byName) })
	for _, name := range m.names {
		facts := &screen.Facts{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Producer: name, Refiner: name, Stone: screen.Range{Low: 1, High: 1}}
		if slices.Contains(m.makers, name) {
			facts.Makers = []string{name}
		}
		// A rule also matches similar names and subsidiaries.
		verdict, _ := screener().Judge(facts)
		if verdict == screen.Flagged || verdict != screen.Clear && chosen && slices.Contains(m.earlierNames, name) {
			return name
		}
	}
	return ""
}

// listedMention returns a country or a name in the record that the business's rules or lists have, or "".
// If it has chosen no rules, all built-in ones count.
func (s *Service) listedMention(goods *summary.Summary) (string, error) {
	route := goods.Route()
	m := mentions{countries: slices.Concat(route.ProcessedIn, route.CustomsOrigin, route.ExportedFrom, route.Replaced)}
	for _, part := range goods.Parts {
		for _, o := range part.Origins {
			m.add(o)
			m.makers = append(m.makers, o.Makers...)
		}
		m.makers = append(m.makers, screen.Makers(part.Numbers)...)
	}
	m.names = append(m.names, m.makers...)
	chosen, err := s.core.Watchlists.Rules()
	if err != nil {
		return "", err
	}
	own, err := chosen.Parse()
	if err != nil {
		return "", fault.New(planning.GoodsNotChecked, "", "the goods could not be screened; correct your screening rules: %v", err)
	}
	policies := []*screen.Policy{own}
	if len(own.Rules) == 0 {
		policies = watchlist.BuiltIn()
	}
	now := uint64(s.core.Now().UnixMilli())
	for _, policy := range policies {
		if listed := cmp.Or(m.listedBy(policy, policy == own), m.restrictedBy(policy, policy == own, goods, now)); listed != "" {
			return listed, nil
		}
	}
	isOpen := func(m screen.Match) bool { return m.Verdict != screen.Clear }
	for _, name := range m.earlierNames {
		lists, err := s.core.Watchlists.Watchlist()
		if err != nil {
			return "", err
		}
		if lists != nil && slices.ContainsFunc(lists.Check(name), isOpen) {
			return name, nil
		}
	}
	return "", nil
}
