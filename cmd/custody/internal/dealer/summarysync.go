package dealer

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// UpdateSummaries replaces the stale summaries. Those that nodes do not deliver stay stale.
// It first rechecks the given items or, without any, those that were checked longest ago.
func (s *Service) UpdateSummaries(ctx context.Context, recheck ...ledger.ItemID) error {
	s.summarizing.Lock()
	defer s.summarizing.Unlock()
	s.learnOwnRecord(ctx)
	setup, err := s.screeningSetup()
	if err != nil {
		return err
	}
	if err := s.Book.ExpireSummaries(s.Now()); err != nil {
		return err
	}
	if err := s.recheckSummaries(ctx, recheck); err != nil {
		return err
	}
	rows, err := s.summarizeOffline(setup)
	if behind, _ := s.Book.AdvisoriesBehind(); err != nil || behind {
		return err
	}
	// Goods that were made together have the same ancestors, which a node then reads once.
	slices.SortStableFunc(rows, func(a, b *book.Row) int { return cmp.Compare(a.View.GetRegisteredIndex(), b.View.GetRegisteredIndex()) })
	for batch := range slices.Chunk(rows, syncBatch) {
		found, err := s.encodeSummaries(ctx, setup, batch)
		// The summaries that came before a failure are kept, so that the next sync need not read them again.
		storeErr := storeSummaries(s.Book, found)
		if err = cmp.Or(err, storeErr, ctx.Err()); err != nil || len(found) < len(batch) {
			return err
		}
	}
	return nil
}

// learnOwnRecord copies the business's role and country, unless the book has them.
func (s *Service) learnOwnRecord(ctx context.Context) {
	if ownRecord(s.Book).Country != "" {
		return
	}
	if own, err := s.Client.GetParty(ctx, s.Book.Party, client.Stale); err == nil {
		remember(s.Book, ownRecordSetting, fmt.Sprintf("%d %s", own.GetParty().GetRole(), own.GetParty().GetCountry()))
	}
}

// getsRecord reports whether the business owns or holds goods, is offered them, or has sold them to a customer.
func (s *Service) getsRecord(c book.Copy) bool { return !s.hasLeft(c) }

// IsCustomers reports whether an item that the business sold is still whole, and its customer's.
func (s *Service) IsCustomers(v *custodyv1.ItemView) bool {
	return s.SoldToCustomer(v) && v.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(v.Within) == 0
}

// summarizeOffline replaces the stale summaries that need no record, and returns the rows of the others.
func (s *Service) summarizeOffline(setup *screeningSetup) (rest []*book.Row, err error) {
	if under, _ := s.Book.Setting(book.SummarizedUnder); under != setup.key {
		err = s.Book.UpdateCopy(func(t *book.Tx) error {
			t.ResetSummaries(setup.key)
			return nil
		})
	}
	rows, rowsErr := s.Book.Rows(book.Stale())
	if err := cmp.Or(err, rowsErr); err != nil {
		return nil, err
	}
	var done []book.Summary
	for _, row := range rows {
		if s.getsRecord(row.Copy) && !s.isPlain(row) {
			rest = append(rest, row)
			continue
		}
		found, err := s.encodeView(setup, row)
		if err != nil {
			return nil, err
		}
		done = append(done, found)
	}
	return rest, storeSummaries(s.Book, done)
}

// encodeView returns what lists need of goods without a record: their route, and the result of screening.
func (s *Service) encodeView(setup *screeningSetup, row *book.Row) (stored book.Summary, err error) {
	stored.Item = row.ID
	stored.Stale = row.Cached.Stale
	if row.Place == book.Gone {
		stored.Keep = row.View.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(row.View.Within) == 0 // for its invoice
		return stored, nil
	}
	whole := s.WithParts(row.Copy, 0)
	if statesRoute(row.View) || len(whole.Parts) > 0 {
		found, err := s.summarizeView(whole, setup.me)
		if err != nil {
			return stored, err
		}
		stored.Route = new(found.Route())
	}
	flags, err := setup.flagView(whole)
	stored.Concerns = lastingStops(row).With(flags...)
	return stored, err
}

// lastingStops returns the stops of an earlier reading of the record that a node's view and advisories cannot replace.
func lastingStops(row *book.Row) summary.Concerns {
	advised := summary.OfAdvisories(row.Advisories.Counted, nil)
	return row.Cached.Concerns.Filter(func(c summary.Concern) bool {
		if c.Code == summary.DisputeUpheld {
			return row.View.News == nil || c.Detail != "" // news lacks the inherited ones
		}
		isMelted := func(a summary.Concern) bool { return a.Code == c.Code && a.Scope == summary.BehindMelt }
		return c.Rank == summary.Stop && slices.ContainsFunc(advised, isMelted)
	})
}

func statesRoute(v *custodyv1.ItemView) bool {
	r := v.Registration
	return cmp.Or(r.GetProcessedIn(), r.GetCustomsOrigin(), r.GetExportedFrom()) != ""
}

func storeSummaries(b *book.Book, all []book.Summary) error {
	if len(all) == 0 {
		return nil
	}
	return b.UpdateCopy(func(t *book.Tx) error {
		for _, found := range all {
			t.SetSummary(found)
		}
		return nil
	})
}

// encodeSummaries returns what the book caches of rows. It leaves out those that nodes do not deliver in time.
func (s *Service) encodeSummaries(ctx context.Context, setup *screeningSetup, rows []*book.Row) (all []book.Summary, err error) {
	byID := make(map[ledger.ItemID]*book.Row, len(rows))
	q := SummaryQuery{Entries: setup.needsEntries}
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
	refused, err := s.readPromptly(ctx, q)
	if err != nil || s.addSources(ctx, all) != nil { // without sources, private concerns would be missing
		return nil, err
	}
	for _, o := range refused { // asking at every sync would get the same answer
		row := byID[o.Item]
		known := book.Summary{Item: o.Item, Cached: row.Cached}
		if s.onlyHolds(row.Copy) {
			if known, err = s.encodeView(setup, row); err != nil {
				return nil, err
			}
		}
		all = append(all, s.unchecked(known))
	}
	return all, nil
}

// unchecked keeps the stops and warnings of a summary, and has it read again later.
func (s *Service) unchecked(known book.Summary) book.Summary {
	known.At = 0
	known.Concerns = known.Concerns.Adverse().With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	known.Expires = uint64(s.Now().Add(uncheckedExpiry).UnixMilli())
	return known
}

func (s *Service) encodeSummary(setup *screeningSetup, row *book.Row, r *proof.Summarized) (book.Summary, error) {
	whole := s.WithParts(row.Copy, 0)
	found := placeSummary(r, whole, row.Cached)
	flags, flagErr := setup.flag(r, row.View)
	stored := book.Summary{Item: row.ID, Size: r.Size(), Sources: whole.Items()}
	stored.Stale = row.Cached.Stale
	stored.Route = new(found.Route())
	stored.At = s.Now().UnixMilli()
	stored.Concerns = found.Concerns.With(flags...)
	switch {
	case !found.Current:
		return s.unchecked(stored), flagErr
	case r.Signed == nil:
		stored.Expires = uint64(s.Now().Add(uncheckedExpiry).UnixMilli())
	case changesUnannounced(found.Summary) || !found.LateNews:
		stored.Expires = uint64(s.Now().Add(summaryExpiry).UnixMilli())
	}
	if r.Signed != nil {
		found.Digest = digestOf(r.Signed)
	}
	newsErr := s.findArrivals(&stored, row, found.Summary)
	if newsErr == nil {
		newsErr = s.findCustomerNews(&stored, row, found.Summary)
	}
	found.Concerns = nil
	var err error
	stored.Body, err = json.Marshal(found)
	return stored, cmp.Or(flagErr, newsErr, err)
}

// inheritSummaries passes known concerns on to what the entries since the last sync have made.
func inheritSummaries(t *book.Tx, found []*Fetched, since uint64) {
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
