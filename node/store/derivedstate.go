package store

import (
	"bytes"
	"cmp"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// derivedState is the rules' view of a Derived during one Follow. Like a bundle's, it has no references and no drawn
// documents, which only lead to refusals. As in the store, matter and claims have no key while they are as registered.
type derivedState struct {
	table *pending
	log   Log
	event ledger.EventID // that is being judged
	now   uint64         // its time
	err   error          // of the first read that failed

	made   *ledger.Event // the last one that registration read; the outputs of a split ask for it in turn
	madeAt uint64

	policy       *rules.PolicyState // nil until it is read
	parties      stateTable[ledger.PartyID, rules.Party]
	keys         stateTable[sign.KeyID, rules.Key]
	items        stateTable[ledger.ItemID, rules.Item]
	matters      stateTable[ledger.ItemID, rules.Matter]
	attestations stateTable[ledger.EventID, rules.Attestation]
	claims       stateTable[ledger.ItemID, []rules.OutsideID]
}

// newDerivedState returns a state with room for so many items.
func newDerivedState(table *pending, log Log, items int) *derivedState {
	s := &derivedState{table: table, log: log}
	decodeClaims := func(_ ledger.ItemID, b []byte) ([]rules.OutsideID, error) { return decodeOutsideIDs(b) }
	s.parties.init(s, 0, partyKey, encodeParty, decodeParty)
	s.keys.init(s, 0, keyKey, encodeKey, decodeKey)
	s.items.init(s, items, itemKey, encodeDerivedItem, decodeItem)
	s.matters.init(s, items, matterKey, encodeMatter, decodeMatter)
	s.attestations.init(s, 0, attestationKey, encodeAttestation, decodeAttestation)
	s.claims.init(s, 0, outsideIDsKey, encodeOutsideIDs, decodeClaims)
	return s
}

// encodeDerivedItem is like encodeItem, but keeps the revisions, without which the rules could not replay an undo.
// It leaves out the values that derivedState.Item makes up, so that the feed and the log give the same bytes.
func encodeDerivedItem(i rules.Item) ([]byte, error) {
	if i.Revisions == nil {
		return encodeItem(i)
	}
	i.SetLeeway(rules.Leeway{})
	i.Amended = 0
	if i.Revisions.Before != nil {
		before := *i.Revisions.Before
		before.Amended = 0
		i.Revisions = &rules.Revisions{By: i.Revisions.By, Count: i.Revisions.Count, Before: &before}
	}
	return encodeItem4(i)
}

func (s *derivedState) fail(err error) { s.err = cmp.Or(s.err, err) }

// write applies one entry's changes. It keeps pointers into c.Items and c.Matters.
func (s *derivedState) write(c rules.Changes, registers bool) error {
	if registers {
		s.matters.cache(c.Matters[0].Item, &c.Matters[0])
		c.Matters = nil
		c.Claims = nil
	}
	for _, p := range c.Parties {
		s.parties.put(p.ID, &p)
	}
	for _, k := range c.Keys {
		s.keys.put(k.Public.ID(), &k)
	}
	for i := range c.Items {
		s.items.put(c.Items[i].ID, &c.Items[i])
	}
	for i := range c.Matters {
		s.matters.put(c.Matters[i].Item, &c.Matters[i])
	}
	for _, a := range c.Attestations {
		s.attestations.put(a.Event, &a)
	}
	for _, claim := range c.Claims {
		s.claims.put(claim.Item, new(claim.Apply(s.Claims(claim.Item))))
	}
	if c.Policy == nil {
		return nil
	}
	s.policy = c.Policy
	value, err := encodePolicy(*s.policy)
	return errors.Join(err, s.table.set(metaPolicy, value))
}

func (s *derivedState) flush() error {
	return errors.Join(s.parties.flush(), s.keys.flush(), s.items.flush(), s.matters.flush(), s.attestations.flush(), s.claims.flush())
}

func (s *derivedState) Party(id ledger.PartyID) (rules.Party, bool) { return s.parties.get(id) }
func (s *derivedState) Key(id sign.KeyID) (rules.Key, bool)         { return s.keys.get(id) }
func (s *derivedState) Paper(rules.PaperID) (rules.Paper, bool)     { return rules.Paper{}, false }

func (s *derivedState) Policy() rules.PolicyState {
	if s.policy == nil {
		s.policy = &rules.PolicyState{}
		raw, err := s.table.Get(metaPolicy)
		if raw != nil {
			*s.policy, err = decodePolicy(raw)
		}
		s.fail(err)
	}
	return *s.policy
}

// Item gives every item all leeway: the ledger has accepted the event, and less would only lead to refusals.
func (s *derivedState) Item(id ledger.ItemID) (rules.Item, bool) {
	item, ok := s.items.get(id)
	item.SetLeeway(rules.Leeway{Amendable: true, ReleasedAt: s.now})
	item.Amended = 0
	return item, ok
}

func (s *derivedState) Matter(id ledger.ItemID) (rules.Matter, bool) {
	if m, ok := s.matters.get(id); ok {
		return m, true
	}
	body := s.registration(id)
	if body == nil {
		return rules.Matter{}, false
	}
	m := rules.Registered(id, body)
	s.matters.cache(id, &m)
	return m, true
}

func (s *derivedState) Claims(id ledger.ItemID) []rules.OutsideID {
	ids, ok := s.claims.get(id)
	if !ok {
		ids = rules.Claimed(s.registration(id))
	}
	return slices.Clip(ids)
}

// registration returns nil for an item that does not exist or was made of others.
func (s *derivedState) registration(id ledger.ItemID) *custodyv1.ItemRegister {
	item, ok := s.items.get(id)
	if !ok {
		return nil
	}
	if s.made == nil || s.madeAt != item.Registered {
		event, err := eventAt(s.log, item.Registered)
		if err != nil {
			s.fail(err)
			return nil
		}
		s.made = event
		s.madeAt = item.Registered
	}
	body, _ := s.made.Body.(*custodyv1.ItemRegister)
	return body
}

func (s *derivedState) Attestation(id ledger.EventID) (rules.Attestation, bool) {
	return s.attestations.get(id)
}

func (s *derivedState) Registration(ledger.PartyID, ledger.Reference) (ledger.ItemID, bool) {
	return ledger.ItemID{}, false
}

// EventIndex answers as the ledger did when it accepted the event: that one is new, and any that it names exists.
func (s *derivedState) EventIndex(id ledger.EventID) (uint64, bool) { return 0, id != s.event }

func eventAt(log Log, index uint64) (event *ledger.Event, err error) {
	if snapshot, ok := log.(*Snapshot); ok { // a lookup costs less than an iterator
		_, _, event, err = snapshot.Event(index)
		return event, err
	}
	err = log.Entries(index, index+1, func(_ uint64, raw []byte) error {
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

// stateTable is one kind of state, with a cache of the values that were read or written.
type stateTable[K comparable, V any] struct {
	state  *derivedState
	key    func(K) []byte
	encode func(V) ([]byte, error)
	decode func(K, []byte) (V, error)
	values map[K]stateValue[V]
}

type stateValue[V any] struct {
	value   *V
	changed bool
}

func (t *stateTable[K, V]) init(s *derivedState, size int, key func(K) []byte, encode func(V) ([]byte, error), decode func(K, []byte) (V, error)) {
	*t = stateTable[K, V]{s, key, encode, decode, make(map[K]stateValue[V], size)}
}

func (t *stateTable[K, V]) get(id K) (none V, found bool) {
	if v, ok := t.values[id]; ok {
		return *v.value, true
	}
	raw, err := t.state.table.Get(t.key(id))
	if t.state.fail(err); raw == nil {
		return none, false
	}
	value, err := t.decode(id, raw)
	t.state.fail(err)
	t.cache(id, &value)
	return value, true
}

// cache supplies the current value of an id, unless it is known.
func (t *stateTable[K, V]) cache(id K, value *V) {
	if _, ok := t.values[id]; !ok {
		t.values[id] = stateValue[V]{value: value}
	}
}

func (t *stateTable[K, V]) put(id K, value *V) { t.values[id] = stateValue[V]{value, true} }

func (t *stateTable[K, V]) flush() error {
	for id, v := range t.values {
		if !v.changed {
			continue
		}
		raw, err := t.encode(*v.value)
		if err := errors.Join(err, t.state.table.set(t.key(id), raw)); err != nil {
			return err
		}
	}
	return nil
}
