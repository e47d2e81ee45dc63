package access

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// OpenUntil returns the last entry up to which a party could read an item's whole history before trade became
// confidential, as its owner or prospective buyer. It returns 0 if there is none, and Now on an open ledger.
func (p *Past) OpenUntil(party ledger.PartyID, id ledger.ItemID) uint64 {
	from := p.ConfidentialFrom()
	if from == 0 {
		return Now
	}
	item, ok := p.Item(id)
	if !ok || item.Registered >= from {
		return 0
	}
	return p.entitledUntil(party, id, 0, from-1)
}

// entitledUntil is OpenUntil for the entries from first to last.
func (p *Past) entitledUntil(party ledger.PartyID, id ledger.ItemID, first, last uint64) (until uint64) {
	t := p.timeline(id, last)
	item, _ := p.Item(id)
	for _, o := range t.offers {
		if o.to != party || o.index < first || o.index > last {
			continue
		}
		until = o.index
		if slices.ContainsFunc(item.Offers, func(open rules.Offer) bool { return open.Index == o.index && !open.Lapsed(p.Head().RecordedAt) }) {
			return last
		}
	}
	for _, s := range slices.Backward(t.upTo(last)) {
		switch {
		case last <= until || last < first:
			return until
		case s.Within != ledger.ItemID{}:
			until = max(until, p.entitledUntil(party, s.Within, max(first, s.Since), last))
		case s.Entitled(party):
			return last
		}
		last = s.Since
	}
	return until
}

// Native reports whether an item has been a party's up to an entry, ever since it was made or trade became confidential.
func (p *Past) Native(party ledger.PartyID, id ledger.ItemID, index uint64) bool {
	return p.entitledThroughout(party, id, p.ConfidentialFrom()-1, index)
}

func (p *Past) entitledThroughout(party ledger.PartyID, id ledger.ItemID, first, last uint64) bool {
	stages := p.timeline(id, last).upTo(last)
	for _, s := range slices.Backward(stages) {
		set := s.Within != ledger.ItemID{}
		if set && !p.entitledThroughout(party, s.Within, max(first, s.Since), last) || !set && !s.Entitled(party) {
			return false
		}
		if s.Since <= first {
			break
		}
		last = s.Since - 1
	}
	return len(stages) > 0
}

// Has reports whether a party owns, holds or has lent on an item, or the piece that it is set in.
func Has(l Ledger, party ledger.PartyID, item rules.Item) bool {
	piece := Outermost(l, item)
	piece.Offers = nil
	return len(present(0, party, piece)) > 0
}

// OfferedPart returns the open offer of a part, if a party has nothing else to do with an item now.
func OfferedPart(l Ledger, party ledger.PartyID, item rules.Item) (part rules.Offer, ok bool) {
	for _, o := range item.Offers {
		if o.Lapsed(l.Head().RecordedAt) || o.To != party && (o.Agent != party || !o.MovesCustody()) {
			continue
		}
		if o.Part == (rules.Portion{}) {
			return rules.Offer{}, false
		}
		part = o
	}
	return part, part.Index != 0 && !Has(l, party, item)
}
