package screen

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// entries is what a reader with the record adds to the summary of a part: parties, exact days and steps.
type entries struct {
	subject   *provenance.Item
	part      provenance.Part
	hands     []Hand
	places    map[Saying]Step
	reentry   Step // the weakest
	begun     uint64
	suppliers []string
}

func (s *Screener) entriesOf(item *provenance.Item) (list []entries) {
	for _, part := range item.Parts() {
		e := entries{subject: item, part: part, places: map[Saying]Step{}, suppliers: s.suppliersOf(part.Item)}
		e.addMarks(summary.Marks(part))
		list = append(list, e)
	}
	return list
}

func (e *entries) addMarks(marks []summary.Mark) {
	seen := map[Hand]bool{}
	var weakest custodyv1.Identity
	for _, m := range marks {
		at := func(what string) Step {
			if _, stated := m.Event.Body.(*custodyv1.Attest); stated {
				what = "stated by a supplier"
			}
			return step(m.Item, m.Event, what)
		}
		switch m.Kind {
		case summary.MarkHand:
			if hand := (Hand{Party: m.Party, Country: m.Country}); !seen[hand] {
				seen[hand] = true
				hand.Step = at("had or owned it from here")
				e.hands = append(e.hands, hand)
			}
		case summary.MarkVoided:
			e.hands = append(e.hands, Hand{Country: m.Country, Step: at("released"), Voided: true})
		case summary.MarkReentry:
			if identity := m.Event.Body.(*custodyv1.Reenter).Identity; weakest == 0 || identity < weakest {
				weakest = identity
				e.reentry = at("came back")
			}
		case summary.MarkBegun:
			e.begun = max(e.begun, m.Event.RecordedAt)
		default:
			place := Saying{Place: Place(m.Kind), Country: m.Country}
			e.places[place] = cmp.Or(e.places[place], at(placeWords[m.Kind]+" "+m.Country))
		}
	}
}

// refine completes the facts of the part's component at a position.
func (e entries) refine(f *Facts, position int) {
	hands := slices.Clip(e.hands)
	for _, h := range f.Hands { // late news may name earlier owners that the entries lack
		if h.Country != "" && !slices.ContainsFunc(hands, func(known Hand) bool { return known.Country == h.Country }) {
			hands = append(hands, h)
		}
	}
	exact := func(f *Facts, begun, since uint64) {
		f.anonymous = false
		f.months = nil
		f.Hands = hands
		f.Begun = max(e.begun, begun)
		f.Shown = func(l Located) bool { return summary.Located(e.part, since, l.accepts) }
	}
	exact(f, 0, 0)
	var keepsDates map[ledger.EventID]bool
	var lastEnded uint64
	if len(f.Former) > 0 {
		keepsDates, lastEnded = e.revisedDates(position)
	}
	for i, was := range f.Former {
		if keepsDates[was.Step.Event] {
			exact(&f.Former[i].Facts, lastEnded, 0)
			continue
		}
		amendment := e.subject.Graph().Event(was.Step.Event)
		exact(&f.Former[i].Facts, amendment.RecordedAt, amendment.Index)
		if e.part.Line == 0 {
			f.Begun = max(f.Begun, amendment.RecordedAt)
		}
	}
	for i, place := range f.Places { // f.Former shares them
		f.Places[i].Step = e.places[place]
	}
	for i := range f.Doubts {
		f.Doubts[i].Step = e.reentry
	}
	if len(f.Word.Issuers) > 0 {
		if o := e.part.Components[position].Origin(); o.Shares() == nil { // only the summary has the word of a share
			f.Word = o.Word()
		}
	}
	f.Suppliers = e.suppliers
}

// revisedDates returns the revisions that leave the dates of a component in force, and the time of the last amendment
// that does not.
func (e entries) revisedDates(position int) (keepsDates map[ledger.EventID]bool, lastEnded uint64) {
	keepsDates = map[ledger.EventID]bool{}
	for _, old := range e.part.Components[position].Former() {
		event := old.Amendment.Event
		othersKeep, hasOthers := keepsDates[event.ID]
		keepsDates[event.ID] = old.KeepsDates() && (othersKeep || !hasOthers)
		if !old.KeepsDates() {
			lastEnded = event.RecordedAt
		}
	}
	return keepsDates, lastEnded
}

// addSteps says where in the record the component at a position and its reasons come from.
func (e entries) addSteps(c *ComponentResult, position int) {
	c.Item = e.part.Item.ID
	var component provenance.Component
	if position < len(e.part.Components) {
		component = e.part.Components[position]
	}
	for i, r := range c.Reasons {
		if r.Origin {
			c.Reasons[i].Steps = append(e.path(component, r.mined), r.Steps...)
		}
	}
}
