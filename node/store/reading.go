package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// reading reads stored values from the database or a snapshot of it.
type reading struct {
	from       pebble.Reader
	claimsFrom uint64 // as Store.claimsFrom
	policies   *policyCache
	last       *lastRead // of a snapshot; nil where what is read may change
	known      *state    // what from holds; nil where it must be read
	items      *packedItems
	itemKeys   *itemKeyFilter // may be nil
	size       uint64         // from has at least so many entries; a snapshot has no more

	lacksLeeways bool // as Store.lacksLeeways
}

// lastRead is what was read last: a view of an item asks for it and for the event that
// made it several times.
type lastRead struct {
	item   atomic.Pointer[rules.Item]
	matter atomic.Pointer[rules.Matter]
	events *[sharedEvents]atomic.Pointer[storedEvent]
}

// storedEvent is an entry that holds an event.
type storedEvent struct {
	bytes []byte
	entry *ledger.Entry
	event *ledger.Event
}

// get hands a value to use, which must not keep it.
func (r reading) get(key []byte, what string, use func(value []byte) error) (found bool, err error) {
	value, closer, err := r.from.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, readError(err, what)
	}
	if err = use(value); err != nil {
		err = corrupt(err, "%s", what)
	}
	if closeErr := closer.Close(); err == nil && closeErr != nil {
		err = readError(closeErr, what)
	}
	return true, err
}

// getItemKey is get for the keys that itemKeyFilter knows.
func (r reading) getItemKey(key []byte, what string, use func(value []byte) error) (found bool, err error) {
	if r.itemKeys.lacks(key) {
		return false, nil
	}
	return r.get(key, what, use)
}

func readError(err error, what string) error {
	if pebble.IsCorruptionError(err) {
		return corrupt(err, "%s", what)
	}
	return fmt.Errorf("store: read %s: %w", what, err)
}

func readEntryError(err error, index uint64) error {
	if pebble.IsCorruptionError(err) {
		return corruptEntry(index, err, "it cannot be read")
	}
	return fmt.Errorf("store: read entry %d: %w", index, err)
}

func (r reading) bytes(key []byte, what string) (value []byte, found bool, err error) {
	found, err = r.get(key, what, func(v []byte) error {
		value = bytes.Clone(v)
		return nil
	})
	return value, found, err
}

// entry reads an entry that must be there.
func (r reading) entry(index uint64) ([]byte, error) {
	value, closer, err := r.from.Get(entryKey(index))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, corruptEntry(index, nil, "it is missing")
	}
	if err != nil {
		return nil, readEntryError(err, index)
	}
	entry := bytes.Clone(value)
	if err := closer.Close(); err != nil {
		return nil, readEntryError(err, index)
	}
	return entry, nil
}

// eventIndex finds the entry of an event. One that made an item stands where that item
// was registered and has no key of its own.
func (r reading) eventIndex(id ledger.EventID) (index uint64, found bool, err error) {
	if index, found, err = r.number(eventKey(id), "an event's index"); found || err != nil {
		return index, found, err
	}
	item, found, err := r.item(ledger.NewItemID(id, 0))
	return item.Registered, found, err
}

// matter gives what an item is made of. What stands in its registration has no key of
// its own.
func (r reading) matter(item rules.Item) (m rules.Matter, err error) {
	body, err := r.asRegistered(item)
	if err != nil {
		return rules.Matter{}, err
	}
	if body != nil {
		return rules.Registered(item.ID, body), nil
	}
	found, err := r.getItemKey(matterKey(item.ID), "the matter of an item", func(b []byte) (err error) {
		m, err = decodeMatter(item.ID, b)
		return err
	})
	if found || err != nil {
		return m, err
	}
	switch body, err = r.registration(item); {
	case err != nil:
		return rules.Matter{}, err
	case body == nil:
		return rules.Matter{}, corruptEntry(item.Registered, nil, "it does not register item "+item.ID.String())
	}
	return rules.Registered(item.ID, body), nil
}

// registration gives what registered an item; nil if it was made otherwise.
func (r reading) registration(item rules.Item) (*custodyv1.ItemRegister, error) {
	made, err := r.event(item.Registered)
	if err != nil {
		return nil, err
	}
	body, _ := made.event.Body.(*custodyv1.ItemRegister)
	return body, nil
}

// asRegistered gives the registration of an item that nothing has named since: all that
// it says holds. It is nil for any other item, and outside of snapshots, whose views
// read the entry anyway.
func (r reading) asRegistered(item rules.Item) (*custodyv1.ItemRegister, error) {
	if r.last == nil || item.LastIndex != item.Registered {
		return nil, nil
	}
	return r.registration(item)
}

// decoded reads an entry that must be there, its bytes and what they say.
func (r reading) decoded(index uint64) ([]byte, *ledger.Entry, error) {
	b, err := r.entry(index)
	if err != nil {
		return nil, nil, err
	}
	entry, err := ledger.DecodeEntry(b)
	if err != nil {
		return nil, nil, corruptEntry(index, err, "it cannot be decoded")
	}
	return b, entry, nil
}

// event reads an entry that must hold an event.
func (r reading) event(index uint64) (*storedEvent, error) {
	if r.last != nil {
		if e := r.last.events[index%sharedEvents].Load(); e != nil && e.entry.Index == index {
			return e, nil
		}
	}
	b, entry, err := r.decoded(index)
	if err != nil {
		return nil, err
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return nil, corruptEntry(index, rejection, "its event cannot be decoded")
	}
	e := &storedEvent{bytes: b, entry: entry, event: event}
	if r.last != nil {
		r.last.events[index%sharedEvents].Store(e)
	}
	return e, nil
}

func (r reading) item(id ledger.ItemID) (i rules.Item, found bool, err error) {
	if r.last != nil {
		if i := r.last.item.Load(); i != nil && i.ID == id {
			return *i, true, nil
		}
	}
	i, found, err = r.storedItem(id)
	if r.last != nil && found && err == nil {
		last := i
		r.last.item.Store(&last)
	}
	return i, found, err
}

func (r reading) storedItem(id ledger.ItemID) (i rules.Item, found bool, err error) {
	var buffer [unpackedBytesMax]byte
	if b := r.items.get(id, r.size, &buffer); b != nil {
		if i, err = decodeItem(id, b); err == nil {
			err = r.addLeeway(&i, b[0])
		}
		return i, true, err
	}
	var version uint8
	found, err = r.get(itemKey(id), "an item", func(b []byte) (err error) {
		if i, err = decodeItem(id, b); err == nil {
			version = b[0]
			r.items.keep(id, r.size, b)
		}
		return err
	})
	if found && err == nil {
		err = r.addLeeway(&i, version)
	}
	return i, found, err
}

// outsideIDs gives the outside ids that stand as an item's, in the order in which
// they were claimed. Those that its registration claims have no key while all stand.
func (r reading) outsideIDs(item rules.Item) (ids []rules.OutsideID, err error) {
	if body, err := r.asRegistered(item); body != nil || err != nil {
		return rules.Claimed(body), err
	}
	found, err := r.getItemKey(outsideIDsKey(item.ID), "the outside ids of an item", func(b []byte) (err error) {
		ids, err = decodeOutsideIDs(b)
		return err
	})
	if found || err != nil || item.Registered < r.claimsFrom {
		return ids, err
	}
	body, err := r.registration(item)
	return rules.Claimed(body), err
}

// number reads a varint value, the only thing in it.
func (r reading) number(key []byte, what string) (n uint64, found bool, err error) {
	found, err = r.get(key, what, func(v []byte) error {
		d := decoder{b: v}
		n = d.number()
		return d.end()
	})
	return n, found, err
}

// scan hands the keys and values from lower up to, not including, upper to use
// until it says stop. What use gets is valid until it returns.
func (r reading) scan(lower, upper []byte, what string, use func(key, value []byte) (more bool, err error)) error {
	iter, err := r.from.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return readError(err, what)
	}
	for ok := iter.First(); ok; ok = iter.Next() {
		value, err := iter.ValueAndErr()
		if err != nil {
			return errors.Join(readError(err, what), iter.Close())
		}
		more, err := use(iter.Key(), value)
		if err != nil {
			return errors.Join(err, iter.Close())
		}
		if !more {
			break
		}
	}
	err = iter.Error()
	if closeErr := iter.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return readError(err, what)
	}
	return nil
}

// Hashes implements merkle.Reader.
func (r reading) Hashes(level uint8, from, to uint64) ([]merkle.Hash, error) {
	if from >= to || to-from > hashesMax {
		return nil, fmt.Errorf("%w: tree hashes %d to %d, at most %d", ErrRange, from, to, hashesMax)
	}
	hashes := make([]merkle.Hash, 0, to-from)
	err := r.scan(treeKey(level, from), treeKey(level, to), "tree hashes", func(key, value []byte) (bool, error) {
		if at := binary.BigEndian.Uint64(key[2:]); at != from+uint64(len(hashes)) || len(value) != merkle.HashSize {
			return false, corrupt(nil, "tree hash %d of level %d", from+uint64(len(hashes)), level)
		}
		hashes = append(hashes, merkle.Hash(value))
		return true, nil
	})
	if err == nil && uint64(len(hashes)) != to-from {
		err = corrupt(nil, "tree hash %d of level %d is missing", from+uint64(len(hashes)), level)
	}
	return hashes, err
}

func (r reading) stored() (storedHead, error) {
	if r.known != nil {
		return r.known.head, nil
	}
	var head storedHead
	found, err := r.get(metaHead, "the head", func(v []byte) (err error) {
		head, err = decodeHead(v)
		return err
	})
	if err == nil && !found {
		err = corrupt(nil, "there is no head")
	}
	return head, err
}

func (r reading) state() (*state, error) {
	st := &state{}
	var err error
	if st.head, err = r.stored(); err != nil {
		return nil, err
	}
	if st.policy, err = r.policy(); err != nil {
		return nil, err
	}
	_, err = r.get(metaPosition, "the applied position", func(v []byte) (err error) {
		st.position, err = ledger.ParsePosition(v)
		return err
	})
	if err != nil {
		return nil, err
	}
	if st.final, err = r.final(nil); err != nil {
		return nil, err
	}
	if st.pointer, err = r.pointer(metaPointer, "the pointer"); err != nil {
		return nil, err
	}
	st.target, err = r.pointer(metaTarget, "the catch-up target")
	return st, err
}

func (r reading) policy() (rules.PolicyState, error) {
	if r.known != nil {
		return r.known.policy, nil
	}
	var policy rules.PolicyState
	found, err := r.get(metaPolicy, "the policy", func(v []byte) (err error) {
		policy, err = r.policies.decode(v)
		return err
	})
	if err == nil && !found {
		err = corrupt(nil, "there is no policy")
	}
	return policy, err
}

func (r reading) pointer(key []byte, what string) (*ledger.Pointer, error) {
	var pointer ledger.Pointer
	found, err := r.get(key, what, func(v []byte) (err error) {
		pointer, err = ledger.ParsePointer(v)
		return err
	})
	if err != nil || !found {
		return nil, err
	}
	return &pointer, nil
}

// scanKeys hands use at most count keys of [lower, upper), and gives the key to go on from:
// upper if none is left.
func (r reading) scanKeys(lower, upper []byte, count int, what string, use func(key []byte)) (next []byte, err error) {
	next = upper
	err = r.scan(lower, upper, what, func(key, _ []byte) (bool, error) {
		if count--; count < 0 {
			next = bytes.Clone(key)
			return false, nil
		}
		use(key)
		return true, nil
	})
	return next, err
}
