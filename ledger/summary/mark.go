package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MarkKind says which field of Screening a Mark goes into.
type MarkKind uint8

// The kinds of marks.
const (
	MarkExportedFrom MarkKind = iota
	MarkProcessedIn
	MarkCustomsOrigin
	MarkHand
	MarkVoided
	MarkReentry
	MarkBegun
)

// Mark is one entry behind a part's Screening.
type Mark struct {
	Kind    MarkKind
	Country string
	Party   ledger.PartyID // of a hand on the ledger
	Item    *provenance.Item
	Event   *provenance.Event

	gap         bool // hands are missing here
	onlyAgainst bool // it does not make a place known
}

// Marks returns the entries behind a part's Screening, in order, for a reader who needs parties and exact days.
func Marks(part provenance.Part) (marks []Mark) {
	add := func(m Mark) { marks = append(marks, m) }
	new(memo[point, bool]).fold(point{part.Item, part.Item.End()}, point.inputs, func(p point, _ []bool) bool {
		if !p.isInputs() {
			stageAt(p).marks(add)
		}
		return true
	})
	partMarks(part, part.PaperTrail(), add)
	slices.SortStableFunc(marks, func(a, b Mark) int { return cmp.Compare(a.Event.Index, b.Event.Index) })
	return marks
}

func (s stage) marks(add func(Mark)) {
	if line, ok := s.TakenFrom(); ok {
		add(Mark{Kind: MarkBegun, Item: s.Item, Event: line.ListedBy()})
	}
	if s.Begins() {
		add(Mark{Kind: MarkBegun, Item: s.Item, Event: s.MadeBy, gap: s.Acquisition != custodyv1.Acquisition_ACQUISITION_PRODUCED})
	}
	for _, span := range s.spans {
		hand := func(h rules.Holder) {
			add(Mark{Kind: MarkHand, Country: ownerOf(s.Graph(), h).Country, Party: h.Party, Item: s.Item, Event: span.From, gap: h.Outside != nil})
		}
		hand(span.Custody)
		for _, share := range span.Title {
			hand(share.Owner)
		}
	}
	s.visit(func(item *provenance.Item, events []*provenance.Event) { s.eventMarks(item, events, add) })
}

// eventMarks adds the marks of the stage's item, or of a piece around it.
func (s stage) eventMarks(item *provenance.Item, events []*provenance.Event, add func(Mark)) {
	formerPiece := item != s.Item
	for piece := s.Piece; piece != nil && s.isLast(); piece = piece.Piece {
		formerPiece = formerPiece && piece.ID != item.ID
	}
	place := func(kind MarkKind, e *provenance.Event, countries ...string) {
		for _, country := range without(countries, "") {
			add(Mark{Kind: kind, Country: country, Item: item, Event: e, onlyAgainst: formerPiece})
		}
	}
	_, ever := item.DescribedBefore(s.left)
	place(MarkExportedFrom, item.MadeBy, ever.ExportedFrom...)
	place(MarkProcessedIn, item.MadeBy, ever.ProcessedIn...)
	place(MarkCustomsOrigin, item.MadeBy, ever.CustomsOrigin...)
	for _, a := range (point{item, s.left}).undone() {
		for kind, country := range []string{a.After.ExportedFrom, a.After.ProcessedIn, a.After.CustomsOrigin} {
			if country != "" {
				add(Mark{Kind: MarkKind(kind), Country: country, Item: item, Event: a.Event, onlyAgainst: true})
			}
		}
	}
	for _, span := range item.Voided {
		if slices.Contains(events, span.From) {
			add(Mark{Kind: MarkVoided, Country: span.Custody.Outside.Country, Item: item, Event: span.From})
		}
	}
	for _, e := range events {
		switch body := e.Body.(type) {
		case *custodyv1.BorderCross:
			place(MarkExportedFrom, e, body.From)
		case *custodyv1.Transform:
			place(MarkProcessedIn, e, body.Country)
		case *custodyv1.Reenter:
			if !body.NeverLeft {
				add(Mark{Kind: MarkReentry, Item: item, Event: e})
			}
		}
	}
}

// partMarks adds the listing of a line, and what suppliers state from before the registration. That closes no gap in
// the hands, and counts against the goods even if its document does not stand.
func partMarks(part provenance.Part, h provenance.History, add func(Mark)) {
	if part.Line > 0 {
		add(Mark{Kind: MarkBegun, Item: part.Item, Event: part.ListedBy()})
	}
	for _, d := range h.Documents {
		if d.Past() != nil {
			pastMarks(d, !h.Supports(d) || d.Late(), add)
		}
	}
}

func pastMarks(d *provenance.Attestation, onlyAgainst bool, add func(Mark)) {
	past := d.Past()
	for _, o := range past.GetOwners() {
		add(Mark{Kind: MarkHand, Country: o.Country, Item: d.About, Event: d.Event, gap: true})
	}
	for kind, countries := range [][]string{past.GetExportedFrom(), past.GetProcessedIn(), past.GetCustomsOrigin()} {
		for _, country := range countries {
			add(Mark{Kind: MarkKind(kind), Country: country, Item: d.About, Event: d.Event, onlyAgainst: onlyAgainst})
		}
	}
}
