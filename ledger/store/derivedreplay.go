package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Step is one event as a Derived replays it. It is valid only during the call that gets it.
type Step struct {
	Table   // with what earlier steps set
	Index   uint64
	Event   *ledger.Event
	Before  rules.View // without references, drawn documents, and the true Leeway and Amended of items
	Changes rules.Changes

	batch *pebble.Batch
	log   Log
}

// Earlier returns the event of an earlier entry.
func (s *Step) Earlier(index uint64) (event *ledger.Event, err error) {
	err = s.log.Entries(index, index+1, func(_ uint64, raw []byte) error {
		entry, err := ledger.DecodeEntry(bytes.Clone(raw))
		if err != nil {
			return err
		}
		var rejection *ledger.Rejection
		if event, rejection = ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed); rejection != nil {
			return rejection
		}
		return nil
	})
	return event, err
}

// Set writes a key of the table. The key must begin with a capital letter.
func (s *Step) Set(key, value []byte) error { return s.batch.Set(key, value, nil) }

// Follow takes in the entries from Size up to a larger size, all or none, and calls use for each event that is not
// of the governance. Only one call may run at a time.
func (d *Derived) Follow(log Log, size uint64, use func(*Step) error) error {
	batch := d.db.NewIndexedBatch()
	defer batch.Close()
	r, err := newReplay(d, log, batch)
	if err != nil {
		return err
	}
	var last merkle.Hash
	err = log.Entries(d.Size(), size, func(index uint64, entry []byte) error {
		if index == size-1 {
			last = merkle.LeafHash(entry)
		}
		if err := r.entry(bytes.Clone(entry), use); err != nil || r.err != nil {
			return fmt.Errorf("store: index entry %d: %w", index, cmp.Or(r.err, err))
		}
		return nil
	})
	if err != nil {
		return err
	}
	head := append(binary.AppendUvarint(nil, size), last[:]...)
	if err := errors.Join(r.flush(), batch.Set(metaHead, head, nil)); err != nil {
		return err
	}
	if err := batch.Commit(pebble.NoSync); err != nil {
		return fmt.Errorf("store: write the index: %w", err)
	}
	d.size.Store(size)
	return nil
}

// replay is the rules' view of a Derived during one Follow. Like a bundle's, it has no references and no drawn
// documents, which only lead to refusals.
type replay struct {
	derived   *Derived
	log       Log
	batch     *pebble.Batch
	sequencer *rules.Sequencer
	event     ledger.EventID // that is being judged
	err       error          // of the first read that failed

	policy       rules.PolicyState
	parties      stateTable[ledger.PartyID, rules.Party]
	keys         stateTable[sign.KeyID, rules.Key]
	items        stateTable[ledger.ItemID, rules.Item]
	matters      stateTable[ledger.ItemID, rules.Matter]
	attestations stateTable[ledger.EventID, rules.Attestation]
	claims       stateTable[ledger.ItemID, []rules.OutsideID]
}

func newReplay(d *Derived, log Log, batch *pebble.Batch) (*replay, error) {
	r := &replay{derived: d, log: log, batch: batch}
	r.parties.init(r, partyKey, encodeParty, decodeParty)
	r.keys.init(r, keyKey, encodeKey, decodeKey)
	r.items.init(r, itemKey, encodeItem, decodeItem)
	r.matters.init(r, matterKey, encodeMatter, decodeMatter)
	r.attestations.init(r, attestationKey, encodeAttestation, decodeAttestation)
	r.claims.init(r, outsideIDsKey, encodeOutsideIDs, func(_ ledger.ItemID, b []byte) ([]rules.OutsideID, error) { return decodeOutsideIDs(b) })
	policy, err := d.Get(metaPolicy)
	if policy != nil {
		r.policy, err = decodePolicy(policy)
	}
	return r, err
}

func (r *replay) entry(raw []byte, use func(*Step) error) error {
	entry, err := ledger.DecodeEntry(raw)
	if err != nil {
		return err
	}
	if entry.Kind == ledger.KindGenesis {
		return r.write(rules.Genesis(r.derived.genesis))
	}
	head := ledger.Head{Size: entry.Index, LastLeaf: entry.Prev, RecordedAt: entry.RecordedAt}
	if r.sequencer == nil {
		r.sequencer = rules.NewSequencer(r.derived.id, ledger.RulesVersion1, r, head)
	}
	r.sequencer.Restart(r, head)
	if !entry.Kind.HasEvent() {
		if _, rejection := r.sequencer.Redo(r.derived.genesis, entry, nil); rejection != nil {
			return rejection
		}
		return r.write(r.sequencer.Changes())
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return rejection
	}
	r.event = event.ID
	outcome, _ := r.sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, entry.RecordedAt)
	if outcome.Rejection != nil {
		return outcome.Rejection
	}
	changes := r.sequencer.Changes()
	if entry.Kind == ledger.KindEvent {
		step := &Step{Table: table{r.batch}, Index: entry.Index, Event: event, Before: r, Changes: changes, batch: r.batch, log: r.log}
		if err := use(step); err != nil {
			return err
		}
	}
	return r.write(changes)
}

func (r *replay) write(c rules.Changes) error {
	for _, p := range c.Parties {
		r.parties.put(p.ID, p)
	}
	for _, k := range c.Keys {
		r.keys.put(k.Public.ID(), k)
	}
	for _, i := range c.Items {
		r.items.put(i.ID, i)
	}
	for _, m := range c.Matters {
		r.matters.put(m.Item, m)
	}
	for _, a := range c.Attestations {
		r.attestations.put(a.Event, a)
	}
	for _, claim := range c.Claims {
		r.claims.put(claim.Item, claim.Apply(r.Claims(claim.Item)))
	}
	if c.Policy == nil {
		return nil
	}
	r.policy = *c.Policy
	value, err := encodePolicy(r.policy)
	return errors.Join(err, r.batch.Set(metaPolicy, value, nil))
}

func (r *replay) flush() error {
	return errors.Join(r.parties.flush(), r.keys.flush(), r.items.flush(), r.matters.flush(), r.attestations.flush(), r.claims.flush())
}

func (r *replay) Party(id ledger.PartyID) (rules.Party, bool)  { return r.parties.get(id) }
func (r *replay) Key(id sign.KeyID) (rules.Key, bool)          { return r.keys.get(id) }
func (r *replay) Matter(id ledger.ItemID) (rules.Matter, bool) { return r.matters.get(id) }
func (r *replay) Paper(rules.PaperID) (rules.Paper, bool)      { return rules.Paper{}, false }
func (r *replay) Policy() rules.PolicyState                    { return r.policy }

// Item gives every item all leeway: the ledger has accepted the event, and less would only lead to refusals.
func (r *replay) Item(id ledger.ItemID) (rules.Item, bool) {
	item, ok := r.items.get(id)
	item.SetLeeway(rules.Leeway{Amendable: true, ReleasedAt: r.sequencer.Head().RecordedAt})
	item.Amended = 0
	return item, ok
}

func (r *replay) Attestation(id ledger.EventID) (rules.Attestation, bool) {
	return r.attestations.get(id)
}

func (r *replay) Claims(id ledger.ItemID) []rules.OutsideID {
	ids, _ := r.claims.get(id)
	return ids[:len(ids):len(ids)]
}

func (r *replay) Registration(ledger.PartyID, ledger.Reference) (ledger.ItemID, bool) {
	return ledger.ItemID{}, false
}

// EventIndex answers as the ledger did when it accepted the event: that one is new, and any that it names exists.
func (r *replay) EventIndex(id ledger.EventID) (uint64, bool) { return 0, id != r.event }

// stateTable is one kind of state, with the values that a replay has read or written kept decoded.
type stateTable[K comparable, V any] struct {
	replay *replay
	key    func(K) []byte
	encode func(V) ([]byte, error)
	decode func(K, []byte) (V, error)
	values map[K]*stateValue[V]
}

type stateValue[V any] struct {
	value          V
	found, changed bool
}

func (t *stateTable[K, V]) init(r *replay, key func(K) []byte, encode func(V) ([]byte, error), decode func(K, []byte) (V, error)) {
	*t = stateTable[K, V]{r, key, encode, decode, map[K]*stateValue[V]{}}
}

func (t *stateTable[K, V]) get(id K) (V, bool) {
	v := t.values[id]
	if v == nil {
		v = &stateValue[V]{}
		raw, err := t.replay.derived.Get(t.key(id))
		if v.found = len(raw) > 0; v.found {
			v.value, err = t.decode(id, raw)
		}
		t.replay.err = cmp.Or(t.replay.err, err)
		t.values[id] = v
	}
	return v.value, v.found
}

func (t *stateTable[K, V]) put(id K, value V) { t.values[id] = &stateValue[V]{value, true, true} }

func (t *stateTable[K, V]) flush() error {
	for id, v := range t.values {
		if !v.changed {
			continue
		}
		raw, err := t.encode(v.value)
		if err := errors.Join(err, t.replay.batch.Set(t.key(id), raw, nil)); err != nil {
			return err
		}
	}
	return nil
}
