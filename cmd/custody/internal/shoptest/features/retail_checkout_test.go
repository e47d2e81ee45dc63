package features

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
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
		"plain number":     {number: "A-1", found: stone, want: []ledger.ItemID{stone}},
		"tag":              {found: newer, want: []ledger.ItemID{newer}},
		"restocked number": {number: "C-1", found: newer, want: []ledger.ItemID{older}},
		"two deliveries":   {number: "C-1", count: 2, lookupErr: several, want: []ledger.ItemID{older, newer}},
		"too many":         {number: "C-1", count: 3, lookupErr: several, wantCode: fault.Invalid},
		"failed lookup":    {number: "C-1", lookupErr: unknown, wantCode: business.UnknownItem},
		"empty shelf":      {number: "C-2", lookupErr: several, wantCode: business.SeveralDeliveries},
		"queued item":      {number: "A-1", found: stone, queue: true},
		"queued number":    {number: "C-1", queue: true},
	} {
		sale := request.Sale{Sale: retail.Sale{Count: row.count}, Names: []string{cmp.Or(row.number, row.found.String())}}
		if row.queue {
			row.lookupErr = client.ErrUnreachable
			sale.QueueAfter = retail.ProbeTimeout
		}
		var batch *planning.Batch
		declined := errors.New("declined")
		terms := outbox.Terms{Decide: func(b *planning.Batch) error {
			batch = b
			return declined
		}}
		_, err := request.Sell(t.Context(), s.Fresh().Service, terms, sale, func(string, ...stock.State) (stock.Target, error) {
			return stock.Target{Item: row.found}, row.lookupErr
		})
		if errors.Is(err, declined) {
			err = nil
		}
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
	_, err := s.Retail.PlanCheckout(t.Context(), retail.Checkout{Number: "C-2", Queue: true})
	WantEqual(t, "queued empty shelf", fault.CodeOf(err), fault.Invalid)
}

func TestOnlyAnUnsentSaleIsQueued(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	online := m.Trader("Corner Shop")
	stone := online.Stone("A-1").Item
	online.Fresh()
	for name, row := range map[string]struct {
		shop                *Shop
		sellErr             error
		cancels             bool
		wantSell, wantQueue bool
	}{
		"sold":            {shop: online, wantSell: true},
		"refused":         {shop: online, sellErr: errors.New("made up"), wantSell: true},
		"no node":         {shop: m.Offline(online), wantQueue: true},
		"node lost":       {shop: online, sellErr: client.ErrUnreachable, wantSell: true, wantQueue: true},
		"outcome unknown": {shop: online, sellErr: errors.Join(client.ErrUnreachable, client.ErrOutcomeUnknown), wantSell: true},
		"canceled":        {shop: online, sellErr: client.ErrUnreachable, cancels: true, wantSell: true},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		var sold bool
		sale := request.Sale{Names: []string{"A-1"}, QueueAfter: retail.ProbeTimeout}
		declined := errors.New("declined")
		terms := outbox.Terms{Decide: func(*planning.Batch) error { return declined }}
		result, err := request.Sell(ctx, row.shop.Service, terms, sale, func(string, ...stock.State) (stock.Target, error) {
			sold = true
			if row.cancels {
				cancel()
			}
			return stock.Target{Item: stone}, row.sellErr
		})
		queued := result.Outage != nil
		cancel()
		WantEqual(t, name+": sold", sold, row.wantSell)
		WantEqual(t, name+": queued", queued, row.wantQueue)
		WantEqual(t, name+": planned", errors.Is(err, declined), row.sellErr == nil || row.wantQueue)
	}
}
