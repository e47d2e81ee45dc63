package dealer

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Listed is Stock for a node's own lists. Items are described as they stand for a party, which may be another one.
func (s *Service) Listed(ctx context.Context, of ledger.PartyID, lists []client.ItemQuery, q Query) (*Stock, error) {
	s = &Service{Book: s.Book, Client: s.Client, Now: s.Now, subject: of}
	views := map[ledger.ItemID]*custodyv1.ItemView{}
	for _, list := range lists {
		for view, err := range s.Client.ListItems(ctx, list, client.Linearizable) {
			if err != nil {
				return nil, err
			}
			views[itemOf(view.Item)] = view
		}
	}
	found, err := fetchEach(ctx, slices.Collect(maps.Keys(views)), func(ctx context.Context, id ledger.ItemID) (*fetched, error) {
		return s.fetch(ctx, id, views[id], 0)
	})
	if err != nil {
		return nil, err
	}
	private := map[ledger.ItemID]book.Private{}
	err = s.Book.Items(func(item book.Item) error {
		private[item.ID] = item.Private
		return nil
	})
	n, wanted := s.namer(), newSearch(q.Text)
	var lines []*Line
	for _, f := range found {
		l := n.line(&book.Row{Copy: f.Copy, Private: private[f.ID]})
		l.Alerts = alerts(f.Copy)
		if q.admits(l) && (wanted == nil || wanted.finds(l, textOf(l))) {
			l.Label = cmp.Or(words.OneLine(l.Stock), l.ID.String())
			lines = append(lines, l)
		}
	}
	slices.SortFunc(lines, Compare)
	return &Stock{q.page(lines), Total(lines)}, err
}
