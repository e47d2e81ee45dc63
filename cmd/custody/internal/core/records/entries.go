package records

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Entries returns the graph of an item's verified bundle, with the item as its first subject. It returns nil if the
// business may not read the bundle, or on any other error. unavailable reports that no answer came in time.
func Entries(ctx context.Context, c *client.Client, item ledger.ItemID) (g *provenance.Graph, unavailable bool) {
	ctx, cancel := context.WithTimeout(ctx, NewsTimeout)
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

var newsUnchecked = summary.Concern{Code: summary.NotChecked, Ground: summary.NoNews}

// FetchNews returns a node's view of an item and its concerns as of today, even if the goods have left.
func FetchNews(ctx context.Context, c *client.Client, item ledger.ItemID) (*custodyv1.ItemView, summary.Concerns, error) {
	now, err := c.GetItem(ctx, item, client.Linearizable)
	news := summary.OfView(now.GetItem())
	if err != nil || now.AsOfIndex != 0 && now.Item.GetNews() == nil {
		news = news.With(newsUnchecked)
	}
	return now.GetItem(), news, err
}
