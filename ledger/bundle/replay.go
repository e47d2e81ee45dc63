package bundle

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// ReplayUnder gives an item as it was after an entry that names it, worked out from that
// entry and what it builds on. The entries are the caller's own: neither signatures nor
// proofs are checked. Governance lists the earlier entries whose kind governs.
func ReplayUnder(governance []uint64, entry func(index uint64) ([]byte, error), genesis *ledger.Genesis, id ledger.LedgerID, item ledger.ItemID, last uint64) (rules.Item, rules.Matter, error) {
	var replayed rules.Item
	var matter rules.Matter
	walk := Walk{Genesis: genesis, Ledger: id, Size: last + 1, Governance: governance, Entry: entry}
	err := walk.From([]uint64{last}, func(_ *ledger.Entry, _ *ledger.Event, c rules.Changes) error {
		if at := slices.IndexFunc(c.Items, func(i rules.Item) bool { return i.ID == item }); at >= 0 {
			replayed = c.Items[at]
		}
		if at := slices.IndexFunc(c.Matters, func(m rules.Matter) bool { return m.Item == item }); at >= 0 {
			matter = c.Matters[at]
		}
		return nil
	})
	if err == nil && replayed.Status == 0 {
		err = fmt.Errorf("entry %d does not lead to item %s", last, item)
	}
	if err != nil {
		return rules.Item{}, rules.Matter{}, err
	}
	return replayed, matter, nil
}

// Walk replays entries of the caller's own log, within the limits of a bundle. It checks neither signatures nor proofs.
type Walk struct {
	Genesis    *ledger.Genesis
	Ledger     ledger.LedgerID
	Size       uint64
	Governance []uint64 // the entries below Size whose kind governs
	Entry      func(index uint64) ([]byte, error)
	Decoded    map[uint64]*ledger.Event // the events that the caller has already, by entry; it may be nil
	// Bypass, if set, returns the index of an entry, or that of an earlier entry to replay in its place.
	Bypass func(*ledger.Entry) (uint64, error)
}

// From calls use, in order, with some entries and all that they build on. The event is nil if the entry has none.
func (w Walk) From(indexes []uint64, use func(*ledger.Entry, *ledger.Event, rules.Changes) error) error {
	c := collector{source: entriesOnly{entry: w.Entry}, size: w.Size, entries: map[uint64][]byte{}, open: slices.Clone(indexes), bypass: w.Bypass}
	if err := c.governance(w.Governance); err != nil {
		return err
	}
	if err := c.collect(); err != nil {
		return err
	}
	state := newState(w.Genesis)
	for _, index := range c.indexes() {
		if index == 0 {
			continue
		}
		e, err := ledger.DecodeEntry(c.entries[index])
		if err != nil {
			return fmt.Errorf("read entry %d: %w", index, err)
		}
		sequencer := state.sequencerAt(w.Ledger, e)
		event, rejection := w.replay(sequencer, e)
		if rejection != nil {
			return fmt.Errorf("replay entry %d: %w", index, rejection)
		}
		state.Write(sequencer.Changes())
		if event != nil {
			state.Record(event.ID, index)
		}
		if err := use(e, event, sequencer.Changes()); err != nil {
			return err
		}
	}
	return nil
}

func (w Walk) replay(sequencer *rules.Sequencer, e *ledger.Entry) (event *ledger.Event, rejection *ledger.Rejection) {
	if !e.Kind.HasEvent() {
		_, rejection = sequencer.Redo(w.Genesis, e, nil)
		return nil, rejection
	}
	if event = w.Decoded[e.Index]; event == nil {
		event, rejection = ledger.DecodeEvent(ledger.RulesVersionNewest, e.Signed)
	}
	if rejection != nil {
		return nil, rejection
	}
	outcome, _ := sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, e.RecordedAt)
	return event, outcome.Rejection
}

// entriesOnly is a source of a collector that proves nothing.
type entriesOnly struct {
	merkle.Reader
	entry func(index uint64) ([]byte, error)
}

func (s entriesOnly) Entry(index uint64) ([]byte, error) { return s.entry(index) }
