package dealer_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/custodyledger/custodyledger/cmd/custody/internal/businesstest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/racetest"
	"github.com/custodyledger/custodyledger/ledger/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestLastRingOfALargeLot(t *testing.T) {
	t.Parallel()
	count := 110
	if suitetest.Long() && !racetest.Enabled {
		count = 1000
	}
	m, ctx := NewMarket(t), t.Context()
	maker, shop, rival := m.Trader("Example Maker"), m.Trader("Corner Shop"), m.Trader("Rival Shop")
	parcel := maker.Do(Lot(maker, "MEL", 10_000)).Item
	var rings []ledger.ItemID
	for i := range count {
		Must(0, maker.SyncCopy(ctx)) // as the command does
		plan := Must(maker.Workshop.PlanTransform(ctx, RingOf(Must(maker.ResolveItem(ctx, "MEL")), fmt.Sprint("R-", i))))
		rings = append(rings, Must(maker.Commit(ctx, "", plan))[0].Made()[0])
	}
	last := rings[count-1]
	shop.AcceptAll(maker.Ship(shipping.SaleShipment, shop, shipping.LineRequest{Item: last}))

	d := Must(shop.Fresh().Papers.Declare(ctx, papers.DeclareRequest{}))
	WantEqual(t, "declared and omitted", fmt.Sprint(d.Counts.Items, len(d.Omitted)), "1 0")
	record := Must(proof.FetchRecord(ctx, shop.Client, last))
	if _, advised := record.Graph.Item(parcel).Advisories(); !advised {
		t.Error("the buyer gets no advisories of the parcel")
	}
	shop.Do(shop.Retail.PlanSale(ctx, dealer.Target{Item: last}, retail.Sale{Customer: "A Customer"}))
	terms := papers.LinkTerms{Site: "https://ledger.example.org", Until: time.Now().AddDate(1, 0, 0)}
	if c, _, err := shop.Fresh().Papers.Certificate(ctx, papers.CertificateRequest{Item: last, LinkTerms: terms}); err != nil ||
		len(c.Warnings) > 0 {
		t.Errorf("the certificate: %+v, %v", c, err)
	}

	d = Must(maker.Fresh().Papers.Declare(ctx, papers.DeclareRequest{}))
	if d.Counts.Items != count || d.Bundles() > count/4 {
		t.Errorf("the maker declares %d items in %d bundles", d.Counts.Items, d.Bundles())
	}

	// Naming one's own goods opens their ancestors, and nothing else.
	rest := Must(maker.ResolveItem(ctx, "MEL"))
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
