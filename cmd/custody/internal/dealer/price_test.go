package dealer

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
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
		must(0, seller.fresh().SetLabel(item, Label{Price: money.Stored("8000 USD")}))
		line := LineRequest{Item: item, Part: must(stocklist.PortionOrCount(part)), Price: money.Stored("90 USD/g")}
		wantEqual(t, "agreed", buyer.acceptAll(seller.ship(SaleShipment, buyer, line)).Lines[0].Price.String(), "2250 USD")
		rest := must(seller.fresh().Item(item))
		wantEqual(t, "rest", strings.Join(Total([]*Line{rest}).Prices, ""), "6000 USD")
		wantEqual(t, "asked", seller.look(seller.ship(SaleShipment, buyer, LineRequest{Item: item})).Lines[0].Price.String(), "6000 USD")
	}
}

func TestFreeTextIsNotZero(t *testing.T) {
	text := book.Trade{Partner: ledger.PartyID{1}, Price: money.Stored("12k as agreed")}
	paid := book.Trade{Partner: text.Partner, Price: money.New(100, "EUR")}
	paid.Payments = []book.Payment{{Amount: paid.Price}}
	wantEqual(t, "the open sale", must(saleToPay([]book.Trade{text, paid})).Price, text.Price)
	cell, _ := amountCells("4 500 net")
	wantEqual(t, "exported", cell, "4 500 net")
	for _, country := range []string{"BE", "US"} {
		wantEqual(t, "flags in "+country, len(flags([]book.Trade{text, paid}, country)), 1)
		wantEqual(t, "flags without it", len(flags([]book.Trade{paid}, country)), 0)
	}
}
