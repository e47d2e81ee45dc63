package store

import (
	"bytes"
	"context"
	"errors"
	"math"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

const (
	// fillStep is how many items or entries one step of FillRights looks at.
	fillStep = 512
	// fillReadsMax is how many old entries the last step may read while appends wait.
	fillReadsMax = 4096
)

// FillRights finds out what is offered to whom and who had what until when, of entries
// that a program recorded which did not keep it. Until it is done, reads of that give
// ErrFilling. Appends go on meanwhile and wait for a step a few milliseconds at most. After
// an end of ctx, or of the process, the next call goes on where this one was. There is
// nothing to do where an earlier call was through.
//
// The error is that of ctx, a CorruptError that names an entry which cannot be read, a
// refusal that names its kind, or a failure of the store.
func (s *Store) FillRights(ctx context.Context) error {
	s.filling.Lock()
	defer s.filling.Unlock()
	if s.rights.complete.Load() {
		return nil
	}
	if err := s.fillOffers(ctx); err != nil {
		return err
	}
	h := newHoldings(ctx, s.reading())
	from, err := h.rightsSize()
	for err == nil && !s.rights.complete.Load() {
		from, err = s.fillLosses(h, from)
	}
	return err
}

// HasRights tells whether FillRights has nothing to do.
func (s *Store) HasRights() bool { return s.rights.complete.Load() }

// fillOffers writes the keys of open offers, item after item. Those that are there may be
// of an older state: the program before did not keep them.
func (s *Store) fillOffers(ctx context.Context) error {
	err := s.fill(func(w *writer) (bool, error) {
		s.rights.scanned = ledger.ItemID{}
		return false, w.batch.DeleteRange([]byte{prefixOffered}, after([]byte{prefixOffered}), nil)
	})
	for more := true; more && err == nil; {
		if err := ctx.Err(); err != nil {
			return err
		}
		err = s.fill(func(w *writer) (_ bool, err error) {
			more, err = w.offersOfNext(s.rights.step)
			return false, err
		})
	}
	return err
}

// offersOfNext writes the keys of the open offers of the next items.
func (w *writer) offersOfNext(items int) (more bool, err error) {
	scanned := &w.store.rights.scanned
	err = w.view.scan(above([]byte{prefixItem}, *scanned), after([]byte{prefixItem}), "items", func(key, value []byte) (bool, error) {
		*scanned = ledger.ItemID(key[1:])
		if hasOffers(value) {
			item, err := decodeItem(*scanned, value)
			if err != nil {
				return false, corrupt(err, "item %s", *scanned)
			}
			w.offers(rules.Item{}, item)
		}
		items--
		return items > 0, nil
	})
	if items > 0 {
		*scanned = ledger.ItemID(bytes.Repeat([]byte{math.MaxUint8}, itemBytes))
	}
	return items == 0, err
}

// fillLosses writes who lost what by the entries from one on, and gives the next. The last
// few are read while appends wait, which write it themselves from then on.
func (s *Store) fillLosses(h *holdings, from uint64) (next uint64, err error) {
	size, _ := s.Head()
	to := min(from+uint64(s.rights.step), size)
	var keys [][2][]byte
	l := losing{before: h.reading, set: func(key, value []byte) { keys = append(keys, [2][]byte{key, value}) }}
	h.left = math.MaxInt
	if err := s.whileOpen(func() error { return h.fill(&l, from, to) }); err != nil {
		return from, err
	}
	err = s.fill(func(w *writer) (complete bool, err error) {
		if size := w.next.head.Size; size-to <= uint64(s.rights.step) {
			found := len(keys)
			h.left = fillReadsMax
			switch err := h.fill(&l, to, size); {
			case err == nil:
				to, complete = size, true
			case errors.Is(err, errFar):
				keys = keys[:found]
			default:
				return false, err
			}
		}
		for _, k := range keys {
			w.set(k[0], k[1])
		}
		w.setNumber(metaRights, to)
		return complete, nil
	})
	return to, err
}

// fill finds who lost what by the entries of a range; l has what was lost before.
func (h *holdings) fill(l *losing, from, to uint64) error {
	return h.events(from, to, func(e *storedEvent) error {
		if err := h.ctx.Err(); err != nil {
			return err
		}
		losses, err := h.losses(e)
		for _, loss := range losses {
			if err == nil {
				err = l.lose(loss)
			}
		}
		return err
	})
}

// events calls use for each event in a range of entries, except those of governance. use must not keep it.
func (r reading) events(from, to uint64, use func(*storedEvent) error) error {
	return r.entries(from, to, func(index uint64, b []byte) error {
		entry, err := ledger.DecodeEntry(b)
		if err != nil {
			return corruptEntry(index, err, "it cannot be decoded")
		}
		if entry.Kind != ledger.KindEvent {
			return nil
		}
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
		if rejection != nil {
			return corruptEntry(index, rejection, "its event cannot be decoded")
		}
		return use(&storedEvent{bytes: b, entry: entry, event: event})
	})
}

// fill writes what one step adds while appends wait. An error of step changes nothing.
func (s *Store) fill(step func(*writer) (complete bool, err error)) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if err := s.mayWrite(); err != nil {
		return err
	}
	w := s.newWriter()
	complete, err := step(w)
	if err != nil {
		return errors.Join(err, w.batch.Close())
	}
	if err := w.commit(written); err != nil {
		return err
	}
	if complete { // only now: a snapshot that is taken from here on has all of it
		s.rights.complete.Store(true)
	}
	return nil
}

// whileOpen runs a read that Close waits for.
func (s *Store) whileOpen(read func() error) error {
	s.lifecycle.RLock()
	defer s.lifecycle.RUnlock()
	if s.closed {
		return ErrClosed
	}
	if err := s.failure.err(); err != nil {
		return err
	}
	return read()
}
