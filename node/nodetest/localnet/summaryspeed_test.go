package localnet_test

import (
	"crypto/sha256"
	"os"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestSummarySpeed logs the figures of 'make bench-summaries'.
func TestSummarySpeed(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("run 'make bench-summaries'")
	}
	n := start(t, nil)
	n.ctx = t.Context()
	_, rings := n.castRings(func(f pt.Foundry) []ledger.ItemID { return f.MeltedRings(1000, 10_000, 100) })
	var all, link, idle, busy []time.Duration
	for run := range 4 {
		quiet := n.writesDuring(func() { <-time.After(5 * time.Second) })
		shared := ledger.ShareLink{Item: rings[len(rings)/2+run], Expires: uint32(time.Now().Unix()) + 3600}
		token, err := shared.Sign(n.LedgerID(), n.dealers[0].Key)
		n.must(err)
		began := time.Now()
		_, _, err = n.client.LinkedSummary(n.ctx, token)
		n.must(err)
		if run == 0 { // the nodes were still indexing
			continue
		}
		link = append(link, time.Since(began))
		idle = append(idle, quiet)
		busy = append(busy, n.writesDuring(func() {
			began := time.Now()
			found, err := n.client.Summaries(n.ctx, rings...)
			all = append(all, time.Since(began))
			if len(found) != len(rings) {
				t.Errorf("%d summaries of %d rings: %v", len(found), len(rings), err)
			}
		}))
	}
	median := func(runs []time.Duration) time.Duration {
		return slices.Sorted(slices.Values(runs))[1].Round(time.Millisecond)
	}
	t.Logf("%d rings: %v; one link: %v; p99 of writes: %v idle, %v meanwhile", len(rings), median(all), median(link), median(idle), median(busy))
}

// castRings records the work of a foundry, and returns its first lot too.
func (n *network) castRings(work func(pt.Foundry) []ledger.ItemID) (first ledger.ItemID, rings []ledger.ItemID) {
	var events []ledger.SignedEvent
	rings = work(func(body proto.Message) ledger.EventID {
		draft, err := n.dealers[0].Draft(ledger.EventOf(body), nil)
		n.must(err)
		event, err := draft.Signed()
		n.must(err)
		events = append(events, event)
		return event.ID()
	})
	n.must(trade.Load(n.ctx, []*client.Client{n.client}, []trade.Chain{trade.Writes(events...)}, n.note))
	return client.RegisteredItem(events[0]), rings
}

// writesDuring returns the 99th percentile of another dealer's writes, at up to 50 a second.
func (n *network) writesDuring(work func()) time.Duration {
	done := make(chan struct{})
	go func() {
		defer close(done)
		work()
	}()
	var took []time.Duration
	for tick := time.Tick(20 * time.Millisecond); ; {
		event, err := n.dealers[1].Register(trade.Polished(140_000, nil))
		n.must(err)
		began := time.Now()
		_, err = n.client.Append(n.ctx, event)
		n.must(err)
		took = append(took, time.Since(began))
		select {
		case <-tick:
		case <-done:
			slices.Sort(took)
			return took[len(took)*99/100]
		}
	}
}

// TestLateNewsSpeed logs the figures of 'make bench-summaries'.
func TestLateNewsSpeed(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("run 'make bench-summaries'")
	}
	n := start(t, nil)
	n.ctx = t.Context()
	lot, rings := n.castRings(func(f pt.Foundry) []ledger.ItemID { return f.RingsOfOneLot(10_000, 100) })
	maker, ring := n.dealers[0], rings[len(rings)-1]
	for tries := 1; ; tries++ { // the nodes may still be indexing
		_, err := n.client.Summaries(n.ctx, ring)
		if err == nil {
			break
		} else if tries == 5 {
			t.Fatal(err)
		}
	}
	changed := func(since uint64, want int) (size uint64, took time.Duration) {
		began := time.Now()
		found, err := n.client.ListChangedSummaries(n.ctx, maker.Party(), since)
		if err != nil || len(found.Items) < want || want == 0 && len(found.Items) > 0 {
			t.Fatalf("%d changed summaries, want %d: %v", len(found.Items), want, err)
		}
		return found.Size, time.Since(began)
	}
	size, _ := changed(0, 0)
	n.finish(n.trade(5))
	size, quiet := changed(size, 0)
	t.Logf("listing no changes: %v", quiet)
	for _, country := range []string{"RU", "MM", "VE"} {
		answer, err := maker.Attest(lot, answerOf(lot, country))
		n.must(err)
		began := time.Now()
		_, err = n.client.Append(n.ctx, answer)
		n.must(err)
		found, err := n.client.Summaries(n.ctx, ring)
		n.must(err)
		signing := time.Since(began)
		if !slices.Contains(found[ring].Body.Parts[0].LateCountries(), country) {
			t.Fatalf("the summary lacks %s", country)
		}
		var listing time.Duration
		size, listing = changed(size, len(rings))
		t.Logf("from filing to a signed summary: %v; listing %d changed rings: %v", signing, len(rings), listing)
	}
}

// answerOf returns a supplier's declaration of one country.
func answerOf(item ledger.ItemID, country string) *custodyv1.Attest {
	file := sha256.Sum256(append(item[:], country...))
	return &custodyv1.Attest{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: "Example Supplies", Number: "1", DocumentSha256: file[:],
		Countries: []string{country}, Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
}
