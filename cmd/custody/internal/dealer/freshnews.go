package dealer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
)

var advisoriesUnchecked = summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecalls}

// refresh gives lines that were just fetched their concerns and summary as of now. It reads the records that wanted
// chooses. Whatever does not arrive is marked as not checked, and known concerns stay.
func (s *Service) refresh(ctx context.Context, lines []*Line, wanted func(*book.Row) bool) error {
	n := s.Namer()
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
	exact := s.isUpToDate(ctx)
	var failure error
	var unread []*Line
	for _, l := range lines {
		row := known[l.ID]
		if row != nil {
			l.Cached = row.Cached
			l.Advisories = row.Advisories
		}
		if !exact || row == nil || row.Place == book.Gone || row.Entry != l.Entry || l.State == Waiting {
			if l.Cached.Stale = 1; failure == nil {
				failure = s.fetchAdvisories(ctx, l)
			}
		}
		l.Summary = nil
		if n.addConcerns(l); failure != nil {
			l.Concerns = l.Concerns.With(advisoriesUnchecked)
		} else if wanted(&l.Row) {
			unread = append(unread, l)
		}
	}
	err = s.addRecords(ctx, unread)
	for _, l := range lines {
		if l.Place == book.Gone && l.View.GetNews() == nil && !s.Owns(l.View) && failure == nil {
			_, news, _ := FetchNews(ctx, s.Client, l.ID) // a failure is marked as not checked
			l.Concerns = l.Concerns.With(news...)
		}
	}
	return cmp.Or(err, s.flagViews(lines), s.Describe(lines...), ctx.Err())
}

// flagViews screens the lines whose record was never read.
func (s *Service) flagViews(lines []*Line) error {
	setup, err := s.screeningSetup()
	for _, l := range lines {
		if err == nil && l.Summary == nil && l.Cached.At == 0 && !l.left {
			var flags summary.Concerns
			flags, err = setup.flagView(s.wholeOf(l))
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

func (s *Service) fetchAdvisories(ctx context.Context, l *Line) error {
	return s.awaitNews(ctx, func(ctx context.Context) error {
		found, err := s.advisoriesOf(ctx, l.View)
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
func (s *Service) lacksRecord(row *book.Row) bool { return s.getsRecord(row.Copy) && !s.IsCurrent(row) }

// addRecords calls AddRecord for each line whose record arrives.
func (s *Service) addRecords(ctx context.Context, lines []*Line) (err error) {
	if len(lines) == 0 {
		return nil
	}
	var rows []*book.Row
	byID := map[ledger.ItemID][]*Line{}
	for _, l := range lines {
		if byID[l.ID] = append(byID[l.ID], l); len(byID[l.ID]) == 1 {
			rows = append(rows, &l.Row)
		}
	}
	var mu sync.Mutex
	s.readRecords(ctx, rows, func(item *provenance.Item) {
		mu.Lock()
		defer mu.Unlock()
		for _, l := range byID[item.ID] {
			if err = cmp.Or(err, s.AddRecord(l, item)); len(lines) > PlansMax {
				l.Record = nil // a long list must not keep every graph in memory
			}
		}
	})
	return err
}

// AddRecord replaces a line's summary and concerns by those of its verified record, with the private concerns.
func (s *Service) AddRecord(l *Line, item *provenance.Item) error {
	setup, err := s.screeningSetup()
	if err != nil {
		return err
	}
	flags, flagErr := setup.flag(item)
	noted, err := setup.noted()
	found := summarizeRecord(item)
	advised := l.Advisories
	if _, listed := item.Advisories(); listed {
		advised.Counted = nil
	}
	l.Record = item
	l.Concerns = found.Concerns.With(summary.OfAdvisories(advised.Counted, advised.Unconfirmed)...).
		WithView(viewConcerns(l.Copy)).With(slices.Concat(flags, noted[l.ID])...)
	l.setSummary(found)
	return cmp.Or(flagErr, err)
}
