package store_test

import (
	"bytes"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	auditor "github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// TestReadersAgreeOnVersion3 checks that after random trade under rules version 3 the store,
// a saved audit state and the bundle of every item have the state of the twin.
func TestReadersAgreeOnVersion3(t *testing.T) {
	suitetest.NeedLong(t)
	readersAgree(t, storetest.NewTradeOnVersion3(picks(3)), play.Version3,
		"Specify", "Downgrade", "Repair", "AttestReview", "Accredit", "AccreditRevoke", "Recall", "Dismiss")
}

func TestReadersAgreeOnVersion4(t *testing.T) {
	suitetest.NeedLong(t)
	readersAgree(t, storetest.NewTradeOnVersion4(picks(4)), play.Version4, "Amend", "Reenter", "Transform")
}

func TestReadersAgreeOnVersion5(t *testing.T) {
	suitetest.NeedLong(t)
	readersAgree(t, storetest.NewTradeOnVersion5(picks(5)), play.Version5, "Amend")
}

func readersAgree(t *testing.T, trade *storetest.Trade, mix play.Mix, bodies ...string) {
	suitetest.SkipUnderRace(t)
	opts := storetest.NewCrashable().Options()
	s := found(t, trade, opts)
	for index := range uint64(40) {
		var batches []store.Batch
		var want [][]ledger.Outcome
		for range 50 {
			submission := trade.Play(play.Options{Mix: mix})
			outcomes, _ := trade.Twin.Apply(trade.Now, submission)
			batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{submission}})
			want = append(want, outcomes)
		}
		got, err := s.Apply(at(index+1), batches)
		if err != nil {
			t.Fatal(err)
		}
		compareOutcomes(t, got, want)
	}
	requireEvents(t, trade.Twin, bodies)
	compare(t, s, trade.Twin)
	closeStore(t, s)
	s = open(t, opts)
	defer closeStore(t, s)
	compare(t, s, trade.Twin)

	replayDerived(t, trade, s)

	var file bytes.Buffer
	if err := audited(t, trade, s).Save(&file); err != nil {
		t.Fatal(err)
	}
	state, err := auditor.Load(&file)
	if err != nil {
		t.Fatal(err)
	}
	compareAudit(t, state, trade)
	for id, want := range trade.Twin.Parties {
		if got, _ := state.Party(id); !reflect.DeepEqual(got.Accreditation, want.Accreditation) {
			t.Fatalf("an audit has the accreditation %+v, want %+v", got.Accreditation, want.Accreditation)
		}
	}
	compareBundles(t, trade)
}

// replayDerived rebuilds an index from the log in small steps, so that the rules judge most entries on stored state.
func replayDerived(t *testing.T, trade *storetest.Trade, s *store.Store) {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	derived, err := store.OpenDerived("", 1, trade.Genesis, s.LedgerID(), snapshot, slog.New(slog.DiscardHandler))
	succeed(t, err)
	defer derived.Close()
	for derived.Size() < snapshot.Size() {
		succeed(t, derived.Follow(snapshot, min(derived.Size()+3, snapshot.Size()), func(*store.Step) error { return nil }))
	}
}

func requireEvents(t *testing.T, twin *storetest.Twin, bodies []string) {
	t.Helper()
	seen := map[string]bool{}
	for _, index := range twin.Events {
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, twin.Entry(index).Signed)
		if rejection != nil {
			t.Fatal(rejection)
		}
		seen[reflect.TypeOf(event.Body).Elem().Name()] = true
	}
	for _, body := range bodies {
		if !seen[body] {
			t.Errorf("the trade has no %s event", body)
		}
	}
}

// twinSource lets bundles be built from a twin.
type twinSource struct{ *storetest.Twin }

func (s twinSource) Entry(index uint64) ([]byte, error) { return s.Entries[index], nil }

func compareBundles(t *testing.T, trade *storetest.Trade) {
	t.Helper()
	twin := trade.Twin
	trust, err := bundle.TrustGenesis(trade.File)
	if err != nil {
		t.Fatal(err)
	}
	note, err := checkpoint.ParseNote(trade.FinalNote(twin.Head.Size))
	if err != nil {
		t.Fatal(err)
	}
	for id := range twin.Items {
		last := slices.Max(twin.ItemEntries(id))
		b, err := bundle.Build(twinSource{twin}, bundle.Final{Note: note, Policy: twin.Governs.InForce}, []bundle.Subject{{Item: id, Last: last}})
		if err != nil {
			t.Fatal(err)
		}
		file, err := b.Encode()
		if err != nil {
			t.Fatal(err)
		}
		report, err := bundle.Verify(file, trust)
		if err != nil {
			t.Fatalf("the bundle of %s: %v", id, err)
		}
		if got, want := report.Items[0].Leeway(), twin.Items[id].Leeway(); got != want {
			t.Fatalf("the bundle of %s gives %+v, want %+v", id, got, want)
		}
		if got := report.Items[0].Matter; !reflect.DeepEqual(normalMatter(got), normalMatter(twin.Matters[id])) {
			t.Fatalf("the bundle of %s gives %+v, want %+v", id, got, twin.Matters[id])
		}
	}
}
