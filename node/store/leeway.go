package store

import (
	"log/slog"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Until rules version 4 is in force, a node can go back to a release that reads only items of itemVersion.
// The rules.Leeway of such an item has a key of its own, which that release ignores.

// leewayStep is the number of entries in one batch of fillLeeways.
const leewayStep = 1 << 14

// registeredLeeway is what an absent key means.
var registeredLeeway = rules.Leeway{Amendable: true}

func leewayKey(id ledger.ItemID) []byte { return ofItem(prefixLeeway, id) }

func (st *state) itemsHaveLeeway() bool { return st.policy.RulesVersion() >= ledger.RulesVersion4 }

// encodeLeeway writes: amendable u8 | released at
func encodeLeeway(l rules.Leeway) []byte {
	var e encoder
	e.uint8(bit(l.Amendable, 1))
	e.number(l.ReleasedAt)
	return e.b
}

func (r reading) leeway(id ledger.ItemID) (rules.Leeway, error) {
	l := registeredLeeway
	_, err := r.get(leewayKey(id), "the leeway of an item", func(b []byte) error {
		d := decoder{b: b}
		l = rules.Leeway{Amendable: d.flags(1) != 0, ReleasedAt: d.number()}
		return d.end()
	})
	return l, err
}

// addLeeway completes an item that was stored with a version.
func (r reading) addLeeway(i *rules.Item, version uint8) error {
	switch {
	case version != itemVersion, r.lacksLeeways:
	case i.Custody.Outside == nil && !i.Custody.Is(i.Registrant): // it has none
	case i.LastIndex == i.Registered && !i.Offered:
		i.SetLeeway(registeredLeeway)
	default:
		l, err := r.leeway(i.ID)
		i.SetLeeway(l)
		return err
	}
	return nil
}

// item writes an item in the format of the rules in force.
func (w *writer) item(before rules.Item, existed bool, after rules.Item) {
	if !existed {
		before.SetLeeway(registeredLeeway)
	}
	encode := encodeItem
	if w.next.itemsHaveLeeway() {
		encode = encodeItem4
	} else if after.Leeway() != before.Leeway() {
		w.set(leewayKey(after.ID), encodeLeeway(after.Leeway()))
	}
	value, err := encode(after)
	w.put(itemKey(after.ID), value, err)
	w.items = append(w.items, value)
}

// fillLeeways writes the leeways for entries that an earlier release recorded. Each batch includes the size that it
// reaches, so a crash costs only time. A read-only store that lacks some reports none.
func (s *Store) fillLeeways(log *slog.Logger, step uint64) error {
	st := s.state.Load()
	from, _, err := s.reading().number(metaLeeway, "the size that leeways are known for")
	if err != nil || from >= st.head.Size || st.itemsHaveLeeway() {
		return err
	}
	if s.readOnly {
		s.lacksLeeways = true
		return nil
	}
	if log != nil {
		log.Info("indexing items after upgrade", "from", from, "entries", st.head.Size)
	}
	for ; from < st.head.Size && err == nil; from += step {
		err = s.fill(func(w *writer) (bool, error) { return false, w.leeways(from, min(from+step, st.head.Size)) })
	}
	return err
}

func (w *writer) leeways(from, to uint64) error {
	state := storedLeeways{&w.view.view, map[ledger.ItemID]rules.Leeway{}}
	err := w.view.events(from, to, func(e *storedEvent) error {
		rules.ReplayLeeway(state, e.event, e.entry.RecordedAt)
		return w.view.Err()
	})
	for id, l := range state.changed {
		w.set(leewayKey(id), encodeLeeway(l))
	}
	w.setNumber(metaLeeway, to)
	return err
}

// storedLeeways implements rules.Leeways. A failed read poisons the view.
type storedLeeways struct {
	view    *view
	changed map[ledger.ItemID]rules.Leeway
}

func (s storedLeeways) Set(id ledger.ItemID, l rules.Leeway) { s.changed[id] = l }

func (s storedLeeways) Get(id ledger.ItemID) rules.Leeway {
	if l, ok := s.changed[id]; ok {
		return l
	}
	l, err := s.view.leeway(id)
	s.view.fail(err)
	return l
}

func (s storedLeeways) OffersPart(id ledger.EventID) bool {
	index, ok := s.view.EventIndex(id)
	if !ok {
		s.view.fail(corrupt(nil, "the offer %s, which was accepted, is missing", id))
		return false
	}
	e, err := s.view.event(index)
	if err != nil {
		s.view.fail(err)
		return false
	}
	offer, _ := e.event.Body.(*custodyv1.Offer)
	return offer.GetPart() != nil
}
