package syncing

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// marks saves a write to the disk for each entry of other parties.
type marks struct {
	latest book.Mark
	stored book.Mark // the book's mark when latest was taken, which covers it
}

// LossCheck finds what a restored ledger has lost. Each sync runs it before it trusts the copy.
type LossCheck struct {
	core *Syncer

	marks marks // guarded by core.syncing
}

// findLosses checks that the ledger still has all that the book has seen of it, and otherwise compares everything.
// It needs no record of a recovery. The caller holds core.syncing.
func (s *LossCheck) findLosses(ctx context.Context) error {
	stored, storedErr := s.core.Book.Mark()
	synced, syncedErr := s.core.Book.Synced()
	next, err := s.core.Book.NewMark()
	if err := cmp.Or(storedErr, syncedErr, err); err != nil {
		return err
	}
	// The head comes first, so a restore during the checks fails this call or the next.
	head, err := s.core.Client.TreeHead(ctx, 0, client.Linearizable)
	if err != nil {
		return err
	}
	next.Size = head.Size
	next.Root = head.Root
	next.Recoveries = max(stored.Recoveries, len(s.core.Client.Members().Recoveries))
	intact, err := s.continues(ctx, next, s.marks.latest)
	if intact && stored != s.marks.stored && stored != s.marks.latest {
		intact, err = s.continues(ctx, next, stored)
	}
	if err != nil {
		return err
	}
	recent, err := s.recentRecords(stored)
	if err != nil {
		return err
	}
	signed := slices.ContainsFunc(recent, func(l book.Loss) bool { return len(l.Signed) > 0 })
	if err := s.findLostKeys(ctx, !intact, signed || synced > 0); err != nil {
		return err
	}
	lost, err := s.missing(ctx, recent)
	changed := !intact || len(lost) > 0 || synced > next.Size
	unmarked := stored.Size == 0 && synced > 0 // by an earlier release
	returned := false
	if err == nil && next.Size != s.marks.latest.Size {
		returned, err = s.lossReturned(ctx)
	}
	switch {
	case err != nil:
	case changed || unmarked || returned || next.Recoveries > stored.Recoveries:
		err = s.compareAll(ctx, &next, changed)
	case len(recent) > 0:
		err = s.storeMark(next)
	}
	if err == nil {
		s.marks = marks{latest: next, stored: stored}
	}
	return err
}

// lossReturned reports whether the ledger has a lost admission again, or the first open loss, as after a restore
// from a later backup.
func (s *LossCheck) lossReturned(ctx context.Context) (bool, error) {
	losses, err := s.core.Book.Losses()
	for i, l := range slices.DeleteFunc(losses, func(l book.Loss) bool { return l.Settled }) {
		if i > 0 && book.LostEvent(l).GetPartyAdmit() == nil {
			continue
		}
		if lost, err := s.IsLost(ctx, l); !lost {
			return true, err
		}
	}
	return false, err
}

// storeMark ignores a full disk, because an older mark only means more to check.
func (s *LossCheck) storeMark(m book.Mark) error {
	err := s.core.Book.UpdateCopy(func(t *book.Tx) error {
		t.SetMark(m)
		return nil
	})
	if book.IsFull(err) {
		return nil
	}
	return err
}

// continues reports whether the ledger, whose head is now, begins with the entries of an earlier mark.
func (s *LossCheck) continues(ctx context.Context, now, earlier book.Mark) (bool, error) {
	switch {
	case earlier.Size == 0:
		return true, nil
	case earlier.Size >= now.Size:
		return earlier.Root == now.Root, nil
	}
	head, err := s.core.Client.TreeHead(ctx, earlier.Size, client.Linearizable)
	return head.Root == earlier.Root, err
}

// recentRecords returns what the book got after a mark, except known losses. A ledger loses only its end, so the last
// of the items that were imported together stands for all.
func (s *LossCheck) recentRecords(m book.Mark) (recent []book.Loss, err error) {
	all, err := s.core.Book.RecordedSince(m)
	if len(all) == 0 || err != nil {
		return nil, err
	}
	losses, err := s.core.Book.Losses()
	known := map[ledger.EventID]book.Loss{}
	for _, l := range losses {
		known[l.Event] = l
	}
	batches := map[int64]bool{}
	for _, l := range slices.Backward(all) {
		if l.Imported && !batches[l.At.Unix()] {
			batches[l.At.Unix()] = true
			recent = append(recent, l)
		} else if noted, ok := known[l.Event]; !l.Imported && (!ok || len(noted.Signed) < len(l.Signed)) {
			recent = append(recent, l)
		}
	}
	return recent, err
}

// compareAll notes each record of the book that the ledger lacks, and has the book's copy read again.
func (s *LossCheck) compareAll(ctx context.Context, next *book.Mark, changed bool) error {
	members, _ := s.core.Client.AskMembers(ctx) // a record of the recovery only explains the loss
	next.Recoveries = max(next.Recoveries, len(members.Recoveries))
	own, ownErr := s.core.Book.RecordedSince(book.Mark{})
	copied, copiedErr := s.core.Book.CopiedOffers()
	known, err := s.core.Book.Losses()
	if err := cmp.Or(ownErr, copiedErr, err); err != nil {
		return err
	}
	known = slices.DeleteFunc(known, func(l book.Loss) bool { return l.Settled })
	lost, err := s.missing(ctx, slices.Concat(own, copied, known))
	if err != nil {
		return err
	}
	own = slices.DeleteFunc(own, func(l book.Loss) bool { return !lost[l.Event] })
	for i, l := range own {
		if l.Title == "" {
			own[i].Title = s.titleOfLoss(l)
		}
	}
	s.core.SetSynced(0)
	return s.core.Book.UpdateCopy(func(t *book.Tx) error {
		for _, l := range own {
			t.AddLoss(l)
		}
		for _, l := range known {
			if !lost[l.Event] {
				t.RemoveLoss(l.Event)
			}
		}
		for _, l := range copied {
			if lost[l.Event] {
				t.DropOffer(l.Event)
			}
		}
		if changed {
			t.SetSetting(business.LossNoticedAt, s.core.Now().Format(time.RFC3339))
		}
		t.ReadAllAgain()
		t.SetMark(*next)
		return nil
	})
}

// missing returns the events of the records that the ledger lacks.
func (s *LossCheck) missing(ctx context.Context, records []book.Loss) (map[ledger.EventID]bool, error) {
	lost := map[ledger.EventID]bool{}
	if len(records) == 0 {
		return lost, nil
	}
	var mu sync.Mutex
	err := meter.Each(ctx, "Comparing your book with the ledger", len(records), func(ctx context.Context, i int) error {
		isLost, err := s.IsLost(ctx, records[i])
		if isLost {
			mu.Lock()
			defer mu.Unlock()
			lost[records[i].Event] = true
		}
		return err
	})
	return lost, err
}

// IsLost asks a node whether the ledger lacks a record of the book.
func (s *LossCheck) IsLost(ctx context.Context, l book.Loss) (bool, error) {
	if !l.Imported {
		receipt, _, err := s.core.Client.Receipt(ctx, l.Event, client.Linearizable)
		if admit := book.LostEvent(l).GetPartyAdmit(); admit != nil && receipt == nil && err == nil {
			return s.isUnknownParty(ctx, admit) // it may have joined again by a new invitation
		}
		return receipt == nil && err == nil, err
	}
	_, err := s.core.Client.GetItem(ctx, l.Item, client.Linearizable)
	if wire.RefusedFor(err, contract.ReasonNotFound) {
		return true, nil
	}
	return false, err
}

func (s *LossCheck) isUnknownParty(ctx context.Context, admit *custodyv1.PartyAdmit) (bool, error) {
	key, err := sign.ParsePublicKey(admit.Key)
	if err != nil {
		return true, nil
	}
	_, err = s.core.Client.GetParty(ctx, ledger.NewPartyID(key.ID()), client.Linearizable)
	if wire.RefusedFor(err, contract.ReasonNotFound) {
		return true, nil
	}
	return false, err
}

func (s *LossCheck) titleOfLoss(l book.Loss) string {
	private, _ := s.core.Book.PrivateOf(l.Item) // the id will do
	name := cmp.Or(words.OneLine(private.Stock), s.core.ShortID(l.Item))
	if l.Imported {
		return "Register " + name
	}
	return "Sell " + name
}

// CheckLedger compares the book with the ledger, and notes what is lost. The loss of this computer's key is no error.
func (s *LossCheck) CheckLedger(ctx context.Context) error {
	s.core.syncing.Lock()
	defer s.core.syncing.Unlock()
	if err := s.findLosses(ctx); !IsKeyLost(err) {
		return err
	}
	return nil
}

// Findings warns of misused keys, and of a loss that the ledger does not explain.
func (s *LossCheck) Findings() (warnings []business.Warning) {
	for _, text := range s.SignedAfterRemoval(100) {
		warnings = append(warnings, business.Warning{Code: KeyMisused, Message: text})
	}
	if at := s.core.LossNoticed(); s.core.Now().Sub(at) < business.RecoveryNews && len(s.core.RecentRecoveries()) == 0 {
		warnings = append(warnings, business.Warning{Code: business.LedgerChanged, Message: "On " + format.ISODay(at) + " this computer found that " +
			"the ledger has lost entries, and has no record of why. Tell your association, and check your last trades."})
	}
	return warnings
}
