package syncing

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SyncSummaries is UpdateSummaries for all goods. A full disk is no error: their summaries then stay marked as stale.
func (s *Syncer) SyncSummaries(ctx context.Context) error {
	if err := s.UpdateSummaries(ctx); !book.IsFull(err) {
		return err
	}
	return nil
}

// UpdateSummaries replaces the book's stale summaries. A summary that no node delivers stays stale. It first rechecks
// the summaries of the given items or, without any items, the summaries that were checked longest ago.
func (s *Syncer) UpdateSummaries(ctx context.Context, recheck ...ledger.ItemID) error {
	s.summarizing.Lock()
	defer s.summarizing.Unlock()
	s.LearnOwnRecord(ctx)
	setup, err := s.records.Screening()
	if err != nil {
		return err
	}

	// 1. Mark expired and changed summaries as stale.
	if err := s.Book.ExpireSummaries(s.Now()); err != nil {
		return err
	}
	if err := s.recheckSummaries(ctx, recheck); err != nil {
		return err
	}

	// 2. Summarize the goods that need no node. The remaining rows wait while the node's advisories are behind.
	rows, err := s.records.SummarizeOffline(setup)
	if err != nil {
		return err
	}
	if behind, err := s.Book.AdvisoriesBehind(); behind || err != nil {
		return err
	}

	// 3. Fetch the remaining summaries in the order of registration. Goods that were made together have the same
	// ancestors, which a node then reads only once.
	slices.SortStableFunc(rows, func(a, b *book.Row) int {
		return cmp.Compare(a.View.GetRegisteredIndex(), b.View.GetRegisteredIndex())
	})
	for batch := range slices.Chunk(rows, syncBatch) {
		found, err := s.encodeSummaries(ctx, setup, batch)
		if err != nil {
			return err
		}
		if err := records.StoreSummaries(s.Book, found); err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if len(found) < len(batch) { // the nodes are slow or failing, so the rest waits for the next sync
			return nil
		}
	}
	return nil
}

// encodeSummaries fetches the summaries of rows, in the form that the book caches. It omits the summaries that nodes
// do not deliver in time.
func (s *Syncer) encodeSummaries(
	ctx context.Context, setup *records.Screening, rows []*book.Row,
) (all []book.Summary, err error) {
	byID := make(map[ledger.ItemID]*book.Row, len(rows))
	q := records.SummaryQuery{Entries: setup.NeedsEntries}
	for _, row := range rows {
		byID[row.ID] = row
		q.Goods = append(q.Goods, row.Copy)
	}
	q.Found = func(r *proof.Summarized) error {
		found, err := s.encodeSummary(setup, byID[r.Item], r)
		if err != nil {
			return err
		}
		all = append(all, found)
		return nil
	}
	refused, err := s.records.ReadPromptly(ctx, q)
	if err != nil {
		return nil, err
	}
	if s.lineage.AddSources(ctx, all) != nil {
		return nil, nil // without their sources the summaries would lack private concerns, so they stay stale
	}

	// Cache refusals too, because asking at every sync would get the same answer.
	for _, o := range refused {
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

// unchecked marks a summary as not checked, and makes it expire soon. The summary keeps its stops and warnings.
func (s *Syncer) unchecked(known book.Summary) book.Summary {
	known.At = 0
	known.Concerns = known.Concerns.Adverse().With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	known.Expires = uint64(s.Now().Add(records.UncheckedExpiry).UnixMilli())
	return known
}

// encodeSummary screens a fetched summary, sets its expiry, and notes what is new since the cached summary.
func (s *Syncer) encodeSummary(setup *records.Screening, row *book.Row, r *proof.Summarized) (book.Summary, error) {
	whole, err := s.records.WithParts(row.Copy, 0)
	if err != nil {
		return book.Summary{}, err
	}
	found := records.PlaceSummary(r, whole, row.Cached)
	flags, err := setup.Flag(r, row.View)
	if err != nil {
		return book.Summary{}, err
	}
	stored := book.Summary{Item: row.ID, Size: r.Size(), Sources: whole.Items()}
	stored.Stale = row.Cached.Stale
	stored.Route = new(found.Route())
	stored.At = s.Now().UnixMilli()
	stored.Concerns = found.Concerns.With(flags...)
	switch {
	case !found.Current:
		return s.unchecked(stored), nil
	case r.Signed == nil:
		stored.Expires = uint64(s.Now().Add(records.UncheckedExpiry).UnixMilli())
	case changesUnannounced(found.Summary), r.Signed.Version < signed.VersionNewest: // the nodes may be upgraded at any time
		stored.Expires = uint64(s.Now().Add(summaryExpiry).UnixMilli())
	}
	if r.Signed != nil {
		found.Digest = digestOf(r.Signed)
	}
	if err := s.findArrivals(&stored, row, found.Summary); err != nil {
		return book.Summary{}, err
	}
	if err := s.unrecorded.FindCustomerNews(&stored, row, found.Summary); err != nil {
		return book.Summary{}, err
	}
	found.Concerns = nil // stored.Concerns has them
	stored.Body, err = json.Marshal(found)
	return stored, err
}

// inheritSummaries passes the known concerns of each new entry's inputs on to its outputs, so that the outputs show the
// concerns before their own summaries are fetched. since is the ledger size at the last sync.
func inheritSummaries(t *book.Tx, found []*records.Record, since uint64) {
	// Collect the new entries of the items and their parts. A first sync has no concerns to pass on.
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

	// Apply the entries in ledger order, because the output of one entry may be the input of the next.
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
