package dealer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/racetest"
	"github.com/custodyledger/custodyledger/ledger/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lot registers a made-up parcel of diamonds of 0.01 ct each.
func lot(s *Service, number string, count uint32) (*Plan, error) {
	g := apitest.Stone()
	g.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	g.Count = count
	g.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	g.Mass.Micrograms = 2_000 * uint64(count)
	g.Origin[0].Micrograms = g.Mass.Micrograms
	return s.PlanRegistration(context.Background(), Registration{Goods: g, Label: Label{Stock: number}})
}

// ringOf is the assembly of a ring with five stones of a parcel.
func ringOf(parcel ledger.ItemID, number string) Transformation {
	return Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{parcel}, Add: []string{"gold 18k 4g"},
		Take: map[ledger.ItemID]*custodyv1.Portion{parcel: {Count: 5}}, Label: Label{Stock: number},
	}
}

func TestLastRingOfALargeLot(t *testing.T) {
	t.Parallel()
	count := 110
	if suitetest.Long() && !racetest.Enabled {
		count = 1000
	}
	m, ctx := newMarket(t), t.Context()
	maker, shop, rival := m.trader("Example Maker"), m.trader("Corner Shop"), m.trader("Rival Shop")
	parcel := maker.do(lot(maker, "MEL", 10_000)).Item
	var rings []ledger.ItemID
	for i := range count {
		plan := must(maker.PlanTransform(ctx, ringOf(must(maker.fresh().ResolveItem(ctx, "MEL")), fmt.Sprint("R-", i))))
		rings = append(rings, must(maker.commit(ctx, "", plan))[0].Made()[0])
	}
	last := rings[count-1]
	shop.acceptAll(maker.ship(SaleShipment, shop, LineRequest{Item: last}))

	d := must(shop.fresh().Declare(ctx, DeclareRequest{}))
	wantEqual(t, "declared and omitted", fmt.Sprint(d.Counts.Items, len(d.Omitted)), "1 0")
	record := must(proof.FetchRecord(ctx, shop.Client, last))
	if _, advised := record.Graph.Item(parcel).Advisories(); !advised {
		t.Error("the buyer gets no advisories of the parcel")
	}
	shop.do(shop.PlanSale(ctx, Target{Item: last}, Sale{Customer: "A Customer"}))
	terms := LinkTerms{Site: "https://ledger.example.org", Until: time.Now().AddDate(1, 0, 0)}
	if c, _, err := shop.fresh().Certificate(ctx, CertificateRequest{Item: last, LinkTerms: terms}); err != nil || len(c.Warnings) > 0 {
		t.Errorf("the certificate: %+v, %v", c, err)
	}

	d = must(maker.fresh().Declare(ctx, DeclareRequest{}))
	if d.Counts.Items != count || d.Bundles() > count/4 {
		t.Errorf("the maker declares %d items in %d bundles", d.Counts.Items, d.Bundles())
	}

	// Naming one's own goods opens their ancestors, and nothing else.
	rest := must(maker.ResolveItem(ctx, "MEL"))
	for name, try := range map[string]struct {
		by    *Service
		items []ledger.ItemID
	}{
		"a sibling":              {shop, []ledger.ItemID{last, rings[0]}},
		"the rest of the parcel": {shop, []ledger.ItemID{last, rest}},
		"another's ring":         {rival, []ledger.ItemID{parcel, last}},
		"another's parcel":       {rival, []ledger.ItemID{rival.stone("X-1").Item, parcel}},
	} {
		if _, _, err := try.by.Client.Bundle(ctx, try.items...); !wire.RefusedFor(err, client.ReasonNotFound) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOneItemDoesNotStopASelection(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	owner, shop := m.trader("North Gems"), m.trader("Corner Shop")
	lent := shop.acceptAll(owner.ship(MemoShipment, shop, m.stones(owner, 1, "100 USD")...)).Lines[0].Item
	foreign := owner.stone("N-2").Item
	items := []ledger.ItemID{shop.stone("A-1").Item, lent, shop.stone("A-2").Item, foreign, shop.stone("A-3").Item}
	voided := shop.do(shop.PlanVoid(ctx, shop.stone("A-4"), 0)).Item

	d := must(shop.fresh().Declare(ctx, DeclareRequest{Items: append(items, voided)}))
	wantEqual(t, "declared", d.Counts.Items, 3)
	reasons := map[string]ledger.Reason{}
	for _, o := range d.Omitted {
		reasons[o.Item] = o.Reason
	}
	want := map[string]ledger.Reason{lent.String(): client.ReasonNotPermitted, foreign.String(): client.ReasonNotFound, voided.String(): ""}
	if !maps.Equal(reasons, want) || d.Omitted.Err() == nil {
		t.Errorf("omitted %v, expected %v", reasons, want)
	}
	for _, name := range []string{declaration.JSONFile, declaration.DocumentFile} {
		var file strings.Builder
		must(0, d.Write(&file, name))
		if !strings.Contains(file.String(), shop.ItemName(lent)) || !strings.Contains(file.String(), foreign.String()) {
			t.Errorf("%s does not name what it leaves out", name)
		}
	}
	if _, err := shop.Declare(ctx, DeclareRequest{Items: []ledger.ItemID{lent}}); fault.CodeOf(err) != proof.OwnersProve {
		t.Errorf("a declaration of nothing: %v", err)
	}

	lines := []*Line{must(owner.fresh().Item(foreign)), must(shop.Item(items[0]))}
	screened := must(shop.screenLines(ctx, must(shop.Screener(ScreenOptions{})), lines, nil))
	wantEqual(t, "screened and omitted", fmt.Sprint(screened.Totals.Items, screened.Items[0].position, len(screened.Omitted)), "1 1 1")
}

func TestOutdatedAssemblyIsNotSigned(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.trader("Example Maker")
	parcel := s.do(lot(s, "MEL", 100)).Item
	center := s.stone("A-1")
	withCenter := ringOf(s.do(lot(s, "MEL-2", 100)).Item, "R-3")
	withCenter.Items = append(withCenter.Items, center.Item)
	plans := []*Plan{must(s.PlanTransform(ctx, ringOf(parcel, "R-2"))), must(s.PlanTransform(ctx, withCenter))}
	s.do(s.PlanTransform(ctx, ringOf(parcel, "R-1")))
	s.do(s.PlanSale(ctx, center, Sale{}))
	plans = append(plans, must(s.PlanTransform(ctx, ringOf(parcel, "R-4")))) // looked up too early

	s.afterStep = func(step string) { t.Errorf("an outdated plan was %s", step) }
	for _, p := range plans {
		if _, err := s.commit(ctx, "", p); !errors.Is(err, client.ErrRefused) {
			t.Errorf("%s: %v", p.Title, err)
		}
	}
}
