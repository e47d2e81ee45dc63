package client

import (
	"context"
	"errors"
	"io"
	"iter"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Watch gives entries from an index on, old ones first and then new ones as a
// node applies them, each verified, until ctx ends or a node refuses. With an
// item only the entries that name it are given; without one, each entry must
// hold the leaf hash of the one before. A node that goes away is replaced by
// the next one; the last pair has an error. The next index to come may be
// watched; one beyond it is refused with ReasonOutOfRange.
func (c *Client) Watch(ctx context.Context, from uint64, item *ledger.ItemID) iter.Seq2[Entry, error] {
	return watch{client: c, next: from, item: item}.entries(ctx)
}

// WatchMine is Watch of what concerns the party that Config.Login names: its own entries,
// and those on items as far as it sees them. That none is missing is the node's word.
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
		err := w.client.follow(ctx, func() uint64 { return w.next }, w.run)
		if err != nil && !w.stopped {
			yield(Entry{}, err)
		}
	}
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
