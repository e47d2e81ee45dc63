package dealer

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/client"
)

// Record returns the graph of an item's verified record, with the item as its first subject. It returns nil if the
// business may not have the record, or if the associations do not give it soon.
func Record(ctx context.Context, c *client.Client, item ledger.ItemID) *provenance.Graph {
	ctx, cancel := context.WithTimeout(ctx, doubtTimeout)
	defer cancel()
	_, g, err := proof.UpstreamGraph(ctx, c, item)
	if err != nil {
		return nil
	}
	return g
}
