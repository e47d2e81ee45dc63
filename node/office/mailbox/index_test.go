package mailbox

import (
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// change makes one random change to a party's box.
func (f *fixture) change(party ledger.PartyID, choice int, id byte) {
	var err error
	switch name := fmt.Sprint("part-", id); choice % 6 {
	case 0:
		_, err = f.Put(ctx, ledger.PartyID{9}, party, request(id%2, "", 5))
	case 1:
		err = f.Confirm(ctx, ledger.PartyID{9}, party, idOf(id%2), []byte("receipt")[:id%3])
	case 2:
		err = f.Delete(ctx, party, []string{name})
	default:
		_, err = f.Put(ctx, party, party, request(id, name, 1+int(id)))
	}
	if err != nil {
		f.t.Error(err)
	}
}

func TestClosedBoxesAnswerLikeOpenOnes(t *testing.T) {
	roomy, tight := newFixture(t), newFixture(t)
	roomy.config.Limits, tight.config.Limits = DefaultLimits(), DefaultLimits()
	tight.openObjectsMax = 0
	random := rand.New(rand.NewPCG(1, 2))
	for step := range 600 {
		party, asked := ledger.PartyID{byte(random.IntN(3))}, ledger.PartyID{byte(random.IntN(3))}
		choice, id := random.Int(), byte(random.IntN(90))
		switch step {
		case 400: // the folder has all that the scratch file had
			if _, err := tight.scratch.file.WriteAt(make([]byte, tight.scratch.size*pageBytes), 0); err != nil {
				t.Fatal(err)
			}
		case 500:
			tight.restart()
			tight.openObjectsMax = 0
		}
		var lists [2]*custodyv1.ListMailResponse
		var newest [2]int64
		for i, f := range []*fixture{roomy, tight} {
			f.now = f.now.Add(6 * time.Hour)
			f.change(party, choice, id)
			f.Sweep(ctx)
			var listErr, err error
			newest[i], err = f.NewestMail(ctx, asked)
			lists[i], listErr = f.List(ctx, asked, &custodyv1.ListMailRequest{Book: step%2 == 0})
			if err := errors.Join(err, listErr); err != nil {
				t.Fatal(err)
			}
		}
		if !proto.Equal(lists[0], lists[1]) || newest[0] != newest[1] || roomy.bytes != tight.bytes {
			t.Fatalf("step %d: the stores differ: %v, %v", step, lists, newest)
		}
		if tight.openObjects > len(tight.recent[len(tight.recent)-1].objects) {
			t.Fatalf("step %d: %d boxes are open", step, len(tight.recent))
		}
	}
	tight.checkBalance()
}

func TestBoxesCloseWhileOthersAreInUse(t *testing.T) {
	f := newFixture(t)
	f.config.Limits = DefaultLimits()
	f.openObjectsMax = 20
	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			for range 100 {
				f.change(ledger.PartyID{byte(rand.IntN(4))}, rand.Int(), byte(rand.IntN(90)))
				f.Sweep(ctx)
			}
		})
	}
	callers.Wait()
	f.checkBalance()
}

func TestLimitCountsBoxesThatWereNotReadYet(t *testing.T) {
	f := newFixture(t)
	f.put(buyer, request(1, "a", 1), nil)
	f.config.Limits.TotalObjects = 1
	f.restart()
	if _, err := f.Put(ctx, other, other, request(1, "a", 1)); !errors.Is(err, errTotal) {
		t.Error(err)
	}
}

func TestOnlyWaitingMessagesOfOthersAreMail(t *testing.T) {
	f := newFixture(t)
	expect := func(want int64) {
		t.Helper()
		if got, err := f.NewestMail(ctx, buyer); got != want || err != nil {
			t.Errorf("got %d, want %d: %v", got, want, err)
		}
	}
	f.put(buyer, request(1, "backup", 1), nil)
	f.put(buyer, request(1, "", 1), nil)
	expect(0)
	f.put(seller, request(1, "", 1), nil)
	expect(f.now.UnixMilli())
	f.restart()
	expect(f.now.UnixMilli())
	if err := f.Confirm(ctx, seller, buyer, idOf(1), []byte("receipt")); err != nil {
		t.Fatal(err)
	}
	expect(0)
}

func FuzzFileName(f *testing.F) {
	pattern := regexp.MustCompile(`^[0-9a-f]{40}\.([mks]-[0-9a-f]{72}|b-[0-9a-f]{32}|d-[0-9a-f]{32}-[0-9]{1,18})$`)
	hash := strings.Repeat("0f", 16)
	for _, handle := range []string{"b-" + hash, "b-" + hash + partSuffix, "d-" + hash + "-17", "d-" + hash + "-", "m-12345678" + hash + hash} {
		f.Add(strings.Repeat("a1", 20) + "." + handle)
	}
	f.Fuzz(func(t *testing.T, name string) {
		party, handle, ok := parseFileName(name)
		if ok != pattern.MatchString(name) || ok && fmt.Sprintf("%x.%s", party[:], handle) != name {
			t.Errorf("%q: %x, %q, %t", name, party[:], handle, ok)
		}
	})
}

var benchmarkDealers = flag.Int("dealers", 50, "the dealers of BenchmarkFullMailbox, with 5,000 objects each")

// BenchmarkFullMailbox reports what a start costs, and times the opening of a closed box. To save disk space, the
// objects of one dealer are links to one file.
func BenchmarkFullMailbox(b *testing.B) {
	s := New(Config{Dir: b.TempDir(), Limits: DefaultLimits()})
	digest := sha256.Sum256([]byte{1})
	for dealer := range *benchmarkDealers {
		owner := &box{party: ledger.PartyID{byte(dealer), byte(dealer >> 8)}}
		o := &object{handle: contract.BookHandle(""), name: strings.Repeat("n", 48), size: 1, digest: digest[:], audience: idOf(1)}
		first := s.path(owner, o.handle)
		err := os.WriteFile(first, append(o.head(), 1), 0o600)
		for i := 1; i < 5000 && err == nil; i++ {
			err = os.Link(first, s.path(owner, contract.BookHandle(fmt.Sprint(i))))
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	began := time.Now()
	parties := s.parties(ctx)
	listing := time.Since(began)
	s.Sweep(ctx)
	reading := time.Since(began) - listing
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	for i := 0; b.Loop(); i++ {
		if _, err := s.Status(ctx, seller, parties[i%len(parties)], idOf(1)); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(listing.Seconds(), "list-s")
	b.ReportMetric(reading.Seconds(), "heads-s")
	b.ReportMetric(float64(memory.HeapAlloc)/(1<<20), "heap-MiB")
	b.ReportMetric(float64(s.scratch.size)*pageBytes/(1<<20), "scratch-MiB")
}
