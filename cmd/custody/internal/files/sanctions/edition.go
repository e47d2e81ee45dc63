package sanctions

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Drop has the names that a new edition of a list lacks. It has none for a first edition that looks cut off.
type Drop struct {
	List  string
	Names []string
	// Many is set if the user should confirm the edition.
	Many bool
	// Suspect is set if, moreover, it would replace an edition and looks cut off or like another list.
	Suspect bool
}

// Dropped compares l, after KeepParts, with the edition that it would replace.
func (l *List) Dropped(earlier *List) Drop {
	d := Drop{List: l.Name}
	listed := map[string]bool{}
	for _, p := range l.Parts {
		for _, name := range p.names() {
			listed[strings.ToLower(name)] = true
		}
	}
	for _, p := range earlier.Parts { // one by one, so that the aliases cannot hide a loss of main names
		names := p.names()
		count := 0
		for _, name := range names {
			if !listed[strings.ToLower(name)] {
				d.Names = append(d.Names, name)
				count++
			}
		}
		many := count >= 10 && 20*count > len(names)
		most := count >= 2 && 2*count > len(names)
		next := l.part(p.Kind)
		cut := next != nil && next.Unterminated && count > 0 && len(next.Rows) < len(p.Rows)
		ownTable := p.Kind == Table && count < 100 // a shop may well rewrite it
		d.Suspect = d.Suspect || cut && (many || !p.Unterminated) || most && !ownTable
		d.Many = d.Many || d.Suspect || many || most
	}
	for _, p := range l.Parts {
		if p.mayLackNames() && earlier.part(p.Kind) == nil {
			d.Many = true
		}
	}
	return d
}

func (p Part) names() (names []string) {
	for _, row := range p.Rows {
		if p.Kind != Addresses {
			names = append(append(names, row.Text), row.Aliases...)
		}
	}
	return names
}

func (d Drop) String() string {
	if len(d.Names) == 0 {
		return fmt.Sprintf("the list %s may be cut off; parties in the missing part would pass as clear", d.List)
	}
	var examples []string
	for _, name := range d.Names[:min(len(d.Names), 3)] {
		examples = append(examples, fmt.Sprintf("%.60q", name))
	}
	return fmt.Sprintf("this edition lacks %d of the names on your list %s, such as %s; without them, those parties pass as clear",
		len(d.Names), d.List, words.Some(examples, 3, "and"))
}
