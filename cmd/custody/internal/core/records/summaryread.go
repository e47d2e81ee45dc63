package records

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
)

// summariesPerRequest bounds the summaries that are in memory, and the wait between two steps of progress.
const summariesPerRequest = 500

// SummaryQuery asks for today's summaries of goods.
type SummaryQuery struct {
	// Goods need only an ID. A view saves requests that would be refused, and exposes a summary that ends too early.
	Goods []book.Copy
	// Entries, if set, selects the signed summaries whose entries are fetched too, if the business may read them.
	Entries func(*proof.Summarized) bool
	// Found is called for one item at a time.
	Found func(*proof.Summarized) error
}

// WithEntries is the SummaryQuery.Entries that chooses all.
func WithEntries(*proof.Summarized) bool { return true }

// FreshSummaries returns today's summaries of items, and the items that nodes refuse. See ReadSummaries.
func (s *Reader) FreshSummaries(
	ctx context.Context, entries func(*proof.Summarized) bool, items ...ledger.ItemID,
) (map[ledger.ItemID]*proof.Summarized, []proof.Omission, error) {
	all := make(map[ledger.ItemID]*proof.Summarized, len(items))
	q := SummaryQuery{Entries: entries, Found: func(r *proof.Summarized) error {
		all[r.Item] = r
		return nil
	}}
	for _, id := range items {
		q.Goods = append(q.Goods, book.Copy{ID: id})
	}
	omitted, err := s.ReadSummaries(ctx, q)
	return all, omitted, err
}

// FreshSummary is FreshSummaries for one item. A refusal is its error.
func (s *Reader) FreshSummary(
	ctx context.Context, entries func(*proof.Summarized) bool, item ledger.ItemID,
) (*proof.Summarized, error) {
	all, omitted, err := s.FreshSummaries(ctx, entries, item)
	if len(omitted) > 0 {
		err = omitted[0].Err
	}
	return all[item], err
}

// ReadSummaries verifies signed summaries, and returns the items that nodes refuse. While too few nodes sign, it
// summarizes the entries on an open ledger, and fails with proof.NoSummary on a confidential one.
func (s *Reader) ReadSummaries(ctx context.Context, q SummaryQuery) (omitted []proof.Omission, err error) {
	step := meter.Begin(ctx, "Checking the records of the goods", len(q.Goods))
	defer step.End()
	defer s.KeepSummaryVersion()
	signs := true // false once too few nodes sign summaries
	for goods := range slices.Chunk(q.Goods, summariesPerRequest) {
		var found map[ledger.ItemID]*signed.Summary
		if signs {
			ids := make([]ledger.ItemID, len(goods))
			for i, c := range goods {
				ids[i] = c.ID
			}
			if found, err = proof.SignedSummaries(ctx, s.Client, ids...); err != nil {
				return omitted, err
			}
			signs = found != nil
		}
		refused, err := s.deliverSummaries(ctx, q, goods, found)
		omitted = append(omitted, refused...)
		if err != nil {
			return omitted, err
		}
		step.Add(len(goods))
	}
	return omitted, nil
}

// deliverSummaries calls q.Found for each of the goods. found has their signed summaries. It first fetches the entries
// of the goods that lack a signed summary, or that q.Entries selects.
func (s *Reader) deliverSummaries(
	ctx context.Context, q SummaryQuery, goods []book.Copy, found map[ledger.ItemID]*signed.Summary,
) (omitted []proof.Omission, err error) {
	// Deliver the summaries that need no entries, and collect the rest. Owned goods get separate bundles, because one
	// item that has left the business deprives a whole bundle of its statements.
	waiting := map[ledger.ItemID]*proof.Summarized{}
	var own, others []ledger.ItemID
	for _, c := range goods {
		r := &proof.Summarized{Item: c.ID, Signed: found[c.ID]}
		if r.Signed != nil {
			if c.Place != book.Gone && !r.Signed.Portion && r.Signed.CutOff < c.View.GetLastIndex() {
				return nil, fmt.Errorf("%s: %w", s.ItemName(c.ID), client.ErrOldCutOff)
			}
			r.Summary = r.Signed.Body
		}
		hidden := c.View.GetConfidential() || s.OnlyHolds(c)
		wantsEntries := func() bool { return !hidden && q.Entries != nil && q.Entries(r) }
		switch {
		case waiting[c.ID] != nil: // the item is listed twice
		case r.Signed != nil && !wantsEntries():
			if err := q.Found(r); err != nil {
				return nil, err
			}
		case c.View == nil || s.Owns(c.View):
			own = append(own, c.ID)
			waiting[c.ID] = r
		default:
			others = append(others, c.ID)
			waiting[c.ID] = r
		}
	}

	// Fetch the entries. If nodes refuse them, an item's signed summary is delivered alone.
	var mu sync.Mutex
	keep := func(item *provenance.Item) error {
		r := *waiting[item.ID] // a copy, so that the graph is not retained
		r.Entries = item
		if r.Signed == nil {
			r.Summary = summary.Of(item)
		}
		mu.Lock()
		defer mu.Unlock()
		return q.Found(&r)
	}
	for _, ids := range [][]ledger.ItemID{own, others} {
		if len(ids) == 0 {
			continue
		}
		refused, err := proof.EachItem(ctx, s.Client, ids, keep)
		for _, o := range refused {
			if r := waiting[o.Item]; r.Signed == nil {
				omitted = append(omitted, o)
			} else if err == nil {
				err = q.Found(r)
			}
		}
		if err != nil {
			return omitted, err
		}
	}
	return omitted, nil
}

// OnlyHolds reports whether the business has goods, or is offered them, without their title.
func (s *Reader) OnlyHolds(c book.Copy) bool {
	if c.View == nil || c.Place == book.Gone {
		return false
	}
	return !s.Owns(c.View) && !s.IsCustomers(c.View) && !slices.ContainsFunc(c.View.OpenOffers, s.SellsToMe)
}

// ReadPromptly is ReadSummaries for lists and plans, which must not hang. Goods whose summary fails to arrive or to
// verify are shown as not checked, so only an error of q.Found is returned.
func (s *Reader) ReadPromptly(ctx context.Context, q SummaryQuery) (refused []proof.Omission, failure error) {
	// Probe first: a signed list of advisories proves that a quorum answers, and that all entries so far are final.
	err := AwaitNews(ctx, s.Book, s.Client, func(ctx context.Context) error {
		_, err := s.Client.Advisories(ctx, q.Goods[0].ID)
		return err
	})
	signsLists := err == nil
	timeout, ranOut := currentNewsTimeout(s.Book)
	switch {
	case signsLists:
		timeout = recordTimeout
		business.Remember(s.Book, newsTimedOutSetting, "")
	case !wire.RefusedFor(err, client.ReasonNotFound) && !wire.RefusedFor(err, client.ReasonNotPermitted):
		return nil, nil
	}

	// Read the summaries, and give up once no summary has arrived for the length of the timeout.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(timeout, func() {
		ranOut()
		cancel()
	})
	defer idle.Stop()
	keep := q.Found
	q.Found = func(r *proof.Summarized) error {
		idle.Reset(timeout)
		if r.Signed == nil && signsLists {
			if _, listed := r.Entries.Advisories(); !listed {
				return context.DeadlineExceeded
			}
		}
		if failure == nil {
			failure = keep(r)
		}
		return failure
	}
	refused, _ = s.ReadSummaries(ctx, q)
	return refused, failure
}
