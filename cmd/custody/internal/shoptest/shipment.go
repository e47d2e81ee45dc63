package shoptest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Planned returns an Operation.Plan for an action on a shipment.
func Planned(p *shipping.ShipmentPlan) func() (*planning.Batch, error) {
	return func() (*planning.Batch, error) { return shipping.OfShipment(p, nil) }
}

// Stones registers stones with the numbers N-1, N-2 and so on.
func (m Market) Stones(s *Shop, count int, price string) (lines []shipping.LineRequest) {
	Must(0, s.Book.Update(func(t *book.Tx) error {
		for i := range count {
			event := m.Register(Must(s.Signer()).Author)
			m.Record(event)
			lines = append(lines, shipping.LineRequest{Item: client.RegisteredItem(event)})
			t.Add(book.Item{ID: lines[i].Item, Private: book.Private{Stock: fmt.Sprint("N-", i+1), Price: money.Stored(price)}})
		}
		return nil
	}))
	return lines
}

// CarryOut records an action on a shipment.
func (s *Shop) CarryOut(p *shipping.ShipmentPlan, err error) outbox.Outcome {
	return Must(s.Outbox.Execute(context.Background(), outbox.Operation{Plan: Planned(Must(p, err)), Decide: outbox.AcceptAll}))
}

// Ship sends a shipment, and returns its id.
func (s *Shop) Ship(kind shipping.ShipmentKind, to *Shop, lines ...shipping.LineRequest) string {
	r := shipping.ShipmentRequest{Kind: kind, To: to.Book.Party, Lines: lines}
	if kind == shipping.MemoShipment {
		r.Until = s.Now().AddDate(0, 0, 30)
	}
	return s.CarryOut(s.Shipping.PlanShipment(context.Background(), r)).Shipment
}

// AcceptAll accepts all lines of a shipment.
func (s *Shop) AcceptAll(id string) *shipping.Shipment {
	s.CarryOut(s.Receiving.PlanAnswer(context.Background(), shipping.ShipmentAnswer{Shipment: id, All: true}))
	return s.SyncedShipment(id)
}

// SyncedShipment syncs, and returns a shipment.
func (s *Shop) SyncedShipment(id string) *shipping.Shipment {
	return Must(s.Fresh().Shipments.Shipment(id))
}

// Attention syncs, and returns the notices of the inbox.
func (s *Shop) Attention() string { return strings.Join(Must(s.Fresh().Unsettled()), "\n") }

// Lots registers a parcel M of 500 stones of 10 ct, and C, 10 equal gold chains of 50 g.
func (s *Shop) Lots(t *testing.T) (melee, chains ledger.ItemID) {
	parcel := apitest.Stone()
	parcel.Form, parcel.Count, parcel.CountBasis = custodyv1.Form_FORM_COUNTED_PARCEL, 500, 1
	parcel.Mass.Micrograms, parcel.Origin[0].Micrograms = 2_000_000, 2_000_000
	pieces := &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_PIECE, Count: 10, CountBasis: 1, Acquisition: parcel.Acquisition,
		Mass: &custodyv1.Mass{Micrograms: 50_000_000, Basis: parcel.Mass.Basis},
		Bill: Must(typedgoods.ParseBill("bill", []string{"gold 585 50g form=part count=10"})),
	}
	return s.Do(s.Registry.PlanRegistration(t.Context(), registry.Registration{Goods: parcel, Label: business.Label{Stock: "M"}})).Item,
		s.Do(s.Registry.PlanRegistration(t.Context(), registry.Registration{Goods: pieces, Label: business.Label{Stock: "C"}})).Item
}

// Melee registers 500 diamonds of 10 ct as MEL.
func (m Market) Melee(s *Shop, discreet bool) ledger.ItemID {
	g := apitest.Stone()
	g.Form, g.Count, g.CountBasis, g.Mass.Micrograms = custodyv1.Form_FORM_COUNTED_PARCEL, 500, 1, 2_000_000
	g.Origin[0].Micrograms = g.Mass.Micrograms
	g.Description = &custodyv1.Description{Shape: "round", Colour: "G", Clarity: "VS2"}
	label := business.Label{Stock: "MEL", Name: "Melee", Price: money.Stored("4000 USD")}
	return s.Do(s.Registry.PlanRegistration(m.TB.Context(), registry.Registration{Goods: g, Discreet: discreet, Label: label})).Item
}

// PartOf returns a line for a part of an item.
func PartOf(item ledger.ItemID, part string) shipping.LineRequest {
	return shipping.LineRequest{Item: item, Part: Must(typedgoods.PortionOrCount(part)), Price: money.Stored("400 USD/ct")}
}
