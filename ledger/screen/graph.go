package screen

import (
	"cmp"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Result is the verdict on an item and on each of its components.
type Result struct {
	Item ledger.ItemID
	AsOf Range // unix milliseconds
	// AdvisedUntil is the time up to which advisories are known, in unix milliseconds; 0 if they are not.
	AdvisedUntil uint64
	Verdict      Verdict
	Components   []ComponentResult
	Notices      []string // what a reader should know, though it changes no verdict
	Concerns     summary.Concerns
	Route        summary.Route
	Treatments   string // in words

	LacksLateNews bool // it rests on entries, or on a summary of version 1; see Screener.Report
}

// NeedsEntries reports whether the entries would settle a reason that a summary cannot.
func (r Result) NeedsEntries() bool {
	return slices.ContainsFunc(r.Components, func(c ComponentResult) bool {
		return slices.ContainsFunc(c.Reasons, func(reason Reason) bool { return reason.NeedsEntries })
	})
}

// ComponentResult is the verdict on one origin component of one part.
type ComponentResult struct {
	Item      ledger.ItemID // the part, or the piece on whose bill it stands; without entries, the screened item
	Part      int           // in summary.Summary.Parts, from 1; 0 for described goods
	Line      int           // of the bill, from 1; 0 for an item of its own
	Component int           // from 1; 0 where nothing is said of the origin
	What      string
	Material  string // What without the weight
	Origin    string // as the record has it
	Unknown   bool   // the origin
	Basis     provenance.Basis
	SaysSo    string // who says so, in words
	// Producer has the producer and who says so, if that is not SaysSo. Origin then leaves it out.
	Producer string
	Verdict  Verdict
	Covered  bool // by any rule or list
	NoRule   bool // the file has rules, and none covers it
	Reasons  []Reason
	// Loose is the verdict on a set stone as if it were loose, if that is worse; Reasons then has its reasons too.
	Loose Verdict
	// MetalMicrograms is the weight that What gives, if the component is a weighed metal.
	MetalMicrograms uint64
	// OfAlloy says that Origin is only that of the alloy's main metal; see telling.RepeatsOrigin.
	OfAlloy bool
}

// Moved is the verdict on an item at one of its movements: whether the rule file hit it
// when it moved, judged by what is known today.
type Moved struct {
	Step   Step
	Result Result
}

// Item screens an item of a graph as of a time in unix milliseconds; 0: the day of the
// rule file, or if it names none the time that the graph was read at.
func (s *Screener) Item(g *provenance.Graph, item *provenance.Item, asOf uint64) Result {
	return s.Summarized(item, summary.Of(item), cmp.Or(asOf, s.policy.AsOf, g.Time))
}

// Summarized is like Item for a result of summary.Of whose concerns the caller may have replaced.
func (s *Screener) Summarized(item *provenance.Item, goods *summary.Summary, asOf uint64) Result {
	g := item.Graph()
	asOf = cmp.Or(asOf, s.policy.AsOf, g.Time)
	result := s.goods(item.ID, goods, Range{asOf, asOf}, s.entriesOf(item), nil)
	if list, ok := item.Advisories(); ok {
		result.AdvisedUntil = list.At
	} else if item.UpstreamChecked() {
		result.AdvisedUntil = g.Time
	}
	return result
}

// Moves screens an item, and everything that it was made of, at every movement: an
// acceptance, a release, a return from outside, a border. A movement was at any time
// between the one its signer says and the one at which it was recorded. Mass and count
// are those of that time; a piece is screened with the parts that it has now.
func (s *Screener) Moves(g *provenance.Graph, item *provenance.Item) []Moved {
	return s.SummarizedMoves(item, summary.Of(item))
}

// SummarizedMoves is like Moves for a summary as Summarized takes it. What that summary knows beyond the entries also
// counts for the moves of what the item was made of.
func (s *Screener) SummarizedMoves(item *provenance.Item, today *summary.Summary) []Moved {
	var moves []Moved
	news := newsOf(item, today)
	for _, at := range lineage(item) {
		read := sync.OnceValues(func() (summary.Summary, []entries) {
			if at == item {
				return *today, s.entriesOf(at)
			}
			return *news.addTo(at), s.entriesOf(at)
		})
		matter := at.Created
		for _, e := range at.Events {
			for _, m := range e.Changes.Matters {
				if m.Item == at.ID {
					matter = m
				}
			}
			what := telling.Movement(e)
			if what == "" || !moved(e, at) || e.Index >= at.End() {
				continue
			}
			goods, record := read()
			if matter.Form != custodyv1.Form_FORM_PIECE {
				goods.Parts = []summary.Part{asMoved(goods.Parts[0], matter)}
			}
			when := Range{min(e.OccurredAt, e.RecordedAt), e.RecordedAt}
			moves = append(moves, Moved{step(at, e, what), s.goods(at.ID, &goods, when, record, nil)})
		}
	}
	slices.SortStableFunc(moves, func(a, b Moved) int { return cmp.Compare(a.Step.Index, b.Step.Index) })
	return moves
}

// lineage is like provenance.Upstream, but a parcel ends where the goods left it.
func lineage(item *provenance.Item) []*provenance.Item {
	all := provenance.Upstream(item)
	left := map[*provenance.Item]uint64{}
	for _, at := range all {
		for _, in := range at.Inputs {
			left[in.Item] = max(left[in.Item], in.By.Index)
		}
	}
	for i, at := range all {
		if at.Outermost() == item.Outermost() || at.LastIndex <= left[at] {
			continue
		}
		if then, err := at.Graph().AsOf(at.ID, left[at]-1, false); err == nil {
			all[i] = then
		}
	}
	return all
}

// moved tells whether an item is what went from hand to hand by an event: of goods
// received in part, one portion stays where it was.
func moved(e *provenance.Event, item *provenance.Item) bool {
	if _, ok := e.Body.(*custodyv1.Accept); !ok {
		return true
	}
	return slices.ContainsFunc(e.Changes.Items, func(i rules.Item) bool { return i.ID == item.ID && i.Custody.Is(e.Party) })
}

// asMoved returns a loose part with an earlier matter. Origins that it still has keep today's evidence.
func asMoved(part summary.Part, matter rules.Matter) summary.Part {
	today, components := part, part.Components()
	part.Origins = nil
	for n, c := range matter.Origin {
		o := summary.Origin{Source: c.Source}
		if !o.Unknown() {
			o.Level = custodyv1.Evidence_EVIDENCE_STATED
		}
		if c.Producer != "" {
			o.ProducerLevel = custodyv1.Evidence_EVIDENCE_STATED
		}
		if n < len(components) && components[n].Source == c.Source {
			shares := today.OriginsOf(n)
			if o = shares[0]; len(shares) > 1 {
				part.Origins = append(part.Origins, shares...)
				continue
			}
		}
		o.Micrograms = c.Micrograms
		part.Origins = append(part.Origins, o)
	}
	part.Matter = matter
	part.Matter.Origin = nil
	part.Screening.Set = false
	return part
}
