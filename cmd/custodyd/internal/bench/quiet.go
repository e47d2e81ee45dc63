package bench

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/client"
)

// The loads that show what one client's bulk work does to another.
const (
	nameQuiet       = "quiet client, alone"
	nameQuietWrites = "quiet client, beside 30 streams"
	nameQuietReads  = "quiet client, beside 40 readers"
)

const (
	quietPause   = 5 * time.Millisecond // between two writes of the quiet client
	floodStreams = 30
	floodReaders = 40
	// floodShares is how many shares the flood has ready to send.
	floodShares = 10
)

func (b *bencher) quietLoads() []*load {
	return []*load{
		{name: nameQuiet, clients: 1, run: func(ctx context.Context, _ int) (round, error) { return b.quiet(ctx, 0, nil) }},
		{name: nameQuietWrites, clients: 1, run: b.quietBesideWrites},
		{name: nameQuietReads, clients: 1, run: b.quietBesideReads},
	}
}

// quietBesideWrites has one dealer send ten times its share, as fast as it is taken.
func (b *bencher) quietBesideWrites(ctx context.Context, _ int) (round, error) {
	events, err := b.signAs(ctx, b.dealers[1:2], int(floodShares*share.RateDefault*b.quietLength().Seconds()))
	if err != nil {
		return round{}, err
	}
	var next atomic.Int64
	return b.quiet(ctx, floodStreams, func(ctx context.Context, c *client.Client) error {
		stream := c.Stream(ctx, streamWindow(floodStreams), func(client.Result) {})
		for at := next.Add(1); at < int64(len(events)); at = next.Add(1) {
			if _, err := stream.Send(client.Write{Event: events[at]}); err != nil {
				break // Close says why
			}
		}
		return stream.Close()
	})
}

// quietBesideReads has readers fetch the whole ledger again and again.
func (b *bencher) quietBesideReads(ctx context.Context, _ int) (round, error) {
	return b.quiet(ctx, floodReaders, func(ctx context.Context, c *client.Client) error {
		head, err := c.TreeHead(ctx, 0, client.Linearizable)
		for err == nil {
			err = c.Entries(ctx, 0, head.Size, func(uint64, []byte) error { return nil })
		}
		return err
	})
}

// quietLength is longer than a round, because a p99 needs some hundred writes.
func (b *bencher) quietLength() time.Duration { return 2 * b.config.Round }

// quiet times one dealer's single writes at the leader, while workers flood the same node.
func (b *bencher) quiet(ctx context.Context, workers int, flood func(context.Context, *client.Client) error) (round, error) {
	events, err := b.signAs(ctx, b.dealers[:1], 2+int(b.quietLength()/quietPause))
	if err != nil {
		return round{}, err
	}
	connections, err := b.connect(ctx, len(b.net.Nodes())+1) // the first and the last reach the leader
	if err != nil {
		return round{}, err
	}
	defer closeAll(connections)
	runtime.GC()
	flooding, stop := context.WithCancel(ctx)
	var group errgroup.Group
	for range workers {
		group.Go(func() error {
			if err := flood(flooding, connections[len(connections)-1]); flooding.Err() == nil {
				return err
			}
			return nil
		})
	}
	var t tally
	begin := time.Now()
	for ; len(events) > 0 && time.Since(begin) < b.quietLength(); events = events[1:] {
		sent := time.Now()
		if _, err := connections[0].Append(ctx, events[0]); err != nil {
			t.add(nil, round{failed: 1})
		} else {
			t.add([]time.Duration{time.Since(sent)}, round{})
		}
		wait(ctx, quietPause)
	}
	stop()
	return t.round(time.Since(begin)), group.Wait()
}
