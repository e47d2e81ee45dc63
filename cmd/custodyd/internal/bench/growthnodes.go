package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// tradersCount streams send at once while a ledger grows.
const tradersCount = 16

// bytes is how many bytes of signed events were sent.
func (b *bencher) bytes() (n uint64) {
	for _, l := range b.traders {
		n += l.bytes
	}
	return n
}

func (b *bencher) pids() (pids []int) {
	for _, node := range b.net.Nodes() {
		pids = append(pids, node.PID())
	}
	return pids
}

// tradeFor signs enough events first, then appends them for a time.
func (b *bencher) tradeFor(ctx context.Context, during time.Duration) (round, error) {
	each := int(during.Seconds()*b.expected(nameStreamed, eventsPerSecondMax))/len(b.traders) + 1
	if err := parallel(ctx, len(b.traders), func(i int) error { return b.traders[i].ahead(each) }); err != nil {
		return round{}, err
	}
	r, err := b.trade(ctx, func(begin time.Time) bool { return time.Since(begin) < during })
	b.fastest[nameStreamed] = max(b.fastest[nameStreamed], r.rate())
	return r, err
}

// trade sends the traders' events while more says so. All of them must be recorded. The round lasts until
// every node has indexed them.
func (b *bencher) trade(ctx context.Context, more func(begin time.Time) bool) (round, error) {
	before := cpuTime(b.pids())
	r, err := b.streams(ctx, len(b.traders), func(i int, begin time.Time, send func(...client.Write) bool) error {
		for more(begin) {
			event, err := b.traders[i].next()
			if err != nil || !send(client.Write{Event: event}) {
				return err
			}
		}
		return nil
	})
	if err == nil && r.failed > 0 {
		err = fmt.Errorf("%d good events were not recorded", r.failed)
	}
	if err == nil {
		err = b.awaitIndexes(ctx)
	}
	r.took = time.Since(r.began)
	r.cpu = cpuTime(b.pids()) - before
	return r, err
}

// size is the number of entries of the ledger.
func (b *bencher) size(ctx context.Context) (uint64, error) {
	c, err := b.net.NewClient(0)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	head, err := c.TreeHead(ctx, 0, client.Linearizable)
	return head.Size, err
}

// settled waits until every node has all entries, and says how many there are.
func (b *bencher) settled(ctx context.Context) (uint64, error) {
	size, err := b.size(ctx)
	for _, node := range b.net.Nodes() {
		if err == nil {
			err = node.WaitSize(ctx, size)
		}
	}
	return size, err
}

// restart kills a node, starts it, and says how long it took from the start to the
// first linearizable read that it answered, and how much CPU time of the node.
func (b *bencher) restart(ctx context.Context, node *localnet.Node) (took, cpu time.Duration, err error) {
	node.Kill()
	begin := time.Now()
	if err := node.Restart(ctx); err != nil {
		return 0, 0, err
	}
	// A client of before would wait before it dials again.
	c, err := client.New(client.Config{Genesis: b.net.Genesis(), Addresses: []string{node.Member.Node + "=" + node.ClientAddress}})
	if err != nil {
		return 0, 0, err
	}
	defer c.Close()
	if _, err := c.TreeHead(ctx, 0, client.Linearizable); err != nil {
		return 0, 0, err
	}
	return time.Since(begin), cpuTime([]int{node.PID()}), nil
}

// agreed gives the root of all nodes at a size.
func (b *bencher) agreed(ctx context.Context, size uint64) (string, error) {
	var root merkle.Hash
	for i, node := range b.net.Nodes() {
		c, err := node.Client()
		if err != nil {
			return "", err
		}
		head, err := c.TreeHead(ctx, size, client.Linearizable)
		switch {
		case err != nil:
			return "", err
		case i == 0:
			root = head.Root
		case head.Root != root:
			return "", fmt.Errorf("the nodes do not agree: at %d entries %s has root %s, %s has %s", size, b.net.Nodes()[0].Member.Node, root, node.Member.Node, head.Root)
		}
	}
	return root.String(), nil
}
