package store

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// holdingsMax is how many items a reading of old entries keeps the holder and owners of.
// An item that keeps changing hands stays among them, so that its history is not walked
// again and again.
const holdingsMax = 65_536

// errFar: a walk would read more entries than it may.
var errFar = errors.New("store: too many entries to read at once")

// holdings finds out who lost what by entries that are read in order, from the log alone:
// the state of an item at an old entry is not stored.
type holdings struct {
	reading
	ctx   context.Context
	known generations[ledger.ItemID, holding]
	left  int // how many more entries may be read
}

// holding is who has an item and who owns it.
type holding struct {
	custody rules.Holder
	title   []rules.Share
	since   uint64 // an entry from which on it holds, up to the next that is read
}

func newHoldings(ctx context.Context, r reading) *holdings {
	return &holdings{reading: r, ctx: ctx, known: generations[ledger.ItemID, holding]{max: holdingsMax}}
}

// losses gives who lost what by the next entry.
func (h *holdings) losses(e *storedEvent) ([]rules.Loss, error) {
	if !rules.Passes(e.event) {
		return nil, nil
	}
	offer, err := h.offer(e.event)
	if err != nil {
		return nil, err
	}
	names, before := e.event.Names(), make(map[int]holding)
	for place := range names {
		p := rules.PassingOf(e.event, place, offer)
		if p.Custody == nil && p.Title == nil && p.As == place && (place > 0 || e.event.Makes() == 0) {
			continue
		}
		for _, of := range []int{place, p.As} {
			if _, ok := before[of]; ok {
				continue
			}
			last, err := linkOf(e, of)
			if err != nil {
				return nil, err
			}
			if before[of], err = h.after(names[of], last); err != nil {
				return nil, err
			}
		}
	}
	var losses []rules.Loss
	for place, item := range names {
		was, ok := before[place]
		if !ok {
			continue
		}
		p := rules.PassingOf(e.event, place, offer)
		is := h.passed(p, before, e.entry.Index)
		h.known.put(item, is)
		old := rules.Item{ID: item, Custody: was.custody, Title: was.title}
		if p.As != place {
			old.Within = names[p.As]
		}
		losses = append(losses, rules.Losses(old, rules.Item{ID: item, Custody: is.custody, Title: is.title, LastIndex: e.entry.Index})...)
	}
	for _, item := range e.event.Outputs() {
		h.known.put(item, h.passed(rules.PassingOf(e.event, rules.Made, offer), before, e.entry.Index))
	}
	return losses, nil
}

func (h *holdings) passed(p rules.Passing, before map[int]holding, index uint64) holding {
	is := holding{since: index}
	is.custody, is.title = p.After(before[p.As].custody, before[p.As].title)
	return is
}

// after gives the holder and the owners that an entry left an item with, which names or
// makes it. It walks back to where both were last said.
func (h *holdings) after(item ledger.ItemID, index uint64) (holding, error) {
	said := rules.Passing{}
	found := holding{since: index}
	for {
		if known, ok := h.known.get(item); ok && known.since <= index {
			found.custody, found.title = said.After(known.custody, known.title)
			return found, nil
		}
		e, err := h.next(index)
		if err != nil {
			return holding{}, err
		}
		offer, err := h.offer(e.event)
		if err != nil {
			return holding{}, err
		}
		names := e.event.Names()
		p := rules.PassingOf(e.event, slices.Index(names, item), offer)
		if said.Custody == nil {
			said.Custody = p.Custody
		}
		if said.Title == nil {
			said.Title = p.Title
			said.Back = cmp.Or(said.Back, p.Back)
		}
		if said.Custody != nil && said.Title != nil {
			found.custody, found.title = said.After(rules.Holder{}, nil)
			return found, nil
		}
		last, err := linkOf(e, p.As)
		if err != nil {
			return holding{}, err
		}
		item, index = names[p.As], last
	}
}

// linkOf gives the entry before that names the item at a place of the event's names.
func linkOf(e *storedEvent, place int) (uint64, error) {
	links := e.event.ItemLinks(e.entry.Links)
	if place >= len(links) || links[place] >= e.entry.Index {
		return 0, corruptEntry(e.entry.Index, nil, "it has no link to the entry before it that names its item")
	}
	return links[place], nil
}

// offer gives what an event accepts; nil if it accepts nothing.
func (h *holdings) offer(event *ledger.Event) (*custodyv1.Offer, error) {
	accept, ok := event.Body.(*custodyv1.Accept)
	if !ok {
		return nil, nil
	}
	index, ok, err := h.eventIndex(ledger.EventID(accept.Offer))
	if err != nil {
		return nil, err
	}
	if ok {
		e, err := h.next(index)
		if err != nil {
			return nil, err
		}
		if offer, ok := e.event.Body.(*custodyv1.Offer); ok {
			return offer, nil
		}
	}
	return nil, corrupt(nil, "the offer %x, which was accepted, is missing", accept.Offer)
}

// next reads an entry, if one more may be read.
func (h *holdings) next(index uint64) (*storedEvent, error) {
	if h.left--; h.left < 0 {
		return nil, errFar
	}
	if err := h.ctx.Err(); err != nil {
		return nil, err
	}
	return h.event(index)
}
