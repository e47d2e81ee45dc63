package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Step is one event as a Derived takes it in. It is valid only during the call that gets it, which must modify none of
// its values. The Leeway and Amended of its items mean nothing.
type Step struct {
	Table   // with what earlier steps set
	Index   uint64
	Event   *ledger.Event
	Before  rules.View // without references and drawn documents
	Changes rules.Changes

	state *derivedState
}

// Earlier returns the event of an earlier entry.
func (s *Step) Earlier(index uint64) (*ledger.Event, error) { return eventAt(s.state.log, index) }

// Set writes a key of the table. The key must begin with a capital letter.
func (s *Step) Set(key, value []byte) error { return s.state.table.set(key, value) }

// Follow takes in the entries from Size up to a larger size, all or none, and calls use for each event that is not
// of the governance. Only one call may run at a time.
func (d *Derived) Follow(log Log, size uint64, use func(*Step) error) error {
	if size < d.Size() || size > log.Size() {
		return fmt.Errorf("%w: index entries %d to %d of a ledger of %d", ErrRange, d.Size(), size, log.Size())
	}
	if err := d.failure.err(); err != nil {
		return err
	}
	if size == d.Size() {
		return nil
	}
	if err := d.filter.load(d.db, subjectsStep); err != nil {
		return err
	}
	batch := d.db.NewIndexedBatch()
	defer batch.Close()
	state := newDerivedState(&pending{batch, d.filter}, log, int(min(size-d.Size(), itemsCachedMax)))
	r := &replay{derived: d, state: state, use: use, next: d.Size()}
	if err := r.run(size); err != nil {
		return fmt.Errorf("store: index entry %d: %w", r.next, err)
	}
	head := append(binary.AppendUvarint(nil, size), r.leaf[:]...)
	if err := errors.Join(state.flush(), batch.Set(metaHead, head, nil)); err != nil {
		return err
	}
	if err := d.failure.guard(func() error { return batch.Commit(pebble.NoSync) }); err != nil {
		return fmt.Errorf("store: write the index: %w", err)
	}
	d.size.Store(size)
	d.feed.next(size) // frees what is indexed
	return nil
}

// replay is one Follow.
type replay struct {
	derived   *Derived
	state     *derivedState
	use       func(*Step) error
	step      Step
	sequencer *rules.Sequencer
	next      uint64
	leaf      merkle.Hash // of the entry before next, after fromFeed or fromLog
}

// run takes each entry below size from the feed if it is there, and otherwise from the log.
func (r *replay) run(size uint64) (err error) {
	defer func() {
		if r.state.err != nil { // the rules panic on state that could not be read
			_ = recover()
			err = r.state.err
		}
	}()
	for r.next < size && err == nil {
		switch fed, ok := r.derived.feed.next(r.next); {
		case !ok:
			err = r.fromLog(size)
		case fed.first() > r.next:
			err = r.fromLog(min(size, fed.first()))
		default:
			err = r.fromFeed(fed, min(size, fed.end()))
		}
	}
	return err
}

func (r *replay) fromFeed(fed fedBatch, end uint64) error {
	for ; r.next < end; r.next++ {
		e := &fed.entries[r.next-fed.first()]
		effect := &fed.effects[r.next-fed.first()]
		for i := range effect.Replaced {
			r.state.items.cache(effect.Replaced[i].ID, &effect.Replaced[i])
		}
		if err := r.take(e.Entry, e.Candidate.Event, changesOf(effect)); err != nil {
			return err
		}
		r.leaf = e.Leaf
	}
	return nil
}

func (r *replay) fromLog(end uint64) error {
	return r.state.log.Entries(r.next, end, func(index uint64, raw []byte) error {
		if index == end-1 {
			r.leaf = merkle.LeafHash(raw)
		}
		entry, err := ledger.DecodeEntry(bytes.Clone(raw))
		if err != nil {
			return err
		}
		event, changes, rejection := r.judge(entry)
		if rejection != nil {
			return rejection
		}
		if err := r.take(entry, event, changes); err != nil {
			return err
		}
		r.next++
		return nil
	})
}

// judge runs the rules on an entry. The event is nil if it has none.
func (r *replay) judge(entry *ledger.Entry) (event *ledger.Event, c rules.Changes, rejection *ledger.Rejection) {
	if entry.Kind == ledger.KindGenesis {
		return nil, rules.Genesis(r.derived.genesis), nil
	}
	head := ledger.Head{Size: entry.Index, LastLeaf: entry.Prev, RecordedAt: entry.RecordedAt}
	if r.sequencer == nil {
		r.sequencer = rules.NewSequencer(r.derived.id, ledger.RulesVersion1, r.state, head)
	}
	r.sequencer.Restart(r.state, head)
	r.state.now = entry.RecordedAt
	if !entry.Kind.HasEvent() {
		_, rejection = r.sequencer.Redo(r.derived.genesis, entry, nil)
	} else if event, rejection = ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed); rejection == nil {
		r.state.event = event.ID
		outcome, _ := r.sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, entry.RecordedAt)
		rejection = outcome.Rejection
	}
	// The sequencer reuses its lists, and the state keeps pointers into these two.
	c = r.sequencer.Changes()
	c.Items = slices.Clone(c.Items)
	c.Matters = slices.Clone(c.Matters)
	return event, c, rejection
}

// take shows an entry to the Derived's user, and then changes the state.
func (r *replay) take(entry *ledger.Entry, event *ledger.Event, changes rules.Changes) error {
	registers := false
	if entry.Kind == ledger.KindEvent {
		_, registers = event.Body.(*custodyv1.ItemRegister)
		r.state.event = event.ID
		r.step = Step{Table: r.state.table, Index: entry.Index, Event: event, Before: r.state, Changes: changes, state: r.state}
		if err := r.use(&r.step); err != nil {
			return err
		}
	}
	return cmp.Or(r.state.write(changes, registers), r.state.err)
}
