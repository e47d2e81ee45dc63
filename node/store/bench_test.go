package store_test

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stock makes signed registrations of one dealer's stones, about 400 bytes each.
func stock(b *testing.B, n int) (trade *storetest.Trade, submissions []ledger.Submission, eventBytes int) {
	b.Helper()
	trade = storetest.NewTrade(picks(1))
	submissions = append(submissions, trade.Admit(), trade.Admit())
	for range n {
		submissions = append(submissions, trade.Register(trade.Dealers[0]))
	}
	for _, s := range submissions {
		eventBytes += len(s[0].Signed.Event)
	}
	return trade, submissions, eventBytes
}

// BenchmarkApply applies registrations on the disk; an operation is one event,
// its signature verified before.
func BenchmarkApply(b *testing.B) {
	for _, size := range []int{1, 64, 300} {
		b.Run(fmt.Sprintf("batch=%d", size), func(b *testing.B) {
			trade, submissions, eventBytes := stock(b, b.N)
			dir := b.TempDir() + "/ledger"
			if err := store.Create(dir, trade.File, store.Options{}); err != nil {
				b.Fatal(err)
			}
			s, err := store.Open(dir, store.Options{})
			if err != nil {
				b.Fatal(err)
			}
			b.ReportAllocs()
			b.ResetTimer()
			index := uint64(0)
			for from := 0; from < len(submissions); from += size {
				index++
				to := min(from+size, len(submissions))
				if _, err := s.Apply(at(index), []store.Batch{{At: trade.Now, Submissions: submissions[from:to]}}); err != nil {
					b.Fatal(err)
				}
			}
			b.StopTimer()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
			b.ReportMetric(float64(eventBytes)/float64(len(submissions)), "event-B")
			if err := s.Close(); err != nil {
				b.Fatal(err)
			}
			s, err = store.Open(dir, store.Options{})
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(s.DiskBytes())/float64(len(submissions)), "disk-B/event")
			if err := s.Close(); err != nil {
				b.Fatal(err)
			}
		})
	}
}

// BenchmarkSales applies the offers and acceptances by which stones are sold, 300 at a time;
// an operation is one event.
func BenchmarkSales(b *testing.B) {
	trade, registrations, _ := stock(b, b.N/2+1)
	var sales []ledger.Submission
	for _, r := range registrations[2:] {
		sales = append(sales, sale(trade, r, trade.Dealers[0], trade.Dealers[1])...)
	}
	dir := b.TempDir() + "/ledger"
	if err := store.Create(dir, trade.File, store.Options{}); err != nil {
		b.Fatal(err)
	}
	s, err := store.Open(dir, store.Options{})
	if err != nil {
		b.Fatal(err)
	}
	record := func(submissions []ledger.Submission) {
		for from := 0; from < len(submissions); from += 300 {
			to := min(from+300, len(submissions))
			if _, err := s.Apply(at(s.Position().Index+1), []store.Batch{{At: trade.Now, Submissions: submissions[from:to]}}); err != nil {
				b.Fatal(err)
			}
		}
	}
	record(registrations)
	b.ReportAllocs()
	b.ResetTimer()
	before := cpu(b)
	record(sales)
	b.StopTimer()
	b.ReportMetric(float64((cpu(b)-before).Microseconds())/float64(len(sales)), "cpu-µs/event")
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	s, err = store.Open(dir, store.Options{})
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(s.DiskBytes())/float64(len(registrations)+len(sales)), "disk-B/event")
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
}

// cpu gives what the process has used: wall time says little beside other work.
func cpu(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// BenchmarkProof reads an item, its receipt and an inclusion proof from a new
// snapshot of a ledger of 50,000 entries.
func BenchmarkProof(b *testing.B) {
	trade, submissions, _ := stock(b, 50_000)
	dir := b.TempDir() + "/ledger"
	if err := store.Create(dir, trade.File, store.Options{}); err != nil {
		b.Fatal(err)
	}
	s, err := store.Open(dir, store.Options{})
	if err != nil {
		b.Fatal(err)
	}
	for from := 0; from < len(submissions); from += 500 {
		to := min(from+500, len(submissions))
		if _, err := s.Apply(at(uint64(to)), []store.Batch{{At: trade.Now, Submissions: submissions[from:to]}}); err != nil {
			b.Fatal(err)
		}
	}
	b.ResetTimer()
	for i := range b.N {
		event := submissions[2+i*7919%50_000][0].ID
		snapshot := s.Snapshot()
		_, item := snapshot.Item(ledger.NewItemID(event, 0))
		receipt, ok, err := snapshot.Receipt(event)
		if err != nil || ok != item {
			b.Fatal(ok, item, err)
		}
		if _, err := merkle.InclusionProof(snapshot, receipt.Index, snapshot.Size()); err != nil {
			b.Fatal(err)
		}
		if err := snapshot.Close(); err != nil {
			b.Fatal(err)
		}
	}
	b.StopTimer()
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
}

// sale gives the offer and the acceptance by which a stone that was just registered is
// sold. It looks at no twin.
func sale(t *storetest.Trade, registered ledger.Submission, seller, buyer *storetest.Actor) []ledger.Submission {
	made := registered[0].ID
	item := ledger.NewItemID(made, 0)
	offer := t.Sign(seller, &custodyv1.Offer{
		Item: &custodyv1.ItemRef{Item: item[:], Prev: made[:]}, To: buyer.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: t.Now + 10_000,
	})
	offered := offer[0].ID
	return []ledger.Submission{offer, t.Sign(buyer, &custodyv1.Accept{
		Item: &custodyv1.ItemRef{Item: item[:], Prev: offered[:]}, Offer: offered[:], From: seller.ID[:],
	})}
}
