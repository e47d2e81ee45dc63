package screen

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
)

// OwnershipNote belongs under every result for which a List was used.
const OwnershipNote = "Only names are compared. Whether a listed party owns or controls a business is not checked."

// List is a sanctions list.
type List struct {
	Name    string
	Entries []Entry
	// Dated says how recent the list is, as a reader should see it: "of 2026-03-01", "date not stated".
	Dated string
	// Gap says why names may be missing, such as "may be cut off". It is empty for a whole list.
	Gap string
}

// String returns the name of the list with its date.
func (l *List) String() string { return l.Name + " (" + l.Dated + ")" }

// Entry is a listed person or business.
type Entry struct {
	ID      string   // the publisher's number, which outlasts updates; empty if there is none
	Names   []string // the main name, if it is known, and then aliases
	Person  bool
	Details string // helps to tell namesakes apart: programs, countries
	// Subsidiaries are businesses that the entry names, but does not list. A match with one is never exact.
	Subsidiaries []string
}

// Match is an entry of a list that a name equals or resembles.
type Match struct {
	// ID stands for the name together with the entry. It stays the same when the list is updated.
	ID      string `json:"id"`
	Name    string `json:"name"`
	Listed  string `json:"listed_name"`
	Parent  string `json:"parent,omitempty"` // the listed business, if Listed is one of its subsidiaries
	Entry   string `json:"entry,omitempty"`
	Details string `json:"details,omitempty"`
	List    string `json:"list"` // with its date
	Exact   bool   `json:"exact"`
	// Verdict is Flagged for an exact match and Undetermined for a near one, unless a person decided.
	Verdict  Verdict   `json:"verdict"`
	Decision *Decision `json:"decision,omitempty"`
}

// Decision is a person's finding on a Match.
type Decision struct {
	Same   bool   `json:"same"`
	Exact  bool   `json:"exact,omitempty"` // the match was exact when it was decided
	Day    string `json:"day"`
	Reason string `json:"reason,omitempty"`
}

// Text says how the name relates to the list. It continues a sentence that ends with the name.
func (m Match) Text() string {
	entry := m.Listed
	if m.Parent != "" {
		entry += ", a subsidiary of " + m.Parent
	}
	if m.Entry != "" {
		entry += ", entry " + m.Entry
	}
	entry += " on the list " + m.List
	switch {
	case m.Decision != nil && m.Decision.Same:
		return "is " + entry + ", as decided on " + m.Decision.Day
	case m.Decision != nil && m.Exact:
		return "has exactly the name of " + entry + ", but is a different business, as decided on " + m.Decision.Day
	case m.Decision != nil:
		return "is not " + entry + ", as decided on " + m.Decision.Day
	case m.Exact:
		return "has the name of " + entry
	}
	return "resembles " + entry
}

// Watchlist compares names with sanctions lists. It is safe for concurrent use.
type Watchlist struct {
	lists     []*List
	index     func() *nameIndex
	stamps    func() spellings
	found     *sync.Map // of []Match by name, without decisions
	decisions map[string]Decision
}

// NewWatchlist prepares lists, which must not change afterwards.
func NewWatchlist(lists ...*List) *Watchlist {
	return &Watchlist{
		lists: lists, found: new(sync.Map),
		index:  sync.OnceValue(func() *nameIndex { return newNameIndex(lists) }),
		stamps: sync.OnceValue(func() spellings { return newSpellings(namesIn(lists)) }),
	}
}

func namesIn(lists []*List) (names []string) {
	for _, list := range lists {
		for _, entry := range list.Entries {
			names = append(append(names, entry.Names...), entry.Subsidiaries...)
		}
	}
	return names
}

// WithDecisions returns a Watchlist of the same lists that applies decisions, by Match.ID.
func (w *Watchlist) WithDecisions(decisions map[string]Decision) *Watchlist {
	decided := *w
	decided.decisions = decisions
	return &decided
}

// Lists returns the name and date of each list. A nil Watchlist has none.
func (w *Watchlist) Lists() (names []string) {
	if w == nil {
		return nil
	}
	for _, l := range w.lists {
		names = append(names, l.String())
	}
	return names
}

// Caveat returns the sentence to show beside a verdict if a list has a gap, and otherwise "".
func (w *Watchlist) Caveat() string {
	if w == nil {
		return ""
	}
	gaps := ""
	for _, l := range w.lists {
		if l.Gap != "" {
			gaps += "the list " + l.Name + " " + l.Gap + ", "
		}
	}
	if gaps == "" {
		return ""
	}
	return "INCOMPLETE: " + gaps + "so a listed party may pass as clear."
}

// Check returns one match for each entry that a name equals or resembles, exact ones first.
func (w *Watchlist) Check(name string) []Match {
	if w == nil || len(w.lists) == 0 || name == "" {
		return nil
	}
	found, ok := w.found.Load(name)
	if !ok {
		found, _ = w.found.LoadOrStore(name, w.search(name))
	}
	matches := slices.Clone(found.([]Match))
	for i := range matches {
		m := &matches[i]
		// A decision against a near match does not cover an alias that was listed since.
		if d, ok := w.decisions[m.ID]; ok && (d.Same || d.Exact || !m.Exact) {
			m.Decision = &d
			m.Verdict = Clear
			if d.Same {
				m.Verdict = Flagged
			}
		}
	}
	return matches
}

// CheckAll returns the matches of several names, each once, the worst first. It never returns nil.
func (w *Watchlist) CheckAll(names []string) []Match {
	all := []Match{}
	seen := map[string]bool{}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		for _, m := range w.Check(name) {
			if !seen[m.ID] {
				seen[m.ID] = true
				all = append(all, m)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Match) int { return cmp.Compare(b.Verdict, a.Verdict) })
	return all
}

func (w *Watchlist) search(name string) (matches []Match) {
	spelling := sortedKey(nameWords(name))
	seen := map[string]bool{}
	for _, h := range w.index().search(name) {
		entry := cmp.Or(h.entry.ID, parseName(h.entry.Names[0]).key)
		parent := ""
		if h.subsidiary { // A decision about the listed business does not cover its subsidiaries.
			parent = h.entry.Names[0]
			entry += "\nsubsidiary"
		}
		id := fmt.Sprintf("%.8x", sha256.Sum256([]byte(spelling+"\n"+plain(h.list.Name)+"\n"+entry)))
		if seen[id] {
			continue
		}
		seen[id] = true
		m := Match{
			ID: id, Name: name, Listed: h.text, Parent: parent, Entry: h.entry.ID, Details: h.entry.Details, List: h.list.String(),
			Exact: h.exact, Verdict: Undetermined,
		}
		if m.Exact {
			m.Verdict = Flagged
		}
		matches = append(matches, m)
	}
	return matches
}
