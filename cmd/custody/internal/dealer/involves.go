package dealer

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Involves reports whether an entry from a node may concern the business: it names the business, an item in its book,
// or a part of one. A node with open reads sends others too, if it is of an earlier version or was shown no login.
// Call Sync first.
func (s *Service) Involves(ctx context.Context, entry client.Entry) (bool, error) {
	if me := s.Book.Party; entry.Event.Subject() == me || slices.Contains(entry.Event.Parties(), me) {
		return true, nil
	}
	for _, item := range entry.Event.Touches() {
		for range wire.NestingMax {
			if rows, err := s.Book.Rows(book.WithID(item).Brief()); len(rows) > 0 || err != nil {
				return err == nil, err
			}
			now, err := s.Client.GetItem(ctx, item, client.Stale)
			if errors.Is(err, client.ErrRefused) { // this node chooses what it shows
				return true, nil
			}
			if err != nil {
				return false, err
			}
			if len(now.Item.GetWithin()) == 0 {
				break
			}
			item = wire.ItemID(now.Item.Within)
		}
	}
	return false, nil
}

// ShipmentRef names a shipment.
type ShipmentRef struct {
	ID     string `json:"id"`
	Number string `json:"number,omitempty"` // once its manifest has arrived
}

// ShipmentOf returns the shipment of an offer of an item; nil if the book has no such offer. It asks no node.
func (s *Service) ShipmentOf(item ledger.ItemID, offer ledger.EventID) (*ShipmentRef, error) {
	offers, err := s.Book.OffersOn(item)
	at := slices.IndexFunc(offers, func(o *book.Offer) bool { return o.Event.ID == offer })
	if at < 0 {
		return nil, err
	}
	found := &ShipmentRef{ID: offers[at].Shipment}
	numbers, err := s.Book.ShipmentNumbers()
	for _, n := range numbers {
		if n.Shipment == found.ID {
			found.Number = n.Number
		}
	}
	return found, err
}
