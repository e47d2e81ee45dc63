package access

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarySubject returns what a party's summary of an item is about. The sight must be Advised.
func SummarySubject(l Ledger, party ledger.PartyID, item rules.Item, sight Sight) *custodyv1.SummarySubject {
	id := item.ID
	subject := &custodyv1.SummarySubject{Item: id[:], CutOff: sight.History}
	switch offer, isPart := OfferedPart(l, party, item); {
	case sight.State != Now:
		if SoldBy(Outermost(l, item), party) {
			subject.CutOff = sight.State // a repair may have replaced a stone
		}
	case isPart:
		subject.CutOff = offer.Index
		subject.Portion = true
	default:
		subject.CutOff = item.LastIndex
		for item.Set() {
			item, _ = l.Item(item.Within)
			subject.CutOff = max(subject.CutOff, item.LastIndex)
		}
	}
	return subject
}

// AllowsCutOff reports whether a caller may have the summary of an item as of an entry that it names. Such a summary
// shows a state that the caller could see at the time, with the news that it can see today. Any other entry could
// show the state of the goods under another owner.
func (p *Past) AllowsCutOff(kind Kind, party ledger.PartyID, item rules.Item, sight Sight, cutOff uint64) bool {
	switch {
	case cutOff < item.Registered:
		return false
	case kind == Reader:
		return true
	case kind == Member && cutOff == item.Registered && p.PartedFrom(party, item): // its seller sees nothing else of a part
		return true
	case !sight.Advised() || cutOff > sight.State:
		return false
	}
	before, after := p.Piece(item.ID, cutOff-1), p.Piece(item.ID, cutOff)
	if before.Owns(party) || after.Owns(party) {
		return kind == Member || Owns(p, party, item) // a suspended party gets nothing as a former owner
	}
	return after.Custody.Is(party) && !p.alteredElsewhere(party, item.ID, cutOff)
}

// alteredElsewhere reports whether an item was amended or transformed after an entry, while a party neither owned nor
// held it. An earlier summary then has news of documents and parts that today's summary lacks, and a former holder
// without title gets no such news.
func (p *Past) alteredElsewhere(party ledger.PartyID, id ledger.ItemID, since uint64) (altered bool) {
	err := p.ItemEntries(id, since+1, func(index uint64, _ []byte) (bool, error) {
		_, _, event, err := p.Event(index)
		if err != nil {
			return false, err
		}
		switch event.Body.(type) {
		case *custodyv1.Amend, *custodyv1.Transform:
			before := p.Piece(id, index-1)
			altered = !before.Owns(party) && !before.Custody.Is(party)
		}
		return !altered, nil
	})
	p.err = cmp.Or(p.err, err)
	return altered
}

// OpenPart returns the offer of a part that an entry made, if it is open at a time.
func OpenPart(item rules.Item, entry, at uint64) (rules.Offer, bool) {
	for _, o := range item.Offers {
		if o.Index == entry && o.Part != (rules.Portion{}) && !o.Lapsed(at) {
			return o, true
		}
	}
	return rules.Offer{}, false
}

// PartedFrom reports whether an item was made by accepting a part of goods that a party owned.
func (p *Past) PartedFrom(party ledger.PartyID, item rules.Item) bool {
	_, _, event, err := p.Event(item.Registered)
	if err != nil {
		p.err = cmp.Or(p.err, err)
		return false
	}
	_, accepts := event.Body.(*custodyv1.Accept)
	return accepts && p.Stage(event.Items[0].Item, item.Registered-1).Owns(party)
}

// Endorse returns the payload of an endorsement. The snapshot may be newer than the moment.
func (c *Cache) Endorse(ctx context.Context, snapshot *store.Snapshot, at signed.Moment, d *custodyv1.Declaration) ([]byte, error) {
	run, err := contract.RunOf(d)
	if err != nil {
		return nil, err
	}
	key, ok := snapshot.Key(run.Key)
	if !ok || key.Party != run.Party || key.Added >= at.Size || key.Revoked < at.Size || key.Recovery || !key.Scopes.Writes() {
		return nil, cmp.Or(snapshot.Err(), contract.ErrKeyNotLive)
	}
	past := c.Past(snapshot)
	relations := make([]signed.Relation, len(run.Goods))
	for i, goods := range run.Goods {
		relations[i] = past.relation(run.Party, goods, at)
		if err := cmp.Or(past.Err(), snapshot.Err(), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return run.Payload(at, relations), nil
}

// relation takes offers and terms from the present state, and only those that provably stood at the moment.
func (p *Past) relation(party ledger.PartyID, goods signed.Subject, at signed.Moment) signed.Relation {
	item, ok := p.Item(goods.Item)
	if !ok || goods.CutOff < item.Registered || goods.CutOff >= at.Size {
		return signed.Unrelated
	}
	untouched := item.LastIndex <= goods.CutOff && item.Status == rules.Live && !item.Set()
	if s := (Stage{Title: item.Title}); untouched && !goods.Portion && s.Owns(party) && !s.soldBy(party) {
		return signed.Owner // the state tells, without reading any entry
	}
	then, now := p.Piece(item.ID, goods.CutOff), p.Piece(item.ID, at.Size-1)
	current := max(now.Changed, p.Stage(item.ID, at.Size-1).Changed) <= goods.CutOff
	unmoved := p.Piece(item.ID, Now).Changed <= goods.CutOff
	offered := slices.ContainsFunc(Outermost(p, item).Offers, func(o rules.Offer) bool {
		if o.To != party || o.Declined || o.Lapsed(at.At) || goods.Portion != (o.Part != rules.Portion{}) {
			return false
		}
		return goods.Portion && o.Index == goods.CutOff || !goods.Portion && o.Index <= goods.CutOff && current
	})
	has := func(s Stage) bool { return s.Owns(party) || s.Custody.Is(party) }
	part, open := OpenPart(item, goods.CutOff, at.At)
	sends := goods.Portion && open && part.From == party
	switch {
	case goods.Portion && offered:
		return signed.Offered
	case sends && now.Owns(party):
		return signed.Owner
	case sends && has(now):
		return signed.Holder
	case goods.Portion:
		return signed.Unrelated
	case then.soldBy(party):
		return signed.Seller
	case current && now.Owns(party):
		return signed.Owner
	case current && (has(now) || unmoved && Has(p, party, item)):
		return signed.Holder
	case offered:
		return signed.Offered
	case has(then) && has(now):
		return signed.Outdated
	case then.Owns(party) || p.Piece(item.ID, goods.CutOff-1).Owns(party),
		goods.CutOff == item.Registered && p.PartedFrom(party, item):
		return signed.FormerOwner
	}
	return signed.Unrelated
}
