package summary

import (
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// Cache shares the work on ancestors between the summaries of one graph. No summary depends on what it holds.
// The zero value is ready for use. It is not safe for concurrent use.
type Cache struct {
	courses    memo[point, *course]
	screenings memo[point, *Screening]
	lots       memo[sighting, Dates]
	melts      memo[stopAt, meltOutcome]
	exposures  memo[*provenance.Event, string]
	changes    memo[*provenance.Amendment, Changes]
	followed   memo[*provenance.Amendment, followedChanges]
	fixes      memo[*provenance.Item, []*fix]
	words      memo[provenance.Key, Origin]
	madeIns    memo[point, string]
	codes      memo[point, string]
	finders    memo[string, *provenance.SlipFinder] // by slipKey.mistaken
	slips      memo[slipKey, provenance.Mentions]

	lates     memo[provenance.Key, *lateHistory]
	earlier   memo[*provenance.Item, earlierRecord]
	revised   memo[revisedRecord, earlierRecord]
	recalls   memo[*provenance.Graph, openRecalls]
	heirs     memo[*provenance.Item, map[ledger.ItemID]bool]
	ways      memo[way, bool]
	pooled    memo[*provenance.Event, bool]
	edits     memo[provenance.AmendedLine, *edit]
	replaced  memo[replacedIn, *replacedParts]
	paths     memo[editPath, *editPath]
	histories memo[*editPath, editHistory]
	shared    memo[changesID, Changes]
	upgrades  memo[changesID, Changes]
	stale     memo[[2]*provenance.Amendment, Changes] // results of staleBefore, by amendment and restatement

	limited  bool // the summaries are to be signed
	lateNews bool // they are to be signed, and of version 2 or later
}

// changesID identifies a list of changes that is never modified. All lines of a piece may have the same long list.
type changesID struct {
	first  *Change
	length int
}

func (list Changes) id() changesID {
	if len(list) == 0 {
		return changesID{}
	}
	return changesID{&list[0], len(list)}
}

// sharedOf returns the changes that other goods may learn.
func (cache *Cache) sharedOf(list Changes) Changes {
	return cache.shared.get(list.id(), func(changesID) Changes { return slices.Clip(list.filter(isShared)) })
}

func (cache *Cache) upgradesOf(list Changes) Changes {
	return cache.upgrades.get(list.id(), func(changesID) Changes { return slices.Clip(list.Upgrades()) })
}

type memo[K comparable, V any] map[K]V

func (m *memo[K, V]) get(key K, compute func(K) V) V {
	if *m == nil {
		*m = memo[K, V]{}
	}
	value, done := (*m)[key]
	if !done {
		value = compute(key)
		(*m)[key] = value
	}
	return value
}

// fold computes the value of a vertex of an acyclic graph from those of its inputs, without recursion.
// compute must not keep its slice.
func (m *memo[K, V]) fold(root K, inputsOf func(K) []K, compute func(K, []V) V) V {
	if *m == nil {
		*m = memo[K, V]{}
	}
	var values []V
	for open := []K{root}; len(open) > 0; {
		top := len(open) - 1
		if _, done := (*m)[open[top]]; done {
			open = open[:top]
			continue
		}
		values = values[:0]
		for _, input := range inputsOf(open[top]) {
			if value, done := (*m)[input]; done {
				values = append(values, value)
			} else {
				open = append(open, input)
			}
		}
		if len(open) == top+1 {
			(*m)[open[top]] = compute(open[top], values)
		}
	}
	return (*m)[root]
}

// point is an item until the entry at which matter left it. With left 0 it is the inputs that the item was made of,
// which all outputs of that event share.
type point struct {
	item *provenance.Item
	left uint64
}

func (p point) isInputs() bool { return p.left == 0 }

// inputs returns what went into the point.
func (p point) inputs() (list []point) {
	made := p.item.MadeBy
	if !p.isInputs() && len(p.item.Inputs) > 0 && p.item.Inputs[0].By == made {
		list = append(list, point{made.Made[0], 0})
	}
	for _, in := range p.item.Inputs {
		if in.By == made && p.isInputs() || in.By != made && in.By.Index < p.left {
			list = append(list, point{in.Item, in.By.Index})
		}
	}
	return list
}

// documents returns those on the item that are about the matter, and not about the rest that stayed behind.
func (p point) documents() []*provenance.Attestation {
	all := p.item.Attestations
	if end := p.item.EndedBy; end != nil && end.Index == p.left && p.left != p.item.End() {
		return all
	}
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Index >= p.left })]
}
