package trade

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func TestHistoryWarns(t *testing.T) {
	t.Parallel()
	m := shoptest.NewMarket(t)
	owner := m.Dealer()
	shop := m.Open(owner)
	item := shop.Stone("A-1").Item.String()
	warnings := papers.HistoryWarnings(t.Context(), shop.Client)
	if len(warnings) != 1 || warnings[0].Code != papers.HistoryReveals {
		t.Fatalf("warnings: %+v", warnings)
	}
	c := newShop(t, m.World, owner.Party(), m.KeyOf(owner.Party()), m.Server)
	for _, command := range []string{"report", "lineage"} {
		_, stderr := c.must(0, command, item)
		shoptest.WantText(t, stderr, warnings[0].Message, "--summary")
	}
	open := shoptest.NewMarket(t, ledgertest.OnVersion5)
	if got := papers.HistoryWarnings(t.Context(), open.Open(open.Dealer()).Client); got != nil {
		t.Errorf("warnings on an open ledger: %+v", got)
	}
}

func TestBoughtPart(t *testing.T) {
	t.Parallel()
	m := shoptest.NewMarket(t)
	owner := m.Dealer()
	seller := m.Open(m.Dealer())
	buyer := m.Open(owner)
	sent := seller.Ship(shipping.SaleShipment, buyer, shoptest.PartOf(m.Melee(seller, false), "1ct/50"))
	part := buyer.Fresh().AcceptAll(sent).Lines[0].Received.String()
	c := newShop(t, m.World, owner.Party(), m.KeyOf(owner.Party()), m.Server)
	shown, _ := c.must(0, "show", part)
	shoptest.WantText(t, shown, "part of a lot", "earlier trade", telling.SellerLegend)
	history, _ := c.must(0, "history", part, "-o", "json")
	shoptest.WantText(t, history, `"code": "confidential"`)
}
