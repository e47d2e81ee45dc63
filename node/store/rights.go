package store

import (
	"bytes"
	"slices"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// What a permission check asks for beside an item's state: to whom it is offered, and who
// had it until when. A folder of an older program has no keys for either, and one that
// such a program wrote to has gaps. metaRights says up to which size of the ledger they
// are complete; while that is not its end, appends leave them alone and FillRights goes
// on. An item that is set in a piece is lost with the piece: what is said of it is said
// once it is taken out.

// Had says until which entry a party had an item, as an owner and as a holder without
// title. Each is the index of the entry by which it lost it last, 0 if it never did: entry
// 0 is the genesis. It may have the item again.
type Had struct{ Owned, Held uint64 }

// How a party had an item.
const (
	hadOwned byte = 1 + iota
	hadHeld
)

// rights says which keys there are.
type rights struct {
	complete atomic.Bool // of every item and entry; set under Store.writing, for good
	// scanned are the items, up to one in the order of ids, whose offers have their keys
	// while not all have; under Store.writing.
	scanned ledger.ItemID
	step    int // fillStep
}

// offers tells whether the open offers of an item have their keys.
func (r *rights) offers(item ledger.ItemID) bool {
	return r.complete.Load() || bytes.Compare(item[:], r.scanned[:]) <= 0
}

// offered tells whether a live item has an open offer to a party.
func offered(party ledger.PartyID, item rules.Item) bool {
	return item.Status == rules.Live && slices.ContainsFunc(item.Offers, func(o rules.Offer) bool { return o.To == party })
}

// offers writes the difference between the parties to whom an item was offered and those
// to whom it is now.
func (w *writer) offers(before, after rules.Item) {
	if len(before.Offers)+len(after.Offers) == 0 || !w.store.rights.offers(after.ID) {
		return
	}
	offers := slices.Concat(before.Offers, after.Offers)
	for i, o := range offers {
		if slices.ContainsFunc(offers[:i], func(earlier rules.Offer) bool { return earlier.To == o.To }) {
			continue
		}
		switch was, is := offered(o.To, before), offered(o.To, after); {
		case was && !is:
			w.singleDelete(offeredKey(o.To, after.ID))
		case is && !was:
			w.set(offeredKey(o.To, after.ID), nil)
		}
	}
}

// losses writes until when parties had what they lost.
func (w *writer) losses(losses []rules.Loss) {
	if !w.store.rights.complete.Load() {
		return
	}
	l := losing{before: w.view.reading, set: w.set}
	for _, loss := range losses {
		w.fail(l.lose(loss))
	}
}

// losing writes losses in the order of entries.
type losing struct {
	before reading // what earlier entries left
	set    func(key, value []byte)
	had    map[partyAndItem]Had // what was written since; 0: nothing
}

type partyAndItem struct {
	party ledger.PartyID
	item  ledger.ItemID
}

func (l *losing) lose(loss rules.Loss) error {
	var had Had
	switch {
	case loss.Within != ledger.ItemID{}:
		piece, err := l.find(loss.Party, loss.Within)
		if err != nil {
			return err
		}
		had = lostWith(piece, loss.Owned)
	case loss.Owned:
		had.Owned = loss.Index
	default:
		had.Held = loss.Index
	}
	if l.had == nil {
		l.had = map[partyAndItem]Had{}
	}
	of := partyAndItem{loss.Party, loss.Item}
	l.had[of] = l.had[of].and(had)
	l.write(loss, hadOwned, had.Owned)
	l.write(loss, hadHeld, had.Held)
	return nil
}

func (l *losing) write(loss rules.Loss, how byte, index uint64) {
	if index == 0 {
		return
	}
	var value encoder
	value.number(index)
	l.set(append(hadPrefix(loss.Party, loss.Item), how), value.b)
}

// lostWith gives until when a party had an item that came out of a piece, by until when
// it had the piece. It lost that after the item was set in, but may have had it in the
// other way before.
func lostWith(piece Had, owned bool) Had {
	switch {
	case !owned:
		return Had{Held: max(piece.Owned, piece.Held)}
	case piece.Held < piece.Owned:
		return Had{Owned: piece.Owned}
	}
	return piece
}

func (l *losing) find(party ledger.PartyID, item ledger.ItemID) (Had, error) {
	had, err := l.before.had(party, item)
	return had.and(l.had[partyAndItem{party, item}]), err
}

// and gives had with what is known of later entries.
func (h Had) and(later Had) Had {
	return Had{Owned: max(h.Owned, later.Owned), Held: max(h.Held, later.Held)}
}

func (r reading) had(party ledger.PartyID, item ledger.ItemID) (had Had, err error) {
	prefix := hadPrefix(party, item)
	err = r.scan(prefix, after(prefix), "until when a party had an item", func(key, value []byte) (bool, error) {
		d := decoder{b: value}
		index := d.number()
		switch how := key[len(prefix)]; how {
		case hadOwned:
			had.Owned = index
		case hadHeld:
			had.Held = index
		default:
			d.fail("it had the item in way %d", how)
		}
		if err := d.end(); err != nil {
			return false, corrupt(err, "until when a party had an item")
		}
		return true, nil
	})
	return had, err
}

// rightsSize reads up to which size of the ledger the keys of offers and of what parties
// had are complete. The genesis has neither.
func (r reading) rightsSize() (uint64, error) {
	size, found, err := r.number(metaRights, "the size at which rights are complete")
	if !found {
		size = 1
	}
	return size, err
}

// Had gives until when a party had an item. The error is ErrFilling while that is not
// known.
func (s *Snapshot) Had(party ledger.PartyID, item ledger.ItemID) (Had, error) {
	if err := s.hasRights(); err != nil {
		return Had{}, err
	}
	return s.had(party, item)
}

func (s *Snapshot) hasRights() error {
	if err := s.Err(); err != nil {
		return err
	}
	if !s.rights {
		return ErrFilling
	}
	return nil
}

// offeredItems lists the items of offers to a party, as Items does.
func (s *Snapshot) offeredItems(party ledger.PartyID, afterItem ledger.ItemID, limit int) ([]ledger.ItemID, error) {
	prefix := offeredPrefix(party)
	var items []ledger.ItemID
	err := s.scan(above(prefix, afterItem), after(prefix), "items offered to a party", func(key, _ []byte) (bool, error) {
		items = append(items, ledger.ItemID(key[len(prefix):]))
		return len(items) < limit, nil
	})
	return items, err
}

// hadItems lists the items that a party had, without those that it has again, as Items
// does.
func (s *Snapshot) hadItems(party ledger.PartyID, afterItem ledger.ItemID, limit int) ([]ledger.ItemID, error) {
	prefix := hadOfParty(party)
	lower := prefix
	if afterItem != (ledger.ItemID{}) {
		lower = after(hadPrefix(party, afterItem))
	}
	var items []ledger.ItemID
	last := afterItem
	err := s.scan(lower, after(prefix), "items that a party had", func(key, _ []byte) (bool, error) {
		item := ledger.ItemID(key[len(prefix) : len(prefix)+itemBytes])
		if item == last {
			return true, nil
		}
		last = item
		has, err := s.has(party, item)
		if err == nil && !has {
			items = append(items, item)
		}
		return len(items) < limit, err
	})
	return items, err
}

// has tells whether a party holds an item or owns a share of it, or of the piece that it
// is set in.
func (s *Snapshot) has(party ledger.PartyID, id ledger.ItemID) (bool, error) {
	item, err := s.outermost(id)
	return err == nil && (item.Custody.Is(party) || owns(party, item)), err
}
