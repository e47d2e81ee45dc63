package records

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarizeOffline replaces the stale summaries that need no request to a node, and returns the remaining stale rows.
func (s *Reader) SummarizeOffline(setup *Screening) (rest []*book.Row, err error) {
	// A change of the program, the screening rules or the lists invalidates all summaries.
	under, err := s.Book.Setting(book.SummarizedUnder)
	if err != nil {
		return nil, err
	}
	if under != setup.Key {
		err = s.Book.UpdateCopy(func(t *book.Tx) error {
			t.ResetSummaries(setup.Key)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	rows, err := s.Book.Rows(book.Stale())
	if err != nil {
		return nil, err
	}
	var done []book.Summary
	for _, row := range rows {
		if s.GetsRecord(row.Copy) && !s.IsPlain(row) {
			rest = append(rest, row)
			continue
		}
		found, err := s.EncodeView(setup, row)
		if err != nil {
			return nil, err
		}
		done = append(done, found)
	}
	return rest, StoreSummaries(s.Book, done)
}

// EncodeView returns what the book caches of goods without a verified summary: their route and screening result.
func (s *Reader) EncodeView(setup *Screening, row *book.Row) (stored book.Summary, err error) {
	stored.Item = row.ID
	stored.Stale = row.Cached.Stale
	if row.Place == book.Gone {
		// Sold goods keep their last summary for their invoice.
		stored.Keep = row.View.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(row.View.Within) == 0
		return stored, nil
	}
	whole, err := s.WithParts(row.Copy, 0)
	if err != nil {
		return stored, err
	}
	if StatesRoute(row.View) || len(whole.Parts) > 0 {
		found, err := s.SummarizeView(whole, setup.me)
		if err != nil {
			return stored, err
		}
		stored.Route = new(found.Route())
	}
	flags, err := setup.FlagView(whole)
	stored.Concerns = lastingStops(row).With(flags...)
	return stored, err
}

// lastingStops returns the cached stops that must be kept, because a node's view and advisories do not show them.
func lastingStops(row *book.Row) summary.Concerns {
	advised := summary.OfAdvisories(row.Advisories.Counted, nil)
	return row.Cached.Concerns.Filter(func(c summary.Concern) bool {
		if c.Code == summary.DisputeUpheld {
			return row.View.News == nil || c.Detail != "" // a view's news lacks inherited rulings
		}
		isMelted := func(a summary.Concern) bool { return a.Code == c.Code && a.Scope == summary.BehindMelt }
		return c.Rank == summary.Stop && slices.ContainsFunc(advised, isMelted)
	})
}

// StatesRoute reports whether an item's registration names a country of processing, customs origin or export.
func StatesRoute(v *custodyv1.ItemView) bool {
	r := v.Registration
	return cmp.Or(r.GetProcessedIn(), r.GetCustomsOrigin(), r.GetExportedFrom()) != ""
}

// StoreSummaries caches summaries in one transaction.
func StoreSummaries(b *book.Book, all []book.Summary) error {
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
