package features

import (
	"bytes"
	"fmt"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestEditedSaleKeepsEarlierValuesUntilErased(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for erased, remains := range map[string]string{"Customer A": "Customer B", "Customer B": ""} {
		m := NewMarket(t)
		s := m.Trader("Corner Shop")
		Must(s.Settings.SetLetterhead(book.Business{Country: "US"}))
		item := s.Do(s.Retail.PlanRelease(t.Context(), s.Stone("D"), custodyv1.OutsideReason_OUTSIDE_REASON_SOLD, retail.Sale{
			Customer: "Customer A", Price: money.Stored("24150 USD"), Payments: []book.Payment{{Means: "cash"}},
		})).Item
		other := m.OtherComputer(s)
		e := retail.SaleEdit{Item: item, Price: money.Stored("2415"), Customer: "Customer B", Address: "2 Example Street"}
		_, err := s.Payments.EditSale(t.Context(), e, business.Warning.Err)
		WantEqual(t, "price alone", fault.CodeOf(err), planning.PaymentMismatch)
		e.Payments = []book.Payment{{Means: "cash"}}
		for _, computer := range []*Shop{s, s, other} {
			Must(computer.Payments.EditSale(t.Context(), e, business.Warning.Err))
		}
		m.SyncBooks(other, s, other)
		c := Must(s.Trades.Sales(retail.SalesQuery{})).Customers[0]
		WantEqual(t, "sums", fmt.Sprint(c.Total, c.Cash, c.Flags), "[2415 USD] [2415 USD] []")
		WantText(t, c.Sales[0].Earlier, "price 24150 USD", "customer Customer A", "payment 24150 USD")
		opening := Must(s.Book.EventOpenings(Must(ledger.ParseEventID(c.Sales[0].Event))))[0]
		WantEqual(t, "proof of the wrong buyer", fault.CodeOf(s.Payments.CheckDisclosure(opening)), fault.Invalid)

		Must(0, s.Book.Forget(Must(s.Book.Mentions(erased))))
		m.SyncBooks(s, other, s)
		for _, computer := range []*Shop{s, other} {
			sale := Must(computer.Trades.Sales(retail.SalesQuery{})).Customers[0].Sales[0]
			WantEqual(t, "customer", sale.Customer, remains)
			WantEqual(t, "has an address", sale.Address != "", remains != "")
			WantEqual(t, "has the earlier name", bytes.Contains(Must(os.ReadFile(computer.Book.Path)), []byte("Customer A")), false)
		}
	}
}
