package backup

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// memory is a Store without encryption. With random set it loses, withholds, replays and invents objects, and fails.
type memory struct {
	objects, ever map[string][]byte
	readers       []string
	written       int
	random        *rand.Rand
	down          bool
}

var errDown = errors.New("the node is down")

func newMemory() *memory { return &memory{objects: map[string][]byte{}, ever: map[string][]byte{}} }

func (m *memory) oneIn(n int) bool { return m.random != nil && m.random.IntN(n) == 0 }

func (m *memory) List(context.Context, bool) ([]string, error) {
	if m.down {
		return nil, errDown
	}
	if m.oneIn(15) {
		clear(m.objects)
	}
	for _, name := range slices.Sorted(maps.Keys(m.ever)) {
		if m.oneIn(20) {
			m.objects[name] = m.ever[name]
		}
	}
	if m.oneIn(10) {
		m.objects["ffffffffffffffff"] = []byte("junk")
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(m.objects)), func(string) bool { return m.oneIn(8) }), nil
}

func (m *memory) Get(_ context.Context, name string) ([]byte, error) {
	switch {
	case m.objects[name] == nil || m.oneIn(10):
		return nil, ErrMissing
	case string(m.objects[name]) == "junk":
		return nil, ErrUnreadable
	}
	return m.objects[name], nil
}

func (m *memory) Put(_ context.Context, name string, content []byte) error {
	if m.oneIn(10) {
		return errDown
	}
	m.objects[name], m.ever[name] = content, content
	if m.written += len(content); m.oneIn(10) {
		return errDown
	}
	return nil
}

func (m *memory) Delete(_ context.Context, name string) error {
	delete(m.objects, name)
	return nil
}

func (m *memory) Readers(context.Context) ([]string, error) { return m.readers, nil }

func (m *memory) Crowded() bool { return false }

func (m *memory) ReadOnly() bool { return false }

func (m *memory) Damaged(string) bool { return false }

func (m *memory) Replicate(context.Context, []string, func() bool) ([]string, error) { return nil, nil }

func (m *memory) has(text string) bool {
	for _, content := range m.objects {
		if r, err := gzip.NewReader(bytes.NewReader(content)); err == nil && bytes.Contains(must(io.ReadAll(r)), []byte(text)) {
			return true
		}
	}
	return false
}

func computer(t testing.TB, store Store) *Syncer {
	b := must(book.Open(filepath.Join(t.TempDir(), "book"), book.Owner{}))
	t.Cleanup(func() { b.Close() })
	return &Syncer{Book: b, Store: store, Now: time.Now}
}

func (s *Syncer) edit(change func(*book.Tx)) { must(0, (&run{Syncer: s}).update(change)) }

func (s *Syncer) fresh() *Syncer {
	must(0, s.Sync(context.Background()))
	return must(s, s.Book.SettleNumbers())
}

func (s *Syncer) label(item byte, p book.Private) {
	s.edit(func(t *book.Tx) {
		t.Add(book.Item{ID: ledger.ItemID{item}, Recorded: book.Recorded{State: book.Signed}})
		t.SetPrivate(ledger.ItemID{item}, p)
	})
	for edited := time.Now().UnixMilli(); time.Now().UnixMilli() <= edited+2; { // so that the next edit is a later one
	}
}

func (s *Syncer) sell(n int, customer string) {
	event := ledger.EventID{byte(n), byte(n >> 8)}
	s.edit(func(t *book.Tx) {
		t.AddTrade(book.Trade{
			Event: event, Item: ledger.ItemID{99}, Name: customer, Price: money.Stored("5 EUR"), At: time.Now(), Entry: uint64(n + 1),
			Payments: []book.Payment{{Amount: money.Stored("5 EUR"), Means: "cash", Note: "from " + customer}},
		})
		t.AddOpening(book.Opening{Event: event, Opening: ledger.Opening{Field: custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY, Value: customer}})
	})
}

func (s *Syncer) forget(name string) { must(0, s.Book.Forget(must(s.Book.Mentions(name)))) }

func (s *Syncer) shelve(items byte) *Syncer {
	s.edit(func(t *book.Tx) {
		for i := range items {
			t.SetCopy(book.Copy{
				ID: ledger.ItemID{i}, Place: book.Shelf, View: &custodyv1.ItemView{}, Goods: &custodyv1.ItemRegister{},
			}, 1)
		}
	})
	return s
}

func (s *Syncer) contents() string {
	var lines []string
	must(0, s.Book.Items(func(i book.Item) error {
		lines = append(lines, fmt.Sprint(i.ID, i.Private))
		return nil
	}))
	slices.Sort(lines)
	return fmt.Sprint(lines, must(s.Book.Trades(book.AllTrades)), must(s.Book.Files()), must(s.Book.Answers("list")))
}

func TestComputersConverge(t *testing.T) {
	suitetest.NeedLong(t)
	const items = 5
	for seed := range suitetest.Size[uint64](1, 4) {
		random, store := rand.New(rand.NewPCG(seed, 1)), newMemory()
		if seed%2 == 1 {
			store.random = random
		}
		var all []*Syncer
		for range 3 {
			all = append(all, computer(t, store).shelve(items))
			all[len(all)-1].objectBytes = 1500
		}
		prices, sizes, sales := map[byte]string{}, map[byte]string{}, 0
		for step := range 50 {
			s, item, value := all[random.IntN(3)], byte(random.IntN(items)), fmt.Sprint("v", step)
			switch random.IntN(10) {
			case 0:
				s.label(item, book.Private{Price: money.Stored(value)})
				prices[item] = value
			case 1:
				s.label(item, book.Private{Details: fmt.Sprintf(`{"size":%q,"%c":"x"}`, value, 'z'-random.IntN(20))})
				sizes[item] = value
			case 2:
				s.label(item, book.Private{Stock: fmt.Sprint("R-", step/25)})
			case 3:
				s.sell(step, "customer "+value)
				sales++
			case 4: // as an import does, without notes and mostly within one second
				s.edit(func(t *book.Tx) {
					t.Add(book.Item{ID: ledger.ItemID{50 + item}, Private: book.Private{Name: value, Details: `{"a":"` + value + `"}`}})
					t.AddFile(book.File{Name: value, Data: []byte{item}}, value)
				})
				must(0, s.Book.Remember("list", map[string]string{"a": value}, sheet.Format{}))
			case 5:
				s.forget("customer")
			default:
				if err := s.Sync(t.Context()); err != nil && !errors.Is(err, errDown) {
					t.Fatal(err)
				}
				must(0, s.Book.SettleNumbers())
			}
		}
		store.random = nil
		for round, before := 0, -1; before != store.written; round++ {
			if before = store.written; round > 6 {
				t.Fatalf("seed %d: the computers never stop writing", seed)
			}
			for _, s := range all {
				s.fresh()
			}
		}
		for i, s := range append(all, computer(t, store).shelve(items).fresh()) {
			if got, want := s.contents(), all[0].contents(); got != want {
				t.Fatalf("seed %d: computer %d has\n%s\nwant\n%s", seed, i, got, want)
			}
		}
		if got := len(must(all[0].Book.Trades(book.Sales))); got != sales {
			t.Errorf("seed %d: %d sales, want %d", seed, got, sales)
		}
		for item := range byte(items) {
			p := must(all[0].Book.PrivateOf(ledger.ItemID{item}))
			if p.Price.String() != prices[item] || sizes[item] != "" && !strings.Contains(p.Details, `"size":"`+sizes[item]+`"`) {
				t.Errorf("seed %d: item %d is %+v, want price %q and size %q", seed, item, p, prices[item], sizes[item])
			}
			if p.Stock != "" && len(must(all[0].Book.Rows(book.WithStock(p.Stock).Brief()))) != 1 {
				t.Errorf("seed %d: several items are %s", seed, p.Stock)
			}
		}
	}
}

func TestTheFirstItemKeepsANumberTypedTwice(t *testing.T) {
	store := newMemory()
	a, b := computer(t, store).shelve(2), computer(t, store).shelve(2)
	b.label(1, book.Private{Stock: "R-1"})
	a.label(0, book.Private{Stock: "r-1"})
	for _, s := range []*Syncer{a.fresh(), b.fresh(), a.fresh()} {
		if s == a {
			s.fresh()
		}
		got := must(s.Book.Renumberings(time.Time{}))
		if len(got) != 1 || got[0].Was != "r-1" || got[0].Now != "r-1-0000" || must(s.Book.PrivateOf(ledger.ItemID{1})).Stock != "R-1" {
			t.Errorf("renumbered: %+v", got)
		}
	}
}

func TestPhotosAreSentOnceAndForgottenNamesLeave(t *testing.T) {
	suitetest.NeedLong(t)
	store, random := newMemory(), rand.NewChaCha8([32]byte{})
	a, b := computer(t, store), computer(t, store)
	const photos, photoBytes = 60, 100_000
	a.edit(func(t *book.Tx) {
		for i := range byte(photos) {
			data := make([]byte, photoBytes)
			random.Read(data)
			t.SetPicture(ledger.ItemID{i}, data)
		}
	})
	a.sell(1000, "Made-up Forgettable")
	a.label(1, book.Private{Name: "ring for Forgettable"})
	a.fresh()
	b.fresh()
	store.written = 0
	for i := range smallObjectsMax + 10 {
		a.sell(i, "customer")
		a.fresh()
	}
	if len(store.objects) > smallObjectsMax+5 || !store.has("Forgettable") {
		t.Errorf("the store has %d objects; the name: %t", len(store.objects), store.has("Forgettable"))
	}
	b.forget("Forgettable")
	if b.fresh(); store.has("Forgettable") {
		t.Error("the store has the forgotten name")
	}
	if a.fresh(); store.written > photos*photoBytes/10 {
		t.Errorf("sales and forgetting wrote %d bytes", store.written)
	}
	maps.Copy(store.objects, store.ever)
	if found := must(a.fresh().Book.Mentions("Forgettable")); len(found) > 0 {
		t.Errorf("a replay brought back %v", found)
	}
	clear(store.objects)
	if got, want := computer(t, a.fresh().Store).fresh().contents(), b.contents(); got != want {
		t.Errorf("after the store was lost it has\n%s\nwant\n%s", got, want)
	}
}

func TestStatus(t *testing.T) {
	store, now := newMemory(), time.Now()
	s := computer(t, store)
	s.Now = func() time.Time { return now }
	store.down = true
	s.sell(1, "customer")
	s.BackUp(t.Context())
	if got := must(s.Status()); !got.Unsent || got.Overdue || got.Problem != errDown.Error() || !got.BackedUp.IsZero() {
		t.Errorf("with the node down: %+v", got)
	}
	if now = now.Add(2 * overdueAfter); !must(s.Status()).Overdue {
		t.Error("the backup is not overdue")
	}
	store.down = false
	must(0, s.SetOff(true))
	if err := s.Sync(t.Context()); !errors.Is(err, ErrOff) || must(s.Status()).Overdue || len(store.objects) > 0 {
		t.Errorf("switched off: %v", err)
	}
	must(0, s.SetOff(false))
	if got := must(s.fresh().Status()); got.Unsent || got.Overdue || got.Problem != "" || !got.BackedUp.Equal(now) {
		t.Errorf("after a sync: %+v", got)
	}
}

func FuzzUnpack(f *testing.F) {
	store := newMemory()
	s := computer(f, store)
	s.label(1, book.Private{Stock: "R-1", Price: money.Stored("5 EUR")}) // the same in each fuzzing process
	want := s.fresh().contents()
	for _, content := range store.objects {
		f.Add(content)
		f.Add(content[:len(content)/2])
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if err := s.Book.Unpack("object", content); err != nil && !errors.Is(err, book.ErrBadObject) || s.contents() != want {
			t.Errorf("%v; the book has %s", err, s.contents())
		}
	})
}

// BenchmarkSaleInALargeBook has 20,000 items with pictures of 5 kB.
func BenchmarkSaleInALargeBook(b *testing.B) {
	store, random := newMemory(), rand.NewChaCha8([32]byte{})
	counter, office := computer(b, store), computer(b, store)
	counter.edit(func(t *book.Tx) {
		for i := range 20_000 {
			id, data := ledger.ItemID{byte(i), byte(i >> 8)}, make([]byte, 5_000)
			random.Read(data)
			t.Add(book.Item{ID: id, Private: book.Private{Stock: fmt.Sprint("A-", i), Price: money.Stored("900 EUR")}})
			t.AddOpening(book.Opening{Item: id, Event: ledger.EventID{byte(i), byte(i >> 8), 1}})
			t.SetPicture(id, data)
		}
	})
	began := time.Now()
	counter.fresh()
	b.Log("the first backup took", time.Since(began))
	began = time.Now()
	office.fresh()
	b.Log("a new computer took", time.Since(began))
	store.written = 0
	var backup, refresh time.Duration
	for i := 0; b.Loop(); i++ {
		counter.sell(i, "customer")
		began = time.Now()
		counter.fresh()
		backup += time.Since(began)
		began = time.Now()
		office.fresh()
		refresh += time.Since(began)
	}
	b.ReportMetric(backup.Seconds()*1000/float64(b.N), "ms/backup")
	b.ReportMetric(refresh.Seconds()*1000/float64(b.N), "ms/refresh")
	b.ReportMetric(float64(store.written)/float64(b.N), "bytes/sale")
}
