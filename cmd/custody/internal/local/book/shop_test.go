package book

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

func succeeds(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func openAt(t *testing.T, path string) *Book {
	t.Helper()
	b, err := Open(path, Owner{})
	succeeds(t, err)
	t.Cleanup(func() { b.Close() })
	return b
}

func sell(b *Book, n byte, customer string) error {
	return b.Update(func(t *Tx) error {
		t.AddTrade(Trade{Event: ledger.EventID{n}, Name: customer, Payments: []Payment{{Means: "cash"}}})
		t.ConfirmSale(ledger.EventID{n}, uint64(n)+1)
		return nil
	})
}

func TestVersion1OpensFromManyWindowsAtOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "book")
	succeeds(t, os.WriteFile(path, nil, 0o600))
	old, err := connect(path)
	succeeds(t, err)
	_, err = old.db.Exec(schema + fmt.Sprintf(`INSERT INTO owner VALUES ('%s', '%s'); INSERT INTO items (item, stock) VALUES ('%s', 'A-1')`, old.Ledger, old.Party, ledger.ItemID{}))
	succeeds(t, err, old.Close())
	var several errgroup.Group
	for n := range byte(8) {
		several.Go(func() error {
			b, err := Open(path, Owner{})
			if err != nil {
				return err
			}
			return errors.Join(sell(b, n, "A Customer"), b.Close())
		})
	}
	succeeds(t, several.Wait())
	b := openAt(t, path)
	sales, _ := b.Trades(CustomerSales)
	if private, _ := b.PrivateOf(ledger.ItemID{}); len(sales) != 8 || private.Stock != "A-1" {
		t.Errorf("%d sales, %+v", len(sales), private)
	}
}

func TestFullDiskLosesNoSale(t *testing.T) {
	b := openAt(t, filepath.Join(t.TempDir(), "book"))
	_, err := b.db.Exec(`PRAGMA max_page_count = 1`) // as many as it has
	succeeds(t, err, sell(b, 1, "A Customer"))
	if err := sell(b, 2, strings.Repeat("long ", 9999)); !IsFull(err) {
		t.Fatal(err)
	}
	if sales, err := openAt(t, b.Path).Trades(CustomerSales); len(sales) != 1 {
		t.Errorf("%d sales, %v", len(sales), err)
	}
}

func TestMergeKeepsBothSides(t *testing.T) {
	office, counter := openAt(t, filepath.Join(t.TempDir(), "book")), openAt(t, filepath.Join(t.TempDir(), "book"))
	merge := func() {
		for _, pair := range [][2]*Book{{office, counter}, {counter, office}} {
			var copied bytes.Buffer
			succeeds(t, pair[0].WriteCopy(&copied, Shared("secret")), pair[1].Restore(&copied, Shared("secret")))
		}
	}
	set := func(b *Book, p Private) error {
		return b.Update(func(t *Tx) error {
			t.Add(Item{Private: Private{Price: money.Stored("1 EUR"), Name: "piece", Details: `{"note":"for A Customer","size":"52"}`}})
			t.SetPrivate(ledger.ItemID{}, p)
			return nil
		})
	}
	succeeds(t, set(office, Private{}), sell(office, 1, "A Customer"))
	merge()
	mentions, err := office.Mentions("a customer")
	succeeds(t, err, office.Forget(mentions), sell(counter, 2, "Another"))
	succeeds(t, set(office, Private{Price: money.Stored("2 EUR"), Details: `{"size":"54"}`}),
		set(counter, Private{Name: "ring", Details: `{"model":"M"}`}))
	merge()
	merge()
	for _, b := range []*Book{office, counter} {
		sales, _ := b.Trades(CustomerSales)
		if len(sales) != 2 || sales[0].Name != "" || sales[1].Name != "Another" || len(sales[1].Payments) != 1 {
			t.Errorf("%+v", sales)
		}
		if p, _ := b.PrivateOf(ledger.ItemID{}); p != (Private{
			Price: money.Stored("2 EUR"), Name: "ring", Details: `{"model":"M","size":"54"}`,
		}) {
			t.Errorf("%+v", p)
		}
	}
}

func TestLongTextOfEarlierReleasesIsCut(t *testing.T) {
	b := openAt(t, filepath.Join(t.TempDir(), "book"))
	long := strings.Repeat("é", 10_000)
	succeeds(t, sell(b, 1, long), b.SetBusiness(Business{Address: long}), b.Update(func(t *Tx) error {
		t.Add(Item{Private: Private{Name: long, Details: JSONText(map[string]string{"Note": long})}, Recorded: Recorded{State: Signed}})
		return nil
	}))
	sales, salesErr := b.Trades(CustomerSales)
	own, ownErr := b.Business()
	private, err := b.PrivateOf(ledger.ItemID{})
	succeeds(t, salesErr, ownErr, err)
	want := strings.Repeat("é", 255) + "…"
	if sales[0].Name != want || own.Address != want || private.Name != want || private.Details != `{"Note":"`+strings.Repeat("é", 2046)+`…"}` {
		t.Errorf("%d, %d, %d and %d bytes", len(sales[0].Name), len(own.Address), len(private.Name), len(private.Details))
	}
	if stored, _ := Address.Get(b, b.Party); stored != long {
		t.Error("the stored text changed")
	}
}
