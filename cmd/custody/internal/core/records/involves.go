package records

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/node/client"
)

// Involves reports whether an entry from a node may concern the business: it names the business, an item in its book,
// or a part of such an item. A node with open reads also sends unrelated entries, if it is of an earlier version or the
// client has not logged in. Sync the book first.
func (s *Reader) Involves(ctx context.Context, entry client.Entry) (bool, error) {
	if me := s.Book.Party; entry.Event.Subject() == me || slices.Contains(entry.Event.Parties(), me) {
		return true, nil
	}
	for _, item := range entry.Event.Touches() {
		for range wire.NestingMax {
			rows, err := s.Book.Rows(book.WithID(item).Brief())
			if err != nil {
				return false, err
			}
			if len(rows) > 0 {
				return true, nil
			}
			now, err := s.Client.GetItem(ctx, item, client.Stale)
			if errors.Is(err, client.ErrRefused) { // a node that restricts reads sends only relevant entries
				return true, nil
			}
			if err != nil {
				return false, err
			}
			if len(now.Item.GetWithin()) == 0 {
				break
			}
			item = wire.ItemID(now.Item.Within)
		}
	}
	return false, nil
}
