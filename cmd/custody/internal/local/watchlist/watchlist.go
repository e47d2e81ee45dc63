package watchlist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Codes of errors and warnings about rule files and lists.
const (
	UnknownRules   fault.Code = "unknown-rules"
	UnknownList    fault.Code = "unknown-list"
	ListDropsNames fault.Code = "list-drops-names"
)

// NoRules is the name of the empty rule file.
const NoRules = "none"

// Rules is a rule file for screening.
type Rules struct {
	Name string `json:"name"`
	// Text is empty if the file is built in, so that an update of the program updates it.
	Text string `json:"text,omitempty"`
}

// BuiltInRules returns the names of the rule files that need no Text.
func BuiltInRules() []string { return builtin.Names() }

// Parse reads the rule file. Callers must not modify the result.
func (r Rules) Parse() (*screen.Policy, error) {
	if r.Text == "" {
		if r.Name == NoRules {
			return screen.NoRules(), nil
		}
		if policy := builtin.Policy(r.Name); policy != nil {
			return policy, nil
		}
		return nil, fault.New(UnknownRules, "rules", "%.200q is neither a rule file with content nor one of the built-in rules: %s",
			r.Name, telling.List(BuiltInRules(), "or"))
	}
	policy, err := screen.ParsePolicy([]byte(r.Text))
	if err != nil {
		return nil, fault.At("file", fmt.Errorf("rule file %s:\n%w", r.Name, err))
	}
	return policy, nil
}

// SetRules chooses the rule file that screening uses by default.
func (s *Store) SetRules(r Rules) error {
	if _, err := r.Parse(); err != nil {
		return err
	}
	return screeningRulesNote.Set(s.book, book.NoKey{}, r)
}

// Rules returns the default rule file.
func (s *Store) Rules() (Rules, error) {
	chosen, err := s.Chosen()
	return cmp.Or(chosen, Rules{Name: NoRules}), err
}

// Chosen is like Rules, but returns the zero value if the business has never chosen.
func (s *Store) Chosen() (Rules, error) {
	chosen, err := screeningRulesNote.All(s.book)
	return chosen[""], err
}

// ListSummary describes a sanctions list in the book.
type ListSummary struct {
	Name  string `json:"name"`
	Dated string `json:"dated"`
	Names int    `json:"names"`
	// Replaced counts the names of the edition that it replaced. Only AddLists sets it.
	Replaced int `json:"replaced_names,omitzero"`
	// First has the first names of a plain table. Only AddLists sets it.
	First []string `json:"first_names,omitempty"`
	// Notes say how its files were read. Only AddLists sets them.
	Notes []string `json:"notes,omitempty"`
}

func (l ListSummary) String() string {
	text := fmt.Sprintf("%s (%s): %s", l.Name, l.Dated, telling.Count(l.Names, "name"))
	if l.Replaced > 0 {
		text += fmt.Sprintf(", instead of %d", l.Replaced)
	}
	for i, name := range l.First {
		if i == 0 {
			text += ", beginning with"
		} else {
			text += ","
		}
		text += fmt.Sprintf(" %.60q", name)
	}
	return text
}

func summarizeList(l *sanctions.List) ListSummary {
	return ListSummary{Name: l.Name, Dated: l.Dated(), Names: l.Count()}
}

// AddLists keeps sanctions lists for all later screening. Each replaces the one of its name.
// It calls confirm for an edition that drops many names or looks cut off, and stores nothing if that returns an error.
func (s *Store) AddLists(lists []*sanctions.List, confirm func(sanctions.Drop) error) (added []ListSummary, err error) {
	kept, _, err := s.keptLists()
	if err != nil {
		return nil, err
	}
	for _, l := range lists {
		earlier := cmp.Or(kept[listKey(l.Name)], &sanctions.List{})
		l.KeepParts(earlier)
		if err := l.Check(); err != nil {
			return nil, err
		}
		if drop := l.Dropped(earlier); drop.Many {
			if err := confirm(drop); err != nil {
				return nil, err
			}
		}
		summary := summarizeList(l)
		summary.Replaced = earlier.Count()
		summary.Notes = l.Notes
		summary.First = l.FirstNames(3)
		added = append(added, summary)
	}
	return added, s.book.Update(func(tx *book.Tx) error {
		for _, l := range lists {
			listNote.Put(tx, listKey(l.Name), l)
		}
		return nil
	})
}

// RemoveList ends the use of a list. Decisions stay, for its next edition.
func (s *Store) RemoveList(name string) error {
	kept, _, err := s.keptLists()
	if err == nil && kept[listKey(name)] == nil {
		err = fault.New(UnknownList, "", "your book has no sanctions list called %.80q", name)
	}
	if err != nil {
		return err
	}
	return listNote.Clear(s.book, listKey(name))
}

// Lists describes the sanctions lists in the book, by name.
func (s *Store) Lists() ([]ListSummary, error) {
	kept, _, err := s.keptLists()
	all := []ListSummary{}
	for _, l := range sortedLists(kept) {
		all = append(all, summarizeList(l))
	}
	return all, err
}

// Watchlist returns the book's lists and decisions. Extra lists count as well, instead of those of their names,
// or beside them if they lack many names.
func (s *Store) Watchlist(extra ...*sanctions.List) (*screen.Watchlist, error) {
	kept, watchlist, err := s.keptLists()
	if err != nil {
		return nil, err
	}
	if len(extra) > 0 {
		kept = maps.Clone(kept)
		for _, l := range extra {
			edition := &sanctions.List{Name: l.Name, Parts: slices.Clone(l.Parts)}
			key := listKey(l.Name)
			earlier := cmp.Or(kept[key], l)
			edition.KeepParts(earlier)
			if edition.Dropped(earlier).Many {
				key += "\n" // no stored list has this key
			}
			kept[key] = edition
		}
		watchlist = sanctions.Watchlist(sortedLists(kept)...)
	}
	decisions, err := book.MatchDecision.All(s.book)
	return watchlist.WithDecisions(decisions), err
}

// listCache saves decoding and indexing the lists for each item of a delivery.
type listCache struct {
	mu        sync.Mutex
	version   string
	lists     map[string]*sanctions.List // never changed
	watchlist *screen.Watchlist
}

func (s *Store) keptLists() (map[string]*sanctions.List, *screen.Watchlist, error) {
	c := &s.lists
	c.mu.Lock()
	defer c.mu.Unlock()
	version, err := listNote.Version(s.book)
	if err != nil || c.watchlist != nil && version == c.version {
		return c.lists, c.watchlist, err
	}
	lists, err := listNote.All(s.book)
	if err != nil {
		return nil, nil, err
	}
	maps.DeleteFunc(lists, func(_ string, l *sanctions.List) bool { return l == nil })
	c.version = version
	c.lists = lists
	c.watchlist = sanctions.Watchlist(sortedLists(lists)...)
	return c.lists, c.watchlist, nil
}

func listKey(name string) string { return strings.ToLower(words.OneLine(name)) }

func sortedLists(lists map[string]*sanctions.List) (sorted []*sanctions.List) {
	for _, key := range slices.Sorted(maps.Keys(lists)) {
		sorted = append(sorted, lists[key])
	}
	return sorted
}
