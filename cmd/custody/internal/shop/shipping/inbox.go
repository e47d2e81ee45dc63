package shipping

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// OpenShipments returns the unsettled shipments that the items of notices are on, oldest first. It leaves out a
// return or invoice that only settles lines of a memo among them. It asks no node.
func (s *Shipments) OpenShipments(notices []stock.Notice) ([]*Shipment, error) {
	items := make([]ledger.ItemID, len(notices))
	var ids []string
	for i, n := range notices {
		items[i] = n.ID
		if n.Outgoing != nil && n.State == stock.Out {
			ids = append(ids, n.Outgoing.Shipment)
		}
	}
	offers, err := s.book.OffersOn(items...)
	for _, o := range offers {
		ids = append(ids, o.Shipment)
	}
	if len(ids) == 0 || err != nil {
		return nil, err
	}
	r, err := s.shipmentReader()
	if err != nil {
		return nil, err
	}
	var open []*Shipment
	read, settling := map[string]bool{}, map[ledger.EventID]bool{}
	for _, id := range ids {
		if read[id] {
			continue
		}
		read[id] = true
		sh, err := r.read(id)
		if fault.CodeOf(err) == UnknownShipment { // its goods keep their own notices
			continue
		}
		if err != nil {
			return nil, err
		}
		if sh.Settled() {
			continue
		}
		open = append(open, sh)
		for _, l := range sh.Lines {
			if l.next != nil && len(sh.Lines) > 1 {
				settling[l.next.Event.ID] = true
			}
		}
	}
	return slices.DeleteFunc(open, func(sh *Shipment) bool {
		return !slices.ContainsFunc(sh.In(LineOpen, LineHeld, LineKept, LineInvoiced, LineReturning),
			func(l *ShipmentLine) bool { return !settling[l.Offer] })
	}), nil
}

// WaitsForAnswer reports whether the next step is this business's.
func (sh *Shipment) WaitsForAnswer() bool {
	proposed := sh.Proposed()
	return sh.Incoming && len(sh.In(LineOpen)) > 0 || len(proposed.Return)+len(proposed.Keep) > 0
}

// LacksMessage reports whether a received sale or memo stands, and its manifest has not arrived.
// A program that offers goods over gRPC sends no manifest.
func (sh *Shipment) LacksMessage() bool {
	return sh.Incoming && !sh.HasManifest && sh.Stands() && isPriced(sh.Lines[0].offer.Mode)
}

// LinesCaveat is what every output says of a shipment with MayLackLines.
const LinesCaveat = "your book may lack lines of this shipment, such as goods that another program accepted for you; " +
	"compare it with the sender's invoice"

// Caveats says what the book lacks of a shipment, beyond the warnings of Receiving.Incoming.
func (sh *Shipment) Caveats() (caveats []string) {
	if sh.LacksMessage() && !sh.AwaitsAnswer() {
		caveats = append(caveats, missingMessage("These goods").Message)
	}
	if withdrawn := len(sh.In(LineWithdrawn)); sh.Incoming && withdrawn > 0 {
		caveats = append(caveats, "The sender withdrew the offer of "+telling.Count(withdrawn, "line")+
			", unless another program of yours answered it without your book seeing that.")
	}
	if ended := len(sh.In(LineEnded)); sh.Incoming && ended > 0 {
		caveats = append(caveats, "Your book did not see how the offer of "+telling.Count(ended, "line")+
			" ended, such as whether it lapsed or the sender withdrew it.")
	}
	if sh.MayLackLines {
		caveats = append(caveats, telling.Capital(LinesCaveat)+".")
	}
	return caveats
}

// MissingMessages returns a warning for each business whose offers among the notices lack their message.
func (s *Shipments) MissingMessages(notices []stock.Notice) (warnings []business.Warning, _ error) {
	waiting := slices.DeleteFunc(slices.Clone(notices), func(n stock.Notice) bool { return n.Kind != stock.Waiting })
	open, err := s.OpenShipments(waiting)
	isWarnedOf := map[ledger.PartyID]bool{}
	for _, sh := range open {
		if sh.AwaitsAnswer() && sh.LacksMessage() && !isWarnedOf[sh.Partner] {
			isWarnedOf[sh.Partner] = true
			warnings = append(warnings, missingMessage("Goods from "+sh.PartnerName))
		}
	}
	return warnings, err
}

// missingMessage is the warning about goods whose manifest has not arrived.
func missingMessage(goods string) business.Warning {
	return business.Warning{Code: NoManifest, Routine: true, Message: goods + " came without the seller's message, so there are " +
		"no prices, and the seller's warnings may be missing. Ask the seller. If the message arrives later, it goes into your book."}
}

// ShipmentRef names a shipment.
type ShipmentRef struct {
	ID     string `json:"id"`
	Number string `json:"number,omitempty"` // once its manifest has arrived
}

// ShipmentOf returns the shipment of an offer of one of the items; nil if the book has no such offer. It asks no node.
func (s *Shipments) ShipmentOf(items []ledger.ItemID, offer ledger.EventID) (_ *ShipmentRef, err error) {
	var offers []*book.Offer
	at := -1
	for i := 0; i < len(items) && at < 0 && err == nil; i++ {
		offers, err = s.book.OffersOn(items[i])
		at = slices.IndexFunc(offers, func(o *book.Offer) bool { return o.Event.ID == offer })
	}
	if at < 0 {
		return nil, err
	}
	found := &ShipmentRef{ID: offers[at].Shipment}
	numbers, err := s.book.ShipmentNumbers()
	for _, n := range numbers {
		if n.Shipment == found.ID {
			found.Number = n.Number
		}
	}
	return found, err
}
