package advisories

import (
	"bytes"
	"cmp"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
)

const (
	// announcementsMax bounds the events that one call of Changed reads.
	announcementsMax = 50_000
	// cachedMax bounds the items of all traces that an index caches.
	cachedMax = 1 << 20
)

// Offer is an item that is offered to a party, and the index of the offer's entry.
type Offer struct {
	Item  ledger.ItemID
	Index uint64
}

// Changed returns the items that a party has had or is offered, and whose summary an entry from since on may have changed
// without naming them. Entries from before the party had an item, or was offered it, do not count. It returns ErrTooWide
// if there is too much news. The caller checks which items the party may still ask about.
func (v *View) Changed(party ledger.PartyID, since uint64, offers ...Offer) (changed []ledger.ItemID, err error) {
	latest, err := v.newsSince(since)
	if err != nil || len(latest) == 0 {
		return nil, err
	}
	had := map[ledger.ItemID]uint64{}
	v.mentions(partyTopic(party), func(item ledger.ItemID, index, _ uint64) { had[item] = cmp.Or(had[item], index) })
	for _, offer := range offers {
		had[offer.Item] = cmp.Or(had[offer.Item], offer.Index)
	}
	traced := 0
	for start, index := range latest {
		reached, err := v.reachedBy(start, index)
		if traced += len(reached); err != nil || traced > TracedMax {
			return nil, cmp.Or(err, ErrTooWide)
		}
		for _, item := range reached {
			if first, ok := had[item]; ok && first < index {
				changed = append(changed, item)
				delete(had, item)
			}
		}
	}
	slices.SortFunc(changed, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	return changed, v.err
}

// newsSince returns where the announcements from an entry on begin, each place with its last entry.
func (v *View) newsSince(since uint64) (map[newsStart]uint64, error) {
	latest := map[newsStart]uint64{}
	topics, claims := map[topic]uint64{}, map[topic]uint64{}
	read := 0
	v.scanFrom(lateKey(lateNews, nil), since, func(index uint64, value []byte) bool {
		var a announcement
		v.fail(decode(value, &a))
		for _, start := range a.Starts {
			latest[start] = index
		}
		for _, about := range a.Topics {
			topics[about] = index
		}
		for _, about := range a.Claims {
			claims[about] = index
		}
		read++
		return read <= announcementsMax
	})
	for about, index := range topics {
		v.mentions(about, func(item ledger.ItemID, _, _ uint64) {
			if read++; read <= announcementsMax {
				start := newsStart{Item: v.birth(item).Lot}
				latest[start] = max(latest[start], index)
			}
		})
	}
	for about, index := range claims {
		if read > announcementsMax {
			break
		}
		for _, c := range v.claimsOn(about) {
			start := newsStart{c.Goods, c.Index}
			latest[start] = max(latest[start], index)
			read++
		}
	}
	if read > announcementsMax {
		return nil, ErrTooWide
	}
	return latest, v.err
}

// reachedBy returns at least the goods that an announcement reached at its entry: what was made of its start, the
// pieces around that, and the later records of any of these.
func (v *View) reachedBy(start newsStart, index uint64) ([]ledger.ItemID, error) {
	if items, ok := v.traces.get(start, index); ok {
		return items, nil
	}
	var items []ledger.ItemID
	seen, queued := map[ledger.ItemID]bool{}, map[ledger.ItemID]bool{}
	for open := []newsStart{start}; len(open) > 0; open = open[1:] {
		found, err := v.Trace(Start{item: open[0].Item, from: open[0].From}, func(ledger.ItemID) uint64 { return v.size })
		if err != nil || len(items) > TracedMax {
			return nil, cmp.Or(err, ErrTooWide)
		}
		for item := range found {
			if seen[item] {
				continue
			}
			seen[item] = true
			items = append(items, item)
			for _, later := range v.successors(item) {
				if !queued[later] {
					queued[later] = true
					open = append(open, newsStart{Item: later})
				}
			}
		}
	}
	if v.err == nil {
		v.traces.put(start, trace{v.size, items})
	}
	return items, v.err
}

// successors returns the later records that name an item or claim one of its numbers.
func (v *View) successors(item ledger.ItemID) (list []ledger.ItemID) {
	if !v.flagged(item) {
		return nil
	}
	for _, f := range all[fact](v.tables, key(keyFact, item[:]), 0) {
		if f.Kind == named {
			list = append(list, f.Cause.Item)
		}
		if f.Kind != claimed || f.Claim.Of != advisory.Number {
			continue
		}
		for _, other := range v.claimsOn(f.Claim.Topic) {
			if other.Index > f.Index {
				list = append(list, other.Goods)
			}
		}
	}
	return list
}

// traceCache lets all members' syncs share the tracing of one piece of news. It is safe for concurrent use.
type traceCache struct {
	mu     sync.Mutex
	traces map[newsStart]trace
	items  int
}

type trace struct {
	size  uint64 // of the ledger
	items []ledger.ItemID
}

// get returns a trace that was made after an entry.
func (c *traceCache) get(start newsStart, index uint64) ([]ledger.ItemID, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.traces[start]
	return t.items, t.size > index
}

func (c *traceCache) put(start newsStart, t trace) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.items += len(t.items) + 1; c.traces == nil || c.items > cachedMax {
		c.traces = map[newsStart]trace{}
		c.items = len(t.items)
	}
	c.traces[start] = t
}
