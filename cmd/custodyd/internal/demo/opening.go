package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The opening acts follow one stone among the wholesale dealers, so that the shop's own story begins with an empty book.

// firstStone is the stone of the opening acts.
type firstStone struct {
	trade.Stone
	owner trade.Dealer
	buyer trade.Dealer // of the open offer
}

// signedSale has one dealer register a stone, and sell it to another.
func (p *play) signedSale(ctx context.Context, act *story.Act) {
	const micrograms = 202_000 // 1.01 ct
	seller, buyer := p.dealers[1], p.dealers[2]
	registration := must(seller.Register(trade.Polished(micrograms, &custodyv1.Description{Shape: "round"})))
	check(p.append(ctx, registration))
	p.first = firstStone{Stone: trade.Registered(registration), owner: seller, buyer: buyer}
	offer := must(p.first.Send(seller, buyer, custodyv1.Mode_MODE_SALE))
	check(p.append(ctx, offer))
	acceptance := p.acceptFirstStone(ctx)
	final := p.waitFinal(ctx, client.ReceiptQuery{Event: p.first.Prev})

	act.Sentence = fmt.Sprintf("%s registers a diamond and offers it to %s, which accepts. Each dealer signs its own event and sends it over gRPC. "+
		"The offer is entry %d of the log, and the acceptance is entry %d. %s have signed a checkpoint that covers both.",
		p.businessNameOf(seller), p.businessNameOf(buyer), p.acknowledged[offer.ID()].Index, acceptance, strings.Join(p.cosigners(final), " and "))
	attach(act, p.custody(ctx, 0, "history", p.first.Item.String(), "--key", keyPath(buyer)))
}

// acceptFirstStone has the buyer accept the open offer, and returns the entry of the acceptance.
func (p *play) acceptFirstStone(ctx context.Context) uint64 {
	s := &p.first
	acceptance := must(s.buyer.Accept(s.ItemRef, s.Offer, s.owner.Party()))
	check(p.append(ctx, acceptance))
	s.Prev = acceptance.ID()
	s.owner = s.buyer
	return p.acknowledged[s.Prev].Index
}

// doubleSale has the stone's owner offer it to two buyers through two nodes. One offer stays open.
func (p *play) doubleSale(ctx context.Context, act *story.Act) {
	var loser error
	p.first.buyer, loser = p.sellTwice(ctx, &p.first.Stone, p.first.owner, p.dealers[3], p.dealers[4])
	refusal, isRefused := errors.AsType[*client.Refused](loser)
	if !isRefused {
		failf("the second offer of one stone: expected a refusal, got %v", loser)
	}
	act.Sentence = fmt.Sprintf("The new owner offers the stone to two buyers at the same moment, through two different nodes. "+
		"Raft puts the two offers in one order. The offer to %s is recorded, and the other offer is refused with %s.",
		p.businessNameOf(p.first.buyer), refusal.Reason)
	act.Details = []story.Detail{story.Text("The refusal says: " + refusal.Message)}
}

// failover kills the leader, has the open offer accepted without it, and starts the killed node again.
func (p *play) failover(ctx context.Context, act *story.Act) {
	leader := must(p.net.Leader(ctx))
	leader.Kill()
	acceptance := p.acceptFirstStone(ctx)
	next := must(p.net.Leader(ctx))
	check(leader.Restart(ctx))
	head := must(p.client.TreeHead(ctx, 0, client.Linearizable))
	check(leader.WaitSize(ctx, head.Size))
	p.compare(ctx, head)
	act.Sentence = fmt.Sprintf("kill -9 ends %s, the Raft leader. The other two nodes elect %s, and record the buyer's acceptance as entry %d. "+
		"%s starts again and catches up. All three nodes then have the same %d entries, byte for byte.",
		leader.Member.Node, next.Member.Node, acceptance, leader.Member.Node, head.Size)
}
