package stockimport

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/client"
)

// Refresh brings a book up to date before a list is compared with it. A node of an earlier
// version may take registrations and show nothing. Then fresh is false, and the book as it
// is and the ledger's references keep stones from being registered twice.
func Refresh(ctx context.Context, c *client.Client, b *book.Book, list *stocklist.List) (fresh bool, err error) {
	closed := b.Refresh(ctx, c)
	if !errors.Is(closed, &client.Refused{Reason: client.ReasonReadsClosed}) {
		return closed == nil, closed
	}
	old, err := b.OldFiles()
	if err != nil || len(old) == 0 {
		return false, err
	}
	for row := range list.Rows() {
		if row.Stock == "" { // an earlier version gave it another reference
			return false, fmt.Errorf("%s has no stock number, so only a node can tell whether an earlier import registered it; ask your association to upgrade its node: %w", row.Place, closed)
		}
	}
	return false, nil
}
