package records

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// listedNamesSetting caches the last comparison of partners with sanctions lists: a hash of its inputs, followed by a
// hash of each listed name.
const listedNamesSetting book.Setting = "listed names"

// Screening is a snapshot of the business's screening rules and sanctions lists, and of the partners on the lists.
type Screening struct {
	Key       string                     // changes whenever the result of summary.Of or of Flag may change
	Screens   bool                       // the business has a rule or a list
	Suppliers map[ledger.ItemID][]string // the names of listed suppliers, by the item bought from them

	service  *Reader
	version  string // identifies the state of the book, and the day
	hasRules bool
	home     string // the business's country, if its built-in rules apply because the business has chosen none
	asOf     uint64
	me       rules.Party
	members  map[ledger.PartyID]string // the listed parties in the address book
	lists    func() (*screen.Watchlist, error)
	screener func() (*screen.Screener, error)
}

// UnscreenedKey is the key of a business that has no lists, and has never chosen rules.
func UnscreenedKey() string { return business.Digest(business.ProgramID()) }

// Screening returns the current screening setup. The result is shared until the book or the day changes, so callers
// must not modify it.
func (s *Reader) Screening() (*Screening, error) {
	serial, err := s.Book.Serial()
	if err != nil {
		return nil, err
	}
	me, err := business.ReadOwnRecord(s.Book)
	if err != nil {
		return nil, err
	}
	version := fmt.Sprint(serial, me.Country, s.Now().UTC().Format(time.DateOnly))
	if last := s.setup.Load(); last != nil && last.version == version {
		return last, nil
	}
	setup, err := s.readScreening(version, me)
	if err != nil {
		return nil, err
	}
	s.setup.Store(setup)
	return setup, nil
}

// readScreening builds the screening setup from the book.
func (s *Reader) readScreening(version string, me rules.Party) (*Screening, error) {
	chosen, err := s.Watchlists.Chosen()
	if err != nil {
		return nil, err
	}
	hasChosen := chosen.Name != ""
	chosen.Name = cmp.Or(chosen.Name, watchlist.NoRules)
	lists, err := book.SanctionsList.Version(s.Book)
	if err != nil {
		return nil, err
	}
	decisions, err := book.MatchDecision.Version(s.Book)
	if err != nil {
		return nil, err
	}
	policy, err := chosen.Parse()
	if err != nil { // invalid rules must not stop a sync; screening and receiving report them
		policy = screen.NoRules()
	}
	setup := &Screening{service: s, version: version, me: me, hasRules: len(policy.Rules) > 0}
	setup.Screens = setup.hasRules || lists != ""
	if !hasChosen && builtin.Of(me.Country) != "" {
		setup.home = me.Country
	}
	if err := setup.findListed(lists + decisions); err != nil {
		return nil, err
	}

	// The key includes which rules are in force, so that goods are screened again when a rule starts or ends.
	setup.Key = UnscreenedKey()
	if setup.Screens || hasChosen {
		var inForce []bool
		now := uint64(s.Now().UnixMilli())
		for _, rule := range policy.Rules {
			inForce = append(inForce, rule.From <= now, rule.Until <= now)
		}
		setup.Key = business.Digest(business.ProgramID(), chosen, hasChosen, inForce, lists, decisions, setup.members, me.Country)
	}
	setup.lists = sync.OnceValues(func() (*screen.Watchlist, error) { return s.Watchlists.Watchlist() })
	setup.screener = sync.OnceValues(func() (*screen.Screener, error) {
		watchlist, err := setup.lists()
		return screen.NewScreener(policy).WithLists(watchlist, screen.Partners{Parties: setup.members}), err
	})
	setup.asOf = cmp.Or(policy.AsOf, uint64(s.Now().UnixMilli()))
	return setup, nil
}

// findListed sets p.members and p.Suppliers to the partners that are on a sanctions list, or that the built-in rules ban.
func (p *Screening) findListed(edition string) error {
	s := p.service
	sellers, err := s.Book.Counterparts(book.Suppliers)
	if err != nil {
		return err
	}
	if p.members, err = s.ReadNames(); err != nil {
		return err
	}
	delete(p.members, s.Book.Party)
	names := slices.Collect(maps.Values(p.members))
	former, err := s.Book.FormerNames()
	if err != nil {
		return err
	}
	for _, seller := range sellers {
		names = append(names, former.With(seller.Name)...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	listed, err := s.listedNames(edition, slices.Compact(names))
	if err != nil {
		return err
	}
	maps.DeleteFunc(p.members, func(_ ledger.PartyID, name string) bool { return !listed[name] })
	if len(listed) == 0 {
		return nil
	}
	listedAmong := func(partner ledger.PartyID, name string) []string {
		return slices.DeleteFunc(former.With(cmp.Or(p.members[partner], name)), func(name string) bool { return !listed[name] })
	}
	purchases, err := s.Book.TradesWith(book.Suppliers, func(seller book.Counterpart) bool { return len(listedAmong(seller.Partner, seller.Name)) > 0 })
	if err != nil {
		return err
	}
	p.Suppliers = map[ledger.ItemID][]string{}
	for _, t := range purchases {
		for _, name := range listedAmong(t.Partner, t.Name) {
			p.Suppliers[t.Item] = append(p.Suppliers[t.Item], words.OneLine(name))
		}
	}
	return nil
}

// listedNames returns the set of the sorted names that are listed or banned. Indexing the lists is slow, so the
// book caches the result for each edition of the lists and of the decisions on matches.
func (s *Reader) listedNames(edition string, names []string) (map[string]bool, error) {
	key := business.Digest(business.ProgramID(), edition, names)
	result, _ := s.Book.Setting(listedNamesSetting)
	if !strings.HasPrefix(result, key) {
		watchlist, err := s.Watchlists.Watchlist()
		if err != nil {
			return nil, err
		}
		result = key
		for _, name := range names {
			if JudgeSupplier(watchlist, name) == screen.Flagged {
				result += " " + business.Digest(name)
			}
		}
		business.Remember(s.Book, listedNamesSetting, result)
	}
	listed := map[string]bool{}
	for _, name := range names {
		if strings.Contains(result, business.Digest(name)) {
			listed[name] = true
		}
	}
	return listed, nil
}

// NeedsEntries reports whether screening an item needs its entries, because a rule asks for more than its summary has.
func (p *Screening) NeedsEntries(r *proof.Summarized) bool {
	if !p.Screens {
		return false
	}
	with, err := p.screener() // Flag reports the error
	return err == nil && r.Screen(with, p.asOf).NeedsEntries()
}

// PartiesOf returns the members that own, hold or have lent goods, as far as a view shows them.
func PartiesOf(v *custodyv1.ItemView) []ledger.PartyID {
	parties := []ledger.PartyID{wire.PartyID(v.GetCustody().GetParty())}
	for _, share := range v.GetTitle().GetShares() {
		parties = append(parties, wire.PartyID(share.GetOwner().GetParty()))
	}
	for _, term := range v.GetTerms() {
		parties = append(parties, wire.PartyID(term.From))
	}
	return slices.Compact(slices.DeleteFunc(parties, func(p ledger.PartyID) bool { return p == ledger.PartyID{} }))
}

// Flag returns the warnings that screening puts on an item. Every business is warned of the countries that late news or
// answers name and the built-in rules list. Chosen rules and lists only add to that. If nothing else marks the goods,
// the rules of the business's country may.
func (p *Screening) Flag(r *proof.Summarized, view *custodyv1.ItemView) (summary.Concerns, error) {
	list, err := p.flagByChoice(r, view)
	if len(list) > 0 || err != nil {
		return list, err
	}
	var ids []string
	for _, flag := range builtin.Flags(r.Summary, p.home, uint64(p.service.Now().UnixMilli())) {
		ids = append(ids, flag.Rule)
	}
	if ids == nil {
		return nil, nil
	}
	return summary.List(summary.Concern{Code: summary.ScreeningFlagged, Ground: byHomeRules, Detail: strings.Join(ids, ", ")}), nil
}

// byHomeRules is the ground of a flag by the rules of the business's country.
const byHomeRules = "home-rules"

// IsHomeFlag reports whether a concern only marks goods in lists and in the inbox, because the rules of the business's
// country flag them. A trade of such goods has its own warning, which gives the reasons.
func IsHomeFlag(c summary.Concern) bool {
	return c.Code == summary.ScreeningFlagged && c.Ground == byHomeRules
}

// StatesListed reports whether a registration has a country or a name that the built-in rules list.
func StatesListed(v *custodyv1.ItemView) bool {
	if v.Registration == nil {
		return false
	}
	var stated typedgoods.Stated
	stated.Add(v.Registration)
	return builtin.Mentions(slices.Collect(maps.Keys(stated.Countries)), slices.Collect(maps.Keys(stated.Names)))
}

func (p *Screening) flagByChoice(r *proof.Summarized, view *custodyv1.ItemView) (summary.Concerns, error) {
	if !p.Screens {
		return builtin.Warnings(r.Summary, nil), nil
	}
	with, err := p.screener()
	if err != nil {
		return nil, err
	}

	// 1. Collect the rules and lists that flag a part, and those that cannot clear what was stated for a part.
	var flagged, undetermined []string
	hasCause := map[int]bool{} // by the number of the part, from 1
	components := r.Screen(with.WithParties(PartiesOf(view)...), p.asOf).Components
	flagsOfPart := map[int][]cause{}
	for _, c := range components {
		flags, _ := causesOf(c)
		flagsOfPart[c.Part] = append(flagsOfPart[c.Part], flags...)
	}
	for _, c := range components {
		flags, doubts := causesOf(c)
		// What flags the gold of a bar says nothing new by leaving the rest of its alloy undetermined.
		doubts = slices.DeleteFunc(doubts, func(doubt cause) bool { return slices.Contains(flagsOfPart[c.Part], cause{name: doubt.name}) })
		for _, flag := range flags {
			flagged = words.AppendOnce(flagged, flag.text())
		}
		for _, doubt := range doubts {
			undetermined = words.AppendOnce(undetermined, doubt.text())
		}
		hasCause[c.Part] = hasCause[c.Part] || len(flags)+len(doubts) > 0
	}

	// 2. Where the chosen rules have nothing against a part, warn of all that its certificate tells a customer.
	list := builtin.Warnings(r.Summary, func(part int) bool { return p.hasRules && !hasCause[part] })
	if flagged != nil {
		list = append(list, summary.Concern{Code: summary.ScreeningFlagged, Detail: strings.Join(flagged, ", ")})
	}
	if undetermined != nil {
		list = append(list, summary.Concern{
			Code: summary.ScreeningFlagged, Ground: summary.Undetermined, Detail: strings.Join(undetermined, ", "),
		})
	}
	return summary.List(list...), nil
}

// cause is a rule or list that speaks against a component.
type cause struct {
	name         string
	isOnceStated bool // only an earlier statement of the component's origin meets it
}

func (c cause) text() string {
	if c.isOnceStated {
		return c.name + " by an earlier statement"
	}
	return c.name
}

// causesOf names the rules and lists that flag a component. If none does, it names those that leave the component
// undetermined because of a listed country or name. A mere gap in the record is no cause.
func causesOf(c screen.ComponentResult) (flagged, undetermined []cause) {
	for _, reason := range c.Reasons {
		name := reason.Rule
		if reason.Match != nil {
			name = "the list " + reason.Match.List
		}
		if name == "" {
			continue
		}
		if reason.Loose && reason.Match == nil {
			name += " while loose"
		}
		switch {
		case reason.Verdict == screen.Flagged:
			flagged = append(flagged, cause{name: name})
		case reason.OnceStated:
			undetermined = append(undetermined, cause{name: name, isOnceStated: true})
		case reason.Stated:
			undetermined = append(undetermined, cause{name: name})
		}
	}
	if flagged != nil {
		return flagged, nil
	}
	return nil, undetermined
}

// FlagView is like Flag, but screens the views of an item and its parts instead of a verified summary.
func (p *Screening) FlagView(f *Record) (list summary.Concerns, err error) {
	for open := []*Record{f}; len(open) > 0; open = append(open[1:], open[0].Parts...) {
		if mayFlag := p.Screens || p.home != "" && StatesListed(open[0].Copy.View); !mayFlag {
			continue
		}
		item, err := p.service.GraphOfView(open[0].Copy, p.me)
		if err != nil {
			return nil, err
		}
		flags, err := p.Flag(&proof.Summarized{Item: item.ID, Summary: summary.Of(item), Entries: item}, nil)
		if err != nil {
			return nil, err
		}
		list = list.With(flags...)
	}
	return list, nil
}
