package advisories

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func cpuTime(b *testing.B) time.Duration {
	var used syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func registerAndSell(t *storetest.Trade) []ledger.Submission {
	seller, buyer := t.Dealers[0], t.Dealers[1]
	registered := t.Register(seller)
	item := ledger.NewItemID(registered[0].ID, 0)
	offer := t.Sign(seller, &custodyv1.Offer{
		Item: &custodyv1.ItemRef{Item: item[:], Prev: registered[0].ID[:]}, To: buyer.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: t.Now + 10_000,
	})
	offered := offer[0].ID[:]
	accept := t.Sign(buyer, &custodyv1.Accept{Item: &custodyv1.ItemRef{Item: item[:], Prev: offered}, Offer: offered, From: seller.ID[:]})
	return []ledger.Submission{registered, offer, accept}
}

// BenchmarkApplyAndIndex applies events 300 at a time, and indexes them as a node does.
func BenchmarkApplyAndIndex(b *testing.B) {
	for _, load := range []struct {
		name string
		next func(*storetest.Trade) []ledger.Submission
	}{
		{"registrations", func(t *storetest.Trade) []ledger.Submission { return []ledger.Submission{t.Register(t.Dealers[0])} }},
		{"sales", registerAndSell},
		{"mixed", func(t *storetest.Trade) []ledger.Submission {
			return []ledger.Submission{t.Play(play.Options{Mix: play.Version4})}
		}},
	} {
		b.Run(load.name, func(b *testing.B) {
			trade := storetest.NewTradeOnVersion4(storetest.Pseudorandom(1))
			var batches []store.Batch
			record := func(submissions ...ledger.Submission) {
				for _, s := range submissions {
					trade.Twin.Apply(trade.Now, s)
					batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{s}})
				}
			}
			record(trade.Admit())
			record(trade.Admit())
			for len(trade.Twin.Entries) < b.N {
				record(load.next(trade)...)
			}
			dir := b.TempDir()
			must(b, store.Create(dir+"/ledger", trade.File, store.Options{}))
			s, err := store.Open(dir+"/ledger", store.Options{})
			must(b, err)
			defer s.Close()
			log := entries(trade.Twin.Entries)
			index, err := Open(Config{Dir: dir + "/index", Genesis: trade.Genesis, Ledger: s.LedgerID(), Store: s}, log)
			must(b, err)
			defer index.Close()

			b.ReportAllocs()
			b.ResetTimer()
			var applying, indexing time.Duration
			for some := range slices.Chunk(batches, 300) {
				began := cpuTime(b)
				_, err := s.Apply(ledger.Position{Cluster: [32]byte{1}, Term: 1, Index: s.Position().Index + 1}, some)
				must(b, err)
				applied := cpuTime(b)
				for size, _ := s.Head(); index.Size() < size; {
					must(b, index.Advance(b.Context(), log[:size]))
				}
				applying += applied - began
				indexing += cpuTime(b) - applied
			}
			b.StopTimer()
			b.ReportMetric(float64(applying.Microseconds())/float64(len(log)), "apply-cpu-µs/op")
			b.ReportMetric(float64(indexing.Microseconds())/float64(len(log)), "index-cpu-µs/op")
		})
	}
}
