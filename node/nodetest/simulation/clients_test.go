package simulation

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const clientTimeout = 2 * time.Second

var verifier = sign.NewVerifier(sign.PreparedKeysDefault)

// underLoad runs a script while every node has a writer and a reader. Then it ends all
// faults and checks the cluster. The trade is made up.
func (c *cluster) underLoad(r *rand.Rand, pause time.Duration, script func()) {
	c.withClients(r, pause, script)
	c.members, c.leaving = c.others(c.leaving), nil // it runs on, and must do no harm
	c.recoverAndCheck()
}

// withClients is underLoad without the check.
func (c *cluster) withClients(r *rand.Rand, pause time.Duration, script func()) {
	ctx, stop := context.WithCancel(c.ctx)
	defer stop()
	var clients sync.WaitGroup
	repeat := func(pause time.Duration, step func(*rand.Rand)) {
		r := c.random(r.Uint64())
		clients.Go(func() {
			for sleep(ctx, upTo(r, pause)) {
				step(r)
			}
		})
	}
	for _, m := range c.members {
		repeat(pause, func(r *rand.Rand) { c.trade(m, r) })
		repeat(pause/2, func(*rand.Rand) { c.read(m) })
	}
	script()
	c.heal()
	stop()
	clients.Wait()
}

// trade registers a stone, and sometimes does more.
func (c *cluster) trade(m *member, r *rand.Rand) {
	p := m.serving()
	if p == nil {
		return
	}
	registration := c.newStone()
	next := r.IntN(8)
	recorded := c.submitWaiting(m, next == 2, registration)
	switch next {
	case 0, 1:
		c.submit(pick(r, c.members...), registration)
	case 2:
		p.cosigner.Want(p.replica.Size())
	case 3:
		if recorded {
			c.acceptTooEarly(m, trade.Registered(registration))
		}
	}
}

// acceptTooEarly sends the answer to an offer before the offer. It is refused, but would
// stand on a node that applied it a second time.
func (c *cluster) acceptTooEarly(m *member, stone trade.Stone) {
	offer := must(stone.Send(c.seller, c.buyer, custodyv1.Mode_MODE_SALE))
	c.submit(m, must(c.buyer.Accept(stone.ItemRef, stone.Offer, c.seller.Party())))
	c.submit(m, offer)
}

func (c *cluster) newStone() ledger.SignedEvent {
	return must(c.seller.Register(trade.Polished(200_000, nil)))
}

func (c *cluster) admit(name string) trade.Dealer {
	dealer := must(trade.NewDealer(ledger.GenesisID(c.genesisFile), name))
	admission, opening, err := dealer.Admit(c.founder, "BE", custodyv1.Role_ROLE_DEALER)
	c.record(must(admission, err), opening)
	return dealer
}

// record sends an event until it is acknowledged, and returns how long that took.
func (c *cluster) record(event ledger.SignedEvent, openings ...ledger.Opening) time.Duration {
	began := time.Now()
	c.until("acknowledged write", func() bool {
		leader := c.leader()
		return leader.elected() && c.submit(leader, event, openings...)
	})
	return time.Since(began)
}

// submit sends an event once, and reports whether it was acknowledged.
func (c *cluster) submit(m *member, event ledger.SignedEvent, openings ...ledger.Opening) bool {
	return c.submitWaiting(m, false, event, openings...)
}

// submitWaiting is submit for a client that may say that it will wait for final.
func (c *cluster) submitWaiting(m *member, final bool, event ledger.SignedEvent, openings ...ledger.Opening) bool {
	p := m.serving()
	if p == nil {
		return false
	}
	decoded, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, event)
	verified, _ := ledger.Verify(verifier, []*ledger.Event{decoded})
	ctx, cancel := p.beginRequest()
	defer cancel()
	c.history.sent(event.ID())
	outcome, err := p.replica.Submit(ctx, ledger.Submission{{VerifiedEvent: verified[0], Openings: openings}}, contract.WaitOf(final))
	switch {
	case !p.alive() || errors.Is(err, consensus.ErrOutcomeUnknown):
	case err != nil || outcome.Rejection != nil:
		c.history.refused(event.ID())
	default:
		c.history.acknowledged(event.ID(), outcome.Receipts[0])
		return true
	}
	return false
}

// read makes one linearizable read.
func (c *cluster) read(m *member) {
	p := m.serving()
	if p == nil {
		return
	}
	ctx, cancel := p.beginRequest()
	defer cancel()
	called := c.history.tick()
	snapshot, err := p.replica.Read(ctx, nil)
	if err != nil {
		return
	}
	defer snapshot.Close()
	if p.alive() {
		c.history.read(called, snapshot.Size())
		c.history.sawHead("linearizability: a read at "+m.name, snapshot.Size(), snapshot.Root())
	}
}

func (p *process) beginRequest() (context.Context, context.CancelFunc) {
	p.cluster.operations.Add(1)
	p.wait(0)
	return context.WithTimeout(p.ctx, clientTimeout)
}
