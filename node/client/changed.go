package client

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Changes is one page from [Client.ListChanged], or one step of [Dealer.WatchChanges].
type Changes struct {
	// Items are the changed items. An item may occur more than once.
	Items []ledger.ItemID
	// Next is the index to pass to the next call.
	Next uint64
	// Size is the ledger's size. Once Next has reached it, there are no more changes.
	Size uint64
}

// ListChanged returns a party's items that were changed by entries from the index from on. One call examines a
// limited number of entries, so call again with [Changes.Next] until that reaches [Changes.Size]. Items that the
// party may no longer see, such as one whose offer was withdrawn, are left out.
//
// The read is [Linearizable], and one node supplies it without proof.
func (c *Client) ListChanged(ctx context.Context, party ledger.PartyID, from uint64) (*Changes, error) {
	var changes *Changes
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
		response, err := n.ledger.ListChanged(ctx, &custodyv1.ListChangedRequest{Party: party[:], FromIndex: from})
		if err != nil {
			return err
		}
		changes = &Changes{Next: response.NextIndex, Size: response.ReadAt.GetSize()}
		if changes.Next <= from && changes.Next < changes.Size {
			return n.tampered("a list of changes that does not advance")
		}
		for _, item := range response.Items {
			if len(item) != len(ledger.ItemID{}) {
				return n.tampered("an item id of %d bytes", len(item))
			}
			changes.Items = append(changes.Items, ledger.ItemID(item))
		}
		return nil
	})
	return keep(changes, err)
}

// newsInterval is how often a watch asks for changed summaries, of which no stream tells.
const newsInterval = 2 * time.Second

// WatchChanges iterates over the changes of the dealer's goods from the index from on, and waits for new ones. It
// covers new offers to the dealer, and bad news that names no item, such as the recall of a producer or a late finding
// on a lot. Read the items with [Dealer.GetItem] for their stops, or with [Client.Summaries] for all their concerns.
//
// To resume, pass the [Changes.Next] of the last step that you handled. The iteration ends when the caller leaves the
// loop, or with an error, which wraps the context's cause when ctx ends. After [ErrUnreachable], a service should
// resume. One node supplies the changes, without proof.
func (d *Dealer) WatchChanges(ctx context.Context, from uint64) iter.Seq2[Changes, error] {
	return func(yield func(Changes, error) bool) {
		for next := from; ctx.Err() == nil; d.awaitEntry(ctx, next) {
			changes, err := d.changesFrom(ctx, next)
			if err != nil {
				yield(Changes{}, err)
				return
			}
			if len(changes.Items) > 0 && !yield(changes, nil) {
				return
			}
			next = changes.Next
		}
		yield(Changes{}, context.Cause(ctx))
	}
}

// awaitEntry returns when an entry from an index on concerns the dealer, or after newsInterval.
func (d *Dealer) awaitEntry(ctx context.Context, from uint64) {
	ctx, cancel := context.WithTimeout(ctx, newsInterval)
	defer cancel()
	for _, err := range d.WatchMine(ctx, from) {
		if err == nil {
			return
		}
	}
	<-ctx.Done() // the next request for changes reports a lasting failure
}

// changesFrom returns, once each, the items whose state or summary may have changed from an index on.
func (d *Dealer) changesFrom(ctx context.Context, from uint64) (Changes, error) {
	party := d.Party()
	news, err := d.ListChangedSummaries(ctx, party, from)
	if err != nil {
		return Changes{}, err
	}
	items := news.Items
	for next := from; next < news.Size; {
		page, err := d.ListChanged(ctx, party, next)
		if err != nil {
			return Changes{}, err
		}
		items = append(items, page.Items...)
		if next = page.Next; next >= page.Size {
			break
		}
	}
	// If there is too much news, or a recovery has shortened the ledger, any item may have changed.
	if news.All || news.Size < from {
		for _, query := range []ItemQuery{{Owner: &party}, {Holder: &party}, {OfferedTo: &party}, {Had: &party}} {
			for view, err := range d.Client.ListItems(ctx, query, Linearizable) {
				if err != nil {
					return Changes{}, err
				}
				items = append(items, ledger.ItemID(view.Item))
			}
		}
	}
	slices.SortFunc(items, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	return Changes{Items: slices.Compact(items), Next: news.Size, Size: news.Size}, nil
}
