package localnet_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// loadPause is what each writer and each reader waits between two calls.
const loadPause = 100 * time.Millisecond

// history is what clients were told, beside the receipts that the network keeps.
type history struct {
	mu      sync.Mutex
	size    uint64 // the largest that any answer has shown
	heads   []client.TreeHead
	refused []ledger.EventID
}

// reached notes that an answer has shown a size, and returns the largest so far.
func (h *history) reached(size uint64) uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.size = max(h.size, size)
	return h.size
}

// startLoad gives every node a writer, which moves on to other nodes as a dealer's program
// does, and a reader, which stays. stopLoad returns when every write has its outcome.
func (c *cluster) startLoad() {
	running, stop := context.WithCancel(c.ctx)
	var clients sync.WaitGroup
	c.stopLoad = func() { stop(); clients.Wait() }
	for _, node := range c.Nodes() {
		writer, err := client.New(client.Config{Genesis: c.Genesis(), Prefer: node.ClientAddress, AttemptTimeout: 2 * time.Second})
		c.must(err)
		reader := c.clientOf(node)
		clients.Go(func() {
			defer writer.Close()
			c.repeat(running, func() error { return c.tradeStone(running, writer) })
		})
		clients.Go(func() { c.repeat(running, func() error { return c.read(reader) }) })
	}
}

func (c *cluster) repeat(running context.Context, do func() error) {
	for pass(running, loadPause) {
		if err := do(); err != nil && c.ctx.Err() == nil {
			c.t.Errorf("%v", err)
			return
		}
	}
}

// tradeStone sends a new stone on its way. Then its first owner sells it a second time,
// which must be refused.
func (c *cluster) tradeStone(running context.Context, through *client.Client) error {
	registration, err := c.dealers[0].Register(trade.Polished(140_000, nil))
	if err != nil {
		return err
	}
	stone, again := trade.Registered(registration), trade.Registered(registration)
	events, travelErr := stone.Travel(c.dealers, legs[:3])
	secondSale, saleErr := again.Send(c.dealers[0], c.dealers[4], custodyv1.Mode_MODE_SALE)
	if err := errors.Join(travelErr, saleErr); err != nil {
		return err
	}
	for _, event := range append([]ledger.SignedEvent{registration}, events...) {
		if err := c.record(through, client.Write{Event: event}); err != nil || !pass(running, loadPause) {
			return err
		}
	}
	if err := c.record(through, client.Write{Event: secondSale}); !errors.Is(err, client.ErrRefused) {
		return fmt.Errorf("the second sale of a stone was not refused: %v", err)
	}
	c.noteRefused(secondSale.ID())
	return nil
}

func (c *cluster) noteRefused(event ledger.EventID) {
	c.history.mu.Lock()
	defer c.history.mu.Unlock()
	c.history.refused = append(c.history.refused, event)
}

// record sends one event or one group until it is acknowledged or refused.
func (c *cluster) record(through *client.Client, writes ...client.Write) error {
	ctx, cancel := context.WithTimeout(c.ctx, recoveryTimeout)
	defer cancel()
	before := c.history.reached(0)
	receipts, err := appendWrites(ctx, through, writes)
	for (errors.Is(err, client.ErrUnreachable) || errors.Is(err, client.ErrOutcomeUnknown)) && pass(ctx, pollPause) {
		receipts, err = appendWrites(ctx, through, writes)
	}
	if err != nil {
		return fmt.Errorf("a write was not acknowledged: %w", err)
	}
	for _, receipt := range receipts {
		if receipt.Index < before {
			return fmt.Errorf("a write became entry %d, but %d entries were seen before it was sent", receipt.Index, before)
		}
		c.note(trade.Acknowledged{Receipt: receipt, At: time.Now()})
		c.history.reached(receipt.Index + 1)
	}
	return nil
}

func appendWrites(ctx context.Context, through *client.Client, writes []client.Write) ([]ledger.Receipt, error) {
	if len(writes) > 1 {
		return through.AppendGroup(ctx, writes)
	}
	if writes[0].Event.ID()[0]%8 == 0 { // the leader proposes these at other times
		receipt, _, err := through.AppendFinal(ctx, writes[0].Event, writes[0].Openings...)
		return []ledger.Receipt{receipt}, err
	}
	receipt, err := through.Append(ctx, writes[0].Event, writes[0].Openings...)
	return []ledger.Receipt{receipt}, err
}

// read makes a linearizable read. A node need not answer, but an answer must be fresh.
func (c *cluster) read(through *client.Client) error {
	ctx, cancel := context.WithTimeout(c.ctx, time.Second)
	defer cancel()
	before := c.history.reached(0)
	head, err := through.TreeHead(ctx, 0, client.Linearizable)
	switch {
	case errors.Is(err, client.ErrUnreachable), err != nil && ctx.Err() != nil:
		return nil
	case err != nil:
		return err
	case head.Size < before:
		return fmt.Errorf("stale read: %s shows %d entries, but %d were seen before it was asked", head.Node, head.Size, before)
	}
	c.history.mu.Lock()
	defer c.history.mu.Unlock()
	c.history.size, c.history.heads = max(c.history.size, head.Size), append(c.history.heads, head)
	return nil
}

func (n *network) clientOf(node *localnet.Node) *client.Client {
	only, err := node.Client()
	n.must(err)
	return only
}

func (n *network) newStone() ledger.SignedEvent {
	event, err := n.dealers[0].Register(trade.Polished(140_000, nil))
	n.must(err)
	return event
}

// write demands that the cluster records one more event.
func (c *cluster) write() {
	c.t.Helper()
	c.must(c.record(c.client, client.Write{Event: c.newStone()}))
}

// missBulk kills a node and records large groups. The paced load rests: small entries before or
// between them would spread them over several of raft's requests.
func (c *cluster) missBulk(node *localnet.Node, groups int) {
	c.stopLoad()
	c.kill(node)
	for range groups {
		c.must(c.record(c.client, c.privateGroup()...))
	}
	c.startLoad()
}

// checkHistory compares every read and every refusal with the ledger as it ended.
func (c *cluster) checkHistory(entries [][]byte) {
	var tree merkle.Frontier
	roots, recorded := map[uint64]merkle.Hash{}, map[ledger.EventID]bool{}
	for _, b := range entries {
		tree.Append(merkle.LeafHash(b), func(uint8, uint64, merkle.Hash) {})
		roots[tree.Size()] = tree.Root()
		entry, err := ledger.DecodeEntry(b)
		c.must(err)
		recorded[entry.Signed.ID()] = true
	}
	for _, head := range c.history.heads {
		if head.Root != roots[head.Size] {
			c.t.Errorf("fork: %s showed root %s for %d entries, the ledger has %s", head.Node, head.Root, head.Size, roots[head.Size])
		}
	}
	for _, event := range c.history.refused {
		if recorded[event] {
			c.t.Errorf("event %s was refused and is in the ledger", event)
		}
	}
}
