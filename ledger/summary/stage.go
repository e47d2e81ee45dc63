package summary

import (
	"cmp"
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// stage is an item that a part's matter went through. Whatever happened to the rest of a parcel after the matter
// left it is no part of this history.
type stage struct {
	*provenance.Item
	left   uint64            // the last entry at which matter moved on; Item.End for the last stage
	inputs []int             // earlier stages
	spans  []provenance.Span // before left
	// restated is the last amendment that all of the matter went through, here or later; nil if there is none.
	restated *provenance.Amendment
}

func stageAt(p point) stage {
	s := stage{Item: p.item, left: p.left}
	if g := s.Graph(); g != nil {
		s.spans = slices.DeleteFunc(g.Holders(s.Item), func(span provenance.Span) bool { return span.From.Index >= s.left })
	}
	return s
}

// isLast reports whether the matter is still in the stage's item.
func (s stage) isLast() bool { return s.left == s.End() }

// stagesOf returns the stages of a path, whose last item the matter left at an entry.
func stagesOf(path []*provenance.Item, left uint64) []stage {
	stages := make([]stage, len(path))
	position := make(map[ledger.ItemID]int, len(path))
	for i, item := range path {
		stages[i].Item = item
		for _, in := range item.Inputs {
			if at, ok := position[in.Item.ID]; ok {
				stages[i].inputs = append(stages[i].inputs, at)
				stages[at].left = max(stages[at].left, in.By.Index)
			}
		}
		position[item.ID] = i
	}
	for i := range stages {
		s := &stages[i]
		s.left = cmp.Or(s.left, left)
		s.spans = stageAt(point{s.Item, s.left}).spans
	}
	unamended := make([]bool, len(stages)) // some of the stage's matter was not amended later
	for i, s := range slices.Backward(stages) {
		if unamended[i] {
			s.restated = nil
		}
		if own := s.amendments(); s.restated == nil && len(own) > 0 {
			s.restated = own[len(own)-1]
		}
		stages[i] = s
		for _, in := range s.inputs {
			stages[in].restated = s.restated
			unamended[in] = unamended[in] || s.restated == nil
		}
	}
	return stages
}

// amendments returns those of the stage's item from before the matter left it.
func (s stage) amendments() []*provenance.Amendment {
	if s.isLast() { // a view may show restatements from after its cut-off
		return s.Amendments
	}
	return s.Amendments[:sort.Search(len(s.Amendments), func(i int) bool { return s.Amendments[i].Event.Index > s.left })]
}

// visit calls f with the stage's item and with each piece that it was set in, and their events of that time.
func (s stage) visit(f func(*provenance.Item, []*provenance.Event)) {
	visitBetween(s.Item, 0, s.left, f)
}

func visitBetween(item *provenance.Item, from, to uint64, f func(*provenance.Item, []*provenance.Event)) {
	search := func(index uint64) int {
		return sort.Search(len(item.Events), func(i int) bool { return item.Events[i].Index >= index })
	}
	f(item, item.Events[search(from):search(to)])
	for _, span := range item.Spans {
		start, end := max(from, span.From.Index), to
		if span.To != nil {
			end = min(end, span.To.Index)
		}
		if span.Within == (ledger.ItemID{}) || start >= end {
			continue
		}
		if piece := item.Graph().Item(span.Within); piece != nil {
			visitBetween(piece, start, end, f)
		}
	}
}
