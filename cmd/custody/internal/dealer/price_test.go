package dealer

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestMetalKeepsItsShareOfThePrice(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	seller := m.trader("North Gems")
	buyer := m.trader("Corner Shop")
	clasps := seller.do(seller.planGoods("gold 18k 100g form=part count=20")).Item
	grain := seller.do(seller.planGoods("gold 18k 100g form=bulk")).Item
	for item, part := range map[ledger.ItemID]string{grain: "25g", clasps: "25g/5"} {
		must(0, seller.fresh().SetLabel(item, Label{Price: "8000 USD"}))
		line := LineRequest{Item: item, Part: must(stocklist.PortionOrCount(part)), Price: "90 USD/g"}
		wantEqual(t, "agreed", buyer.acceptAll(seller.ship(SaleShipment, buyer, line)).Lines[0].Price, "2250 USD")
		rest := must(seller.fresh().Item(item))
		wantEqual(t, "rest", strings.Join(Total([]*Line{rest}).Prices, ""), "6000 USD")
		wantEqual(t, "asked", seller.look(seller.ship(SaleShipment, buyer, LineRequest{Item: item})).Lines[0].Price, "6000 USD")
	}
}
