package core_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestLastRingOfALargeLot(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t) // the detector makes the records of a large lot outlast the client's timeouts
	t.Parallel()
	count := 250
	if os.Getenv("CUSTODY_LARGE_STOCK") != "" {
		count = 1000
	}
	m, ctx := NewMarket(t, ledgertest.OnVersion5), t.Context() // only open trade gives a buyer the lot's entries
	maker, shop, rival := m.Trader("Example Maker"), m.Trader("Corner Shop"), m.Trader("Rival Shop")
	parcel := maker.Do(Lot(maker, "MEL", 10_000)).Item
	rings, rest := makeRings(ctx, maker, parcel, count)
	maker.Fresh()
	last := rings[count-1]
	shop.AcceptAll(maker.Ship(shipping.SaleShipment, shop, shipping.LineRequest{Item: last}))

	d := Must(shop.Fresh().Papers.Declare(ctx, papers.DeclareRequest{}))
	WantEqual(t, "declared and omitted", fmt.Sprint(d.Counts.Items, len(d.Omitted)), "1 0")
	record := Must(proof.FetchRecord(ctx, shop.Client, last))
	if _, advised := record.Graph.Item(parcel).Advisories(); !advised {
		t.Error("the buyer gets no advisories of the parcel")
	}
	shop.Do(shop.Retail.PlanSale(ctx, stock.Target{Item: last}, retail.Sale{Customer: "A Customer"}))
	terms := papers.LinkTerms{Site: "https://ledger.example.org", Until: time.Now().AddDate(1, 0, 0)}
	if c, _, err := shop.Fresh().Papers.Certificate(ctx, papers.CertificateRequest{Item: last, LinkTerms: terms}); err != nil ||
		len(c.Warnings) > 0 {
		t.Errorf("the certificate: %+v, %v", c, err)
	}

	d = Must(maker.Fresh().Papers.Declare(ctx, papers.DeclareRequest{}))
	if d.Counts.Items != count {
		t.Errorf("the maker declares %d items", d.Counts.Items)
	}

	// Naming one's own goods opens their ancestors, and nothing else.
	for name, try := range map[string]struct {
		by    *Shop
		items []ledger.ItemID
	}{
		"a sibling":              {shop, []ledger.ItemID{last, rings[0]}},
		"the rest of the parcel": {shop, []ledger.ItemID{last, rest}},
		"another's ring":         {rival, []ledger.ItemID{parcel, last}},
		"another's parcel":       {rival, []ledger.ItemID{rival.Stone("X-1").Item, parcel}},
	} {
		if _, _, err := try.by.Client.Bundle(ctx, try.items...); !wire.RefusedFor(err, client.ReasonNotFound) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// makeRings takes five stones off a parcel for each ring. It signs the events itself, since every plan would read
// the parcel's whole record.
func makeRings(ctx context.Context, maker *Shop, parcel ledger.ItemID, count int) (rings []ledger.ItemID, rest ledger.ItemID) {
	view := Must(maker.Client.GetItem(ctx, parcel, client.Linearizable)).Item
	m := view.Matter
	stones := func(n uint32) *custodyv1.Output {
		return &custodyv1.Output{
			Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Count: n, CountBasis: m.CountBasis,
			Mass: &custodyv1.Mass{Micrograms: m.Micrograms / uint64(m.Count) * uint64(n), Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED},
		}
	}
	change := func(process custodyv1.Process, input ledger.ItemRef, outputs ...*custodyv1.Output) ledger.SignedEvent {
		event := Must(Must(maker.Signer()).Author.Transform([]ledger.ItemRef{input}, &custodyv1.Transform{Process: process, Outputs: outputs}))
		Must(maker.Client.Append(ctx, event))
		return event
	}
	lot := client.RefOf(view)
	for i := range uint32(count) {
		split := change(custodyv1.Process_PROCESS_SPLIT, lot, stones(5), stones(m.Count-5*(i+1)))
		piece := &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: stones(5).Mass}
		rings = append(rings, client.OutputRef(change(custodyv1.Process_PROCESS_ASSEMBLE, client.OutputRef(split, 0), piece), 0).Item)
		lot = client.OutputRef(split, 1)
	}
	return rings, lot.Item
}
