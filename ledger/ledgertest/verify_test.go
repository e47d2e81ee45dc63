package ledgertest_test

import (
	"bytes"
	"context"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The tests here go across packages: what the rules record, every verifier must follow.

const day = 24 * time.Hour

type propose = custodyv1.MembersPropose

func must[V any](value V, err error) V {
	if err != nil {
		panic(err)
	}
	return value
}

// founded is a ledger of three that bundles, an audit and a store must agree with at the end.
func founded(t *testing.T, edits ...func(*ledger.Genesis)) (l *ledgertest.Ledger, a, b, c *ledgertest.Actor) {
	l = ledgertest.New(t, 3, edits...)
	t.Cleanup(func() {
		if !t.Failed() {
			checkBundle(t, l)
			checkAudit(t, l)
			checkStore(t, l)
		}
	})
	return l, l.Founders[0], l.Founders[1], l.Founders[2]
}

func activated(t *testing.T) (l *ledgertest.Ledger, a, b, c *ledgertest.Actor) {
	l, a, b, c = founded(t)
	l.Activate()
	return l, a, b, c
}

func firstPolicy(l *ledgertest.Ledger) bundle.Trust {
	return must(bundle.TrustPolicy(l.Genesis.Policy().Checkpoint()))
}

func sameState(t *testing.T, who string, l *ledgertest.Ledger, view rules.View) {
	if got, want := view.Policy(), l.Policy(); !reflect.DeepEqual(got, want) {
		t.Errorf("%s has policy\n%s, want\n%s", who, rules.Encode(got), rules.Encode(want))
	}
	for id, want := range l.Parties {
		if got, _ := view.Party(id); !reflect.DeepEqual(got, want) {
			t.Errorf("%s has %+v, want %+v", who, got, want)
		}
	}
	for id, want := range l.Keys {
		if got, _ := view.Key(id); got != want {
			t.Errorf("%s has %+v, want %+v", who, got, want)
		}
	}
}

func checkBundle(t *testing.T, l *ledgertest.Ledger) {
	b := l.Bundle(l.Note(), slices.Collect(maps.Keys(l.Items))...)
	report, err := bundle.Verify(must(b.Encode()), firstPolicy(l))
	if err != nil || report.Policy.ID() != l.Policy().InForce.ID() {
		t.Fatalf("the first policy file does not lead to today's: %v", err)
	}
	members := l.Bundle(l.Note())
	for i := 1; i < len(members.Entries)-2; i++ {
		cut := *members
		cut.Entries = slices.Delete(slices.Clone(cut.Entries), i, i+1)
		if _, err := bundle.Verify(must(cut.Encode()), firstPolicy(l)); err == nil {
			t.Errorf("the bundle verifies without its entry %d", i)
		}
	}
}

type source struct {
	*ledgertest.Ledger
	size uint64
}

func (source) Name() string { return "the ledger" }

func (s source) Head(context.Context) (audit.TreeHead, error) {
	return audit.TreeHead{Size: s.size, Root: must(merkle.RootAt(s, s.size))}, nil
}

func (s source) Checkpoint(context.Context) (final, own []byte, _ error) {
	if s.size == s.Ledger.Head.Size {
		final = s.Note().Encode()
	}
	return final, nil, nil
}

func (s source) Entries(_ context.Context, from, to uint64, yield func([]byte) error) (err error) {
	for ; from < to && err == nil; from++ {
		err = yield(s.Ledger.Entries[from])
	}
	return err
}

// checkAudit audits at once, and entry by entry through the state file.
func checkAudit(t *testing.T, l *ledgertest.Ledger) {
	for _, step := range []uint64{l.Head.Size, 1} {
		state := must(audit.Start(l.File))
		for size := step; size <= l.Head.Size; size += step {
			auditor := audit.Auditor{State: state, Sources: []audit.Source{source{l, size}}}
			if report := must(auditor.Run(context.Background())); !report.OK() {
				t.Fatalf("audit of %d entries: %v", size, report.Findings())
			}
			var file bytes.Buffer
			state = must(audit.Load(must(&file, auditor.State.Save(&file))))
		}
		sameState(t, "the audit", l, state)
	}
}

func checkStore(t *testing.T, l *ledgertest.Ledger) {
	options := storetest.NewCrashable().Options()
	s := must(store.Open(must("ledger", store.Create("ledger", l.File, options)), options))
	for _, raw := range l.Entries[1:] {
		e := must(ledger.DecodeEntry(raw))
		at := ledger.Position{Cluster: [32]byte{1}, Index: e.Index, Term: 1}
		switch {
		case e.Kind.HasEvent():
			event, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Signed)
			must(s.Apply(at, []store.Batch{{At: e.RecordedAt, Submissions: []ledger.Submission{{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}}}}))
		case e.Kind == ledger.KindHandover:
			must(s.ApplyFinal(at, e.RecordedAt, e.Note))
		default:
			must(s.ApplyResolution(at, e.RecordedAt, e.Resolution))
		}
	}
	s = must(store.Open(must("ledger", s.Close()), options))
	defer s.Close()
	if _, root := s.Head(); root != l.Root() {
		t.Error("the store has other entries")
	}
	must(0, s.View(func(view rules.View) { sameState(t, "the store", l, view) }))
}
