package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
)

func TestPriceOfEachIsMultiplied(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	chains := s.Do(s.PlanGoods("form=piece count=5", "silver 925 10g form=part count=5"))
	price := Must(money.Parse("677USD each"))
	for count, want := range map[uint32]string{0: "3385 USD", 1: "677 USD", 2: "1354 USD"} {
		if got := Must(s.Retail.PlanSale(ctx, chains, retail.Sale{Price: price, Count: count})).Change().Trade.Price.String(); got != want {
			t.Errorf("%d at %s: sold for %s, want %s", count, price, got, want)
		}
	}
	for _, text := range []string{" each", "5 USD each each", "5 USD/ct each"} {
		if got, err := money.Parse(text); err == nil {
			t.Errorf("money.Parse(%q) = %q, want an error", text, got)
		}
	}
}
