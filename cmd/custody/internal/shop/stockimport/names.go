package stockimport

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// namesakesMax bounds the items that a row is held against for one word of its name.
const namesakesMax = 200

func (l *lot) isClaimed() bool {
	return slices.ContainsFunc(l.items, func(k *known) bool { return k.claimed })
}

// byName gives a row of jewelry without a stock number the product that was listed in the same words, whatever its
// quantity and however those words are read.
func (m *matcher) byName(items []*known) {
	named := buckets[string]{}
	for _, k := range items {
		if k.lot == nil || k != k.delivery {
			continue
		}
		named.add(k.name, k)
		for _, l := range k.lot.listings {
			named.add(l.Materials, k)
		}
	}
	for _, sameWeight := range []bool{true, false} {
		m.pass(func(r *openRow) bool {
			if r.piece == nil || r.piece.Name == "" {
				return false
			}
			fits := func(k *known) bool {
				was, now := k.traits.micrograms/uint64(k.count), weightOfOne(r.piece.Register)
				return (was == now || !sameWeight && min(was, now) == 0) && !(r.hasReport && k.report != "") &&
					!k.lot.isClaimed() && k.lot.hadCells(r.piece)
			}
			return m.claim(r, named.free(r.piece.Wording.Materials), byTraits, fits) || m.claim(r, named.free(r.piece.Category), byTraits, fits)
		})
	}
}

// byLongerName doubts a row whose name has all words of a product that the list lacks, or the reverse.
func (m *matcher) byLongerName(items []*known) {
	byWord := buckets[string]{}
	names := map[*known][]string{}
	for _, k := range items {
		if k.lot != nil && k.Stock == "" && (k == k.delivery || k.State == book.InStock) && !k.lot.isClaimed() {
			names[k] = parse.Words(k.name)
			for _, word := range names[k] {
				byWord.add(word, k)
			}
		}
	}
	within := func(short, long []string) bool {
		return len(short) > 1 && !slices.ContainsFunc(short, func(word string) bool { return !slices.Contains(long, word) })
	}
	m.pass(func(r *openRow) bool {
		if r.piece == nil {
			return false
		}
		name := parse.Words(r.piece.Name)
		return slices.ContainsFunc(name, func(word string) bool {
			found := byWord.free(word)
			return m.claim(r, found[:min(len(found), namesakesMax)], byLikeness, func(k *known) bool {
				return (within(names[k], name) || within(name, names[k])) && !k.lot.isClaimed()
			})
		})
	})
}
