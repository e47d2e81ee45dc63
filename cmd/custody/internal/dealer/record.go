package dealer

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/client"
)

// Record returns the graph of an item's verified record, with the item as its first subject. It returns nil if the
// business may not have the record. If the associations do not give it soon, it also reports it as unavailable.
func Record(ctx context.Context, c *client.Client, item ledger.ItemID) (g *provenance.Graph, unavailable bool) {
	ctx, cancel := context.WithTimeout(ctx, newsTimeout)
	defer cancel()
	_, g, err := proof.UpstreamGraph(ctx, c, item)
	if err != nil {
		return nil, IsUnavailable(err)
	}
	return g, false
}

// IsUnavailable reports whether a request failed for lack of an answer, as while too few associations are up.
func IsUnavailable(err error) bool {
	return errors.Is(err, client.ErrUnreachable) || errors.Is(err, context.DeadlineExceeded)
}
