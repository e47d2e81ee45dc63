package shipping_test

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestPartAcceptedElsewhereIsAPurchase(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for trade, genesis := range map[string]func(*ledger.Genesis){"open": ledgertest.OnVersion5, "confidential": ledgertest.ConfidentialOnVersion5} {
		t.Run(trade, func(t *testing.T) {
			m := NewMarket(t, genesis)
			seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
			parcel := m.Melee(seller, false)
			syncedEarlier := m.OtherComputer(buyer)
			id := seller.Ship(shipping.SaleShipment, buyer, PartOf(parcel, "5ct/10"))
			buyer.Fresh()
			part := m.RestartEmpty(buyer).AcceptAll(id).Lines[0].Received
			for name, s := range map[string]*Shop{"saw the offer": buyer, "synced earlier": syncedEarlier, "new": m.RestartEmpty(buyer)} {
				WantEqual(t, name+": status", s.SyncedShipment(id).Status(), "1 accepted")
				WantEqual(t, name+": purchases", len(Must(s.Book.TradesOf(part, book.Purchases))), 1)
			}
			WantEqual(t, "cost", tradeTotal(buyer, book.Purchases), "2000 USD")
		})
	}
}
