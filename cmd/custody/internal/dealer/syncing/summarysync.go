package syncing

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// UpdateSummaries replaces the stale summaries. Those that nodes do not deliver stay stale.
// It first rechecks the given items or, without any, those that were checked longest ago.
func (s *Syncer) UpdateSummaries(ctx context.Context, recheck ...ledger.ItemID) error {
	s.summarizing.Lock()
	defer s.summarizing.Unlock()
	s.LearnOwnRecord(ctx)
	setup, err := s.records.Screening()
	if err != nil {
		return err
	}
	if err := s.Book.ExpireSummaries(s.Now()); err != nil {
		return err
	}
	if err := s.recheckSummaries(ctx, recheck); err != nil {
		return err
	}
	rows, err := s.records.SummarizeOffline(setup)
	if behind, _ := s.Book.AdvisoriesBehind(); err != nil || behind {
		return err
	}
	// Goods that were made together have the same ancestors, which a node then reads once.
	slices.SortStableFunc(rows, func(a, b *book.Row) int { return cmp.Compare(a.View.GetRegisteredIndex(), b.View.GetRegisteredIndex()) })
	for batch := range slices.Chunk(rows, syncBatch) {
		found, err := s.encodeSummaries(ctx, setup, batch)
		// The summaries that came before a failure are kept, so that the next sync need not read them again.
		storeErr := records.StoreSummaries(s.Book, found)
		if err = cmp.Or(err, storeErr, ctx.Err()); err != nil || len(found) < len(batch) {
			return err
		}
	}
	return nil
}

// encodeSummaries returns what the book caches of rows. It leaves out those that nodes do not deliver in time.
func (s *Syncer) encodeSummaries(ctx context.Context, setup *records.Screening, rows []*book.Row) (all []book.Summary, err error) {
	byID := make(map[ledger.ItemID]*book.Row, len(rows))
	q := records.SummaryQuery{Entries: setup.NeedsEntries}
	for _, row := range rows {
		byID[row.ID] = row
		q.Goods = append(q.Goods, row.Copy)
	}
	q.Found = func(r *proof.Summarized) error {
		found, err := s.encodeSummary(setup, byID[r.Item], r)
		if err == nil {
			all = append(all, found)
		}
		return err
	}
	refused, err := s.records.ReadPromptly(ctx, q)
	if err != nil || s.lineage.AddSources(ctx, all) != nil { // without sources, private concerns would be missing
		return nil, err
	}
	for _, o := range refused { // asking at every sync would get the same answer
		row := byID[o.Item]
		known := book.Summary{Item: o.Item, Cached: row.Cached}
		if s.records.OnlyHolds(row.Copy) {
			if known, err = s.records.EncodeView(setup, row); err != nil {
				return nil, err
			}
		}
		all = append(all, s.unchecked(known))
	}
	return all, nil
}

// unchecked keeps the stops and warnings of a summary, and has it read again later.
func (s *Syncer) unchecked(known book.Summary) book.Summary {
	known.At = 0
	known.Concerns = known.Concerns.Adverse().With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	known.Expires = uint64(s.Now().Add(records.UncheckedExpiry).UnixMilli())
	return known
}

func (s *Syncer) encodeSummary(setup *records.Screening, row *book.Row, r *proof.Summarized) (book.Summary, error) {
	whole := s.records.WithParts(row.Copy, 0)
	found := records.PlaceSummary(r, whole, row.Cached)
	flags, flagErr := setup.Flag(r, row.View)
	stored := book.Summary{Item: row.ID, Size: r.Size(), Sources: whole.Items()}
	stored.Stale = row.Cached.Stale
	stored.Route = new(found.Route())
	stored.At = s.Now().UnixMilli()
	stored.Concerns = found.Concerns.With(flags...)
	switch {
	case !found.Current:
		return s.unchecked(stored), flagErr
	case r.Signed == nil:
		stored.Expires = uint64(s.Now().Add(records.UncheckedExpiry).UnixMilli())
	case changesUnannounced(found.Summary) || !found.LateNews:
		stored.Expires = uint64(s.Now().Add(summaryExpiry).UnixMilli())
	}
	if r.Signed != nil {
		found.Digest = digestOf(r.Signed)
	}
	newsErr := s.findArrivals(&stored, row, found.Summary)
	if newsErr == nil {
		newsErr = s.unrecorded.FindCustomerNews(&stored, row, found.Summary)
	}
	found.Concerns = nil
	var err error
	stored.Body, err = json.Marshal(found)
	return stored, cmp.Or(flagErr, newsErr, err)
}

// inheritSummaries passes known concerns on to what the entries since the last sync have made.
func inheritSummaries(t *book.Tx, found []*records.Record, since uint64) {
	events := map[uint64]*ledger.Event{}
	for open := slices.Clone(found); len(open) > 0 && since > 1; open = open[1:] {
		if open[0] == nil {
			continue
		}
		open = append(open, open[0].Parts...)
		for _, entry := range open[0].History {
			if entry.Index >= since && len(entry.Event.Items) > 0 {
				events[entry.Index] = entry.Event
			}
		}
	}
	for _, index := range slices.Sorted(maps.Keys(events)) {
		e := events[index]
		if _, amends := e.Body.(*custodyv1.Amend); amends {
			t.OutdateLot(e.Names()[0], index)
		}
		made := e.Outputs()
		if body, _ := e.Body.(*custodyv1.Transform); body.GetProcess() == custodyv1.Process_PROCESS_REWORK {
			made = append(made, e.Names()[0])
		}
		for _, item := range made {
			t.InheritSummary(item, index, e.Names())
		}
	}
}
