package summary

import (
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// refining is the work of an accredited refiner on some matter.
type refining struct {
	name  string
	mixed uint64 // the entry at which it was then melted with other metal; math.MaxUint64 if it never was
}

func addRefinings(list []refining, more ...refining) []refining {
	for _, r := range more {
		if at := slices.IndexFunc(list, func(other refining) bool { return other.name == r.name }); at >= 0 {
			list[at].mixed = max(list[at].mixed, r.mixed)
		} else {
			list = append(list, r)
		}
	}
	return list
}

// refine adds the melt that made an item.
func (c *course) refine(item *provenance.Item) {
	if len(item.Inputs) > 1 {
		for i, r := range c.refinings {
			c.refinings[i].mixed = min(r.mixed, item.MadeBy.Index)
		}
	}
	if name := item.Refiner(); name != "" {
		c.refinings = addRefinings(c.refinings, refining{name, math.MaxUint64})
	}
}

// addRefinerRecalls adds the recalls that name an accredited refiner of a part. Advisory lists know only stated names.
func (a *assessment) addRefinerRecalls(part int, r record) {
	for _, refiner := range r.course.refinings {
		own := advisory.ProducerKeys(refiner.name)
		shown := slices.ContainsFunc(r.Components, func(c provenance.Component) bool { return slices.Contains(c.RefinedBy(), refiner.name) })
		for _, e := range r.Item.Graph().Recalls() {
			body := e.Body.(*custodyv1.Recall)
			if keys := advisory.ProducerKeys(body.Producer); body.Producer == "" || keys[0] != own[0] && keys[1] != own[1] {
				continue
			}
			c := Concern{Code: Recalled, Ground: name(body.Ground), Detail: body.Producer}
			if !shown && refiner.mixed < e.Index {
				c.Scope = BehindMelt
			}
			a.add(part, c, e)
		}
	}
}
