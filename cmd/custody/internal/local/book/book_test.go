package book

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, owner Owner) *Book {
	t.Helper()
	b, err := Open(filepath.Join(t.TempDir(), "my book?#%.sqlite"), owner)
	must(t, err)
	t.Cleanup(func() { b.Close() })
	return b
}

func items(t *testing.T, b *Book) (all []Item) {
	t.Helper()
	must(t, b.Items(func(i Item) error { all = append(all, i); return nil }))
	return all
}

func add(b *Book, n byte, p Private) error {
	return b.Update(func(t *Tx) error {
		t.Add(Item{ID: ledger.ItemID{n}, Private: p, Recorded: Recorded{State: InStock}})
		t.AddOpening(Opening{ledger.Opening{Field: counterparty, Value: p.Customer}, ledger.EventID{n}, ledger.ItemID{n}})
		return nil
	})
}

const counterparty = custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY

func TestOnlyItsOwnerOpensIt(t *testing.T) {
	b := open(t, Owner{})
	if info, err := os.Stat(b.Path); err != nil || info.Mode().Perm() != 0o600 || !IsBook(b.Path) {
		t.Errorf("%v, %v", info, err)
	}
	if _, err := Open(b.Path, Owner{Party: ledger.PartyID{1}}); err == nil || !strings.Contains(err.Error(), "belongs to party") {
		t.Error(err)
	}
}

func TestWritersAtOnceLoseNothing(t *testing.T) {
	b := open(t, Owner{})
	var writers errgroup.Group
	for n := range byte(8) {
		writers.Go(func() error {
			own, err := Open(b.Path, Owner{})
			if err != nil {
				return err
			}
			return errors.Join(add(own, n, Private{}), own.Close())
		})
	}
	if must(t, writers.Wait()); len(items(t, b)) != 8 {
		t.Error(items(t, b))
	}
}

func TestFullDiskLosesNothing(t *testing.T) {
	b := open(t, Owner{})
	_, err := b.db.Exec(`PRAGMA max_page_count = 20`)
	must(t, err, add(b, 1, Private{}))
	if err := add(b, 2, Private{Customer: strings.Repeat("x", 30_000)}); err == nil || len(items(t, b)) != 1 {
		t.Errorf("%d items, %v", len(items(t, b)), err)
	}
}

func TestBackupAndRestore(t *testing.T) {
	key, err := age.GenerateX25519Identity() //lint:ignore SA1019 the released formats use these keys
	b, fresh, path := open(t, Owner{}), open(t, Owner{}), filepath.Join(t.TempDir(), "backup")
	must(t, err, add(b, 1, Private{Stock: "AL-101", Price: money.Stored("500 USD"), Customer: "Example Buyer"}),
		b.Backup(path, key.Recipient()))
	backup, err := os.ReadFile(path)
	if err != nil || bytes.Contains(backup, []byte("AL-101")) || !errors.Is(b.Backup(path, key.Recipient()), fs.ErrExist) {
		t.Fatal("the backup is readable, or was replaced: ", err)
	}
	if fresh.Restore(bytes.NewReader(backup[:len(backup)-1]), key) == nil || open(t, Owner{Party: ledger.PartyID{1}}).Restore(bytes.NewReader(backup), key) == nil {
		t.Error("a damaged backup, or another party's, is restored")
	}
	must(t, fresh.Update(func(t *Tx) error {
		t.Add(Item{ID: ledger.ItemID{1}, Private: Private{Price: money.Stored("600 USD")}, Recorded: Recorded{State: InStock}})
		return nil
	}), fresh.Restore(bytes.NewReader(backup), key), fresh.Restore(bytes.NewReader(backup), key))
	o, _, err := FindOpening(fresh.Path, ledger.EventID{1}, counterparty)
	if got := items(t, fresh); len(got) != 1 || got[0].Stock != "AL-101" ||
		got[0].Price.String() != "600 USD" || o.Value != "Example Buyer" {
		t.Errorf("%+v, %+v, %v", got, o, err)
	}
}

func TestForgetLeavesNoTraceAndSparesOthers(t *testing.T) {
	b := open(t, Owner{})
	must(t, add(b, 1, Private{Customer: "Café Example", Details: `{"Phone":"555-0100"}`}),
		add(b, 2, Private{Customer: "Cafe Examples", Details: `{"Remarks":"hold for CAFE EXAMPLE.","Polish":"EX"}`}))
	mentions, err := b.Mentions("cafe example")
	must(t, err, b.Forget(mentions))
	content, err := os.ReadFile(b.Path)
	must(t, err)
	for text, stays := range map[string]bool{"Café": false, "CAFE": false, "555-0100": false, "Cafe Examples": true, "Polish": true} {
		if bytes.Contains(content, []byte(text)) != stays {
			t.Errorf("%s: should stay: %t", text, stays)
		}
	}
}

func TestForgottenContactLeavesNoTrace(t *testing.T) {
	own, byName, byID, stays := ledger.PartyID{1}, ledger.PartyID{2}, ledger.PartyID{3}, ledger.PartyID{4}
	b := open(t, Owner{Party: own})
	must(t, b.Update(func(tx *Tx) error {
		for party, name := range map[ledger.PartyID]string{own: "North Guild", byName: "North Gems", byID: "South Gems", stays: "West Gems"} {
			PartyName.Put(tx, party, name)
			Telephone.Put(tx, party, "telephone of "+name)
			tx.Journal(Loss{Event: ledger.EventID{party[0]}, Title: "Suspend " + name, Signed: []byte{1}})
		}
		return nil
	}))
	mentions, err := b.Mentions("north")
	must(t, err, b.Forget(mentions), b.ForgetContact(byID))
	content, err := os.ReadFile(b.Path)
	must(t, err)
	for text, stays := range map[string]bool{"North Gems": false, "South Gems": false, "of North Guild": true, "Suspend West Gems": true} {
		if bytes.Contains(content, []byte(text)) != stays {
			t.Errorf("%s: should stay: %t", text, stays)
		}
	}
}

// The files are those that the released program wrote, with a last line cut short by a crash.
func TestMigration(t *testing.T) {
	dir := t.TempDir()
	releasedtest.Unpack(t, "652f64c", releasedtest.Ledger, dir)
	journal, openings := filepath.Join(dir, "stock.csv.journal"), filepath.Join(dir, "stock.csv.openings")
	var old []byte
	for _, path := range []string{journal, openings} {
		content, err := os.ReadFile(path)
		must(t, err, os.WriteFile(path, append(content, `{"eve`...), 0o600))
		old = content
	}
	genesis, err := os.ReadFile(filepath.Join(dir, "genesis.json"))
	key, keyErr := keyfile.Read(filepath.Join(dir, "anna.key"))
	must(t, err, keyErr)
	if _, err := open(t, Owner{}).MigrateImport(journal, openings); !errors.Is(err, ErrForeignJournal) {
		t.Errorf("into another party's book: %v", err)
	}
	b := open(t, Owner{ledger.GenesisID(genesis), key.Party})
	for _, want := range []int{2, 0} {
		if taken, err := b.MigrateImport(journal, openings); err != nil || len(taken) != want {
			t.Fatalf("%v, %v", taken, err)
		}
	}
	all := items(t, b)
	if len(all) != 24 ||
		slices.ContainsFunc(all, func(i Item) bool { return i.Stock == "" || i.Price.String() == "" || len(i.Goods) == 0 }) {
		t.Errorf("%+v", all)
	}
	later := Opening{ledger.Opening{Field: counterparty, Value: "Example Buyer"}, ledger.EventID{1}, all[0].ID}
	must(t, AppendOpenings(openings, []Opening{later}))
	_, err = b.MigrateOpenings(openings)
	must(t, err)
	for _, text := range append(slices.Collect(openingLines(old)), later.text()) {
		want, _ := text.parse()
		if got, _, err := FindOpening(b.Path, want.Event, want.Field); err != nil || got.text() != text {
			t.Errorf("%+v, %v; want %+v", got, err, text)
		}
	}
}

func TestBackupLeavesOutTheCache(t *testing.T) {
	key, err := age.GenerateX25519Identity() //lint:ignore SA1019 the released formats use these keys
	b := open(t, Owner{})
	var before, after bytes.Buffer
	must(t, err, b.WriteCopy(&before, key.Recipient()))
	_, err = b.db.Exec(`INSERT INTO cache_summaries (item, concerns, body) VALUES ('', '[]', randomblob(100000))`)
	must(t, err, b.WriteCopy(&after, key.Recipient()))
	if after.Len() != before.Len() {
		t.Errorf("a backup of %d bytes grows to %d", before.Len(), after.Len())
	}
}

// A server that runs for months must follow a repair, and must never write to the file that was moved away.
func TestOpenBookFollowsItsPath(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows does not move an open file")
	}
	b := open(t, Owner{})
	must(t, add(b, 1, Private{}), os.Rename(b.Path, b.Path+".moved"))
	moved, err := os.ReadFile(b.Path + ".moved")
	must(t, err)
	if _, err := b.Count(); err == nil || add(b, 2, Private{}) == nil {
		t.Error("a book without its file is read or written")
	}

	repaired, err := Open(b.Path, b.Owner)
	must(t, err)
	must(t, add(repaired, 3, Private{}), add(repaired, 4, Private{}), repaired.Close(), add(b, 5, Private{}))
	if got := len(items(t, b)); got != 3 {
		t.Errorf("the open book has %d items, want the 3 of the new file", got)
	}
	if now, err := os.ReadFile(b.Path + ".moved"); err != nil || !bytes.Equal(now, moved) {
		t.Errorf("the moved file has changed: %v", err)
	}
}
