package store_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// traded founds a ledger with one dealer, and gives what applies one submission after the
// other, to the store and to its twin.
func traded(t *testing.T) (trade *storetest.Trade, disk *storetest.Crashable, s *store.Store, apply func(ledger.Submission)) {
	t.Helper()
	trade, disk = storetest.NewTrade(picks(9)), storetest.NewCrashable()
	s = found(t, trade, disk.Options())
	position := uint64(0)
	apply = func(submission ledger.Submission) {
		t.Helper()
		trade.Now++
		trade.Twin.Apply(trade.Now, submission)
		position++
		if _, err := s.Apply(at(position), []store.Batch{{At: trade.Now, Submissions: []ledger.Submission{submission}}}); err != nil {
			t.Fatal(err)
		}
	}
	apply(trade.Admit())
	return trade, disk, s, apply
}

// TestLongHistory: an item of hundreds of entries is read in pages of any size from
// anywhere, and a page costs what is near it: damage far behind it is not met.
func TestLongHistory(t *testing.T) {
	suitetest.SkipUnderRace(t)
	const entries = 300
	trade, disk, s, apply := traded(t)
	registered := trade.Register(trade.Dealers[0])
	apply(registered)
	item := ledger.NewItemID(registered[0].ID, 0)
	for i := range entries {
		apply(trade.Lose(item))
		if i%3 == 0 {
			apply(trade.Register(trade.Dealers[0]))
		}
	}
	want := trade.Twin.ItemEntries(item)
	if len(want) != entries+1 {
		t.Fatalf("%d entries name the item", len(want))
	}
	snapshot := s.Snapshot()
	compareItemEntries(t, snapshot, item, want)
	snapshot.Close()
	closeStore(t, s)

	damaged := want[len(want)-2]
	if err := storetest.ReplaceEntry(disk.FS(), folder, damaged, nil); err != nil {
		t.Fatal(err)
	}
	s = open(t, disk.Options())
	defer closeStore(t, s)
	snapshot = s.Snapshot()
	defer snapshot.Close()
	read := func(from uint64, limit int) (got int, err error) {
		err = snapshot.ItemEntries(item, from, func(uint64, []byte) (bool, error) {
			got++
			return got < limit, nil
		})
		return got, err
	}
	for _, limit := range []int{1, 2, 100} {
		if got, err := read(0, limit); err != nil || got != limit {
			t.Errorf("%d entries of %d, far from the damage: %v", got, limit, err)
		}
	}
	got, err := read(0, entries+1)
	if !errors.Is(err, store.ErrCorrupt) || indexOf(err) != int64(damaged) {
		t.Errorf("%v, want entry %d named", err, damaged)
	}
	if got < entries/2 || got >= entries {
		t.Errorf("%d entries before the damage at %d of %d", got, entries-1, entries+1)
	}
}

// TestHistoryLinks: an entry that stands where another one belongs does not lead a
// history astray.
func TestHistoryLinks(t *testing.T) {
	trade, disk, s, apply := traded(t)
	first, second := trade.Register(trade.Dealers[0]), trade.Register(trade.Dealers[0])
	item := ledger.NewItemID(first[0].ID, 0)
	apply(first)
	apply(second)
	apply(trade.Lose(item))
	apply(trade.Lose(item))
	apply(trade.Lose(ledger.NewItemID(second[0].ID, 0)))
	closeStore(t, s)
	named := trade.Twin.ItemEntries(item)
	for name, entry := range map[string][]byte{
		"an event on another item": trade.Twin.Entries[named[2]+1],
		"a registration":           trade.Twin.Entries[named[0]],
		"the genesis":              trade.Twin.Entries[0],
		"what follows it":          trade.Twin.Entries[named[2]],
		"nothing that is an entry": []byte("no entry"),
	} {
		if err := storetest.ReplaceEntry(disk.FS(), folder, named[1], entry); err != nil {
			t.Fatal(err)
		}
		s := open(t, disk.Options())
		snapshot := s.Snapshot()
		err := snapshot.ItemEntries(item, 0, func(uint64, []byte) (bool, error) { return true, nil })
		if !errors.Is(err, store.ErrCorrupt) || indexOf(err) != int64(named[1]) {
			t.Errorf("%s: %v, want entry %d named", name, err, named[1])
		}
		snapshot.Close()
		closeStore(t, s)
	}
}

// TestMatterOfRegistration: what an item is made of is read from the entry that
// registered it, and from no other one that stands there.
func TestMatterOfRegistration(t *testing.T) {
	trade := storetest.NewTrade(picks(9))
	disk := storetest.NewCrashable()
	s := found(t, trade, disk.Options())
	batch := store.Batch{At: trade.Now, Submissions: []ledger.Submission{trade.Admit()}}
	registered := trade.Register(trade.Dealers[0])
	batch.Submissions = append(batch.Submissions, registered)
	trade.Twin.Apply(batch.At, batch.Submissions...)
	item := ledger.NewItemID(registered[0].ID, 0)
	batch.Submissions = append(batch.Submissions, trade.Lose(item))
	if _, err := s.Apply(at(1), []store.Batch{batch}); err != nil {
		t.Fatal(err)
	}
	trade.Twin.Apply(batch.At, batch.Submissions[2])
	closeStore(t, s)
	for name, entry := range map[string][]byte{
		"itself":               trade.Twin.Entries[2],
		"an event on the item": trade.Twin.Entries[3],
		"nothing":              nil,
	} {
		if err := storetest.ReplaceEntry(disk.FS(), folder, 2, entry); err != nil {
			t.Fatal(err)
		}
		s := open(t, disk.Options())
		snapshot := s.Snapshot()
		matter, ok := snapshot.Matter(item)
		if whole := name == "itself"; whole != ok || whole && !reflect.DeepEqual(matter, trade.Twin.Matters[item]) || !whole && indexOf(snapshot.Err()) != 2 {
			t.Errorf("%s: %v, %+v (%v)", name, ok, matter, snapshot.Err())
		}
		snapshot.Close()
		closeStore(t, s)
	}
}

// TestApplyWithoutRegistration: an apply that needs to know what an item is made of, and
// cannot read it, fails the store and names the entry.
func TestApplyWithoutRegistration(t *testing.T) {
	trade := storetest.NewTrade(picks(9))
	disk := storetest.NewCrashable()
	s := found(t, trade, disk.Options())
	batch := store.Batch{At: trade.Now, Submissions: []ledger.Submission{trade.Admit()}}
	for range 2 { // opening a folder reads the last entry
		batch.Submissions = append(batch.Submissions, trade.Register(trade.Dealers[0]))
	}
	trade.Twin.Apply(batch.At, batch.Submissions...)
	if _, err := s.Apply(at(1), []store.Batch{batch}); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	if err := storetest.ReplaceEntry(disk.FS(), folder, 2, nil); err != nil {
		t.Fatal(err)
	}
	var fatal error
	opts := disk.Options()
	opts.Fatal = func(err error) { fatal = err }
	s = open(t, opts)
	item := ledger.NewItemID(batch.Submissions[1][0].ID, 0)
	_, err := s.Apply(at(2), []store.Batch{{At: trade.Now, Submissions: []ledger.Submission{trade.Attest(item)}}})
	if !errors.Is(err, store.ErrCorrupt) || indexOf(err) != 2 || !errors.Is(fatal, store.ErrCorrupt) {
		t.Fatalf("%v (fatal: %v), want entry 2 named", err, fatal)
	}
}

// TestFormat5: a folder that was raised from format 5 reads as it is, for an audit
// without a change, and goes on as one of this format.
func TestFormat5(t *testing.T) {
	trade := storetest.NewTrade(picks(6))
	steps := script(trade, 12, 6)
	half := len(steps) / 2
	disk := storetest.NewCrashable()
	s := found(t, trade, disk.Options())
	for _, st := range steps[1:half] {
		if err := st.apply(s); err != nil {
			t.Fatal(err)
		}
	}
	closeStore(t, s)
	twin := twinAt(trade, steps, half-1)
	if err := twin.MakeFormat5(disk.FS(), folder); err != nil {
		t.Fatal(err)
	}
	before := listing(t, disk)
	opts := disk.Options()
	opts.ReadOnly = true
	s = open(t, opts)
	compare(t, s, twin)
	closeStore(t, s)
	if after := listing(t, disk); after != before {
		t.Fatalf("reading changed the folder:\n%s\nbefore\n%s", after, before)
	}
	for range 2 {
		s = open(t, disk.Options())
		compare(t, s, twin)
		closeStore(t, s)
	}
	s = open(t, disk.Options())
	defer closeStore(t, s)
	for _, st := range steps[half:] {
		if err := st.apply(s); err != nil {
			t.Fatal(err)
		}
	}
	compare(t, s, trade.Twin)
}

// TestClaimsAcrossFormats: which outside ids stand as an item's is told by different keys
// before and after a folder was raised, and the rules find the same.
func TestClaimsAcrossFormats(t *testing.T) {
	trade := storetest.NewTrade(picks(11))
	disk := storetest.NewCrashable()
	s := found(t, trade, disk.Options())
	defer func() { closeStore(t, s) }()
	position := uint64(0)
	apply := func(submission ledger.Submission) {
		t.Helper()
		want, _ := trade.Twin.Apply(trade.Now, submission)
		position++
		got, err := s.Apply(at(position), []store.Batch{{At: trade.Now, Submissions: []ledger.Submission{submission}}})
		if err != nil || want[0].Rejection != nil {
			t.Fatal(err, want[0].Rejection)
		}
		compareOutcomes(t, got, [][]ledger.Outcome{want})
	}
	register := func() ledger.ItemID {
		t.Helper()
		for {
			submission := trade.Register(trade.Dealers[0])
			apply(submission)
			if item := ledger.NewItemID(submission[0].ID, 0); len(trade.Twin.Standing[item]) > 0 {
				return item
			}
		}
	}
	strike := func(item ledger.ItemID) {
		t.Helper()
		for _, id := range slices.Clone(trade.Twin.Standing[item]) {
			apply(trade.Strike(item, id))
		}
	}
	reopen := func() {
		t.Helper()
		closeStore(t, s)
		s = open(t, disk.Options())
		compare(t, s, trade.Twin)
	}

	apply(trade.Admit())
	struck, old := register(), register()
	strike(struck)
	closeStore(t, s)
	if err := trade.Twin.MakeFormat5(disk.FS(), folder); err != nil {
		t.Fatal(err)
	}
	s = open(t, disk.Options())
	reopen()
	fresh := register()
	apply(trade.Lose(fresh))
	reopen()
	strike(old)
	strike(fresh)
	reopen()
}

// TestPartsDoNotReadTheirParcel: what ends a part of a parcel does not read the event that
// split it, which has up to 500 parts: whoever ends them together would have it read as often.
func TestPartsDoNotReadTheirParcel(t *testing.T) {
	trade, disk, s, apply := traded(t)
	var parcel ledger.Submission
	for parcel == nil || trade.Twin.Matters[ledger.NewItemID(parcel[0].ID, 0)].Count < 8 {
		parcel = trade.Parcel(trade.Dealers[0])
		apply(parcel)
	}
	split := trade.Change(ledger.NewItemID(parcel[0].ID, 0))
	apply(split)
	made := uint64(len(trade.Twin.Entries) - 1)
	apply(trade.Register(trade.Dealers[0]))
	next := trade.Change(ledger.NewItemID(split[0].ID, 1))
	closeStore(t, s)
	if err := storetest.ReplaceEntry(disk.FS(), folder, made, nil); err != nil {
		t.Fatal(err)
	}
	s = open(t, disk.Options())
	defer closeStore(t, s)
	outcomes, err := s.Apply(at(1_000), []store.Batch{{At: trade.Now + 1, Submissions: []ledger.Submission{next}}})
	if err != nil || outcomes[0][0].Rejection != nil {
		t.Errorf("%v, %+v", err, outcomes)
	}
}
