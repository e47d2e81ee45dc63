package unrecorded

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// A seller may learn only after a sale that a supplier contradicts the record. Its buyer then gets a late warning.
// Unlike a proposal, that warning cannot be adopted, because the supplier may have slipped. It lasts while the seller lists it.

// LateWarnings is all that a seller says about one shipment since its sale. Both books keep the one with the highest serial.
type LateWarnings struct {
	Shipment string `json:"shipment"`
	Serial   int64  `json:"serial"`
	// ByOffer replaces the late warnings of each offer that it has, also those that came with the offer.
	ByOffer map[string][]OfferWarning `json:"by_offer"`
	// Incoming is set in the buyer's book.
	Incoming bool `json:"incoming,omitzero"`
}

// lateList has the late warnings of one purchase. It has none if the seller has ended them all.
type lateList struct {
	purchase *book.Offer
	warnings []OfferWarning
}

func readLateLists(b *book.Book) (lists []lateList, _ error) {
	byShipment, err := LateWarningNotes.All(b)
	if err != nil {
		return nil, err
	}
	for _, shipment := range slices.Sorted(maps.Keys(byShipment)) {
		if !byShipment[shipment].Incoming {
			continue
		}
		offers, err := b.OffersOf(shipment)
		if err != nil {
			return nil, err
		}
		for _, o := range offers {
			warnings, isListed := byShipment[shipment].ByOffer[o.Event.ID.String()]
			if isListed && o.Received != (ledger.ItemID{}) {
				lists = append(lists, lateList{o, warnings})
			}
		}
	}
	return lists, nil
}

// replaces reports whether the list is about the goods of an offer: the purchase itself, or the memo before it.
func (l lateList) replaces(o *book.Offer) bool {
	return l.purchase.Event.Party == o.Event.Party && l.purchase.Received == o.Received && l.purchase.Entry >= o.Entry
}

// WarningsAfterSale returns the contrary answers that the buyer of an accepted offer must know, in a fixed order: those of
// the business's own suppliers, and those that earlier sellers have warned of. It asks no node.
func (s *Finder) WarningsAfterSale(sale *book.Offer) (warnings []OfferWarning, _ error) {
	now, err := s.snapshot()
	if err != nil {
		return nil, err
	}
	own, err := now.ownAnswers()
	if err != nil {
		return nil, err
	}
	received, err := now.receivedByItem()
	if err != nil {
		return nil, err
	}

	// A sold part of a lot has an id of its own. Only the lot has a summary in the book, by which a warning is placed.
	// But a fix of the lot does not settle the part, so both count.
	for _, item := range slices.Compact([]ledger.ItemID{wire.ItemID(sale.Item.Item), sale.Received}) {
		concerns := slices.Clone(own[item])
		for _, r := range received[item] {
			// A warning moves only to later sales, so goods that come full circle cannot keep it alive.
			movesOn := r.entry < sale.Entry && r.sender != wire.PartyID(sale.To)
			if movesOn && !r.Proposed {
				concerns = append(concerns, r.concerns.Filter(summary.Concern.IsContraryAnswer)...)
			}
		}
		if len(concerns) == 0 {
			continue
		}
		summaries, err := s.presentSummaries([]ledger.ItemID{item})
		if err != nil {
			return nil, err
		}
		ofLot := slices.Clone(warnings)
		for _, c := range concerns {
			w, err := now.withoutPrivateNames(warningOf(c, item, summaries[item]), received[item])
			if err != nil {
				return nil, err
			}
			w.Late = true
			w.Subject = cmp.Or(w.Subject, c.Material) // the buyer may have changed the piece since
			if !slices.ContainsFunc(ofLot, w.saysTheSame) {
				warnings = append(warnings, w)
			}
		}
	}
	slices.SortFunc(warnings, compareWarnings)
	return slices.CompactFunc(warnings, func(a, b OfferWarning) bool { return compareWarnings(a, b) == 0 }), nil
}

// saysTheSame reports whether two warnings give the same news, whichever part they are about.
func (w OfferWarning) saysTheSame(other OfferWarning) bool {
	if w.Cause != SaidValue {
		w.Subject, other.Subject = "", ""
	}
	return w.news() == other.news()
}

// Repeats reports whether two warnings give the same news about the same part.
func (w OfferWarning) Repeats(other OfferWarning) bool {
	isOnSamePart := w.Placed == other.Placed && w.Item == other.Item && w.Line == other.Line && (w.Placed || w.Subject == other.Subject)
	return isOnSamePart && w.saysTheSame(other)
}

// cameLate reports whether the business has received a warning, and only as a late one. The next buyer then gets it as
// late too, so that it ends for everybody when the first seller ends it.
func cameLate(w OfferWarning, received []tracedWarning) (isLate bool) {
	for _, r := range received {
		if r.saysTheSame(w) {
			if !r.Late {
				return false
			}
			isLate = true
		}
	}
	return isLate
}
