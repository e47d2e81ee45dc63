package store_test

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	auditor "github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// logSource serves entries to an audit, under the head of those that it claims to have.
type logSource struct{ claimed, served [][]byte }

func (logSource) Name() string { return "log" }

func (s logSource) Head(context.Context) (auditor.TreeHead, error) {
	var tree merkle.Frontier
	for _, entry := range s.claimed {
		tree.Append(merkle.LeafHash(entry), nil)
	}
	return auditor.TreeHead{Size: tree.Size(), Root: tree.Root()}, nil
}

func (s logSource) Entries(_ context.Context, from, to uint64, yield func([]byte) error) (err error) {
	for ; from < to && err == nil; from++ {
		err = yield(s.served[from])
	}
	return err
}

// auditLog brings a state up to the end of a log, and calls use with each block.
func auditLog(t *testing.T, state *auditor.State, log [][]byte, use func(rules.Block)) {
	t.Helper()
	a := auditor.Auditor{State: state, Sources: []auditor.Source{logSource{log, log}}, Apply: func(b rules.Block) {
		state.Apply(b)
		use(b)
	}}
	if report, err := a.Run(t.Context()); err != nil || !report.OK() {
		t.Fatalf("%+v, %v", report, err)
	}
}

func sameItems(t *testing.T, view rules.View, items map[ledger.ItemID]rules.Item) {
	t.Helper()
	for id, want := range items {
		if got, _ := view.Item(id); !reflect.DeepEqual(normalItem(got), normalItem(want)) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	}
}

func storeHas(t *testing.T, s *store.Store, items map[ledger.ItemID]rules.Item) {
	t.Helper()
	snapshot := s.Snapshot()
	defer snapshot.Close()
	sameItems(t, snapshot, items)
}

func TestOlderStateGoesToVersion4(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	for seed := range uint64(3) {
		l := ledgertest.New(t, 2)
		cast, _ := l.Cast(seed)
		mix := play.Version4
		mix.Outside, mix.Parts = 15, 10
		w := play.New(cast, play.Options{Seed: seed, Mix: mix, StepMs: 1000})
		l.Ledger = w.Ledger
		trade := func() {
			for range 900 {
				l.Now = w.Next().At
			}
		}
		[]func(){func() {}, l.Activate, l.ActivateVersion3}[seed]()
		trade()

		opts := storetest.NewCrashable().Options()
		succeed(t, store.Create(folder, l.File, opts))
		s := open(t, opts)
		copyBlock := func(b rules.Block) { succeed(t, s.Copy(b)) }
		state, err := auditor.Start(l.File)
		succeed(t, err)
		auditLog(t, state, l.Entries, copyBlock)
		storeHas(t, s, l.Items)
		succeed(t, errors.Join(store.KeepLeewaysUpTo(s, 0), store.FillLeewaysBy(s, 7)))
		storeHas(t, s, l.Items)
		for _, size := range []uint64{0, l.Head.Size / 2} {
			succeed(t, store.KeepLeewaysUpTo(s, size))
			closeStore(t, s)
			s = open(t, opts)
			storeHas(t, s, l.Items)
		}

		var file bytes.Buffer
		succeed(t, state.Save(&file))
		load := func() *auditor.State {
			state, err := auditor.Load(bytes.NewReader(file.Bytes()))
			succeed(t, err)
			return state
		}
		l.ActivateVersion4()
		trade()
		refusesToGuessLeeways(t, load(), l.Entries)
		state = load()
		auditLog(t, state, l.Entries, copyBlock)
		sameItems(t, state, l.Items)
		closeStore(t, s)
		s = open(t, opts)
		storeHas(t, s, l.Items)
		closeStore(t, s)
	}
}

// refusesToGuessLeeways checks that a loaded state enters version 4 neither without its old entries nor with others.
func refusesToGuessLeeways(t *testing.T, state *auditor.State, log [][]byte) {
	size := state.Head().Size
	var later []auditor.Raw
	for _, entry := range log[size:][:20] {
		later = append(later, auditor.Raw{Entry: entry})
	}
	var finding *auditor.Finding
	r := state.Replayer()
	if _, err := r.Replay(state, r.Verify(later)); !errors.As(err, &finding) || finding.Reason != ledger.RulesUnknown {
		t.Fatalf("a replay without the old entries: %v", err)
	}
	altered := slices.Clone(log)
	altered[size/2] = log[size/2+1]
	report, err := (&auditor.Auditor{State: state, Sources: []auditor.Source{logSource{log, altered}}}).Run(t.Context())
	succeed(t, err)
	if found := report.Findings(); len(found) != 1 || found[0].Kind != auditor.NotConsistent || state.Policy().RulesVersion() == 4 {
		t.Fatalf("an audit of altered entries: %v", found)
	}
}

func TestReleasedStoresGetTheirLeeways(t *testing.T) {
	suitetest.SkipUnderRace(t)
	for _, commit := range releasedtest.Versions(t) {
		dir := t.TempDir()
		releasedtest.Unpack(t, commit, releasedtest.Ledger, dir)
		nodes, _ := filepath.Glob(filepath.Join(dir, "*-a", "data"))
		for _, data := range []string{nodes[0], filepath.Join(dir, "backup")} {
			s, err := store.Open(filepath.Join(data, "ledger"), store.Options{})
			succeed(t, err)
			var log [][]byte
			snapshot := s.Snapshot()
			succeed(t, errors.Join(snapshot.Entries(0, snapshot.Size(), func(_ uint64, entry []byte) error {
				log = append(log, bytes.Clone(entry))
				return nil
			}), snapshot.Close()))
			_, genesis := s.Genesis()
			state, err := auditor.Start(genesis)
			succeed(t, err)
			replayed := rules.NewMemory()
			auditLog(t, state, log, func(b rules.Block) { replayed.Write(b.Changes) })
			storeHas(t, s, replayed.Items)
			closeStore(t, s)
		}
	}
}
