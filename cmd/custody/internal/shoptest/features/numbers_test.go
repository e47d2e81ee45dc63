package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

func TestAKilledRequestKeepsItsStockNumber(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, step := range []string{"stored", "sent", "settled"} {
		m, ctx := NewMarket(t), t.Context()
		s := m.Trader("Corner Shop")
		other := s.Stone("A-1")
		s.Fresh()
		label := business.Label{Stock: "a-2"}
		planned := Must(s.Registry.PlanRegistration(ctx, registry.Registration{Goods: apitest.Stone(), Label: label}))

		s.KillAfter(t, step, func() { s.Stone("A-2") })
		s = m.Restart(s)
		WantEqual(t, "a label after "+step, fault.CodeOf(s.SetLabel(other.Item, label)), planning.NumberUsed)
		_, err := s.Commit(ctx, "", planned)
		WantEqual(t, "an earlier plan after "+step, fault.CodeOf(err), planning.NumberUsed)
	}
}

func TestAPersonConfirmsTheNumberThatAShipmentGets(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	seller, buyer := m.Trader("North Gems"), m.Trader("Corner Shop")
	lines := m.Stones(seller, 4, "100 USD")
	request := shipping.ShipmentRequest{Kind: shipping.SaleShipment, To: buyer.Book.Party, Lines: lines[:1]}

	// While the person reads each of the first three questions, another shipment takes the number.
	var asked []string
	done := Must(seller.Outbox.Execute(ctx, outbox.Operation{
		Attended: true,
		Plan: func() (*planning.Batch, error) {
			return shipping.OfShipment(seller.Shipping.PlanShipment(ctx, request))
		},
		Decide: func(b *planning.Batch) error {
			if asked = append(asked, shipping.PlanOf(b).Number); len(asked) < len(lines) {
				seller.Ship(shipping.SaleShipment, buyer, lines[len(asked)])
			}
			return nil
		},
	}))
	WantEqual(t, "questions", len(asked), 4)
	WantEqual(t, "confirmed number", asked[3], "INV-0004")
	WantEqual(t, "sent number", seller.SyncedShipment(done.Shipment).Number, "INV-0004")
}
