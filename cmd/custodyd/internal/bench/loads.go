package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// unary appends one event a call, each client one call at a time.
func (b *bencher) unary(ctx context.Context, clients int) (round, error) {
	events, err := b.pool(ctx, nameUnary, clients, eventsPerClientMax)
	if err != nil {
		return round{}, err
	}
	var next atomic.Int64
	registered := make([]bool, len(events))
	r, err := b.calls(ctx, clients, func(ctx context.Context, c *client.Client) (bool, error) {
		at := int(next.Add(1)) - 1
		if at >= len(events) {
			return false, nil
		}
		_, err := c.Append(ctx, events[at])
		registered[at] = err == nil
		return true, err
	})
	for at, event := range events {
		if registered[at] {
			b.recorded.add(event)
			b.stocks.add(event)
		}
	}
	return r, err
}

// final appends one event a call, each client one call at a time, and waits for
// the proof under a final checkpoint, which it verifies.
func (b *bencher) final(ctx context.Context, clients int) (round, error) {
	events, err := b.pool(ctx, nameFinal, clients, eventsPerClientMax)
	if err != nil {
		return round{}, err
	}
	var next atomic.Int64
	return b.calls(ctx, clients, func(ctx context.Context, c *client.Client) (bool, error) {
		at := int(next.Add(1)) - 1
		if at >= len(events) {
			return false, nil
		}
		_, proof, err := c.AppendFinal(ctx, events[at])
		if err == nil && proof == nil {
			err = errors.New("not final in time")
		}
		return true, err
	})
}

// repeat makes a load of one kind of read.
func (b *bencher) repeat(read func(context.Context, *client.Client) error) func(context.Context, int) (round, error) {
	return func(ctx context.Context, clients int) (round, error) {
		return b.calls(ctx, clients, func(ctx context.Context, c *client.Client) (bool, error) { return true, read(ctx, c) })
	}
}

// item gives an item to read. Something has happened to every other one since it was
// registered.
func (b *bencher) item(c *client.Client) ledger.ItemID {
	if b.stocks != nil {
		return client.RegisteredItem(b.stocks.of(c).any())
	}
	if rand.IntN(2) == 0 {
		return client.RegisteredItem(b.traded.any())
	}
	return client.RegisteredItem(b.recorded.any())
}

// read asks for items that were registered before, linearizably.
func (b *bencher) read(ctx context.Context, c *client.Client) error {
	_, err := c.GetItem(ctx, b.item(c), client.Linearizable)
	return err
}

// proven asks for items linearizably, and verifies the proof that what last happened to
// each is in the tree of a final checkpoint.
func (b *bencher) proven(ctx context.Context, c *client.Client) error {
	_, last, err := c.ProveItem(ctx, b.item(c), client.Linearizable)
	if err == nil && last == nil {
		err = errors.New("it has no proof")
	}
	return err
}

// proof asks where events stand, linearizably, and verifies the proof that each is
// in the tree of a final checkpoint.
func (b *bencher) proof(ctx context.Context, c *client.Client) error {
	event := b.recorded.any()
	state, err := c.ReceiptState(ctx, client.ReceiptQuery{Event: event.ID(), Signed: &event})
	if err == nil && state.Proof == nil {
		err = errors.New("it has no proof")
	}
	return err
}

// stated asks for items under a final checkpoint, and verifies what several
// associations state of them and how each item came into being.
func (b *bencher) stated(ctx context.Context, c *client.Client) error {
	_, err := c.FinalItem(ctx, b.item(c))
	return err
}

// againItems is how many items of a sample statedAgain asks for: a shop's window.
const againItems = 200

// statedAgain is stated for few items, so that nodes have kept most of the statements.
func (b *bencher) statedAgain(ctx context.Context, c *client.Client) error {
	from := &b.recorded
	if b.stocks != nil {
		from = b.stocks.of(c)
	}
	_, err := c.FinalItem(ctx, client.RegisteredItem(from.among(againItems)))
	return err
}

// streamed appends over one stream a client.
func (b *bencher) streamed(ctx context.Context, clients int) (round, error) {
	events, err := b.pool(ctx, nameStreamed, clients, eventsPerSecondMax)
	if err != nil {
		return round{}, err
	}
	var next atomic.Int64
	return b.streams(ctx, clients, func(_ int, begin time.Time, send func(...client.Write) bool) error {
		for time.Since(begin) < b.config.Round {
			if at := int(next.Add(1)) - 1; at >= len(events) || !send(client.Write{Event: events[at]}) {
				break
			}
		}
		return nil
	})
}

// groupEvents is as many as the puts in a transaction of etcd.
const groupEvents = 128

// groups appends atomic groups of registrations, each client one group at a time, as etcd's clients send transactions.
// One dealer signs all groups, because nodes would hold several dealers to their shares.
func (b *bencher) groups(ctx context.Context, clients int) (round, error) {
	alone := time.Now().Add(share.Presence)
	count := clients + int(b.config.Round.Seconds()*b.expected(nameGroups, eventsPerSecondMax))/groupEvents
	first, now := b.stories, uint64(time.Now().UnixMilli())
	b.stories += uint64(count)
	dealer := *b.cast
	dealer.Parties = dealer.Parties[:1]
	groups, err := onAllCores(ctx, count, func(i int) (told, error) {
		events, err := dealer.Parcel(first+uint64(i), groupEvents, now)
		return told{events: events, group: true}, err
	})
	if err != nil {
		return round{}, err
	}
	wait(ctx, time.Until(alone)) // or the dealer is held to its share, for the sake of the load before
	var next atomic.Int64
	r, err := b.calls(ctx, clients, func(ctx context.Context, c *client.Client) (bool, error) {
		at := int(next.Add(1)) - 1
		if at >= len(groups) {
			return false, nil
		}
		_, err := c.AppendGroup(ctx, groups[at].writes()[0])
		return true, err
	})
	r.done *= groupEvents
	return r, err
}

// audit replays and verifies the whole ledger of one node from entry 0.
func (b *bencher) audit(ctx context.Context, _ int) (round, error) {
	r, _, err := b.auditAt(ctx, b.net.Nodes()[0])
	return r, err
}

func (b *bencher) auditAt(ctx context.Context, node *localnet.Node) (round, *audit.State, error) {
	c, err := node.Client()
	if err != nil {
		return round{}, nil, err
	}
	state, err := audit.Start(b.net.Genesis())
	if err != nil {
		return round{}, nil, err
	}
	runtime.GC()
	self := []int{os.Getpid()}
	begin, cpuBefore := time.Now(), cpuTime(self)
	auditor := &audit.Auditor{State: state, Sources: []audit.Source{source{c, node.ClientAddress}}}
	report, err := auditor.Run(ctx)
	if err != nil {
		return round{}, nil, err
	}
	if !report.OK() {
		return round{}, nil, fmt.Errorf("the ledger that was measured does not hold: %v %v", report.Findings(), report.Sources[0].Err)
	}
	return round{took: time.Since(begin), done: int(report.Head.Size), auditCPU: cpuTime(self) - cpuBefore}, state, nil
}

// source is a node as an auditor reads it.
type source struct {
	client *client.Client
	name   string
}

func (s source) Name() string { return s.name }

func (s source) Head(ctx context.Context) (audit.TreeHead, error) {
	head, err := s.client.TreeHead(ctx, 0, client.Linearizable)
	return audit.TreeHead{Size: head.Size, Root: head.Root}, err
}

func (s source) Entries(ctx context.Context, from, to uint64, yield func([]byte) error) error {
	return s.client.Entries(ctx, from, to, func(_ uint64, entry []byte) error { return yield(entry) })
}
