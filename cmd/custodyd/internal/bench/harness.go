package bench

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
)

// connectionsMax bounds the connections that many clients share.
const connectionsMax = 24

// calls has each client make one call after the other until the round is over.
func (b *bencher) calls(ctx context.Context, clients int, call func(context.Context, *client.Client) (bool, error)) (round, error) {
	connections, err := b.connect(ctx, min(clients, connectionsMax))
	if err != nil {
		return round{}, err
	}
	defer closeAll(connections)
	var t tally
	runtime.GC() // what was signed before is not collected while the clock runs
	begin := time.Now()
	err = parallel(ctx, clients, func(worker int) error {
		var latencies []time.Duration
		failed := 0
		for time.Since(begin) < b.config.Round && ctx.Err() == nil {
			sent := time.Now()
			more, err := call(ctx, connections[worker%len(connections)])
			if !more {
				break
			}
			if err != nil {
				failed++
				continue
			}
			latencies = append(latencies, time.Since(sent))
		}
		t.add(latencies, round{failed: failed})
		return ctx.Err()
	})
	r := t.round(time.Since(begin))
	r.began = begin
	return r, err
}

// A feed sends the writes of one stream. Once send returns false the stream is broken.
type feed func(stream int, begin time.Time, send func(...client.Write) bool) error

// streams feeds one stream a client, times every write, and waits for all outcomes.
func (b *bencher) streams(ctx context.Context, clients int, feed feed) (round, error) {
	connections, err := b.connect(ctx, min(clients, connectionsMax))
	if err != nil {
		return round{}, err
	}
	defer closeAll(connections)
	var t tally
	runtime.GC()
	begin := time.Now()
	err = parallel(ctx, clients, func(worker int) error {
		var flight flight
		stream := connections[worker%len(connections)].Stream(ctx, streamWindow(clients), func(result client.Result) {
			flight.landed(result.Sequence, len(result.Receipts), result.Err)
		})
		err := feed(worker, begin, func(writes ...client.Write) bool {
			sequence, err := stream.Send(writes...)
			if err == nil {
				flight.sent(sequence)
			}
			return err == nil
		})
		err = errors.Join(err, stream.Close())
		t.add(flight.latencies, round{done: flight.more, failed: flight.failed})
		return err
	})
	r := t.round(time.Since(begin))
	r.began = begin
	return r, err
}

// streamWindow shares a bounded number of events in flight among the streams.
func streamWindow(clients int) int { return max(8, 2048/clients) }

// flight times the writes of one stream. A result may come before Send has
// returned, so that either end may be seen first.
type flight struct {
	mu        sync.Mutex
	open      map[uint64]time.Time
	latencies []time.Duration // of writes
	more      int             // events of groups beyond the first of each
	failed    int
}

func (f *flight) sent(sequence uint64) {
	now := time.Now()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.either(sequence, now)
}

func (f *flight) landed(sequence uint64, events int, err error) {
	now := time.Now()
	f.mu.Lock()
	defer f.mu.Unlock()
	if err != nil {
		f.failed++
		return
	}
	f.more += events - 1
	f.either(sequence, now)
}

// either notes one end of a write; the second one gives its latency. The caller
// holds the lock.
func (f *flight) either(sequence uint64, now time.Time) {
	other, ok := f.open[sequence]
	if !ok {
		if f.open == nil {
			f.open = map[uint64]time.Time{}
		}
		f.open[sequence] = now
		return
	}
	delete(f.open, sequence)
	f.latencies = append(f.latencies, now.Sub(other).Abs())
}

// parallel runs a function on n goroutines and waits for all of them.
func parallel(ctx context.Context, n int, run func(worker int) error) error {
	errs := make([]error, n)
	var group sync.WaitGroup
	for worker := range n {
		group.Go(func() {
			if errs[worker] = ctx.Err(); errs[worker] == nil {
				errs[worker] = run(worker)
			}
		})
	}
	group.Wait()
	return errors.Join(errs...)
}

// onAllCores makes so many values.
func onAllCores[V any](ctx context.Context, count int, one func(i int) (V, error)) ([]V, error) {
	values := make([]V, count)
	return values, parallel(ctx, runtime.NumCPU(), func(worker int) (err error) {
		for i := worker; i < count && err == nil; i += runtime.NumCPU() {
			values[i], err = one(i)
		}
		return err
	})
}

// connect makes clients spread over the nodes, the leader first, as those of etcd
// are. Each has had an answer when it returns, by which it knows the leader: its
// writes go there. A client of etcd has no such way, and all of them at its leader
// record fewer values than spread (0.7 to 0.95 of the rate).
func (b *bencher) connect(ctx context.Context, count int) ([]*client.Client, error) {
	first, err := b.leader(ctx)
	if err != nil {
		return nil, err
	}
	nodes := len(b.net.Nodes())
	var clients []*client.Client
	for i := range count {
		c, err := b.net.NewClientAs((first+i)%nodes, b.stocks.login(i))
		if err != nil {
			closeAll(clients)
			return nil, err
		}
		b.stocks.assign(c, i)
		clients = append(clients, c)
		// A client's first proof has it ask all nodes for the members. After that it has every
		// connection, so that no handshake is timed, as none of etcd's is.
		if _, err = c.Status(ctx); err == nil {
			_, _, err = c.Final(ctx)
		}
		if err != nil {
			closeAll(clients)
			return nil, err
		}
	}
	return clients, nil
}

// leader gives the position of the leader's node.
func (b *bencher) leader(ctx context.Context) (int, error) {
	leader, err := b.net.Leader(ctx)
	if err != nil {
		return 0, err
	}
	return slices.Index(b.net.Nodes(), leader), nil
}

func closeAll(clients []*client.Client) {
	for _, c := range clients {
		c.Close()
	}
}
