package access

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// downstreamMax bounds the items that are looked at to find out whether a party owns
// what was made of another one. Whoever is beyond it names its own item too; see Ancestors.
const downstreamMax = 64

// Ledger is the state that standings are read from; *store.Snapshot is one.
type Ledger interface {
	Item(ledger.ItemID) (rules.Item, bool)
	Matter(ledger.ItemID) (rules.Matter, bool)
	Had(ledger.PartyID, ledger.ItemID) (store.Had, error)
	ItemEntries(item ledger.ItemID, from uint64, use func(index uint64, entry []byte) (more bool, err error)) error
	Event(index uint64) ([]byte, *ledger.Entry, *ledger.Event, error)
	EventIndex(ledger.EventID) (uint64, bool)
	Head() ledger.Head
	ConfidentialFrom() uint64
}

// Standings lists what a party is and was to an item, which is none for an item that
// does not exist. An error is the ledger's.
func Standings(l *Past, party ledger.PartyID, id ledger.ItemID) ([]Standing, error) {
	item, ok := l.Item(id)
	if !ok {
		return nil, nil
	}
	standings, err := Direct(l, party, item)
	if err != nil || len(standings) > 0 {
		return standings, err
	}
	if from := l.ConfidentialFrom(); from != 0 && item.Registered >= from {
		return nil, nil
	}
	standings, err = downstream(l, party, id)
	return standings, cmp.Or(err, l.Err())
}

// Concerns reports whether a party is told unasked of advisories on an item: it owns or holds the item, is offered
// it, or sold it to a non-member.
func Concerns(l Ledger, party ledger.PartyID, item rules.Item) bool {
	piece := Outermost(l, item)
	return SoldBy(piece, party) || len(present(l.Head().RecordedAt, party, piece)) > 0
}

// Owns reports whether a party has a share in an item, or answers for it as its seller to a non-member.
func Owns(l Ledger, party ledger.PartyID, item rules.Item) bool {
	piece := Outermost(l, item)
	return SoldBy(piece, party) || slices.Contains(present(l.Head().RecordedAt, party, piece), Standing{Relation: Owner})
}

// Direct lists what a party is and was to an item itself, or to a piece while the item was set in it. It is Standings
// without those that a party has only through what was made of the item. For a party that sees everything now, the past
// is not looked up.
func Direct(l *Past, party ledger.PartyID, item rules.Item) ([]Standing, error) {
	piece := Outermost(l, item)
	standings := present(l.Head().RecordedAt, party, piece)
	if SoldBy(piece, party) { // the rules let nobody set other goods in the piece after that sale
		last, _ := l.EventIndex(piece.Last)
		until, err := sellerHistory(l, piece, last)
		if err != nil {
			return nil, err
		}
		standings = append(standings, Standing{Seller, until}, Standing{Reporter, last})
	}
	if slices.ContainsFunc(standings, func(s Standing) bool { return items[s.Relation].history == all }) {
		return standings, nil
	}
	past, err := l.former(party, item)
	if err != nil {
		return nil, err
	}
	return append(standings, past...), nil
}

// SoldBy reports whether an item belongs to a non-member who bought it from a party.
func SoldBy(item rules.Item, party ledger.PartyID) bool {
	buyer := item.Owner().Outside
	return buyer != nil && buyer.ReleasedBy == party
}

// Outermost returns the piece that an item is set in, or the item.
func Outermost(l Ledger, item rules.Item) rules.Item {
	for item.Set() {
		piece, ok := l.Item(item.Within)
		if !ok {
			return item // the ledger's own error says why
		}
		item = piece
	}
	return item
}

// present lists what a party is to an item now.
func present(now uint64, party ledger.PartyID, item rules.Item) []Standing {
	var standings []Standing
	is := func(r Relation, holds bool) {
		if holds {
			standings = append(standings, Standing{Relation: r})
		}
	}
	is(Owner, slices.ContainsFunc(item.Title, func(s rules.Share) bool { return s.Owner.Is(party) }))
	is(Holder, item.Custody.Is(party))
	is(Holder, slices.ContainsFunc(item.Terms, func(t rules.Term) bool { return t.From == party }))
	if outside := item.Custody.Outside; outside != nil && item.Owner().Outside == nil {
		is(Holder, outside.ReleasedBy == party) // it alone can bring the item back
	}
	for _, offer := range item.Offers {
		if offer.Expired(now) && !offer.GoodsLeft {
			continue
		}
		is(Buyer, offer.To == party && offer.MovesTitle())
		is(Borrower, (offer.To == party || offer.Agent == party) && offer.MovesCustody())
	}
	return standings
}

// downstream looks for items that were made of another one, over whatever steps, and
// that the party owns or owned. Under confidential trade, only what it had before counts.
func downstream(l *Past, party ledger.PartyID, id ledger.ItemID) ([]Standing, error) {
	type made struct {
		item ledger.ItemID
		by   uint64 // the entry that first led away from id
	}
	open, seen := []made{{item: id}}, map[ledger.ItemID]bool{id: true}
	var standings []Standing
	for len(open) > 0 {
		from := open[0]
		open = open[1:]
		outputs, err := madeOf(l, from.item, downstreamMax-len(seen))
		if err != nil {
			return nil, err
		}
		for _, o := range outputs {
			if seen[o.item] {
				continue
			}
			seen[o.item] = true
			next := made{o.item, from.by}
			if from.item == id {
				next.by = o.by
			}
			item, ok := l.Item(o.item)
			if !ok {
				return nil, nil
			}
			has, err := Direct(l, party, item)
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(has, func(s Standing) bool { return items[s.Relation].history >= until }) && l.OpenUntil(party, o.item) > 0 {
				standings = append(standings, Standing{DownstreamOwner, next.by})
			}
			open = append(open, next)
		}
	}
	return standings, nil
}

type output struct {
	item ledger.ItemID
	by   uint64
}

// madeOf lists at most so many items that were made of one, with the entries that did it.
func madeOf(l Ledger, id ledger.ItemID, most int) (outputs []output, err error) {
	read := 0
	err = l.ItemEntries(id, 0, func(index uint64, _ []byte) (bool, error) {
		_, _, event, err := l.Event(index)
		if err != nil {
			return false, err
		}
		if slices.Contains(event.Names(), id) { // else it made the item, and others beside it
			for _, item := range event.Outputs() {
				if len(outputs) < most {
					outputs = append(outputs, output{item, index})
				}
			}
		}
		read++
		return len(outputs) < most && read < 8*downstreamMax, nil
	})
	return outputs, err
}
