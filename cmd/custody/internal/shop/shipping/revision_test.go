package shipping_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

func revisionBody(shipment string, o *book.Offer, serial int, fineness string) []byte {
	change := summary.Change{Of: "gold", Field: summary.FieldFineness, Was: "7500", Now: fineness}
	return fmt.Appendf(nil, "custody-shipment/v1\n"+`{"revision":{"shipment":%q,"serial":%d,"lines":{"%s":{"figures":[%s]}}}}`,
		shipment, serial, o.Event.ID, book.JSONText(book.Figure{Item: wire.ItemID(o.Item.Item), Line: 1, Change: change}))
}

func TestRevisionIsChecked(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m := NewMarket(t)
	owner, holder, stranger := m.Trader("North Gems"), m.Trader("Corner Shop"), m.Trader("South Gems")
	_, chains := owner.Lots(t)
	id := holder.AcceptAll(owner.Ship(shipping.MemoShipment, holder, shipping.LineRequest{Item: chains})).ID
	offer := Must(owner.Book.OffersOf(id))[0]
	other := holder.SyncedShipment(stranger.Ship(shipping.SaleShipment, holder, m.Stones(stranger, 1, "10 USD")...))
	revise := func(from *Shop, serial int, fineness, want string) fault.Code {
		t.Helper()
		body := revisionBody(id, offer, serial, fineness)
		letter := mail.Letter{To: holder.Book.Party, ID: mail.IDOf(string(body)), Trade: offer.Event.ID, Body: body}
		if from == stranger {
			letter.Trade = other.Lines[0].Offer
		}
		var file bytes.Buffer
		Must(0, from.Mail.Seal(t.Context(), &file, letter))
		_, err := holder.ShipmentSync.ImportShipment(t.Context(), bytes.NewReader(file.Bytes()), int64(file.Len()))
		var got string
		for _, c := range Must(holder.Book.Corrections())[chains] {
			got += c.Now
		}
		WantEqual(t, fmt.Sprint("fineness after serial ", serial), got, want)
		return fault.CodeOf(err)
	}
	WantEqual(t, "a stranger's", revise(stranger, 9, "5850", ""), shipping.ManifestStranger)
	revise(owner, 1, "9160", "") // above the record
	revise(owner, 3, "5850", "5850")
	revise(owner, 2, "3750", "5850") // replayed

	own := Must(holder.Book.Corrections())[chains][0]
	own.Now, own.From = "4170", ledger.PartyID{}
	Must(0, holder.WriteNotes(own.Note(chains)))
	revise(owner, 4, "6250", "4170")
}
