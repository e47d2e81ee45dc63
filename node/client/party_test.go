package client_test

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// as gives a client that logs in as a party at a node that shows each caller what concerns it.
func as(t *testing.T, w *apitest.World, server *apitest.Server, party ledger.PartyID) *client.Client {
	t.Helper()
	return w.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) { return w.Login(party), nil }
	}, server)
}

// TestPartiesSeeTheirTrade sends a stone from one party to the next and on, and has each read
// what it may.
func TestPartiesSeeTheirTrade(t *testing.T) {
	w := apitest.New(t, ledgertest.OnVersion5) // under open trade, a buyer reads the whole history
	server := w.Serve(0, w.Backend, func(c *api.Config) { c.Finality = w.Backend })
	ctx := t.Context()
	seller, buyer, last := w.Dealer(), w.Dealer(), w.Dealer()
	report := &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION, Issuer: "GIA", Number: "2141438171"}
	registration := w.Register(seller, report)
	item := client.RegisteredItem(registration)
	offer := w.Offer(seller, item, registration.ID(), buyer.Party())
	accept := w.Signed(buyer.Accept(ledger.ItemRef{Item: item, Prev: offer.ID()}, offer.ID(), seller.Party()))
	onward := w.Offer(buyer, item, accept.ID(), last.Party())
	events := []ledger.SignedEvent{registration, offer, accept, onward}
	var indexes []uint64
	for _, event := range events {
		indexes = append(indexes, w.Record(event)[0].Index)
	}
	w.Finalize()

	stranger := w.Client(apitest.AsStranger, server)
	if _, err := stranger.GetItem(ctx, item, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonReadsClosed}) {
		t.Errorf("a stranger: %v", err)
	}
	if _, err := as(t, w, server, w.Dealer().Party()).GetItem(ctx, item, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonNotFound}) {
		t.Errorf("another dealer: %v", err)
	}

	list := func(c *client.Client, query client.ItemQuery) (items int) {
		for _, err := range c.ListItems(ctx, query, client.Linearizable) {
			if err != nil {
				t.Errorf("%+v: %v", query, err)
			}
			items++
		}
		return items
	}
	for _, test := range []struct {
		who              string
		party            ledger.PartyID
		asOf             uint64
		history          int
		holds, had, sent int
	}{
		{"the seller", seller.Party(), indexes[2], 3, 0, 1, 0},
		{"the buyer", buyer.Party(), 0, 4, 1, 0, 0},
		{"who is offered it", last.Party(), 0, 4, 0, 0, 1},
	} {
		c := as(t, w, server, test.party)
		got, proof, err := c.ProveItem(ctx, item, client.Linearizable)
		if err != nil || got.AsOfIndex != test.asOf || proof == nil || proof.Index != indexes[test.history-1] {
			t.Errorf("%s sees %v, %v, %v", test.who, got, proof, err)
		}
		var seen []ledger.EventID
		var end error
		for entry, err := range c.History(ctx, item, client.Linearizable) {
			if end = err; err == nil {
				seen = append(seen, entry.Event.ID)
			}
		}
		part := (*client.PartialHistory)(nil)
		if cut := errors.As(end, &part); cut != (test.asOf != 0) || cut && *part != (client.PartialHistory{AsOf: test.asOf}) || !cut && end != nil || len(seen) != test.history {
			t.Errorf("%s sees a history of %d, then %v", test.who, len(seen), end)
		}
		if holds, had, sent := list(c, client.ItemQuery{Holder: &test.party}), list(c, client.ItemQuery{Had: &test.party}), list(c, client.ItemQuery{OfferedTo: &test.party}); holds != test.holds || had != test.had || sent != test.sent {
			t.Errorf("%s holds %d, had %d, is sent %d", test.who, holds, had, sent)
		}
		if held := list(c, client.ItemQuery{Holder: &test.party, OmitOwned: true}); held != 0 {
			t.Errorf("%s holds %d items of others", test.who, held)
		}
		if owned := list(c, client.ItemQuery{Owner: &test.party, OmitOwned: true}); owned != test.holds {
			t.Errorf("%s owns %d", test.who, owned)
		}
		found, err := c.FindClaim(ctx, report, client.Linearizable)
		if err != nil || found.Claims != 1 || len(found.Associations) != 1 {
			t.Errorf("%s finds %v, %v", test.who, found, err)
		}
		var watched []uint64
		for entry, err := range c.WatchMine(ctx, indexes[0]) {
			if err != nil {
				t.Fatal(err)
			}
			if watched = append(watched, entry.Index); len(watched) == test.history {
				break
			}
		}
		if !slices.Equal(watched, indexes[:test.history]) {
			t.Errorf("%s watches %v of %v", test.who, watched, indexes)
		}
	}
}
