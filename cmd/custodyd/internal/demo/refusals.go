package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// refusals tries what must not be possible. Every attempt has to be refused for
// its own reason.
func (p *play) refusals(ctx context.Context, act *story.Act) {
	table := &story.Table{Columns: []string{"attempt", "reason", "rule"}}
	refused := func(what string, err error, reasons ...ledger.Reason) {
		var r *client.Refused
		if !errors.As(err, &r) || !slices.Contains(reasons, r.Reason) {
			failf("%s: expected to be refused for %v, got %v", what, reasons, err)
		}
		table.Rows = append(table.Rows, []string{what, string(r.Reason), r.Message})
	}
	seller, first, second := p.dealers[1], p.dealers[2], p.dealers[3]
	stone := p.stoneOf(ctx, seller)
	before := stone

	winner, loser := p.sellTwice(ctx, &stone, seller, first, second)
	refused("the same stone is sold to two dealers at once", loser, ledger.StalePrev, ledger.OfferOpen)
	other := second
	if winner.Party() == second.Party() {
		other = first
	}
	refused("it is offered again while an offer stands", p.send(ctx, stone, seller, other), ledger.OfferOpen)
	accept := must(winner.Accept(stone.ItemRef, stone.Offer, seller.Party()))
	check(p.append(ctx, accept))
	stone.Prev = accept.ID()
	refused("its former owner sells it once more", p.send(ctx, stone, seller, other), ledger.NotHolder, ledger.NotOwner)
	refused("its new owner signs on a stale head", p.send(ctx, before, winner, other), ledger.StalePrev)

	stranger, neighbour := p.impostor(winner, must(sign.GenerateKey(rand.Reader))), p.impostor(winner, other.Key)
	refused("a stranger signs in the owner's name", p.send(ctx, stone, stranger, other), ledger.UnknownKey)
	refused("another dealer signs in the owner's name", p.send(ctx, stone, neighbour, other), ledger.ForeignKey)
	damaged := must(stone.Send(winner, other, custodyv1.Mode_MODE_SALE))
	damaged.Signatures[0][10] ^= 1
	refused("one bit of the owner's signature is changed", p.append(ctx, damaged), ledger.BadSignature)

	act.Sentence = fmt.Sprintf("The same stone sold twice, a stranger's signature and a stale head are refused, %d attempts, each by its own rule; none leaves a trace in the ledger.", len(table.Rows))
	act.Details = []story.Detail{
		{Table: table},
		story.Text("The two sales of one stone were signed on the same head and sent at the same moment to two nodes: exactly one was recorded. " +
			"A stale head is the stone's state before its last event."),
	}
}

// impostor signs in a dealer's name with another key.
func (p *play) impostor(d trade.Dealer, key sign.PrivateKey) trade.Dealer {
	d.Author = must(client.NewAuthor(client.AuthorConfig{Ledger: p.net.LedgerID(), Party: d.Party(), Key: key, Now: time.Now, Random: rand.Reader}))
	return d
}

// stoneOf finds a stone that a dealer holds and owns, without an open offer.
func (p *play) stoneOf(ctx context.Context, dealer trade.Dealer) trade.Stone {
	party := dealer.Party()
	for view, err := range p.client.ListItems(ctx, client.ItemQuery{Owner: &party}, client.Linearizable) {
		check(err)
		if string(view.Custody.GetParty()) == string(party[:]) && len(view.OpenOffers) == 0 {
			return trade.Stone{ItemRef: ledger.ItemRef{Item: ledger.ItemID(view.Item), Prev: ledger.EventID(view.Prev)}}
		}
	}
	panic(failure{fmt.Errorf("%s has no stone of its own", dealer.Name)})
}

// sellTwice signs two offers on one head and sends them at the same time to two
// nodes. The stone moves on to the one that is recorded; loser is what became
// of the other.
func (p *play) sellTwice(ctx context.Context, stone *trade.Stone, seller, first, second trade.Dealer) (winner trade.Dealer, loser error) {
	buyers := []trade.Dealer{first, second}
	stones := []trade.Stone{*stone, *stone}
	results := make([]error, len(buyers))
	var sending sync.WaitGroup
	for i := range buyers {
		event := must(stones[i].Send(seller, buyers[i], custodyv1.Mode_MODE_SALE))
		c := must(p.net.Nodes()[i].Client())
		sending.Go(func() { _, results[i] = c.Append(ctx, event) })
	}
	sending.Wait()
	for i := range buyers {
		if other := results[1-i]; results[i] == nil && other != nil {
			*stone = stones[i]
			return buyers[i], other
		}
	}
	panic(failure{fmt.Errorf("two offers of one stone: expected one to be recorded and one refused, got %v and %v", results[0], results[1])})
}

// send offers a stone for sale; the stone the caller has does not move on.
func (p *play) send(ctx context.Context, stone trade.Stone, from, to trade.Dealer) error {
	return p.append(ctx, must(stone.Send(from, to, custodyv1.Mode_MODE_SALE)))
}

// append records an event and remembers its receipt.
func (p *play) append(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) error {
	receipt, err := p.client.Append(ctx, event, openings...)
	if err != nil {
		return err
	}
	p.acknowledged[receipt.Event] = receipt
	return nil
}
