package dealer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const listedNamesSetting book.Setting = "listed names" // the last comparison of partners with sanctions lists, as hashes

// SyncedPrivateConcerns returns the private concerns of those items that have any: a listed supplier, a flag by the book's
// rules and lists, ContraryAnswers, BookCorrections, and what speaks against a part that a repair has set. It syncs only
// if the book has rules, lists, contrary answers or corrections.
func (s *Service) SyncedPrivateConcerns(ctx context.Context, items ...ledger.ItemID) (map[ledger.ItemID]summary.Concerns, error) {
	needsSync, err := s.MayHaveConcerns()
	if err != nil {
		return nil, err
	}
	if needsSync {
		if err := s.Sync(ctx); err != nil {
			return nil, err
		}
	}
	return s.CachedPrivateConcerns(items)
}

// CachedPrivateConcerns is SyncedPrivateConcerns as of the last sync.
func (s *Service) CachedPrivateConcerns(items []ledger.ItemID) (map[ledger.ItemID]summary.Concerns, error) {
	noted, err := s.NotedConcerns()
	if err != nil {
		return nil, err
	}
	repairs, err := s.repairParts()
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.Rows(book.WithID(items...).Brief())
	all := map[ledger.ItemID]summary.Concerns{}
	for _, row := range rows {
		l := &Line{Row: *row, Concerns: row.Cached.Concerns.Filter(IsFlag).With(noted[row.ID]...)}
		s.addRepairConcerns(l, repairs, noted)
		if len(l.Concerns) > 0 {
			all[row.ID] = l.Concerns
		}
	}
	return all, err
}

// screeningSetup is all that private concerns depend on, at one state of the book.
type screeningSetup struct {
	service   *Service
	version   string // of the book and the day
	key       string // changes with whatever changes the result of summary.Of or of flag
	screens   bool   // there is a rule or a list
	hasRules  bool
	asOf      uint64
	me        rules.Party
	suppliers map[ledger.ItemID][]string // the listed ones, by the item bought
	members   map[ledger.PartyID]string  // the listed ones in the address book
	screener  func() (*screen.Screener, error)
}

// program identifies this build, since another one may summarize differently or have other built-in rules.
var program = sync.OnceValue(func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return fmt.Sprint(version.Text(), info.Settings, summary.Codes())
	}
	return ""
})

// unscreened is the key of a setup without rules and lists.
func unscreened() string { return digest(program()) }

func digest(values ...any) string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Appendln(nil, values...)))
}

func (s *Service) screeningSetup() (*screeningSetup, error) {
	serial, err := s.Book.Serial()
	me := ownRecord(s.Book)
	version := fmt.Sprint(serial, me.Country, s.Now().UTC().Format(time.DateOnly))
	if last := s.setup.Load(); err != nil || last != nil && last.version == version {
		return last, err
	}
	chosen, rulesErr := s.Watchlists.Rules()
	lists, listsErr := s.Book.NotesVersion(book.SanctionsList)
	decisions, err := s.Book.NotesVersion(book.MatchDecision)
	if err := cmp.Or(rulesErr, listsErr, err); err != nil {
		return nil, err
	}
	policy, err := chosen.Parse()
	if err != nil { // screening and receiving report that, and it must not stop a sync
		policy = screen.NoRules()
	}
	setup := &screeningSetup{service: s, version: version, me: me, hasRules: len(policy.Rules) > 0}
	setup.screens = setup.hasRules || lists != ""
	if lists != "" {
		if err := setup.findListed(lists + decisions); err != nil {
			return nil, err
		}
	}
	setup.key = unscreened()
	if setup.screens {
		var inForce []bool
		now := uint64(s.Now().UnixMilli())
		for _, rule := range policy.Rules {
			inForce = append(inForce, rule.From <= now, rule.Until <= now)
		}
		setup.key = digest(program(), chosen, inForce, lists, decisions, setup.members, me.Country)
	}
	setup.screener = sync.OnceValues(func() (*screen.Screener, error) {
		watchlist, err := s.Watchlists.Watchlist()
		return screen.NewScreener(policy).WithLists(watchlist, screen.Partners{Parties: setup.members}), err
	})
	setup.asOf = cmp.Or(policy.AsOf, uint64(s.Now().UnixMilli()))
	s.setup.Store(setup)
	return setup, nil
}

// findListed compares suppliers and the address book with the lists. Indexing those is slow, so the book keeps the result.
func (p *screeningSetup) findListed(edition string) error {
	s := p.service
	suppliers, err := s.Book.SupplierNames()
	if err != nil {
		return err
	}
	p.members = maps.Clone(s.Names())
	delete(p.members, s.Book.Party)
	listed := map[string]bool{}
	for _, name := range p.members {
		listed[name] = false
	}
	for _, name := range suppliers {
		listed[name] = false
	}
	names := slices.Sorted(maps.Keys(listed))
	key := digest(program(), edition, names)
	result, _ := s.Book.Setting(listedNamesSetting)
	if !strings.HasPrefix(result, key) {
		watchlist, err := s.Watchlists.Watchlist()
		if err != nil {
			return err
		}
		result = key
		for _, name := range names {
			if slices.ContainsFunc(watchlist.Check(words.OneLine(name)), func(m screen.Match) bool { return m.Verdict == screen.Flagged }) {
				result += " " + digest(name)
			}
		}
		remember(s.Book, listedNamesSetting, result)
	}
	for _, name := range names {
		listed[name] = strings.Contains(result, digest(name))
	}
	maps.DeleteFunc(p.members, func(_ ledger.PartyID, name string) bool { return !listed[name] })
	if result == key { // nobody is listed
		return nil
	}
	purchases, err := s.Book.Trades(book.Purchases)
	p.suppliers = map[ledger.ItemID][]string{}
	for _, t := range purchases {
		if name := cmp.Or(p.members[t.Partner], t.Name); listed[name] {
			p.suppliers[t.Item] = append(p.suppliers[t.Item], words.OneLine(name))
		}
	}
	return err
}

// HeirsOf returns, for each source, itself and all that was split off it, made of it or set with it.
func (s *Service) HeirsOf(sources []ledger.ItemID) (map[ledger.ItemID][]ledger.ItemID, error) {
	splits, splitsErr := s.Book.Splits()
	heirs := map[ledger.ItemID][]ledger.ItemID{}
	for _, source := range sources {
		heirs[source] = []ledger.ItemID{source}
	}
	for item := range splits {
		for _, split := range splits.Of(item) {
			if heirs[split.From] != nil {
				heirs[split.From] = append(heirs[split.From], item)
			}
		}
	}
	made, err := s.Book.MadeOf(slices.Concat(slices.Collect(maps.Values(heirs))...))
	for source, parts := range heirs {
		for _, part := range parts {
			heirs[source] = append(heirs[source], made[part]...)
		}
	}
	return heirs, cmp.Or(splitsErr, err)
}

// needsEntries reports whether a rule asks what a signed summary does not say.
func (p *screeningSetup) needsEntries(r *proof.Summarized) bool {
	if !p.screens {
		return false
	}
	with, err := p.screener() // flag reports the error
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

// flag returns a concern if a rule or a list flags an item, or a stone in it while loose. A business without
// rules is warned of the countries that late news or answers name and the built-in rules list.
func (p *screeningSetup) flag(r *proof.Summarized, view *custodyv1.ItemView) (summary.Concerns, error) {
	var listed summary.Concerns
	if !p.hasRules {
		listed = listedCountries(r.Summary)
	}
	if !p.screens {
		return listed, nil
	}
	with, err := p.screener()
	if err != nil {
		return nil, err
	}
	var causes []string
	for _, c := range r.Screen(with.WithParties(PartiesOf(view)...), p.asOf).Components {
		for _, reason := range c.Reasons {
			switch {
			case reason.OnceStated && reason.Rule != "":
				causes = words.AppendOnce(causes, reason.Rule+", by an earlier statement")
			case reason.Verdict != screen.Flagged && !reason.OnceStated:
			case reason.Match != nil:
				causes = words.AppendOnce(causes, "the list "+reason.Match.List)
			case reason.Rule != "" && c.Verdict != screen.Flagged:
				causes = words.AppendOnce(causes, reason.Rule+" while loose")
			case reason.Rule != "":
				causes = words.AppendOnce(causes, reason.Rule)
			}
		}
	}
	if len(causes) == 0 {
		return listed, nil
	}
	return listed.With(summary.Concern{Code: summary.ScreeningFlagged, Detail: strings.Join(causes, ", ")}), nil
}

// flagView is like flag for a node's description.
func (p *screeningSetup) flagView(f *Fetched) (list summary.Concerns, err error) {
	for open := []*Fetched{f}; len(open) > 0 && p.screens; open = append(open[1:], open[0].Parts...) {
		item, err := p.service.graphOfView(open[0].Copy, p.me)
		if err != nil {
			return nil, err
		}
		flags, err := p.flag(&proof.Summarized{Item: item.ID, Summary: summary.Of(item), Entries: item}, nil)
		if err != nil {
			return nil, err
		}
		list = list.With(flags...)
	}
	return list, nil
}
