package records

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarizeOffline replaces the stale summaries that need no record, and returns the rows of the others.
func (s *Reader) SummarizeOffline(setup *Screening) (rest []*book.Row, err error) {
	if under, _ := s.Book.Setting(book.SummarizedUnder); under != setup.Key {
		err = s.Book.UpdateCopy(func(t *book.Tx) error {
			t.ResetSummaries(setup.Key)
			return nil
		})
	}
	rows, rowsErr := s.Book.Rows(book.Stale())
	if err := cmp.Or(err, rowsErr); err != nil {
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

// EncodeView returns what lists need of goods without a record: their route, and the result of screening.
func (s *Reader) EncodeView(setup *Screening, row *book.Row) (stored book.Summary, err error) {
	stored.Item = row.ID
	stored.Stale = row.Cached.Stale
	if row.Place == book.Gone {
		stored.Keep = row.View.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(row.View.Within) == 0 // for its invoice
		return stored, nil
	}
	whole := s.WithParts(row.Copy, 0)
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

func StatesRoute(v *custodyv1.ItemView) bool {
	r := v.Registration
	return cmp.Or(r.GetProcessedIn(), r.GetCustomsOrigin(), r.GetExportedFrom()) != ""
}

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
