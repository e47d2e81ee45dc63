package access

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// generationWeight bounds each of the two generations of a Cache, in stages of a few hundred bytes.
const generationWeight = 100_000

// Cache keeps the timelines of one ledger's items, so that each entry is read once. The zero value is ready for
// concurrent use, and a nil Cache keeps nothing.
type Cache struct {
	mu         sync.Mutex
	young, old map[ledger.ItemID]*timeline
	weight     int // of young
}

func (c *Cache) get(id ledger.ItemID) *timeline {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(c.young[id], c.old[id])
}

func (c *Cache) put(id ledger.ItemID, t *timeline) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.young == nil || c.weight > generationWeight {
		c.old = c.young
		c.young = map[ledger.ItemID]*timeline{}
		c.weight = 0
	}
	c.weight += t.weight() - c.young[id].weight()
	c.young[id] = t
}

// Past tells who had items at earlier entries, for one goroutine. After a failed read it returns zero values, which
// grant nothing, and Err has the cause.
type Past struct {
	Ledger
	cache *Cache
	used  map[ledger.ItemID]*timeline
	err   error
}

// Past returns the past of a ledger.
func (c *Cache) Past(l Ledger) *Past { return &Past{Ledger: l, cache: c} }

// Err returns the first failure.
func (p *Past) Err() error { return p.err }

// Stage returns an item after an entry.
func (p *Past) Stage(id ledger.ItemID, index uint64) Stage { return p.timeline(id, index).at(index) }

// Piece is Stage for the outermost piece that the item was set in then, or else the item.
func (p *Past) Piece(id ledger.ItemID, index uint64) Stage {
	s := p.Stage(id, index)
	for s.Within != (ledger.ItemID{}) {
		s = p.Stage(s.Within, index)
	}
	return s
}

// Documents returns the entries that filed documents on an item. The caller must not change them.
func (p *Past) Documents(item rules.Item) []uint64 {
	all := p.timeline(item.ID, item.LastIndex).documents
	n, _ := slices.BinarySearch(all, item.LastIndex+1)
	return all[:n]
}

// need is an item up to an entry.
type need struct {
	item  ledger.ItemID
	index uint64
}

func (p *Past) known(id ledger.ItemID) *timeline {
	if p.used == nil {
		p.used = map[ledger.ItemID]*timeline{}
	}
	if p.used[id] == nil {
		p.used[id] = cmp.Or(p.cache.get(id), &timeline{})
	}
	return p.used[id]
}

// timeline covers at least an entry. It does not recurse, since a lineage can be of any depth.
func (p *Past) timeline(id ledger.ItemID, index uint64) *timeline {
	for open := []need{{id, min(index, p.Head().Size-1)}}; len(open) > 0 && p.err == nil; {
		if first := p.extend(open[len(open)-1]); first != nil {
			open = append(open, *first)
		} else {
			open = open[:len(open)-1]
		}
	}
	if p.err != nil {
		return &timeline{}
	}
	return p.known(id)
}

// extend reads an item's entries. It stops early if it needs another item first, which is always at an earlier entry.
func (p *Past) extend(n need) (first *need) {
	old := p.known(n.item)
	if old.next > n.index {
		return nil
	}
	t := &timeline{n.index + 1, slices.Clip(old.stages), slices.Clip(old.offers), slices.Clip(old.documents)}
	p.err = p.ItemEntries(n.item, old.next, func(index uint64, _ []byte) (bool, error) {
		if index > n.index {
			return false, nil
		}
		_, _, event, err := p.Event(index)
		if err != nil {
			return false, err
		}
		names := event.Names()
		place := slices.Index(names, n.item) // rules.Made if absent
		var source Stage
		if len(names) > 0 && place != 0 && (place == rules.Made || t.at(index).Within == names[0]) {
			if p.known(names[0]).next < index {
				first = &need{names[0], index - 1}
				t.next = index
				return false, nil
			}
			source = p.known(names[0]).at(index - 1)
		}
		offer, err := AnsweredOffer(p, event)
		if err != nil {
			return false, err
		}
		var accepted *custodyv1.Offer
		if offer != nil {
			accepted, _ = offer.Body.(*custodyv1.Offer)
		}
		t.add(index, event, place, source, accepted)
		if place == rules.Made {
			t.stages[0].Details = firstDetails(n.item, event, source.Details)
		}
		return true, nil
	})
	p.used[n.item] = t
	if p.err == nil && len(t.stages) > 0 {
		p.cache.put(n.item, t)
	}
	return first
}

// AnsweredOffer returns the offer that a recorded event accepts, declines or withdraws, or nil for any other event.
func AnsweredOffer(l Ledger, event *ledger.Event) (*ledger.Event, error) {
	answer, ok := event.Body.(interface{ GetOffer() []byte })
	if !ok {
		return nil, nil
	}
	index, ok := l.EventIndex(ledger.EventID(answer.GetOffer()))
	if !ok {
		return nil, fmt.Errorf("access: cannot read the offer that event %s answers", event.ID)
	}
	_, _, offer, err := l.Event(index)
	return offer, err
}
