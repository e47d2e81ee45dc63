package signed

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// After a large melt, each origin of a metal has all other countries as earlier ones. A payload lists them once.

// sharedMax exceeds the number of countries.
const sharedMax = 300

// inherited returns all countries of one origin, present or earlier, that the next does not have at present.
func inherited(before, next *summary.Origin) []string {
	if len(before.Earlier.Countries) == 0 || len(before.Earlier.Countries)+len(before.Countries)/3 > sharedMax || before.Metal != next.Metal {
		return nil
	}
	all := append(make([]string, 0, len(before.Earlier.Countries)+1), before.Earlier.Countries...)
	for country := range strings.FieldsSeq(before.Countries) {
		at, _ := slices.BinarySearch(all, country)
		all = slices.Insert(all, at, country)
	}
	for country := range strings.FieldsSeq(next.Countries) {
		if at, found := slices.BinarySearch(all, country); found {
			all = slices.Delete(all, at, at+1)
		}
	}
	return all
}

// pack returns a summary with SameCountries in place of each list that it can stand for. It changes no slice of s.
func pack(s summary.Summary) *summary.Summary {
	parts := s.Parts
	for n, part := range parts {
		for i := 1; i < len(part.Origins); i++ {
			if o := &part.Origins[i]; len(o.Earlier.Countries) == 0 || !slices.Equal(o.Earlier.Countries, inherited(&part.Origins[i-1], o)) {
				continue
			}
			if &s.Parts[0] == &parts[0] {
				s.Parts = slices.Clone(parts)
			}
			if &s.Parts[n].Origins[0] == &part.Origins[0] {
				s.Parts[n].Origins = slices.Clone(part.Origins)
			}
			s.Parts[n].Origins[i].SameCountries = true
			s.Parts[n].Origins[i].Earlier.Countries = nil
		}
	}
	return &s
}

// unpack undoes pack in place.
func unpack(s *summary.Summary) error {
	for n, part := range s.Parts {
		if len(part.Origins) > ledger.OriginComponentsMax {
			return fmt.Errorf("part %d has too many origins", n+1)
		}
		for i := range part.Origins {
			o := &part.Origins[i]
			if o.SameCountries && i > 0 {
				o.Earlier.Countries = inherited(&part.Origins[i-1], o)
			}
			o.SameCountries = false
		}
	}
	return nil
}
