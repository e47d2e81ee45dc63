package syncing

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// changedMax is the number of changed items above which listing all items is quicker than asking for each.
	changedMax = 500
	// entriesPerItem is how many entries a node can scan for the cost of listing one item.
	entriesPerItem = 5
	// unsavedMax is how many entries without news may pass before the sync position is written to the disk.
	unsavedMax = 200
	// syncBatch is how many items or summaries are stored in one transaction.
	syncBatch = 4_096
)

// Changes says what a sync has found.
type Changes struct {
	// Items are the goods whose copy was read again, in no particular order.
	Items []ledger.ItemID
}

// CopyLedger brings the book's copy of the ledger up to date, and returns what changed. It only reads from the
// ledger: it signs, sends and mails nothing. If nothing has changed, it makes three calls to a node.
func (s *Syncer) CopyLedger(ctx context.Context) (Changes, error) {
	s.syncing.Lock()
	defer s.syncing.Unlock()
	for {
		if changes, err := s.copyLedger(ctx); !errors.Is(err, errDescribedMeanwhile) {
			return changes, business.ExplainRemoval(s.trackAwaitedKey(ctx, err))
		}
	}
}

// errDescribedMeanwhile makes a sync begin again, so that the book never has a copy that lacks a private description.
var errDescribedMeanwhile = errors.New("an item's private description was stored while the item was fetched")

func (s *Syncer) copyLedger(ctx context.Context) (Changes, error) {
	// 1. Check that the ledger still has all that the book has seen. If it does not, everything is read again.
	if err := s.LossCheck.findLosses(ctx); err != nil {
		return Changes{}, err
	}
	if err := s.describeTotalWeights(); err != nil && !book.IsFull(err) {
		return Changes{}, err
	}

	// 2. Ask which items have changed since the last sync.
	saved, err := s.Book.Synced()
	if err != nil {
		return Changes{}, err
	}
	from := max(saved, s.Synced())
	if saved <= 1 { // nothing is copied yet, or step 1 has discarded the copy
		from = 0
	}
	u := &update{Syncer: s, stale: map[ledger.ItemID]*custodyv1.ItemView{}}
	if from == 0 {
		wasRestored, err := s.WasRestored()
		if err != nil {
			return Changes{}, err
		}
		u.recovered = wasRestored
	}
	if u.listedAll, err = u.findStale(ctx, from); err != nil {
		return Changes{}, err
	}
	if err := u.findUnnotedAdditions(); err != nil {
		return Changes{}, err
	}

	// 3. Ask for the news that changes no item: advisories, the ends of disputes, and earlier owners' late reports.
	mayHaveGrown := u.listedAll || u.size != from
	if err := s.syncAdvisories(ctx, mayHaveGrown, from == 0); err != nil {
		return Changes{}, err
	}
	if mayHaveGrown {
		if err := s.syncDisputes(ctx); err != nil {
			return Changes{}, err
		}
	}
	u.findLateNews(ctx)

	// 4. Fetch and store the changed items. A few entries of other businesses are not worth a write to the disk, so
	// the position after them is kept only in memory.
	hasNews := len(u.stale) > 0 || u.hasLateNews()
	if hasNews || u.listedAll || u.size > saved+unsavedMax {
		if err := u.save(ctx, saved); err != nil {
			return Changes{}, err
		}
	}
	business.Remember(s.Book, addedLinesSetting, "yes")
	s.SetSynced(u.covered())
	if u.late != nil {
		s.followed.Store(u.late.Size)
	}
	changes := Changes{Items: slices.Collect(maps.Keys(u.stale))}

	// 5. Step 1 remembered the ledger's tree head, and the next sync notices only the loss of entries below that head.
	// If step 4 has copied a newer entry, remember a head that covers it.
	if u.beyondMark {
		if err := s.LossCheck.findLosses(ctx); err != nil {
			return changes, err
		}
		if err := s.LossCheck.storeMark(s.LossCheck.marks.latest); err != nil {
			return changes, err
		}
	}

	// 6. Bars of different years may share a serial. The inbox leaves them out if no stranger has it too.
	if hasNews {
		if err := s.records.LookUpOwnBars(ctx); err != nil {
			return changes, err
		}
	}

	// 7. Ask whether the newest acceptances and queued sales are final, and have any witnesses that this computer demands.
	if err := s.checkFinality(ctx, from == 0); err != nil && !book.IsFull(err) {
		return changes, err
	}
	return changes, s.checkWitnessed(ctx)
}

// update is the state of one run of CopyLedger.
type update struct {
	*Syncer
	recovered bool // all items are being read again, from a ledger that was restored

	// Set while finding the changes.
	listedAll bool                                  // the changes were found by listing all goods, and not entry by entry
	size      uint64                                // the ledger's size before any item was fetched
	stale     map[ledger.ItemID]*custodyv1.ItemView // the items to fetch, each with its view if a list supplied it
	late      *client.ChangedSummaries              // nil if no node has reported late news

	// Set by save.
	screens    bool // the book screens goods, so even plain goods need a summary
	unsealed   bool // the book has no sealed numbers; see records.Known
	sold       bool // a copied history has a sale to a member
	beyondMark bool // a copied item has an entry that is newer than the loss check's mark

	// Set by readConditions.
	finalSize uint64                           // of the newest checkpoint that this computer knows to be final
	unarrived map[ledger.ItemID]book.Condition // the open conditions of goods that never arrived
	overdue   map[ledger.EventID]bool          // the acceptances whose condition is no longer quiet

	// Reset for each transaction of save.
	copied map[uint64]bool  // the indexes of the entries seen
	kept   []ledger.ItemID  // the items stored
	open   []ledger.EventID // the open offers of the stored items
}

// covered returns the ledger size from which the next sync continues. It never exceeds the loss check's mark: if the
// ledger lost and replaced entries beyond the mark, the check would not notice, and syncs would skip the replacements.
func (u *update) covered() uint64 { return min(u.size, u.LossCheck.marks.latest.Size) }

// findStale fills u.stale with the items that have changed since the ledger had the size from. It reports whether it
// had to list all goods of the business to find them.
func (u *update) findStale(ctx context.Context, from uint64) (listedAll bool, _ error) {
	complete, err := u.findChanges(ctx, from)
	switch {
	case err != nil:
		return false, err
	case !complete:
		return true, u.listAll(ctx)
	case u.size != from:
		return false, u.findUnannounced(ctx)
	}
	return false, nil
}

// findChanges adds the items that entries from an index on have changed to u.stale. It reports false on a first sync,
// or if listing all items is quicker.
func (u *update) findChanges(ctx context.Context, from uint64) (complete bool, err error) {
	for next := from; next > 0 && len(u.stale) <= changedMax; {
		changes, err := u.Client.ListChanged(ctx, u.Book.Party, next)
		if err != nil {
			return false, err
		}
		for _, id := range changes.Items {
			u.stale[id] = nil
		}
		u.size = changes.Size
		next = changes.Next
		if next >= u.size {
			return true, nil
		}
		count, err := u.Book.Count()
		if err != nil {
			return false, err
		}
		if isListingQuicker := u.size-next > entriesPerItem*(count+changedMax); isListingQuicker {
			return false, nil
		}
	}
	return false, nil
}

// findUnannounced rechecks offered and contested items. An entry that the business may not see can end an offer to the
// business, or another party's claim to one of its numbers, and the list of changes omits such entries.
func (u *update) findUnannounced(ctx context.Context) error {
	contested, err := u.Book.Rows(book.Contested())
	if err != nil {
		return err
	}
	for _, row := range contested {
		u.stale[row.ID] = nil
	}
	offered, err := u.Book.Rows(book.In(book.Offered))
	if len(offered) == 0 || err != nil {
		return err
	}
	return u.compare(ctx, offered, client.ItemQuery{OfferedTo: &u.Book.Party})
}

// listAll finds the stale items by listing all that the business has had, is offered, owns or holds.
func (u *update) listAll(ctx context.Context) error {
	u.size = u.LossCheck.marks.latest.Size
	known, err := u.Book.Rows(records.Everywhere)
	if err != nil {
		return err
	}
	me := &u.Book.Party
	queries := []client.ItemQuery{{Had: me}, {OfferedTo: me}, {Owner: me}, {Holder: me, OmitOwned: true}}
	return u.compare(ctx, known, queries...)
}

// compare runs queries, and marks as stale the listed items that may differ from rows, and the rows not listed.
func (u *update) compare(ctx context.Context, rows []*book.Row, queries ...client.ItemQuery) error {
	known := map[ledger.ItemID]*book.Row{}
	listed := map[ledger.ItemID]bool{}
	for _, row := range rows {
		known[row.ID] = row
	}
	for _, query := range queries {
		for view, err := range u.Client.ListItems(ctx, query, client.Linearizable) {
			if err != nil {
				return err
			}
			id := wire.ItemID(view.Item)
			listed[id] = true
			if mayDiffer(known[id], view) {
				u.stale[id] = view
			}
		}
	}
	for _, row := range rows {
		if !listed[row.ID] && (row.Place != book.Gone || row.Entry == 0) {
			u.stale[row.ID] = nil
		}
	}
	return nil
}

// mayDiffer reports whether a listed item has to be fetched again. row is nil if the book lacks the item.
func mayDiffer(row *book.Row, view *custodyv1.ItemView) bool {
	if row == nil || row.Entry != view.LastIndex {
		return true
	}
	// A stone in a piece can become contested while the piece's view stays the same.
	hasParts := row.Place != book.Gone && len(view.Matter.GetChildren()) > 0
	return row.Contested || records.IsContested(view) || hasParts
}

// save fetches the stale items and stores them, one batch per transaction. Only the last transaction advances the sync
// position, so an interrupted sync is repeated. since is the position that the book had before.
func (u *update) save(ctx context.Context, since uint64) error {
	// An empty book starts as unscreened, so that its plain goods need no summaries.
	under, _ := u.Book.Setting(book.SummarizedUnder)
	if count, _ := u.Book.Count(); count == 0 && under == "" {
		under = records.UnscreenedKey()
		business.Remember(u.Book, book.SummarizedUnder, under)
	}
	u.screens = under != records.UnscreenedKey()
	u.unsealed = !records.HasSealed(u.Book)
	if err := u.readConditions(); err != nil {
		return err
	}
	ids := slices.SortedFunc(maps.Keys(u.stale), func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	ids = slices.DeleteFunc(ids, u.comesWithPiece)
	for {
		batch := ids[:min(len(ids), syncBatch)]
		ids = ids[len(batch):]
		found, err := records.FetchEach(ctx, batch, u.fetchStale)
		if err == nil && u.listedAll {
			found, err = u.withUsedUp(ctx, found)
		}
		if err != nil {
			return err
		}
		err = u.Book.UpdateCopy(func(t *book.Tx) error {
			if !records.AreCurrent(t, found) {
				return errDescribedMeanwhile
			}
			u.copied = map[uint64]bool{}
			u.kept = nil
			u.open = nil
			for _, f := range found {
				u.keep(t, f)
			}
			t.NoteMissedOffers(u.kept, u.open, u.size, u.Now())
			inheritSummaries(t, found, since)
			if u.sold {
				t.FillPrices()
			}
			t.SetMark(u.LossCheck.marks.latest)
			if len(ids) == 0 {
				t.SetSynced(u.covered(), since)
				u.keepLateNews(t)
			}
			return nil
		})
		if err != nil || len(ids) == 0 {
			return err
		}
	}
}

// comesWithPiece reports whether an item is fetched anyway, as a part of a stale piece.
func (u *update) comesWithPiece(id ledger.ItemID) bool {
	piece := u.stale[wire.ItemID(u.stale[id].GetWithin())]
	return len(piece.GetWithin()) == 0 &&
		slices.ContainsFunc(piece.GetMatter().GetChildren(), func(child []byte) bool { return bytes.Equal(child, id[:]) })
}

func (u *update) fetchStale(ctx context.Context, id ledger.ItemID) (f *records.Record, err error) {
	if view := u.stale[id]; view != nil && len(view.Within) == 0 {
		f, err = u.records.FetchListed(ctx, id, view, 0, records.Known{Views: u.stale, Unsealed: u.unsealed})
	} else {
		f, err = u.records.FetchWhole(ctx, id, view)
	}
	if wire.RefusedFor(err, contract.ReasonNotFound) {
		return u.outOfSight(id)
	}
	if err != nil {
		return nil, err
	}
	return f, u.addPartAcceptance(ctx, f)
}

// outOfSight returns the book's last copy of an item that nodes no longer show, marked as gone. It returns nil if the
// book has no copy.
func (u *update) outOfSight(id ledger.ItemID) (*records.Record, error) {
	rows, err := u.Book.Rows(book.WithID(id))
	if len(rows) == 0 {
		return nil, err
	}
	last := rows[0].Copy
	last.Place = book.Gone
	last.Entry = 0
	last.Contested = false
	last.View.OpenOffers = nil
	return &records.Record{Copy: last}, err
}

// keep stores an item and its parts, each with its open offers and its history. f may be nil.
func (u *update) keep(t *book.Tx, f *records.Record) {
	if f == nil {
		return
	}
	t.SetCopy(f.Copy, u.covered())
	if !u.screens && u.records.IsPlain(&book.Row{Copy: f.Copy}) && !records.StatesRoute(f.View) && !records.StatesListed(f.View) {
		t.SkipSummary(f.Copy)
	}
	u.beyondMark = u.beyondMark || f.Entry >= u.LossCheck.marks.latest.Size
	u.keepRulings(t, f)
	u.kept = append(u.kept, f.ID)
	for _, open := range f.View.OpenOffers {
		if len(open.EventId) != len(ledger.EventID{}) {
			continue
		}
		u.open = append(u.open, ledger.EventID(open.EventId))
		if u.recovered {
			t.ReopenOffer(ledger.EventID(open.EventId))
		}
	}
	u.keepHistory(t, f)
	removed := t.CopyLineNumbers(f.ID, f.History, u.recovered)
	t.CopyAddedLines(u.Book.Party, f.Copy, f.History, removed)
	t.OutdateGemNames(f.ID, f.History)
	for _, part := range f.Parts {
		u.keep(t, part)
	}
}

// keepHistory stores the partners, splits, documents, shipments, trades and returns in an item's history.
func (u *update) keepHistory(t *book.Tx, f *records.Record) {
	offers := map[ledger.EventID]*custodyv1.Offer{}
	var release ledger.EventID    // the latest release of the item from the ledger
	var toBusiness ledger.EventID // the same release while it is in effect, if it is ours and not to a consumer
	for _, entry := range f.History {
		t.AddPartner(entry.Event.Party)
		if !u.copied[entry.Index] { // a split is in the history of each of its outputs
			lineage.KeepSplits(t, entry)
		}
		u.copied[entry.Index] = true
		t.CopyFiling(entry.Event, entry.Index)
		t.CopyShipping(u.Book.Party, entry.Event, entry.Index, entry.RecordedAt, offers)
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Offer:
			t.AddPartner(wire.PartyID(body.To))
			offers[entry.Event.ID] = body
		case *custodyv1.Accept:
			if trade, ok := u.tradeOf(entry, body, offers[ledger.EventID(body.Offer)]); ok {
				t.AddTrade(trade)
				u.sold = u.sold || !trade.Purchase
			}
		case *custodyv1.Release:
			t.ConfirmSale(entry.Event.ID, entry.Index)
			release = entry.Event.ID
			t.EndRelease(toBusiness, book.SoldToHolder)
			toBusiness = ledger.EventID{}
			if entry.Event.Party == u.Book.Party && body.Reason != custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
				toBusiness = release
			}
		case *custodyv1.Reenter:
			t.EndRelease(toBusiness, book.CameBack)
			toBusiness = ledger.EventID{}
			t.TakeBack(f.ID, entry.Index, entry.RecordedAt)
			if body.NeverLeft && entry.Event.Party == u.Book.Party {
				t.VoidSale(release)
			}
		}
	}
	u.keepConditions(t, f, offers)
}
