package bundle

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Replay is ReplayUnder for a ledger under rules version 1.
func Replay(entry func(index uint64) ([]byte, error), genesis *ledger.Genesis, id ledger.LedgerID, item ledger.ItemID, last uint64) (rules.Item, rules.Matter, error) {
	return ReplayUnder(nil, entry, genesis, id, item, last)
}

// ReplayUnder gives an item as it was after an entry that names it, worked out from that
// entry and what it builds on. The entries are the caller's own: neither signatures nor
// proofs are checked. Governance lists the earlier entries whose kind governs.
func ReplayUnder(governance []uint64, entry func(index uint64) ([]byte, error), genesis *ledger.Genesis, id ledger.LedgerID, item ledger.ItemID, last uint64) (rules.Item, rules.Matter, error) {
	none := func(err error) (rules.Item, rules.Matter, error) { return rules.Item{}, rules.Matter{}, err }
	c := collector{source: entriesOnly{entry: entry}, size: last + 1, entries: map[uint64][]byte{}, open: []uint64{last}}
	if err := cmp.Or(c.governance(governance), c.collect()); err != nil {
		return none(err)
	}
	state := newState(genesis)
	for _, index := range c.indexes() {
		if index == 0 {
			continue
		}
		e, err := ledger.DecodeEntry(c.entries[index])
		if err != nil {
			return none(fmt.Errorf("read entry %d: %w", index, err))
		}
		sequencer := state.sequencerAt(id, e)
		if rejection := replayOwn(sequencer, genesis, e); rejection != nil {
			return none(fmt.Errorf("replay entry %d: %w", index, rejection))
		}
		state.Write(sequencer.Changes())
		state.Record(e.Signed.ID(), index)
	}
	replayed, ok := state.Item(item)
	if !ok {
		return none(fmt.Errorf("entry %d does not lead to item %s", last, item))
	}
	return replayed, state.Matters[item], nil
}

func replayOwn(sequencer *rules.Sequencer, genesis *ledger.Genesis, e *ledger.Entry) *ledger.Rejection {
	if !e.Kind.HasEvent() {
		_, rejection := sequencer.Redo(genesis, e, nil)
		return rejection
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Signed)
	if rejection != nil {
		return rejection
	}
	outcome, _ := sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, e.RecordedAt)
	return outcome.Rejection
}

// entriesOnly is a source of a collector that proves nothing.
type entriesOnly struct {
	merkle.Reader
	entry func(index uint64) ([]byte, error)
}

func (s entriesOnly) Entry(index uint64) ([]byte, error) { return s.entry(index) }
