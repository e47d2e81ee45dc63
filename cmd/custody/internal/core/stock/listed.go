package stock

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Listed is Stock for a node's own lists. Items are described as they stand for a party, which may be another one.
func (s *Service) Listed(ctx context.Context, of ledger.PartyID, lists []client.ItemQuery, q Query) (*List, error) {
	own := s
	other := s.As(of)
	s = New(other, records.New(other), own.lineage, own.unrecorded, own.waitingSales)
	views := map[ledger.ItemID]*custodyv1.ItemView{}
	for _, list := range lists {
		for view, err := range s.Client.ListItems(ctx, list, client.Linearizable) {
			if err != nil {
				return nil, err
			}
			views[wire.ItemID(view.Item)] = view
		}
	}
	found, err := records.FetchEach(ctx, slices.Collect(maps.Keys(views)), func(ctx context.Context, id ledger.ItemID) (*records.Record, error) {
		return s.records.Fetch(ctx, id, views[id], 0)
	})
	if err != nil {
		return nil, err
	}
	private := map[ledger.ItemID]book.Private{}
	err = s.Book.Items(func(item book.Item) error {
		private[item.ID] = item.Private
		return nil
	})
	known, knownErr := s.Book.RowsByID(slices.Collect(maps.Keys(views)))
	if err := cmp.Or(err, knownErr); err != nil {
		return nil, err
	}
	n, wanted := s.Builder(), newSearch(q.Text, false)
	advisories, listErr := s.records.ListAdvisories(ctx, of)
	oversees, _ := own.Oversees(ctx) // if that is not known, others' goods stay not checked
	var all, unread, items []*Item
	for _, f := range found {
		row := &book.Row{Copy: f.Copy, Private: private[f.ID], Advisories: advisories[f.ID]}
		if last := known[f.ID]; last != nil {
			row.Cached = last.Cached
			row.Cached.Stale = 1
		}
		l, err := n.build(row, f)
		if err != nil {
			return nil, err
		}
		if all = append(all, l); listErr != nil {
			l.Concerns = l.Concerns.With(advisoriesUnchecked)
		} else if !s.records.IsCurrent(row) && (oversees || own.records.GetsRecord(f.Copy)) {
			unread = append(unread, l)
		}
	}
	if err := own.addRecords(ctx, unread, changedSummaries); err != nil {
		return nil, err
	}
	if err := own.flagViews(all); err != nil {
		return nil, err
	}
	if err := own.Describe(all...); err != nil {
		return nil, err
	}
	for _, l := range all {
		if q.admits(l) && (wanted == nil || wanted.Finds(&book.Listing{Item: l.ID, Report: l.Report, Words: textOf(l)})) {
			l.Label = cmp.Or(words.OneLine(l.Stock), l.ID.String())
			items = append(items, l)
		}
	}
	rows, err := s.tableRows(items, false)
	keyOf := positionOf
	if q.After != nil {
		keyOf = func(l *Item) []byte { return l.ID[:] }
		items = slices.DeleteFunc(items, func(l *Item) bool { return bytes.Compare(l.ID[:], q.After[:]) <= 0 })
	}
	slices.SortFunc(items, func(a, b *Item) int { return bytes.Compare(keyOf(a), keyOf(b)) })
	page, more := pageOf(items, q)
	return &List{Items: page, Totals: total(nil, rows).Totals, More: more}, err
}
