package stock

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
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

// refresh gives lines that were just fetched their concerns and summary as of now. Whatever does not arrive is marked
// as not checked, and known concerns stay.
func (s *Service) refresh(ctx context.Context, lines []*Item, read depth) error {
	n := s.Builder()
	if _, err := n.private(); err != nil {
		return err
	}
	ids := make([]ledger.ItemID, len(lines))
	for i, l := range lines {
		ids[i] = l.ID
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
	for _, l := range lines {
		row := known[l.ID]
		if row != nil {
			l.Cached = row.Cached
			l.Advisories = row.Advisories
		}
		if !exact || row == nil || row.Place == book.Gone || row.Entry != l.Entry || l.State == Waiting || slices.Contains(aged, l.ID) {
			if l.Cached.Stale = 1; failure == nil {
				failure = s.fetchAdvisories(ctx, l)
			}
		}
		l.Summary = nil
		if n.addConcerns(l); failure != nil {
			l.Concerns = l.Concerns.With(advisoriesUnchecked)
		} else if read == wholeRecords || read == changedSummaries && s.lacksRecord(&l.Row) {
			unread = append(unread, l)
		}
	}
	err = s.addRecords(ctx, unread, read)
	for _, l := range lines {
		isSigned := l.Summary != nil && l.Summary.Basis == proof.BySignatures
		if !isSigned && l.Place == book.Gone && l.View.GetNews() == nil && !s.Owns(l.View) && failure == nil {
			_, news, _ := records.FetchNews(ctx, s.Client, l.ID) // a failure is marked as not checked
			l.Concerns = l.Concerns.With(news...)
		}
	}
	// Lines whose record could not be read still get their flags and descriptions.
	flagErr := s.flagViews(lines)
	describeErr := s.Describe(lines...)
	return cmp.Or(err, flagErr, describeErr, ctx.Err())
}

// flagViews screens the lines whose record was never read.
func (s *Service) flagViews(lines []*Item) error {
	setup, err := s.records.Screening()
	for _, l := range lines {
		if err == nil && l.Summary == nil && l.Cached.At == 0 && !l.left {
			var flags summary.Concerns
			flags, err = setup.FlagView(s.wholeOf(l))
			l.Concerns = l.Concerns.With(flags...)
		}
	}
	return err
}

// isUpToDate reports whether the ledger has no entry that the last sync lacks.
func (s *Service) isUpToDate(ctx context.Context) bool {
	if behind, _ := s.Book.AdvisoriesBehind(); behind || s.Synced() == 0 {
		return false
	}
	head, err := s.Client.TreeHead(ctx, 0, client.Linearizable)
	return err == nil && head.Size == s.Synced()
}

func (s *Service) fetchAdvisories(ctx context.Context, l *Item) error {
	return records.AwaitNews(ctx, s.Book, func(ctx context.Context) error {
		found, err := s.records.AdvisoriesOf(ctx, l.View)
		if errors.Is(err, client.ErrNoAdvisories) || wire.RefusedFor(err, client.ReasonNotPermitted) {
			return nil
		}
		if err == nil {
			l.Advisories = found
		}
		return err
	})
}

// lacksRecord reports whether the business may have a record that says more than the book.
func (s *Service) lacksRecord(row *book.Row) bool {
	return s.records.GetsRecord(row.Copy) && !s.records.IsCurrent(row)
}

// addRecords calls AddRecord for each line whose summary arrives.
func (s *Service) addRecords(ctx context.Context, lines []*Item, read depth) error {
	setup, err := s.records.Screening()
	if len(lines) == 0 || err != nil {
		return err
	}
	q := records.SummaryQuery{Entries: setup.NeedsEntries}
	if read == wholeRecords {
		q.Entries = records.WithEntries
	}
	byID := map[ledger.ItemID][]*Item{}
	for _, l := range lines {
		if byID[l.ID] = append(byID[l.ID], l); len(byID[l.ID]) == 1 {
			q.Goods = append(q.Goods, l.Copy)
		}
	}
	q.Found = func(r *proof.Summarized) error {
		for _, l := range byID[r.Item] {
			if err := s.AddRecord(l, r); err != nil {
				return err
			}
			if read == wholeRecords {
				l.Record = r.Entries
			}
		}
		return nil
	}
	_, err = s.records.ReadPromptly(ctx, q)
	return err
}

// AddRecord replaces a line's summary and concerns by those of its verified record, with the private concerns.
func (s *Service) AddRecord(l *Item, r *proof.Summarized) error {
	setup, err := s.records.Screening()
	if err != nil {
		return err
	}
	flags, flagErr := setup.Flag(r, l.View)
	noted, err := s.unrecorded.NotedConcerns()
	found := records.PlaceSummary(r, s.wholeOf(l), l.Cached)
	if !found.Current {
		l.Concerns = l.Concerns.With(slices.Concat(found.Concerns.Adverse(), flags)...)
		return cmp.Or(flagErr, err)
	}
	advised := l.Advisories
	if r.Signed != nil {
		advised.Counted = nil
	} else if _, listed := r.Entries.Advisories(); listed {
		advised.Counted = nil
	}
	l.Concerns = found.Concerns.With(summary.OfAdvisories(advised.Counted, advised.Unconfirmed)...).
		WithView(records.ViewConcerns(l.Copy)).With(slices.Concat(flags, noted[l.ID])...)
	repairs, repairsErr := s.unrecorded.RepairParts()
	s.addRepairConcerns(l, repairs, noted)
	l.setSummary(found)
	return cmp.Or(flagErr, err, repairsErr)
}

// Refresh gives items that were just fetched their concerns as of now. It reads only the summaries that may say more
// than the book.
func (s *Service) Refresh(ctx context.Context, lines ...*Item) error {
	return s.refresh(ctx, lines, changedSummaries)
}

// CheckCopy gives a line from the book today's concerns or, if no node answers, says that it is not checked.
func (s *Service) CheckCopy(ctx context.Context, l *Item) error {
	var f *records.Record
	err := records.AwaitNews(ctx, s.Book, func(ctx context.Context) (err error) {
		f, err = s.records.Fetch(ctx, l.ID, nil, 0)
		return err
	})
	if err != nil {
		l.Concerns = l.Concerns.With(advisoriesUnchecked)
		return ctx.Err()
	}
	now, err := s.ItemOf(f)
	if err != nil {
		return err
	}
	err = s.refresh(ctx, []*Item{now}, changedSummaries)
	l.Concerns = now.Concerns
	return err
}

func (s *Service) FetchItems(ctx context.Context, items []ledger.ItemID) ([]*Item, error) {
	found, err := records.FetchEach(ctx, items, func(ctx context.Context, id ledger.ItemID) (*records.Record, error) {
		return s.records.Fetch(ctx, id, nil, 0)
	})
	lines := make([]*Item, len(found))
	for i := 0; i < len(found) && err == nil; i++ {
		lines[i], err = s.ItemOf(found[i])
	}
	return lines, err
}
