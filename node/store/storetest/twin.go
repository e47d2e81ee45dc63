package storetest

import (
	"bytes"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// Twin is the plainest ledger there is: maps and slices, no index, no batch. It
// does what a store must do, and tests compare. It implements rules.View.
type Twin struct {
	*play.Ledger

	Leaves        []merkle.Hash
	Standing      map[ledger.ItemID][]rules.OutsideID // in the order in which they were claimed
	Registrations map[ledger.PartyID]map[ledger.Reference]ledger.ItemID
	Events        map[ledger.EventID]uint64
	Openings      map[uint64][]ledger.Opening
	Governs       rules.PolicyState
	// Had says until when parties had what they lost.
	Had map[PartyAndItem]store.Had

	inPiece map[PartyAndItem]store.Had // the same of set items, with the piece that each is in now
	decoded []*ledger.Event            // of Entries; nil for the genesis and handovers
}

// NewTwin founds one. The file follows from the genesis.
func NewTwin(genesis *ledger.Genesis, _ []byte) *Twin {
	l := must(play.NewLedger(genesis))
	return &Twin{
		Ledger:        l,
		Leaves:        []merkle.Hash{l.Head.LastLeaf},
		Governs:       l.Policy(),
		decoded:       []*ledger.Event{nil},
		Standing:      map[ledger.ItemID][]rules.OutsideID{},
		Registrations: map[ledger.PartyID]map[ledger.Reference]ledger.ItemID{},
		Events:        map[ledger.EventID]uint64{},
		Openings:      map[uint64][]ledger.Opening{},
		Had:           map[PartyAndItem]store.Had{},
		inPiece:       map[PartyAndItem]store.Had{},
	}
}

func must[V any](value V, err error) V {
	if err != nil {
		panic(err)
	}
	return value
}

// Apply records submissions and gives what a store's Apply gives, with the
// block that a catch-up would append.
func (t *Twin) Apply(at uint64, submissions ...ledger.Submission) ([]ledger.Outcome, rules.Block) {
	sequencer := t.Sequencer()
	var outcomes []ledger.Outcome
	var block rules.Block
	for _, submission := range submissions {
		outcome, appended := sequencer.Append(submission, at)
		outcomes = append(outcomes, outcome)
		block.Entries = append(block.Entries, appended...)
	}
	block.Changes = sequencer.Changes()
	for _, submission := range submissions { // again, one by one: who had an item in between counts too
		one := t.Sequencer()
		_, appended := one.Append(submission, at)
		t.commit(one, appended...)
	}
	for _, outcome := range outcomes {
		for i := range outcome.Receipts {
			r := &outcome.Receipts[i]
			r.RecordedAt, r.Leaf = t.Entry(r.Index).RecordedAt, t.Leaves[r.Index]
		}
	}
	return outcomes, block
}

// ApplyFinal hands over where a final note, as Trade.FinalNote gives it, is due to.
func (t *Twin) ApplyFinal(at uint64, note []byte) rules.Block {
	parsed := must(checkpoint.ParseNote(note))
	if !t.Governs.HandoverDue(parsed.Size) {
		return rules.Block{}
	}
	sequencer := t.Sequencer()
	appended, rejection := sequencer.Handover(note, must(merkle.ConsistencyProof(t, parsed.Size, t.Head.Size)), t.Root(), at)
	if rejection != nil {
		panic(rejection)
	}
	t.commit(sequencer, appended)
	return rules.Block{Entries: []rules.Sequenced{appended}, Changes: sequencer.Changes()}
}

// commit takes over one submission or handover, and lists what tests go through.
func (t *Twin) commit(s *rules.Sequencer, appended ...rules.Sequenced) {
	t.lose(s.Head().Size-1, s.Changes().Items)
	t.Commit(s, appended...)
	t.Governs = t.Policy()
	for _, e := range appended {
		t.Leaves = append(t.Leaves, e.Leaf)
		t.decoded = append(t.decoded, e.Candidate.Event)
		if e.Entry.Kind.HasEvent() {
			t.Events[e.Candidate.ID] = e.Entry.Index
		}
		if len(e.Candidate.Openings) > 0 {
			t.Openings[e.Entry.Index] = e.Candidate.Openings
		}
	}
	for _, claim := range s.Changes().Claims {
		t.Standing[claim.Item] = t.Claims(claim.Item)
	}
	for _, r := range s.Changes().Registrations {
		if t.Registrations[r.Party] == nil {
			t.Registrations[r.Party] = map[ledger.Reference]ledger.ItemID{}
		}
		t.Registrations[r.Party][r.Reference] = r.Item
	}
}

// Entry decodes an entry.
func (t *Twin) Entry(index uint64) *ledger.Entry { return must(ledger.DecodeEntry(t.Entries[index])) }

// RootAt gives the root of the first size entries by hashing every leaf again.
func (t *Twin) RootAt(size uint64) merkle.Hash {
	var tree merkle.Frontier
	for _, leaf := range t.Leaves[:size] {
		tree.Append(leaf, nil)
	}
	return tree.Root()
}

// ItemEntries finds the entries that name an item by reading all of them.
func (t *Twin) ItemEntries(item ledger.ItemID) []uint64 {
	var indexes []uint64
	for i, event := range t.decoded {
		if event == nil {
			continue
		}
		if slices.Contains(event.Outputs(), item) || slices.Contains(event.Names(), item) {
			indexes = append(indexes, uint64(i))
		}
	}
	return indexes
}

// ItemsWhere gives the ids of the items that fit, ascending.
func (t *Twin) ItemsWhere(fits func(rules.Item) bool) []ledger.ItemID {
	var items []ledger.ItemID
	for id, item := range t.Items {
		if fits(item) {
			items = append(items, id)
		}
	}
	slices.SortFunc(items, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	return items
}

// OutsideClaims gives the live items of which an outside id stands, ascending.
func (t *Twin) OutsideClaims(id rules.OutsideID) []ledger.ItemID {
	return t.ItemsWhere(func(i rules.Item) bool {
		return rules.StandingOf(t, i) == rules.Live && slices.Contains(t.Standing[i.ID], id)
	})
}

// Contested tells whether a live item shares an outside id with another one.
func (t *Twin) Contested(item ledger.ItemID) bool {
	return rules.StandingOf(t, t.Items[item]) == rules.Live && slices.ContainsFunc(t.Standing[item], func(id rules.OutsideID) bool {
		return len(t.OutsideClaims(id)) > 1
	})
}
