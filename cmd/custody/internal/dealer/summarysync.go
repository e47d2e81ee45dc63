package dealer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Records and advisories need a quorum and a current index, and no command may hang on them.
const (
	NewsTimeout      = 5 * time.Second
	newsRetryTimeout = 750 * time.Millisecond // for newsRetryPeriod after a timeout
	newsRetryPeriod  = 5 * time.Minute
	recordTimeout    = 30 * time.Second // for each bundle, once a quorum has answered
	uncheckedExpiry  = time.Hour        // of a summary that nodes gave no record or advisories for
)

// patience returns the timeout for news, which is short if the last one ran out, and a function to call if this one does.
func (s *Service) patience() (timeout time.Duration, ranOut func()) {
	text, _ := s.Book.Setting(book.NewsTimedOut)
	if last, _ := time.Parse(time.RFC3339, text); time.Since(last).Abs() < newsRetryPeriod {
		return newsRetryTimeout, func() {}
	}
	return NewsTimeout, func() { s.remember(book.NewsTimedOut, time.Now().Format(time.RFC3339)) }
}

// awaitNews calls ask with the timeout for news.
func (s *Service) awaitNews(ctx context.Context, ask func(context.Context) error) error {
	timeout, ranOut := s.patience()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	err := ask(limited)
	if err != nil && ctx.Err() == nil && time.Since(began) > newsRetryTimeout {
		ranOut()
	}
	return err
}

// remember stores a setting that only saves time, so a failure is ignored.
func (s *Service) remember(name book.Setting, value string) {
	if old, _ := s.Book.Setting(name); old != value {
		_ = s.Book.UpdateCopy(func(t *book.Tx) error {
			t.SetSetting(name, value)
			return nil
		})
	}
}

// UpdateSummaries replaces the stale summaries. Those that nodes do not deliver stay stale.
func (s *Service) UpdateSummaries(ctx context.Context) error {
	s.summarizing.Lock()
	defer s.summarizing.Unlock()
	if s.ownRecord().Country == "" {
		if own, err := s.Client.GetParty(ctx, s.Book.Party, client.Stale); err == nil {
			s.remember(book.OwnRecord, fmt.Sprintf("%d %s", own.GetParty().GetRole(), own.GetParty().GetCountry()))
		}
	}
	setup, err := s.screeningSetup()
	if err := cmp.Or(err, s.Book.ExpireSummaries(s.Now())); err != nil {
		return err
	}
	rows, err := s.summarizeOffline(setup)
	if behind, _ := s.Book.AdvisoriesBehind(); err != nil || behind {
		return err
	}
	// Goods that were made together have the same ancestors, which their bundle then has once.
	slices.SortStableFunc(rows, func(a, b *book.Row) int { return cmp.Compare(a.View.GetRegisteredIndex(), b.View.GetRegisteredIndex()) })
	for batch := range slices.Chunk(rows, syncBatch) {
		found, err := s.readSummaries(ctx, setup, batch)
		if err = cmp.Or(err, s.storeSummaries(found), ctx.Err()); err != nil || len(found) < len(batch) {
			return err
		}
	}
	return nil
}

// getsRecord reports whether the business owns goods, is offered them for sale, or has sold them to a customer.
func (s *Service) getsRecord(c book.Copy) bool {
	return s.IsCustomers(c.View) || c.Place != book.Gone && (s.Owns(c.View) || slices.ContainsFunc(c.View.OpenOffers, s.SellsToMe))
}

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
	return rest, s.storeSummaries(done)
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

func (s *Service) storeSummaries(all []book.Summary) error {
	if len(all) == 0 {
		return nil
	}
	return s.Book.UpdateCopy(func(t *book.Tx) error {
		for _, found := range all {
			t.SetSummary(found)
		}
		return nil
	})
}

// readSummaries summarizes the verified records of rows. It leaves out those that nodes do not deliver in time.
func (s *Service) readSummaries(ctx context.Context, setup *screeningSetup, rows []*book.Row) (all []book.Summary, failure error) {
	cached := make(map[ledger.ItemID]book.Cached, len(rows))
	for _, row := range rows {
		cached[row.ID] = row.Cached
	}
	var mu sync.Mutex
	refused := s.readRecords(ctx, rows, func(item *provenance.Item) {
		found, err := s.encodeSummary(setup, item)
		found.Stale = cached[item.ID].Stale
		mu.Lock()
		defer mu.Unlock()
		if failure = cmp.Or(failure, err); err == nil {
			all = append(all, found)
		}
	})
	for _, o := range refused { // asking at every sync would get the same answer
		known := cached[o.Item]
		known.At = 0
		known.Concerns = known.Concerns.Adverse().With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
		all = append(all, book.Summary{Item: o.Item, Cached: known, Expires: uint64(s.Now().Add(uncheckedExpiry).UnixMilli())})
	}
	return all, failure
}

// readRecords calls keep concurrently for each item whose record arrives, and returns those that nodes refuse.
func (s *Service) readRecords(ctx context.Context, rows []*book.Row, keep func(*provenance.Item)) []proof.Omission {
	// A signed list proves that a quorum answers, and that all entries so far are final.
	err := s.awaitNews(ctx, func(ctx context.Context) error {
		_, err := s.Client.Advisories(ctx, rows[0].ID)
		return err
	})
	signsLists := err == nil
	timeout, ranOut := s.patience()
	switch {
	case signsLists:
		timeout = recordTimeout
		s.remember(book.NewsTimedOut, "")
	case !errors.Is(err, client.ErrNoAdvisories) && !wire.RefusedFor(err, client.ReasonNotFound) &&
		!wire.RefusedFor(err, client.ReasonNotPermitted):
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(timeout, func() {
		ranOut()
		cancel()
	})
	defer idle.Stop()
	read := func(_ []byte, proved *bundle.Report, ids []ledger.ItemID) (none struct{}, err error) {
		idle.Reset(timeout)
		lists, err := proof.FetchAdvisories(ctx, s.Client, proved)
		if err != nil || lists == nil && signsLists {
			return none, cmp.Or(err, context.DeadlineExceeded)
		}
		g, err := provenance.OfBundleAdvised(proved, lists, ids...)
		if err != nil {
			return none, err
		}
		for _, item := range g.Subjects {
			keep(item)
		}
		return none, nil
	}
	// Own goods get bundles of their own, since one item that has left deprives a whole bundle of its statements.
	var own, others []ledger.ItemID
	for _, row := range rows {
		if row.Place == book.Shelf || s.Owns(row.View) {
			own = append(own, row.ID)
		} else {
			others = append(others, row.ID)
		}
	}
	// Goods whose record fails to arrive or to verify are shown as not checked.
	_, refused, _ := proof.Batches(ctx, s.Client, own, read)
	_, more, _ := proof.Batches(ctx, s.Client, others, read)
	return append(refused, more...)
}

func (s *Service) encodeSummary(setup *screeningSetup, item *provenance.Item) (book.Summary, error) {
	found := summarizeRecord(item)
	flags, flagErr := setup.flag(item)
	stored := book.Summary{Item: item.ID, Size: item.Graph().Size}
	stored.Route = new(found.Route())
	stored.At = s.Now().UnixMilli()
	stored.Concerns = found.Concerns.With(flags...)
	expire := func(at uint64) { stored.Expires = min(cmp.Or(stored.Expires, at), at) }
	retry := uint64(s.Now().Add(uncheckedExpiry).UnixMilli())
	if found.Concerns.Has(summary.NotChecked) {
		expire(retry)
	}
	for _, part := range item.Parts() {
		history := part.History()
		stored.Sources = append(stored.Sources, sourcesOf(history.Path)...)
		for _, d := range history.Documents {
			switch at := d.Attest.ExpiresMs; {
			case at > uint64(stored.At):
				expire(at)
			case at != 0 && !d.Expired: // the ledger's time moves only with its entries
				expire(retry)
			}
		}
	}
	found.Concerns = nil
	var err error
	stored.Body, err = json.Marshal(found)
	return stored, cmp.Or(flagErr, err)
}

// sourcesOf returns the items of a part's path and the pieces that they were set in. It leaves out the rests of a lot
// that were only split again: there may be thousands, and book.Splits has them.
func sourcesOf(path []*provenance.Item) (ids []ledger.ItemID) {
	isOther := func(e *provenance.Event) bool {
		body, _ := e.Body.(*custodyv1.Transform)
		return body.GetProcess() != custodyv1.Process_PROCESS_SPLIT
	}
	for _, at := range path {
		if at.EndedBy == nil || slices.ContainsFunc(at.Events, isOther) {
			ids = append(ids, at.ID)
		}
		for _, span := range at.Spans {
			for piece := at.Graph().Item(span.Within); piece != nil; piece = piece.Piece {
				ids = append(ids, piece.ID)
			}
		}
	}
	return ids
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
		made := e.Outputs()
		if body, _ := e.Body.(*custodyv1.Transform); body.GetProcess() == custodyv1.Process_PROCESS_REWORK {
			made = append(made, e.Names()[0])
		}
		for _, item := range made {
			t.InheritSummary(item, index, e.Names())
		}
	}
}
