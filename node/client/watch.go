package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Watch iterates over the entries from the index from on: first the existing entries, and then each new one as a
// node applies it. The entries need not be final yet. With an item, it yields only that item's entries. With nil,
// it yields all entries and checks their hash chain; the caller must then be allowed to read the whole log, like an
// auditor.
//
// The client verifies the signatures in each entry. If a node fails or has had no leader for several seconds, another
// node continues with the next entry. The iteration ends when the caller leaves the loop, or with an error. When ctx
// ends, that error wraps the context's cause. It matches [ErrUnreachable] only if no node was serving the watch.
//
// To resume, pass the index after the last entry that you handled. An index greater than the ledger's size is
// refused with [ReasonOutOfRange].
func (c *Client) Watch(ctx context.Context, from uint64, item *ledger.ItemID) iter.Seq2[Entry, error] {
	return watch{client: c, next: from, item: item}.entries(ctx)
}

// WatchMine is like [Client.Watch], for the entries that concern the party that is logged in. Those are its own
// events, events that name it, such as offers to it, and the entries that it may see on its goods. The client
// cannot detect an entry that the node leaves out. The recall of a producer is no such entry: see [Dealer.WatchChanges].
//
// To follow new offers without missing one, call [Client.Status], then list the open offers with [Client.ListItems],
// and then watch from the Size of that status.
func (c *Client) WatchMine(ctx context.Context, from uint64) iter.Seq2[Entry, error] {
	return watch{client: c, next: from, mine: true}.entries(ctx)
}

type watch struct {
	client  *Client
	next    uint64 // index from which to go on
	item    *ledger.ItemID
	mine    bool  // only what concerns the caller
	last    Entry // given last; zero at the start
	yield   func(Entry, error) bool
	stopped bool
}

// entries begins anew each time it is ranged over.
func (w watch) entries(ctx context.Context) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		w := w
		w.yield = yield
		err := w.client.follow(ctx, func() uint64 { return w.next }, func(attempt context.Context, n *node) error {
			err := w.run(attempt, n)
			if n.isUp() && isEndedBy(ctx, err) {
				return &handlerError{fmt.Errorf("the watch has ended: %w", context.Cause(ctx))}
			}
			return err
		})
		if err != nil && !w.stopped {
			yield(Entry{}, err)
		}
	}
}

// isEndedBy reports whether a stream failed only because its caller's context has ended.
func isEndedBy(ctx context.Context, err error) bool {
	if code := status.Code(err); code != codes.Canceled && code != codes.DeadlineExceeded {
		return false
	}
	// The node knows the deadline too, and may report it a moment before the context does.
	if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
		<-ctx.Done()
	}
	return ctx.Err() != nil
}

func (w *watch) run(ctx context.Context, n *node) error {
	request := &custodyv1.WatchRequest{FromIndex: w.next, ConcerningMe: w.mine}
	if w.item != nil {
		request.Item = w.item[:]
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := n.ledger.Watch(ctx, request)
	if err != nil {
		return err
	}
	for {
		response, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return status.Error(codes.Unavailable, "the node ended the stream")
		}
		if err != nil {
			return err
		}
		entry, err := w.client.decodeEntry(n, response.Entry)
		if err != nil {
			return err
		}
		if err := w.check(n, entry); err != nil {
			return err
		}
		w.last, w.next = entry, entry.Index+1
		if w.stopped = !w.yield(entry, nil); w.stopped {
			return nil
		}
	}
}

func (w *watch) check(n *node, entry Entry) error {
	switch {
	case entry.Index < w.next:
		return n.tamperedAt(entry.Index, "it comes after entry %d was given", w.next-1)
	case w.mine && entry.Event == nil:
		return n.tamperedAt(entry.Index, "it holds no event, so it concerns nobody")
	case w.mine:
		return nil
	case w.item != nil && !entry.Names(*w.item):
		return n.tamperedAt(entry.Index, "it does not name the item that is watched")
	case w.item == nil && entry.Index != w.next:
		return n.tamperedAt(entry.Index, "entry %d is missing before it", w.next)
	case w.item == nil && w.last.Entry != nil && entry.Prev != w.last.Leaf:
		return n.tamperedAt(entry.Index, "it does not hold the leaf hash of the entry before")
	}
	return nil
}
