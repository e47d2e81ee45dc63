package shop

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
)

func TestBareAmountOnALinePricedPerCarat(t *testing.T) {
	row := newShippingRow(&stock.Item{})
	row.Price, row.Rate = money.Stored("410 USD/ct"), "400"
	if err := row.read(shipping.SaleShipment, "USD", ""); err == nil || !strings.Contains(err.Error(), "400 USD/ct") {
		t.Errorf("got %v, want advice to write 400 USD/ct", err)
	}
}
