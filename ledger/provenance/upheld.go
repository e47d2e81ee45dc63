package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// UpheldDispute is a dispute that associations upheld. A ruling moves neither goods nor title, so it counts against
// the goods, and whatever is made of them, until it is satisfied or a later ruling replaces it.
type UpheldDispute struct {
	Item   ledger.ItemID // that was disputed
	Ground custodyv1.DisputeGround
	Party  ledger.PartyID // that opened the dispute
	Ruling ledger.EventID
	Index  uint64 // of the ruling
	At     uint64 // of the ruling, unix milliseconds
}

// SatisfiedBy reports whether the party has what it disputed: the whole title, or custody. For a set part, pass
// the outermost piece. No handover satisfies a dispute about identity, origin or nature.
func (u UpheldDispute) SatisfiedBy(item rules.Item) bool {
	switch u.Ground {
	case custodyv1.DisputeGround_DISPUTE_GROUND_TITLE:
		return len(item.Title) == 1 && item.Owner().Is(u.Party)
	case custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY:
		return item.Custody.Is(u.Party)
	}
	return false
}

// Decision is a ruling with the dispute that it ends.
type Decision struct {
	Ruling, Dispute *ledger.Event
	Disputed        *ledger.Event // the event that the dispute names; nil if none
	Index, At       uint64        // of the ruling
}

// Apply returns the disputes that count against an item after the decision. It replaces those of the same party on
// the same ground. An upheld dispute of an upholding ruling is an appeal: it ends that ruling, and adds none.
func (d Decision) Apply(item ledger.ItemID, before []UpheldDispute) []UpheldDispute {
	ground := d.Dispute.Body.(*custodyv1.Dispute).Ground
	appeal := Upholds(d.Ruling) && Upholds(d.Disputed)
	after := slices.DeleteFunc(slices.Clone(before), func(u UpheldDispute) bool {
		return u.Party == d.Dispute.Party && u.Ground == ground || appeal && u.Ruling == d.Disputed.ID
	})
	if Upholds(d.Ruling) && !appeal && d.Ruling.Names()[0] == item {
		after = append(after, UpheldDispute{item, ground, d.Dispute.Party, d.Ruling.ID, d.Index, d.At})
	}
	return after
}

// Upholds reports whether an event, which may be nil, is a ruling that upholds a dispute.
func Upholds(event *ledger.Event) bool {
	if event == nil {
		return false
	}
	ruling, _ := event.Body.(*custodyv1.Ruling)
	return len(ruling.GetDispute()) > 0 && ruling.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
}

// UpheldDisputes returns those that count against the item, the piece that it is set in, or another part of that
// piece, oldest first.
func (i *Item) UpheldDisputes() (list []UpheldDispute) {
	for _, part := range i.Outermost().withParts() {
		list = append(list, part.upheld...)
	}
	return distinctUpheld(list)
}

// OwnUpheldDisputes is UpheldDisputes without those that count only against other parts of the piece.
func (i *Item) OwnUpheldDisputes() (list []UpheldDispute) {
	for ; i != nil; i = i.Piece {
		list = append(list, i.upheld...)
	}
	return distinctUpheld(list)
}

func distinctUpheld(list []UpheldDispute) []UpheldDispute {
	slices.SortFunc(list, func(a, b UpheldDispute) int { return cmp.Compare(a.Index, b.Index) })
	return slices.Compact(list)
}

// Outermost returns the piece that the item is set in, at any depth, or else the item.
func (i *Item) Outermost() *Item {
	for i.Piece != nil {
		i = i.Piece
	}
	return i
}

// withParts returns the item and all that is set in it, at any depth.
func (i *Item) withParts() []*Item {
	all := []*Item{i}
	for n := 0; n < len(all); n++ {
		for _, child := range all[n].Children {
			if child.Piece != nil && child.Piece.ID == all[n].ID {
				all = append(all, child)
			}
		}
	}
	return all
}

// followDisputes updates the upheld disputes of the items that an event has just named or made.
func (b *Builder) followDisputes(event *Event) {
	if ruling, _ := event.Body.(*custodyv1.Ruling); len(ruling.GetDispute()) > 0 {
		b.decide(event, ledger.EventID(ruling.Dispute))
	}
	if !b.anyUpheld {
		return
	}
	inherit := func(item *Item, from ...*Item) {
		for _, source := range from {
			item.upheld = distinctUpheld(slices.Concat(item.upheld, source.upheld))
		}
	}
	body, _ := event.Body.(*custodyv1.Transform)
	if body.GetProcess() != custodyv1.Process_PROCESS_ASSEMBLE { // its parts keep their own
		for _, item := range event.Made {
			inherit(item, sources(event, item)...)
		}
	}
	switch body.GetProcess() { // what is taken out of a piece
	case custodyv1.Process_PROCESS_DISASSEMBLE:
		for _, part := range event.Named[1:len(body.Inputs)] {
			inherit(part, event.Named[0])
		}
	case custodyv1.Process_PROCESS_REWORK:
		for _, part := range event.Named[len(body.Inputs):][:len(body.Removed)] {
			inherit(part, event.Named[0])
		}
	}
	for _, item := range slices.Concat(event.Named, event.Made) {
		piece := item.Outermost()
		for _, part := range item.withParts() {
			part.upheld = slices.DeleteFunc(part.upheld, func(u UpheldDispute) bool { return u.SatisfiedBy(piece.Item) })
		}
	}
}

func (b *Builder) decide(ruling *Event, dispute ledger.EventID) {
	opened := b.graph.events[dispute]
	if opened == nil {
		return
	}
	body, ok := opened.Body.(*custodyv1.Dispute)
	if !ok {
		return
	}
	d := Decision{Ruling: ruling.Event, Dispute: opened.Event, Index: ruling.Index, At: ruling.RecordedAt}
	if len(body.Event) == len(dispute) {
		if disputed := b.graph.events[ledger.EventID(body.Event)]; disputed != nil {
			d.Disputed = disputed.Event
		}
	}
	for _, part := range ruling.Named[0].withParts() {
		part.upheld = d.Apply(part.ID, part.upheld)
	}
	b.anyUpheld = b.anyUpheld || Upholds(ruling.Event)
}
