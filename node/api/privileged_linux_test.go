package api_test

import (
	"io"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// BenchmarkRecordOfReads streams a ledger from two servers in turn, of which one keeps the record of reads, and reports
// the record's extra CPU time. The client discards the entries, so a real export pays a smaller share.
func BenchmarkRecordOfReads(b *testing.B) {
	w := apitest.New(b)
	dealer, key := w.Dealer(), w.Key()
	for range 4096 {
		w.Record(w.Register(dealer))
	}
	logs := [2]*readlog.Log{nil, readlog.New(b.TempDir(), time.Now, slog.New(slog.DiscardHandler))}
	var services [2]custodyv1.AuditServiceClient
	for i, log := range logs {
		server := w.Serve(0, w.Backend, func(c *api.Config) {
			c.Readers = readers{key.Public().ID(): key.Public()}
			c.Reads = log
		})
		login := w.LoginWith(w.Ledger, ledger.PartyID{}, key, time.Now().Add(time.Hour))
		services[i] = custodyv1.NewAuditServiceClient(connectAs(b, server, login))
	}
	cpuNanoseconds := func() float64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return float64(usage.Utime.Nano() + usage.Stime.Nano())
	}
	var spent [2]float64
	flushed := time.Now()
	// A collection would be charged to whichever export it happens to hit, so collections run between the exports.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for b.Loop() {
		runtime.GC()
		for _, i := range rand.Perm(2) { // the first export after a collection is the slower one
			before := cpuNanoseconds()
			stream, err := services[i].Entries(b.Context(), &custodyv1.EntriesRequest{})
			for err == nil {
				_, err = stream.Recv()
			}
			if err != io.EOF {
				b.Fatal(err)
			}
			if logs[i] != nil && time.Since(flushed) > readlog.FlushEvery {
				logs[i].Flush()
				flushed = time.Now()
			}
			spent[i] += cpuNanoseconds() - before
		}
	}
	b.ReportMetric(spent[0]/float64(b.N), "cpu-ns/export")
	b.ReportMetric(100*(spent[1]/spent[0]-1), "%-extra-cpu")
}
