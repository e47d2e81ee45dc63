package store_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Allocations stand for work: every entry that is read takes some.
func TestManyReportsDoNotSlowTheftLookups(t *testing.T) {
	suitetest.SkipUnderRace(t)
	trade, _, s, apply := traded(t)
	defer closeStore(t, s)
	apply(trade.Admit())
	owner := trade.Dealers[0]
	rival := trade.Dealers[1]
	registered := trade.Sign(owner, ledgertest.Stone())
	apply(registered)
	id := ledger.NewItemID(registered[0].ID, 0)
	apply(trade.Sign(owner, &custodyv1.Incident{
		Item: &custodyv1.ItemRef{Item: id[:], Prev: registered[0].ID[:]}, Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN,
	}))
	report := func(number int) *custodyv1.Attest {
		return &custodyv1.Attest{
			Item: id[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, Issuer: "LAB", Number: fmt.Sprint(number),
			DocumentSha256: registered[0].ID[:], IssuedMs: trade.Now,
			Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED}},
		}
	}
	filed := 0
	file := func() {
		filed++
		apply(trade.Sign(owner, report(filed)))
		apply(trade.Sign(rival, report(9000+filed)))
	}
	workAt := func(reports int) float64 {
		for filed < reports {
			file()
		}
		return testing.AllocsPerRun(3, func() {
			file()
			s.IndexThefts()
		})
	}
	if few, many := workAt(50), workAt(500); many > 2*few {
		t.Errorf("another report takes %.0f allocations after 100 reports, and %.0f after 1,000", few, many)
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	for number, want := range map[int]bool{1: true, filed: true, 9001: false} {
		_, got, err := snapshot.StolenWith(rules.OutsideID{
			Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "LAB", Number: fmt.Sprint(number),
		})
		if err != nil || got != want {
			t.Errorf("report %d: stolen is %v, want %v: %v", number, got, want, err)
		}
	}
}

// BenchmarkTheftScan measures the first lookup after a start. An operation is one stored item.
func BenchmarkTheftScan(b *testing.B) {
	trade, submissions, _ := stock(b, b.N)
	dir := b.TempDir() + "/ledger"
	if err := store.Create(dir, trade.File, store.Options{}); err != nil {
		b.Fatal(err)
	}
	s, err := store.Open(dir, store.Options{})
	if err != nil {
		b.Fatal(err)
	}
	for i, batch := range slices.Collect(slices.Chunk(submissions, 300)) {
		if _, err := s.Apply(at(uint64(i+1)), []store.Batch{{At: trade.Now, Submissions: batch}}); err != nil {
			b.Fatal(err)
		}
	}
	closeStore(b, s)
	if s, err = store.Open(dir, store.Options{}); err != nil {
		b.Fatal(err)
	}
	b.ResetTimer()
	s.IndexThefts()
	b.StopTimer()
	closeStore(b, s)
}
