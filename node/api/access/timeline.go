package access

import (
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// timeline says who had an item, and how it was described, after each of its entries. A cached one is never changed.
type timeline struct {
	next      uint64 // it covers the entries below
	stages    []Stage
	offers    []titleOffer
	documents []uint64
}

type titleOffer struct {
	index uint64
	to    ledger.PartyID
}

// Stage is an item from one entry on. The zero value is an item that does not exist yet.
type Stage struct {
	Since   uint64
	Changed uint64 // the last entry that moved it, or changed its matter other than by a correction
	Custody rules.Holder
	Title   []rules.Share
	Within  ledger.ItemID
	Details *custodyv1.ItemRegister // see ItemView.details; shared
}

// Owns reports whether a party has a share.
func (s Stage) Owns(party ledger.PartyID) bool {
	return slices.ContainsFunc(s.Title, func(share rules.Share) bool { return share.Owner.Is(party) })
}

func (s Stage) soldBy(party ledger.PartyID) bool {
	return len(s.Title) > 0 && SoldBy(rules.Item{Title: s.Title}, party)
}

// Entitled reports whether a party has a share, or sold the goods to the non-member who owns them.
func (s Stage) Entitled(party ledger.PartyID) bool { return s.Owns(party) || s.soldBy(party) }

func (t *timeline) upTo(index uint64) []Stage {
	return t.stages[:sort.Search(len(t.stages), func(i int) bool { return t.stages[i].Since > index })]
}

func (t *timeline) at(index uint64) Stage {
	if stages := t.upTo(index); len(stages) > 0 {
		return stages[len(stages)-1]
	}
	return Stage{}
}

func (t *timeline) weight() int {
	if t == nil {
		return 0
	}
	return 1 + len(t.stages) + (len(t.offers)+len(t.documents))/8
}

// add applies an event at a place of Event.Names. The source is the first item that it names, as it was before.
func (t *timeline) add(index uint64, event *ledger.Event, place int, source Stage, accepted *custodyv1.Offer) {
	s := t.at(index)
	changed := rules.Passes(event)
	if changed {
		passing, from := rules.PassingOf(event, place, accepted), s
		if passing.As != place {
			from = source
			s.Within = ledger.ItemID{}
		}
		s.Custody, s.Title = passing.After(from.Custody, from.Title)
	}
	switch body := event.Body.(type) {
	case *custodyv1.Offer:
		if (rules.Offer{Mode: body.Mode}).MovesTitle() {
			t.offers = append(t.offers, titleOffer{index, ledger.PartyID(body.To)})
		}
	case *custodyv1.Attest:
		t.documents = append(t.documents, index)
	case *custodyv1.Amend:
		changed = true
		switch {
		case place > 0: // a piece around the amended item keeps its own details
		case isUndo(body): // the last stage is that of the undone restatement
			s.Details = t.at(s.Since - 1).Details
		default:
			s.Details = detailsOf(body.Goods)
		}
	case *custodyv1.Reweigh:
		changed = true
	case *custodyv1.Transform:
		if body.Process == custodyv1.Process_PROCESS_ASSEMBLE && place != rules.Made {
			s.Within = ledger.NewItemID(event.ID, 0)
		}
		if body.Process == custodyv1.Process_PROCESS_REWORK && place > 0 && place < len(body.Inputs) {
			s.Within = event.Items[0].Item
		}
	}
	if changed {
		s.Changed = index
	}
	if details := corrected(s.Details, event); changed || details != s.Details {
		s.Since = index
		s.Details = details
		t.stages = append(t.stages, s)
	}
}
