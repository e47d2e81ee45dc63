package syncing

import (
	"cmp"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// tradeOf returns the trade that an acceptance completes, if the business is its seller or buyer.
// offer is nil if the node does not show it.
func (s *Syncer) tradeOf(entry client.Entry, accept *custodyv1.Accept, offer *custodyv1.Offer) (t book.Trade, ok bool) {
	t = book.Trade{
		Event: ledger.EventID(accept.Offer), Item: wire.ItemID(accept.Item.GetItem()),
		Entry: entry.Index, At: time.UnixMilli(int64(entry.RecordedAt)),
	}
	switch {
	case !wire.MovesTitle(offer.GetMode()):
		return t, false
	case s.IsMe(accept.From):
		t.Partner = entry.Event.Party
		if offer.Part != nil {
			t.Part = cmp.Or(accept.Received, offer.Part).GetMicrograms()
		}
		if offer.Part != nil && t.Part == 0 { // equal pieces of unknown weight
			t.Note = format.Portion(cmp.Or(accept.Received, offer.Part))
		}
		if got := accept.Received; got != nil {
			isShort := offer.Part == nil || got.Micrograms != offer.Part.Micrograms || got.Count < offer.Part.GetCount()
			if isShort {
				t.Note = words.Join("; ", t.Note, "less arrived than was sent; check the price")
			}
		}
		return t, true
	case offer.Part != nil:
		t.Item = ledger.NewItemID(entry.Event.ID, 0)
	}
	t.Purchase = true
	t.Partner = wire.PartyID(accept.From)
	return t, entry.Event.Party == s.Book.Party
}
