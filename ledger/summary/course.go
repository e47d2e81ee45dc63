package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The gaps in the custody of goods after their registration.
const (
	GapOutside = "outside" // they left the ledger, and came back
	GapMissing = "missing" // they were lost or stolen, and recovered
)

// course is what the stages of some matter add up to. It does not grow with their number.
type course struct {
	route     Route
	chains    []Chain
	title     []rules.Share // the last
	notes     []Concern
	gaps      []string
	refinings []refining
	melted    uint64 // the entry of the last melt
	kimberley bool

	stage  *stage // the last; nil if the course only joins its inputs
	inputs []*course
	// eventful leads to the earlier stages that have corrections or later news, and skips all others.
	eventful   []*course
	isEventful bool
}

// courseOf returns the course of a part.
func (cache *Cache) courseOf(part provenance.Part) *course {
	last := point{part.Item, part.Item.End()}
	if last.isSelective() {
		return cache.follow(part, last.left)
	}
	inputs := func(p point) []point {
		if p.isSelective() {
			return nil
		}
		return p.inputs()
	}
	return cache.courses.fold(last, inputs, func(p point, inputs []*course) *course {
		switch {
		case p.isInputs() && len(inputs) == 1:
			return inputs[0]
		case p.isInputs():
			return joinCourses(inputs)
		case p.isSelective():
			return cache.follow(p.item.PartBefore(p.left), p.left)
		}
		h := provenance.History{Documents: p.documents()}
		if late := p.item.LateDocuments(); cache.lateNews && len(late) > 0 {
			h = h.WithLate(&provenance.Late{Documents: late})
		}
		return joinCourses(inputs).through(stageAt(p), h)
	})
}

// isSelective reports whether the matter may have less than the whole past of the item's inputs.
func (p point) isSelective() bool {
	isAmended := slices.ContainsFunc(p.item.Amendments, func(a *provenance.Amendment) bool {
		return !a.IsRevision() || a.Event.Index < p.left || p.left == p.item.End()
	})
	made, _ := p.item.MadeBy.Body.(*custodyv1.Transform)
	sorted := made != nil && len(made.Outputs[p.item.Position].Allocation) > 0
	_, wasLine := p.item.TakenFrom()
	return !p.isInputs() && (isPiece(p.matter()) || sorted || wasLine || isAmended)
}

// follow returns the course along the path of a part's history.
func (cache *Cache) follow(part provenance.Part, left uint64) *course {
	h := cache.withLateDocuments(part.History(), part)
	var courses []*course
	for _, s := range stagesOf(h.Path, left) {
		var inputs []*course
		for _, in := range s.inputs {
			inputs = append(inputs, courses[in])
		}
		courses = append(courses, joinCourses(inputs).through(s, h))
	}
	return courses[len(courses)-1]
}

func joinCourses(inputs []*course) *course {
	c := &course{inputs: slices.Clone(inputs), kimberley: len(inputs) > 0}
	for _, in := range inputs {
		c.route.join(in.route)
		c.chains = addChains(c.chains, in.chains...)
		c.title = in.title // the rules require it to be the same
		c.addNotes(in.notes)
		c.gaps = union(c.gaps, in.gaps...)
		c.refinings = addRefinings(c.refinings, in.refinings...)
		c.melted = max(c.melted, in.melted)
		c.kimberley = c.kimberley && in.kimberley
		if in.isEventful || len(in.eventful) > 1 {
			c.eventful = append(c.eventful, in)
		} else {
			c.eventful = append(c.eventful, in.eventful...)
		}
	}
	return c
}

// through extends a course that is not yet shared by a stage, whose documents are among those of h.
func (c *course) through(s stage, h provenance.History) *course {
	c.stage = &s
	c.chains = s.extendChains(c.chains, c.title, h)
	if len(s.spans) > 0 {
		c.title = s.spans[len(s.spans)-1].Title
	}
	c.route.addStage(s)
	c.addNotes(s.notes())
	c.gaps = union(c.gaps, s.gaps()...)
	if isMelted(s.Item) {
		c.melted = s.MadeBy.Index
		c.refine(s.Item)
	}
	grownAt := s.GrownAt(s.left)
	c.kimberley = c.kimberley && grownAt == 0 || s.hasKimberley(h, grownAt)
	c.isEventful = len(s.Corrections)+len(s.Amendments) > 0 || s.Lot != nil && len(s.Lot.Amendments)+len(s.Lot.Corrections) > 0 ||
		slices.ContainsFunc(s.EventsFrom(s.left), mayBeNews)
	return c
}

func (c *course) addNotes(notes []Concern) {
	if len(c.notes) == 0 {
		c.notes = notes
		return
	}
	for _, n := range notes {
		if !slices.ContainsFunc(c.notes, func(known Concern) bool { return known.Count == n.Count && known.covers(n) }) {
			c.notes = append(slices.Clip(c.notes), n)
		}
	}
}

// stages returns the last stage and those that edges lead to, in order.
func (c *course) stages(edges func(*course) []*course) (list []stage) {
	seen := map[*course]bool{}
	for open := []*course{c}; len(open) > 0; open = open[1:] {
		if at := open[0]; !seen[at] {
			seen[at] = true
			open = append(open, edges(at)...)
			if at.stage != nil {
				list = append(list, *at.stage)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b stage) int {
		return cmp.Or(cmp.Compare(a.MadeBy.Index, b.MadeBy.Index), a.Position-b.Position, cmp.Compare(a.left, b.left))
	})
	return list
}

func (s stage) gaps() (gaps []string) {
	s.visit(func(_ *provenance.Item, events []*provenance.Event) {
		for _, e := range events {
			if back, ok := e.Body.(*custodyv1.Reenter); ok && !back.NeverLeft {
				gaps = union(gaps, GapOutside)
			}
			if incident, _ := e.Body.(*custodyv1.Incident); incident.GetKind() == custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED {
				gaps = union(gaps, GapMissing)
			}
		}
	})
	return gaps
}

// hasKimberley reports whether the certificates on a stage's item from after an entry add up to its mass.
func (s stage) hasKimberley(h provenance.History, after uint64) bool {
	var drawn, needed uint64
	for _, d := range (point{s.Item, s.left}).documents() {
		isCertificate := d.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE
		if isCertificate && d.Index > after && h.Supports(d) && slices.Contains(h.Documents, d) {
			drawn = provenance.Sum(drawn, d.Attest.Drawn.GetMicrograms())
			needed = max(needed, min(d.Goods().Mass, d.Goods().Book()))
		}
	}
	return needed > 0 && drawn >= needed
}
