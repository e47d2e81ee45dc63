package store

import (
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// view implements rules.View. A read that fails finds nothing and poisons the
// view: whatever was derived from it since must not be used.
type view struct {
	reading
	poison atomic.Pointer[error]
}

// Err gives the first error of a read; nil while the view can be relied on.
func (v *view) Err() error {
	if err := v.poison.Load(); err != nil {
		return *err
	}
	return nil
}

func (v *view) fail(err error) {
	if err != nil {
		v.poison.CompareAndSwap(nil, &err)
	}
}

// recoverPoisoned, deferred, ends a panic on a view that is poisoned: the rules rely on answers
// that are missing there, as that every item is made of something. Any other goes on.
func (v *view) recoverPoisoned() {
	if v.Err() != nil {
		_ = recover()
	}
}

// lookUp reads and decodes the state of an id.
func lookUp[ID, T any](v *view, key []byte, what string, id ID, decode func(ID, []byte) (T, error)) (value T, ok bool) {
	ok, err := v.get(key, what, func(b []byte) (err error) {
		value, err = decode(id, b)
		return err
	})
	v.fail(err)
	return value, ok && err == nil
}

// Party implements rules.View.
func (v *view) Party(id ledger.PartyID) (rules.Party, bool) {
	return lookUp(v, partyKey(id), "a party", id, decodeParty)
}

// Key implements rules.View.
func (v *view) Key(id sign.KeyID) (rules.Key, bool) {
	return lookUp(v, keyKey(id), "a key", id, decodeKey)
}

// Item implements rules.View.
func (v *view) Item(id ledger.ItemID) (rules.Item, bool) {
	i, ok, err := v.item(id)
	v.fail(err)
	return i, ok && err == nil
}

// Matter implements rules.View.
func (v *view) Matter(id ledger.ItemID) (rules.Matter, bool) {
	item, ok := v.Item(id)
	if !ok {
		return rules.Matter{}, false
	}
	return v.matterOf(item)
}

func (v *view) matterOf(item rules.Item) (rules.Matter, bool) {
	if v.last != nil {
		if m := v.last.matter.Load(); m != nil && m.Item == item.ID {
			return *m, true
		}
	}
	m, err := v.matter(item)
	if v.fail(err); err == nil && v.last != nil {
		v.last.matter.Store(new(m))
	}
	return m, err == nil
}

// Attestation implements rules.View.
func (v *view) Attestation(id ledger.EventID) (rules.Attestation, bool) {
	return lookUp(v, attestationKey(id), "an attestation", id, decodeAttestation)
}

// Paper implements rules.View.
func (v *view) Paper(id rules.PaperID) (rules.Paper, bool) {
	return lookUp(v, paperKey(id), "a document", id, decodePaper)
}

// Claims implements rules.View.
func (v *view) Claims(id ledger.ItemID) []rules.OutsideID {
	item, ok := v.Item(id)
	if !ok {
		return nil
	}
	return v.claimsOf(item)
}

func (v *view) claimsOf(item rules.Item) []rules.OutsideID {
	ids, err := v.outsideIDs(item)
	v.fail(err)
	return ids
}

// Registration implements rules.View.
func (v *view) Registration(party ledger.PartyID, reference ledger.Reference) (item ledger.ItemID, ok bool) {
	ok, err := v.get(referenceKey(party, reference), "a registration", func(b []byte) error {
		d := decoder{b: b}
		d.fill(item[:])
		return d.end()
	})
	v.fail(err)
	return item, ok && err == nil
}

// EventIndex implements rules.View.
func (v *view) EventIndex(id ledger.EventID) (uint64, bool) {
	index, ok, err := v.eventIndex(id)
	v.fail(err)
	return index, ok && err == nil
}

// Policy implements rules.View.
func (v *view) Policy() rules.PolicyState {
	policy, err := v.policy()
	v.fail(err)
	return policy
}

// applyView is the view of one apply. It remembers the items that were read:
// what an item was before decides which index entries change.
type applyView struct {
	view
	cache *stateCache
	now   rules.PolicyState
	items map[ledger.ItemID]*rules.Item
	// unused are references that are not in the ledger: each is asked for twice, when
	// an event is looked for and when it is judged.
	unused map[registration]struct{}
	learnt bool // the filter of references has had its step
	// fresh are events that are in no entry.
	fresh map[ledger.EventID]struct{}
}

type registration struct {
	party     ledger.PartyID
	reference ledger.Reference
}

func newApplyView(r reading, cache *stateCache, policy rules.PolicyState) *applyView {
	return &applyView{
		view: view{reading: r}, cache: cache, now: policy,
		items: map[ledger.ItemID]*rules.Item{}, unused: map[registration]struct{}{}, fresh: map[ledger.EventID]struct{}{},
	}
}

// expect says which events are to be judged.
func (v *applyView) expect(submission ledger.Submission, recent *recentEvents) {
	for _, candidate := range submission {
		if candidate.Makes() > 0 && recent.isNew(candidate.Event) {
			v.fresh[candidate.ID] = struct{}{}
		}
	}
}

// EventIndex implements rules.View.
func (v *applyView) EventIndex(id ledger.EventID) (uint64, bool) {
	if _, fresh := v.fresh[id]; fresh {
		return 0, false
	}
	return v.view.EventIndex(id)
}

// Party implements rules.View.
func (v *applyView) Party(id ledger.PartyID) (rules.Party, bool) {
	if p, ok := v.cache.parties.get(id); ok {
		return p, true
	}
	p, ok := v.view.Party(id)
	if ok {
		v.cache.parties.put(id, p)
	}
	return p, ok
}

// Key implements rules.View.
func (v *applyView) Key(id sign.KeyID) (rules.Key, bool) {
	if k, ok := v.cache.keys.get(id); ok {
		return k, true
	}
	k, ok := v.view.Key(id)
	if ok {
		v.cache.keys.put(id, k)
	}
	return k, ok
}

// Item implements rules.View.
func (v *applyView) Item(id ledger.ItemID) (rules.Item, bool) {
	if item, ok := v.items[id]; ok {
		return *item, true
	}
	if item, ok := v.cache.items.get(id); ok {
		v.items[id] = item
		return *item, true
	}
	item, ok := v.view.Item(id)
	if ok {
		v.items[id] = &item
		v.cache.items.put(id, &item)
	}
	return item, ok
}

// Matter implements rules.View.
func (v *applyView) Matter(id ledger.ItemID) (rules.Matter, bool) {
	if m, ok := v.cache.matters.get(id); ok {
		return *m, true
	}
	item, ok := v.Item(id)
	if !ok {
		return rules.Matter{}, false
	}
	m, ok := v.matterOf(item)
	if ok {
		v.cache.matters.put(id, &m)
	}
	return m, ok
}

// Claims implements rules.View.
func (v *applyView) Claims(id ledger.ItemID) []rules.OutsideID {
	item, ok := v.Item(id)
	if !ok {
		return nil
	}
	return v.claimsOf(item)
}

// Registration implements rules.View.
func (v *applyView) Registration(party ledger.PartyID, reference ledger.Reference) (ledger.ItemID, bool) {
	asked := registration{party, reference}
	if _, unused := v.unused[asked]; unused {
		return ledger.ItemID{}, false
	}
	if !v.learnt {
		v.learnt = true
		v.fail(v.cache.references.learn(v.reading, referencesStep))
	}
	if v.cache.references.isNew(referenceKey(party, reference)) {
		return ledger.ItemID{}, false
	}
	item, ok := v.view.Registration(party, reference)
	if !ok {
		v.unused[asked] = struct{}{}
	}
	return item, ok
}

// Paper implements rules.View.
func (v *applyView) Paper(id rules.PaperID) (rules.Paper, bool) {
	if p, ok := v.cache.papers.get(id); ok {
		return p, true
	}
	p, ok := v.view.Paper(id)
	if ok {
		v.cache.papers.put(id, p)
	}
	return p, ok
}

// Policy implements rules.View.
func (v *applyView) Policy() rules.PolicyState { return v.now }
