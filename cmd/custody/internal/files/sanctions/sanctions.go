// Package sanctions reads sanctions lists: the published files of OFAC, the UN, the UK and the EU, and plain tables of names.
// It tells files apart by their content. [screen.Watchlist] compares names with the result.
package sanctions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Kind says what the rows of a Part are.
type Kind string

// OFAC publishes each of the first four as a file of its own.
const (
	Names     Kind = "names"
	Aliases   Kind = "aliases"
	Addresses Kind = "addresses"
	Comments  Kind = "comments" // the ends of long remarks; no rows are kept
	Table     Kind = "table"
)

// List is a sanctions list as it was read. The private book stores it as JSON.
type List struct {
	Name  string `json:"name"`
	Parts []Part `json:"parts"` // one of each kind at most
	// Notes say how the files were read. They are not stored.
	Notes []string `json:"-"`
}

// Part is the rows of one kind.
type Part struct {
	Kind Kind   `json:"kind"`
	Day  string `json:"day,omitempty"` // of publication, as the file or else the user stated it
	Rows []Row  `json:"rows"`
	// Unterminated marks a file of OFAC without its end-of-file byte.
	Unterminated bool `json:"unterminated,omitempty"`
}

// Row is a name or, of Addresses, a country.
type Row struct {
	ID      string   `json:"i,omitempty"`
	Text    string   `json:"t"`
	Aliases []string `json:"a,omitempty"`
	Type    string   `json:"y,omitempty"` // individual, vessel, aircraft, or empty
	Details string   `json:"d,omitempty"`
	// Subsidiaries are businesses that the row names, but does not list.
	Subsidiaries []string `json:"s,omitempty"`
}

func (l *List) part(kind Kind) *Part {
	if at := slices.IndexFunc(l.Parts, func(p Part) bool { return p.Kind == kind }); at >= 0 {
		return &l.Parts[at]
	}
	return nil
}

func (l *List) add(p Part) {
	if known := l.part(p.Kind); known != nil {
		known.Rows = append(known.Rows, p.Rows...)
		known.Day = min(known.Day, p.Day) // A list is as old as its oldest file, and undated if one of them is.
		known.Unterminated = known.Unterminated || p.Unterminated
		return
	}
	l.Parts = append(l.Parts, p)
}

// KeepParts takes from an earlier edition the files of OFAC that l lacks, so that they can be loaded one by one.
func (l *List) KeepParts(earlier *List) {
	for _, p := range earlier.Parts {
		if l.part(p.Kind) == nil && p.Kind != Table && l.part(Table) == nil {
			l.Parts = append(l.Parts, p)
		}
	}
}

// Count returns the number of names and aliases, without those that are known to be of ships and aircraft.
func (l *List) Count() (count int) {
	for _, entry := range l.entries() {
		count += len(entry.Names)
	}
	return count
}

// Dated says how recent the list is, and which of OFAC's files it lacks.
func (l *List) Dated() string {
	text := l.dates()
	if l.Name == OFAC && l.part(Names).hasNonSDNPrograms() {
		text += "; non-SDN entries only"
	}
	if l.unterminated() {
		text += "; may be cut off"
	}
	return text
}

func (l *List) unterminated() bool { return slices.ContainsFunc(l.Parts, Part.mayLackNames) }

func (p Part) mayLackNames() bool { return p.Unterminated && p.Kind != Addresses }

// gap returns the list's [screen.List.Gap].
func (l *List) gap() string {
	switch {
	case l.unterminated():
		return "may be cut off"
	case l.part(Table) != nil:
		return ""
	case l.part(Names) == nil:
		return "lacks its main names"
	case l.part(Aliases) == nil:
		return "lacks its aliases"
	}
	return ""
}

func (l *List) dates() string {
	dated := func(p *Part) string { return cmp.Or(words.After("of ", p.Day), "date not stated") }
	names, aliases := l.part(Names), l.part(Aliases)
	switch {
	case l.part(Table) != nil:
		return dated(l.part(Table))
	case names == nil && aliases == nil:
		return "without names"
	case names == nil:
		return dated(aliases) + "; aliases only, without main names"
	case aliases == nil:
		return dated(names) + "; without aliases"
	case names.Day != aliases.Day:
		return fmt.Sprintf("names: %s; aliases: %s", dated(names), dated(aliases))
	}
	return dated(names)
}

// Watchlist prepares lists for screening.
func Watchlist(lists ...*List) *screen.Watchlist {
	var all []*screen.List
	for _, l := range lists {
		all = append(all, &screen.List{Name: l.Name, Dated: l.Dated(), Gap: l.gap(), Entries: l.entries()})
	}
	return screen.NewWatchlist(all...)
}

// entries joins the parts by OFAC's numbers. Ships and aircraft are left out: they sell nothing, and are named like jewelers.
func (l *List) entries() (entries []screen.Entry) {
	const leftOut = -1
	at := map[string]int{}
	for _, kind := range []Kind{Table, Names, Aliases} {
		for _, row := range cmp.Or(l.part(kind), &Part{}).Rows {
			n, known := at[row.ID]
			switch {
			case row.Type == "vessel" || row.Type == "aircraft":
				at[row.ID] = leftOut
			case !known || kind == Table:
				at[row.ID] = len(entries)
				entries = append(entries, screen.Entry{
					ID: row.ID, Names: append([]string{row.Text}, row.Aliases...), Details: row.Details, Subsidiaries: row.Subsidiaries,
					Person: row.Type == "individual" || kind == Aliases && isPersonsName(row.Text),
				})
			case n != leftOut && !slices.Contains(entries[n].Names, row.Text):
				entries[n].Names = append(entries[n].Names, row.Text)
			}
		}
	}
	countries := map[int][]string{}
	for _, row := range cmp.Or(l.part(Addresses), &Part{}).Rows {
		if n, known := at[row.ID]; known && n != leftOut && !slices.Contains(countries[n], row.Text) {
			countries[n] = append(countries[n], row.Text)
		}
	}
	for n, list := range countries {
		entries[n].Details = words.Join("; ", "in "+telling.List(list, "and"), entries[n].Details)
	}
	return entries
}

// isPersonsName knows OFAC's way of writing: "SURNAME, Given". Businesses are all in capitals.
func isPersonsName(name string) bool {
	surname, given, found := strings.Cut(name, ", ")
	return found && surname == strings.ToUpper(surname) && given != strings.ToUpper(given)
}
