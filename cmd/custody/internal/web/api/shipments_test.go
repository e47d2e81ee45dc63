package api

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestMessageMissingOutlastsAcceptance(t *testing.T) {
	suitetest.NeedLong(t)
	m := shoptest.NewMarket(t)
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 2, "10 USD")
	withMessage := seller.Ship(shipping.SaleShipment, buyer, lines[0])
	seller.Mail = nil
	bare := seller.Ship(shipping.SaleShipment, buyer, lines[1])
	c := &call{server: &server{}, ctx: t.Context(), shop: buyer.Service}
	for id, want := range map[string]bool{withMessage: false, bare: true} {
		shoptest.WantEqual(t, "while it waits", c.newShipment(buyer.SyncedShipment(id)).MessageMissing, want)
		shoptest.WantEqual(t, "after acceptance", c.newShipment(buyer.AcceptAll(id)).MessageMissing, want)
	}
}
