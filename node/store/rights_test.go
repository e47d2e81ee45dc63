package store_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// handsItems is how many items hand keeps going round.
const handsItems = 10

// hand makes up a submission by which one of a few items changes hands, in any way that
// the rules know, or is about to. Hand it to Apply of the twin, as those of Next.
func hand(t *storetest.Trade) ledger.Submission {
	items := t.Twin.ItemsWhere(func(i rules.Item) bool {
		return i.Status == rules.Live && !i.Set()
	})
	mix := play.Mix{Register: 1, Sales: 20, Lending: 16, Parts: 3, Outside: 2, Splits: 1, Pieces: 18}
	return t.Play(play.Options{Mix: mix, StepMs: 1}, items[:min(len(items), handsItems)]...)
}

// hands makes up applies in which few items change hands often, several times in one.
func hands(trade *storetest.Trade, applies, submissions int) [][]store.Batch {
	var all [][]store.Batch
	for range applies {
		var batches []store.Batch
		for range submissions {
			s := hand(trade)
			trade.Twin.Apply(trade.Now, s)
			batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{s}})
		}
		all = append(all, batches)
	}
	return all
}

func applyAll(t tb, s *store.Store, applies [][]store.Batch) {
	t.Helper()
	for _, batches := range applies {
		if _, err := s.Apply(at(s.Position().Index+1), batches); err != nil {
			t.Fatal(err)
		}
	}
}

// TestRights: what is offered to whom and who had what until when, however many times an
// item changes hands in one apply.
func TestRights(t *testing.T) {
	suitetest.SkipUnderRace(t)
	rapid.Check(t, func(t *rapid.T) {
		trade := storetest.NewTrade(picks(rapid.Uint64().Draw(t, "seed")))
		s := found(t, trade, storetest.NewCrashable().Options())
		defer s.Close()
		applyAll(t, s, hands(trade, rapid.IntRange(1, 8).Draw(t, "applies"), rapid.IntRange(1, 80).Draw(t, "submissions")))
		compare(t, s, trade.Twin)
	})
}

// patience is a context that ends after it was asked a number of times.
type patience struct {
	context.Context
	left int
}

func (p *patience) Err() error {
	if p.left--; p.left < 0 {
		return context.Canceled
	}
	return nil
}

// strict gives options of a store whose complaints fail the test: Pebble notices a key that
// was set twice before a SingleDelete.
func strict(t tb, disk *storetest.Crashable) store.Options {
	opts := disk.Options()
	opts.MemTableBytes = 64 << 10
	opts.Log = slog.New(complaints{slog.DiscardHandler, t})
	return opts
}

type complaints struct {
	slog.Handler
	t tb
}

func (complaints) Enabled(context.Context, slog.Level) bool { return true }

func (c complaints) Handle(_ context.Context, r slog.Record) error {
	if r.Level >= slog.LevelError {
		c.t.Fatal(r.Message)
	}
	return nil
}

// TestFillRights: older programs, which do not know of rights, write to a folder in turn
// with this one, which is stopped again and again while it fills in what is missing.
func TestFillRights(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	rapid.Check(t, func(t *rapid.T) {
		trade := storetest.NewTrade(picks(rapid.Uint64().Draw(t, "seed")))
		opts := strict(t, storetest.NewCrashable())
		s := found(t, trade, opts)
		defer func() { s.Close() }()
		store.BeOlder(s)
		for range rapid.IntRange(1, 12).Draw(t, "turns") {
			store.FillBy(s, rapid.IntRange(1, 40).Draw(t, "step"))
			switch rapid.IntRange(0, 4).Draw(t, "turn") {
			case 0:
				store.BeOlder(s)
			case 1:
				closeStore(t, s)
				s = open(t, opts)
			case 2:
				err := s.FillRights(&patience{t.Context(), rapid.IntRange(0, 400).Draw(t, "patience")})
				if errors.Is(err, context.Canceled) == s.HasRights() || err != nil && !errors.Is(err, context.Canceled) {
					t.Fatal(err, s.HasRights())
				}
			}
			applyAll(t, s, hands(trade, rapid.IntRange(1, 3).Draw(t, "applies"), rapid.IntRange(1, 40).Draw(t, "submissions")))
		}
		if err := s.FillRights(t.Context()); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			compare(t, s, trade.Twin)
			closeStore(t, s)
			s = open(t, opts)
		}
	})
}

// TestFillRightsBeside fills in while others append, all at once.
func TestFillRightsBeside(t *testing.T) {
	trade := storetest.NewTrade(picks(21))
	s := found(t, trade, strict(t, storetest.NewCrashable()))
	defer closeStore(t, s)
	store.BeOlder(s)
	store.FillBy(s, 3)
	size := suitetest.Size(3, 20)
	before, beside := hands(trade, size, 30), hands(trade, 20*size, 2)
	applyAll(t, s, before)
	old := s.Snapshot()
	filled := make(chan error, 1)
	go func() { filled <- s.FillRights(t.Context()) }()
	applyAll(t, s, beside)
	if err := <-filled; err != nil {
		t.Fatal(err)
	}
	compare(t, s, trade.Twin)
	for _, err := range []error{
		second(old.Had(trade.Dealers[0].ID, ledger.ItemID{1})),
		second(old.Items(store.ByHad, trade.Dealers[0].ID, ledger.ItemID{}, 1)),
		second(old.Items(store.ByOffered, trade.Dealers[0].ID, ledger.ItemID{}, 1)),
	} {
		if !errors.Is(err, store.ErrFilling) {
			t.Errorf("a snapshot of a ledger without rights says %v", err)
		}
	}
	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
}

func second[V any](_ V, err error) error { return err }

// TestCrashDuringFill cuts the disk off before every write of a fill that others append
// beside. What is left must lead to the same rights.
func TestCrashDuringFill(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	trade := storetest.NewTrade(picks(22))
	steps := scriptOf(trade, 14, 25, func() ledger.Submission { return hand(trade) })
	disk := storetest.NewCrashable()
	cuts := &cuts{disk: disk}
	opts := strict(t, disk)
	opts.FS = errorfs.Wrap(opts.FS, cuts)
	s := found(t, trade, opts)
	store.BeOlder(s)
	for _, st := range steps[1:8] {
		if err := st.apply(s); err != nil {
			t.Fatal(err)
		}
	}
	cuts.take()
	for i, st := range steps[8:] {
		store.FillBy(s, 10)
		if err := s.FillRights(&patience{t.Context(), 60 * i}); err != nil && !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		if err := s.SyncPointer(pointerTo(steps[7+i])); err != nil {
			t.Fatal(err)
		}
		if err := st.apply(s); err != nil {
			t.Fatal(err)
		}
	}
	if !s.HasRights() {
		t.Fatal("the fill did not come to its end, the test is too small")
	}
	filled := 0
	moments := append(cuts.take(), disk.Crash())
	for _, crashed := range moments {
		c, after := survivor(t, crashed, steps, 0)
		if c.HasRights() {
			filled++
		}
		if err := c.FillRights(t.Context()); err != nil {
			t.Fatal(err)
		}
		compare(t, c, twinAt(trade, steps, after))
		closeStore(t, c)
	}
	t.Logf("%d moments, at %d all was filled in", len(moments), filled)
	closeStore(t, s)
}

// TestPartiesChangedAt: what was found out about a key before an entry that changed it is
// told from what was found out later, at the first entry after Open too.
func TestPartiesChangedAt(t *testing.T) {
	trade := storetest.NewTrade(picks(23))
	opts := storetest.NewCrashable().Options()
	s := found(t, trade, opts)
	defer func() { closeStore(t, s) }()
	record := func(s *store.Store, submission ledger.Submission) uint64 {
		trade.Twin.Apply(trade.Now, submission)
		applyAll(t, s, [][]store.Batch{{{At: trade.Now, Submissions: []ledger.Submission{submission}}}})
		return s.PartiesChangedAt()
	}
	if at := s.PartiesChangedAt(); at != 0 {
		t.Errorf("parties changed at %d, want 0", at)
	}
	if at := record(s, trade.Admit()); at != 1 {
		t.Errorf("parties changed at %d, want 1", at)
	}
	if at := record(s, trade.Register(trade.Dealers[0])); at != 1 {
		t.Errorf("parties changed at %d after a registration, want 1", at)
	}
	closeStore(t, s)
	s = open(t, opts)
	if at := s.PartiesChangedAt(); at != 2 {
		t.Errorf("parties changed at %d after Open, want 2", at)
	}
	if at := record(s, trade.Admit()); at != 3 {
		t.Errorf("parties changed at %d, want 3", at)
	}
}
