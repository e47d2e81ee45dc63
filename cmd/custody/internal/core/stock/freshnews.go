package stock

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
)

var advisoriesUnchecked = summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecalls}

// depth is how much refresh reads.
type depth int

const (
	advisoriesOnly   depth = iota
	changedSummaries       // those that may say more than the book
	wholeRecords           // every summary, and the entries
)

// refresh gives items that were just fetched their concerns and summary as of now. Whatever does not arrive is marked
// as not checked, and known concerns stay.
func (s *Service) refresh(ctx context.Context, items []*Item, read depth) error {
	n := s.Builder()
	ids := make([]ledger.ItemID, len(items))
	for i, item := range items {
		ids[i] = item.ID
	}
	known, err := s.Book.RowsByID(ids)
	if err != nil {
		return err
	}
	aged, err := s.Book.SummariesToRecheck(s.Synced(), len(ids), ids...)
	if err != nil {
		return err
	}
	exact := s.isUpToDate(ctx)
	var failure error
	var unread []*Item
	for _, item := range items {
		row := known[item.ID]
		if row != nil {
			item.row.Cached = row.Cached
			item.row.Advisories = row.Advisories
		}
		if !exact || row == nil || row.Place == book.Gone || row.Entry != item.Entry || item.State == Waiting || slices.Contains(aged, item.ID) {
			if item.row.Cached.Stale = 1; failure == nil {
				failure = s.fetchAdvisories(ctx, item)
			}
		}
		item.recorded = nil
		if err := n.applyBook(item); err != nil {
			return err
		}
		if failure != nil {
			item.Concerns = item.Concerns.With(advisoriesUnchecked)
		} else if read == wholeRecords || read == changedSummaries && s.lacksRecord(&item.row) {
			unread = append(unread, item)
		}
	}
	err = s.addRecords(ctx, unread, read)
	for _, item := range items {
		isSigned := item.recorded != nil && item.recorded.Basis == proof.BySignatures
		if !isSigned && item.row.Place == book.Gone && item.row.View.GetNews() == nil && !s.Owns(item.row.View) && failure == nil {
			_, news, _ := records.FetchNews(ctx, s.Client, item.ID) // a failure is marked as not checked
			item.Concerns = item.Concerns.With(news...)
		}
	}
	// Lines whose record could not be read still get their flags and descriptions.
	flagErr := s.flagViews(items)
	describeErr := s.Describe(items...)
	return cmp.Or(err, flagErr, describeErr, ctx.Err())
}

// flagViews screens the items whose record was never read.
func (s *Service) flagViews(items []*Item) error {
	setup, err := s.records.Screening()
	for _, item := range items {
		if err == nil && item.recorded == nil && item.row.Cached.At == 0 && !item.left {
			var whole *records.Record
			if whole, err = item.readParts(); err != nil {
				return err
			}
			var flags summary.Concerns
			flags, err = setup.FlagView(whole)
			item.Concerns = item.Concerns.With(flags...)
		}
	}
	return err
}

// isUpToDate reports whether the ledger has no entry that the last sync lacks.
func (s *Service) isUpToDate(ctx context.Context) bool {
	if behind, err := s.Book.AdvisoriesBehind(); err != nil || behind || s.Synced() == 0 {
		return false
	}
	head, err := s.Client.TreeHead(ctx, 0, client.Linearizable)
	return err == nil && head.Size == s.Synced()
}

func (s *Service) fetchAdvisories(ctx context.Context, item *Item) error {
	return records.AwaitNews(ctx, s.Book, s.Client, func(ctx context.Context) error {
		found, err := s.records.AdvisoriesOf(ctx, item.row.View)
		if wire.RefusedFor(err, client.ReasonNotPermitted) {
			return nil
		}
		if err == nil {
			item.row.Advisories = found
		}
		return err
	})
}

// lacksRecord reports whether the business may have a record that says more than the book.
func (s *Service) lacksRecord(row *book.Row) bool {
	return s.records.GetsRecord(row.Copy) && !s.records.IsCurrent(row)
}

// addRecords calls AddRecord for each item whose summary arrives.
func (s *Service) addRecords(ctx context.Context, items []*Item, read depth) error {
	setup, err := s.records.Screening()
	if len(items) == 0 || err != nil {
		return err
	}
	q := records.SummaryQuery{Entries: setup.NeedsEntries}
	if read == wholeRecords {
		q.Entries = records.WithEntries
	}
	byID := map[ledger.ItemID][]*Item{}
	for _, item := range items {
		if byID[item.ID] = append(byID[item.ID], item); len(byID[item.ID]) == 1 {
			q.Goods = append(q.Goods, item.row.Copy)
		}
	}
	q.Found = func(r *proof.Summarized) error {
		for _, item := range byID[r.Item] {
			if err := s.AddRecord(item, r); err != nil {
				return err
			}
			if read == wholeRecords {
				item.entries = r.Entries
			}
		}
		return nil
	}
	_, err = s.records.ReadPromptly(ctx, q)
	return err
}

// AddRecord replaces an item's summary and concerns by those of its verified record, with the private concerns.
func (s *Service) AddRecord(item *Item, r *proof.Summarized) error {
	setup, err := s.records.Screening()
	if err != nil {
		return err
	}
	whole, err := item.readParts()
	if err != nil {
		return err
	}
	flags, flagErr := setup.Flag(r, item.row.View)
	known, err := s.unrecorded.Known()
	found := records.PlaceSummary(r, whole, item.row.Cached)
	if !found.Current {
		item.Concerns = item.Concerns.With(slices.Concat(found.Concerns.Adverse(), flags)...)
		return cmp.Or(flagErr, err)
	}
	advised := item.row.Advisories
	if r.Signed != nil {
		advised.Counted = nil
	} else if _, listed := r.Entries.Advisories(); listed {
		advised.Counted = nil
	}
	item.Concerns = found.Concerns.With(summary.OfAdvisories(advised.Counted, advised.Unconfirmed)...).
		WithView(records.ViewConcerns(item.row.Copy)).With(slices.Concat(flags, known[item.ID])...)
	item.setSummary(found)
	return cmp.Or(flagErr, err)
}

// Refresh gives items that were just fetched their concerns as of now. It reads only the summaries that may say more
// than the book.
func (s *Service) Refresh(ctx context.Context, items ...*Item) error {
	return s.refresh(ctx, items, changedSummaries)
}

// CheckCopy gives an item from the book today's concerns or, if no node answers, says that it is not checked.
func (s *Service) CheckCopy(ctx context.Context, item *Item) error {
	var f *records.Record
	err := records.AwaitNews(ctx, s.Book, s.Client, func(ctx context.Context) (err error) {
		f, err = s.records.Fetch(ctx, item.ID, nil, 0)
		return err
	})
	if err != nil {
		item.Concerns = item.Concerns.With(advisoriesUnchecked)
		return ctx.Err()
	}
	now, err := s.ItemOf(f)
	if err != nil {
		return err
	}
	err = s.refresh(ctx, []*Item{now}, changedSummaries)
	item.Concerns = now.Concerns
	return err
}

func (s *Service) FetchItems(ctx context.Context, ids []ledger.ItemID) ([]*Item, error) {
	found, err := records.FetchEach(ctx, ids, func(ctx context.Context, id ledger.ItemID) (*records.Record, error) {
		return s.records.Fetch(ctx, id, nil, 0)
	})
	items := make([]*Item, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		items[i], err = s.ItemOf(found[i])
	}
	return items, err
}

// TodaysSummaries verifies the signed summaries of items, which may be brief, and applies the book to them. It also
// returns the items whose summary the nodes refuse.
func (s *Service) TodaysSummaries(ctx context.Context, items []*Item) (map[ledger.ItemID]*Summary, []proof.Omission, error) {
	all := make(map[ledger.ItemID]*Summary, len(items))
	query := records.SummaryQuery{Found: func(verified *proof.Summarized) (err error) {
		all[verified.Item], err = s.SummaryOf(verified.Item, verified.Summary)
		return err
	}}
	for _, item := range items {
		query.Goods = append(query.Goods, item.row.Copy)
	}
	omitted, err := s.records.ReadSummaries(ctx, query)
	return all, omitted, err
}

// TodaysSummary is like TodaysSummaries for one item, which the book need not have. It also returns the size of the
// ledger that the summary covers. A refusal is its error.
func (s *Service) TodaysSummary(ctx context.Context, id ledger.ItemID) (_ *Summary, ledgerSize uint64, _ error) {
	verified, err := s.records.FreshSummary(ctx, nil, id)
	if err != nil {
		return nil, 0, err
	}
	known, err := s.SummaryOf(id, verified.Summary)
	return known, verified.Size(), err
}
