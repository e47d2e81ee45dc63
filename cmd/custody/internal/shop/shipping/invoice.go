package shipping

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Invoice is a shipment as its sender wrote it, without prices. Both sides have the same lines, but see Shipment.MayLackLines.
type Invoice struct {
	Number        string
	At            time.Time
	Incoming      bool
	Memo          bool
	HasManifest   bool
	Partner       ledger.PartyID
	PartnerName   string // empty if the book has none
	SenderAddress string // of an incoming one
	NonMember     *NonMember
	// Lines leaves out those that were declined or withdrawn.
	Lines []InvoiceLine
	// Dropped has the positions of those.
	Dropped []int
}

// InvoiceLine is a line of an Invoice.
type InvoiceLine struct {
	Position    int // from 1
	Stock, Name string
	// Item is what the goods are today. For a part that is not accepted yet, it is the parcel.
	Item ledger.ItemID
	// Parcel is zero unless the line is a part of one.
	Parcel ledger.ItemID
	Entry  uint64 // of the offer
	// SoldPart marks a part that the business has sold.
	SoldPart bool
	// Reduced means that some of the goods have gone on since, so that Item is less than the line.
	Reduced bool
	// Returned means that the goods arrived, and have gone back since.
	Returned bool
}

// OpenPart reports whether the line is a part that is not accepted yet.
func (l InvoiceLine) OpenPart() bool { return l.Item == l.Parcel }

// InvoiceOf returns the invoice or memo of a shipment. It asks no node.
func (s *Shipments) InvoiceOf(sh *Shipment) (*Invoice, error) {
	if sh.NonMember != nil {
		return outgoingInvoice(sh), nil
	}
	names, err := s.core.ReadNames()
	if err != nil {
		return nil, err
	}
	inv := &Invoice{
		Number: sh.Number, At: sh.At, Incoming: sh.Incoming, Memo: sh.Kind == MemoShipment, HasManifest: sh.HasManifest,
		Partner: sh.Partner, PartnerName: names[sh.Partner],
	}
	if sh.Incoming {
		inv.PartnerName = cmp.Or(sh.sender.Name, inv.PartnerName)
		inv.SenderAddress = sh.sender.Address
	}
	lastPart, partsErr := s.lastPartsTaken(sh)
	m, err := s.manifestOf(sh.ID)
	listed := m.byOffer()
	for i, l := range sh.Lines {
		if l.void() {
			inv.Dropped = append(inv.Dropped, cmp.Or(listed[l.Offer].Position, i+1))
			continue
		}
		written, sold := listed[l.Offer], !sh.Incoming && wire.MovesTitle(l.offer.Mode)
		line := InvoiceLine{
			Position: cmp.Or(written.Position, i+1), Stock: written.Stock, Name: written.Name, Item: l.now(), Entry: l.offer.Entry,
			Reduced: !sold && l.State != LineOpen && lastPart[l.now()] > l.offer.Entry, Returned: l.Returned,
		}
		if l.offer.Part != nil {
			line.Parcel = l.Item
			line.SoldPart = sold && !line.OpenPart()
		}
		inv.Lines = append(inv.Lines, line)
	}
	return inv, cmp.Or(partsErr, err)
}

// lastPartsTaken returns the entry of the last accepted offer of a part, for each of a shipment's goods.
func (s *Shipments) lastPartsTaken(sh *Shipment) (map[ledger.ItemID]uint64, error) {
	var items []ledger.ItemID
	for _, l := range sh.Lines {
		items = append(items, l.now())
	}
	offers, err := s.book.OffersOn(items...)
	last := map[ledger.ItemID]uint64{}
	for _, o := range offers {
		if o.Part != nil && o.Received != (ledger.ItemID{}) {
			last[wire.ItemID(o.Item.Item)] = o.Entry
		}
	}
	return last, err
}

// Numbered returns the received or the sent shipments of a number, oldest first, except those of which nothing stands.
func (s *Shipments) Numbered(number string, incoming bool) (found []*Shipment, _ error) {
	ids, idsErr := s.book.ShipmentIDs()
	numbers, err := s.book.ShipmentNumbers()
	for _, n := range numbers {
		if n.Own == incoming || words.Lower(n.Number) != words.Lower(number) || !slices.Contains(ids, n.Shipment) {
			continue
		}
		sh, err := s.Shipment(n.Shipment)
		if err != nil {
			return nil, err
		}
		if sh.Stands() {
			found = append(found, sh)
		}
	}
	slices.SortFunc(found, func(a, b *Shipment) int { return cmp.Compare(a.Lines[0].offer.Entry, b.Lines[0].offer.Entry) })
	if found == nil && !incoming && cmp.Or(idsErr, err) == nil {
		return s.outgoingNumbered(number)
	}
	return found, cmp.Or(idsErr, err)
}

// Stands reports whether any line is open or was accepted.
func (sh *Shipment) Stands() bool {
	return slices.ContainsFunc(sh.Lines, func(l *ShipmentLine) bool { return !l.void() })
}
