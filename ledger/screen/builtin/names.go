package builtin

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Role is what a name stands for in the record of goods.
type Role string

// The roles.
const (
	Mine     Role = "mine"
	Producer Role = "producer"
	Refiner  Role = "refiner"
	Maker    Role = "maker" // in the serial of a bar
)

// ListedName is a name in a record that equals or resembles one in the built-in rules.
type ListedName struct {
	Role Role
	Name string
	By   []string // "US", "EU" or "UK"
}

// nameRule is a built-in rule that lists names.
type nameRule struct {
	screen.Rule
	of               string
	mines, producers *screen.Screener // each has only those names
}

var nameRules = sync.OnceValue(func() (list []nameRule) {
	only := func(r screen.Rule) *screen.Screener {
		return screen.NewScreener(&screen.Policy{Rules: []screen.Rule{r}})
	}
	for _, of := range []string{"US", "EU", "UK"} {
		for _, r := range Policy(of).Rules {
			if len(r.Mines)+len(r.Producers) > 0 {
				list = append(list, nameRule{r, of, only(screen.Rule{Mines: r.Mines}), only(screen.Rule{Producers: r.Producers})})
			}
		}
	}
	return list
})

// covers ignores the stage and the day, since naming a source is a fact, and no verdict.
func (r *nameRule) covers(material custodyv1.Material, o summary.Origin) bool {
	named := func(country string) bool {
		return slices.Contains(strings.Fields(o.Countries), country) || slices.Contains(o.AlsoNamed().Countries, country)
	}
	return (len(r.Materials) == 0 || slices.Contains(r.Materials, material)) &&
		(len(r.Metals) == 0 || slices.Contains(r.Metals, o.Metal)) &&
		(len(r.OnlyFrom) == 0 || slices.ContainsFunc(r.OnlyFrom, named))
}

// ListedNames returns the names behind one origin of a part that the rules of the US, the EU or the UK list for its material.
func ListedNames(part summary.Part, o summary.Origin) (list []ListedName) {
	add := func(role Role, names ...string) {
		for _, name := range names {
			if telling.Named(name) == "" {
				continue
			}
			var by []string
			for _, r := range nameRules() {
				listed := r.producers
				if role == Mine {
					listed = r.mines
				}
				if !slices.Contains(by, r.of) && r.covers(part.Matter.Material, o) && listed.Mentions(nil, []string{name}) {
					by = append(by, r.of)
				}
			}
			if by != nil {
				list = append(list, ListedName{role, name, by})
			}
		}
	}
	add(Mine, o.Mine)
	for _, other := range o.Alternatives {
		add(Mine, other.Mine)
	}
	also := o.AlsoNamed()
	add(Producer, append([]string{o.Producer}, also.Producers...)...)
	add(Refiner, slices.Concat([]string{o.Refiner}, o.RefinedBy, also.Refiners)...)
	makers := o.Makers
	if len(makers) == 0 && !o.Alloying { // the summary is older than version 4, or has too many makers to list
		makers = screen.Makers(part.Numbers)
	}
	add(Maker, makers...)
	return list
}
