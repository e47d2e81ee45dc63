package bench

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	nameRecall = "recall, until in a signed summary"

	// writeInterval paces the writes beside the recalls: 1,000 a second.
	writeInterval = time.Millisecond
	recallPause   = 100 * time.Millisecond
)

// recalls times recalls one after another, while other dealers write at an even rate.
func (b *bencher) recalls(ctx context.Context, _ int) (round, error) {
	events, err := b.sign(ctx, 1+int(b.config.Round/writeInterval))
	if err != nil {
		return round{}, err
	}
	connections, err := b.connect(ctx, 2)
	if err != nil {
		return round{}, err
	}
	defer closeAll(connections)
	var t tally
	var group errgroup.Group
	begin := time.Now()
	group.Go(func() error {
		stream := connections[0].Stream(ctx, streamWindow(1), func(result client.Result) {
			if result.Err != nil {
				t.add(nil, round{failed: 1})
			}
		})
		for i, event := range events {
			wait(ctx, time.Until(begin.Add(time.Duration(i)*writeInterval)))
			if _, err := stream.Send(client.Write{Event: event}); err != nil {
				break // Close says why
			}
		}
		return stream.Close()
	})
	group.Go(func() error {
		for more := true; more; more = time.Since(begin) < b.config.Round {
			took, err := b.recall(ctx, connections[1])
			if err != nil {
				return err
			}
			t.add([]time.Duration{took}, round{})
			wait(ctx, recallPause)
		}
		return nil
	})
	err = group.Wait()
	return t.round(time.Since(begin)), err
}

// recall registers a stone, and returns the time from sending its recall to a verified summary that shows it.
func (b *bencher) recall(ctx context.Context, c *client.Client) (time.Duration, error) {
	stones, err := b.sign(ctx, 1)
	if err != nil {
		return 0, err
	}
	if _, err := c.Append(ctx, stones[0]); err != nil {
		return 0, err
	}
	item := client.RegisteredItem(stones[0])
	event, err := b.signRecall(item)
	if err != nil {
		return 0, err
	}
	sent := time.Now()
	if _, err := c.Append(ctx, event); err != nil {
		return 0, err
	}
	found, err := c.Summaries(ctx, item)
	if err != nil {
		return 0, err
	}
	recalled := func(c summary.Concern) bool { return c.Code == summary.Recalled }
	if s := found[item]; s == nil || !slices.ContainsFunc(s.Body.Concerns, recalled) {
		return 0, errors.New("a summary lacks a recall that was acknowledged before it")
	}
	return time.Since(sent), nil
}

func (b *bencher) signRecall(item ledger.ItemID) (ledger.SignedEvent, error) {
	nodes := b.net.Nodes()
	first, err := trade.DealerOf(b.net.LedgerID(), nodes[0].Association, nodes[0].Governance)
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	key := nodes[1].Governance
	second := ledger.NewPartyID(key.Public().ID())
	body := &custodyv1.Recall{Item: item[:], Ground: custodyv1.RecallGround_RECALL_GROUND_ORIGIN, Second: second[:]}
	draft, err := first.Draft(ledger.EventOf(body), nil, key.Public())
	if err == nil {
		err = draft.Sign(key)
	}
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	return draft.Signed()
}
