package features

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestCheckoutChoosesTheGoods(t *testing.T) {
	s := newStore(t)
	s.imports(chains + "1,North,Peru")
	s.imports(chains+"1,South,Canada", stockimport.Addition)
	stone := s.Stone("A-1").Item
	shelf := s.Shelf("C-1")
	older, newer := shelf[0].ID, shelf[1].ID
	several := fault.New(business.SeveralDeliveries, "", "made up")
	unknown := fault.New(business.UnknownItem, "", "made up")

	for name, row := range map[string]struct {
		number    string
		count     uint32
		found     ledger.ItemID
		lookupErr error
		queue     bool
		want      []ledger.ItemID // that get an event
		wantCode  fault.Code
	}{
		"plain number":       {number: "A-1", found: stone, want: []ledger.ItemID{stone}},
		"tag":                {found: newer, want: []ledger.ItemID{newer}},
		"restocked number":   {number: "C-1", found: newer, want: []ledger.ItemID{older}},
		"two deliveries":     {number: "C-1", count: 2, lookupErr: several, want: []ledger.ItemID{older, newer}},
		"too many":           {number: "C-1", count: 3, lookupErr: several, wantCode: fault.Invalid},
		"failed lookup":      {number: "C-1", lookupErr: unknown, wantCode: business.UnknownItem},
		"empty shelf":        {number: "C-2", lookupErr: several, wantCode: business.SeveralDeliveries},
		"queued item":        {number: "A-1", found: stone, queue: true},
		"queued number":      {number: "C-1", lookupErr: several, queue: true},
		"queued empty shelf": {number: "C-2", lookupErr: several, queue: true, wantCode: fault.Invalid},
	} {
		batch, err := s.Retail.PlanCheckout(t.Context(), retail.Checkout{
			Sale:   retail.Sale{Number: row.number, Count: row.count},
			Target: stock.Target{Item: row.found}, LookupErr: row.lookupErr, Queue: row.queue,
		})
		if row.wantCode != "" {
			WantEqual(t, name, fault.CodeOf(err), row.wantCode)
			continue
		}
		var got []ledger.ItemID
		for _, plan := range Must(batch, err).Plans {
			got = append(got, plan.Item)
		}
		if !slices.Equal(got, row.want) {
			t.Errorf("%s: sells %v, want %v", name, got, row.want)
		}
		waits := slices.ContainsFunc(batch.Warnings, func(w business.Warning) bool { return w.Code == retail.SaleWaits })
		WantEqual(t, name+" waits", waits, row.queue)
	}
}

func TestOnlyAnUnsentSaleIsQueued(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	online := m.Trader("Corner Shop")
	for name, row := range map[string]struct {
		shop                *Shop
		sellErr             error
		cancels             bool
		wantSell, wantQueue bool
	}{
		"sold":            {shop: online, wantSell: true},
		"refused":         {shop: online, sellErr: errors.New("made up"), wantSell: true},
		"no node":         {shop: m.Offline(m.Trader("Other Shop")), wantQueue: true},
		"node lost":       {shop: online, sellErr: client.ErrUnreachable, wantSell: true, wantQueue: true},
		"outcome unknown": {shop: online, sellErr: errors.Join(client.ErrUnreachable, client.ErrOutcomeUnknown), wantSell: true},
		"canceled":        {shop: online, sellErr: client.ErrUnreachable, cancels: true, wantSell: true},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var sold, queued bool
		sell := func() error {
			sold = true
			if row.cancels {
				cancel()
			}
			return row.sellErr
		}
		err := row.shop.Retail.SellOrQueue(ctx, retail.ProbeTimeout, sell, func(error) error {
			queued = true
			return nil
		})
		cancel()
		WantEqual(t, name+": sold", sold, row.wantSell)
		WantEqual(t, name+": queued", queued, row.wantQueue)
		WantEqual(t, name+": failed", err != nil, row.sellErr != nil && !row.wantQueue)
	}
}
