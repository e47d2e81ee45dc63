package matching

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// comparedMax bounds the different descriptions that goods are compared with, which keeps the work linear.
const comparedMax = 1_000

// Line is a line of an invoice, under the number that it had at the time of the sale.
type Line struct {
	Invoice, Number string
	Facts           Facts
	// Earlier has descriptions that the seller has corrected since. The buyer may still have one of those.
	Earlier []Facts
}

// Set is some lines. An Index returns the same pointer for the same lines, so callers can cache their work by it.
type Set struct {
	positions []int
}

// Positions returns where the lines are in the list that NewIndex got, in ascending order. A nil set has none.
func (s *Set) Positions() []int {
	if s == nil {
		return nil
	}
	return s.positions
}

// Index has the lines of one seller's invoices to one buyer. It is not safe for concurrent use.
type Index struct {
	lines   []Line
	buckets map[[2]string]*bucket // by the keys of invoice and number
	sets    map[string]*Set
}

// bucket is the lines at one place. All but lines is filled in on first use.
type bucket struct {
	lines    []int
	classes  []class
	scales   map[string]*scale // by material
	searches map[searchKey]*found
	sets     map[string]*Set // by the positions of classes
}

// class is the lines that have the same description.
type class struct {
	facts Facts
	lines []int
}

// scale has the classes that may have one material, by its weight.
type scale struct {
	all, unweighed []int
	weighed        []weighedClass // in ascending order
}

type weighedClass struct {
	micrograms float64
	class      int
}

// NewIndex indexes lines.
func NewIndex(lines []Line) *Index {
	x := &Index{lines: lines, buckets: make(map[[2]string]*bucket, 2*len(lines)), sets: make(map[string]*Set, len(lines))}
	for i, l := range lines {
		invoices := words.AppendOnce([]string{Any}, InvoiceKey(l.Invoice))
		for _, number := range numberKeys(l.Number) {
			for _, invoice := range invoices {
				key := [2]string{invoice, number}
				b := x.buckets[key]
				if b == nil {
					b = &bucket{}
					x.buckets[key] = b
				}
				b.lines = append(b.lines, i)
			}
		}
	}
	return x
}

// Has reports whether any line has an invoice and a number. Either may be Any.
func (x *Index) Has(invoice, number string) bool { return x.bucketAt(At(invoice, number)) != nil }

// bucketAt returns nil if no line is at the place.
func (x *Index) bucketAt(p Place) *bucket {
	invoice := InvoiceKey(p.Invoice)
	switch len(p.Numbers) {
	case 0:
		return x.buckets[[2]string{invoice, Any}]
	case 1:
		return x.buckets[[2]string{invoice, numberKey(p.Numbers[0])}]
	}
	key := [2]string{invoice, strings.Join(p.Numbers, "\n")}
	if x.buckets[key] == nil {
		var lines []int
		for _, number := range p.Numbers {
			if b := x.bucketAt(At(p.Invoice, number)); b != nil {
				lines = append(lines, b.lines...)
			}
		}
		if lines != nil {
			x.buckets[key] = &bucket{lines: distinct(lines)}
		}
	}
	return x.buckets[key]
}

func distinct(positions []int) []int {
	slices.Sort(positions)
	return slices.Compact(positions)
}

func keyOf(positions []int) string {
	key := make([]byte, 0, 2*len(positions))
	for _, at := range positions {
		key = binary.AppendUvarint(key, uint64(at))
	}
	return string(key)
}

// setOf returns the one set of some lines, or nil for none. It takes the list over.
func (x *Index) setOf(lines []int) *Set {
	if len(lines) == 0 {
		return nil
	}
	lines = distinct(lines)
	key := keyOf(lines)
	if x.sets[key] == nil {
		x.sets[key] = &Set{lines}
	}
	return x.sets[key]
}

func (x *Index) classify(b *bucket) {
	b.searches, b.sets = map[searchKey]*found{}, map[string]*Set{}
	positions := map[string]int{}
	for _, line := range b.lines {
		for _, facts := range append([]Facts{x.lines[line].Facts}, x.lines[line].Earlier...) {
			key := facts.key()
			at, isKnown := positions[key]
			if !isKnown {
				at = len(b.classes)
				positions[key], b.classes = at, append(b.classes, class{facts: facts})
			}
			b.classes[at].lines = append(b.classes[at].lines, line)
		}
	}
}

type searchKey struct {
	facts     string
	onlyExact bool
}

// found is the lines at a place that fit some goods.
type found struct {
	lines  *Set
	reason Reason // if there are none
	exact  bool
	// isSomePieces means that every line fits only as fit.isSomePieces says.
	isSomePieces bool
	// claim is the amount of the goods, divided by that of all the lines.
	claim float64
}

// search compares goods with the lines of a bucket, once for each description.
func (x *Index) search(b *bucket, goods Facts, onlyExact bool) *found {
	if len(b.lines) == 1 && x.lines[b.lines[0]].Earlier == nil { // most numbers have one line, which needs no index
		f := compare(goods, x.lines[b.lines[0]].Facts)
		if f.reason != "" || onlyExact && !f.exact {
			return &found{reason: cmp.Or(f.reason, OtherAmount)}
		}
		return &found{lines: x.setOf(b.lines), exact: f.exact, isSomePieces: f.isSomePieces, claim: f.share}
	}
	if b.classes == nil {
		x.classify(b)
	}
	key := searchKey{goods.key(), onlyExact}
	if known := b.searches[key]; known != nil {
		return known
	}
	result := &found{reason: TooManyAlike, exact: true, isSomePieces: true}
	b.searches[key] = result
	candidates, ok := b.candidates(goods, onlyExact)
	if !ok {
		return result
	}
	var fitting []int
	var supply, count float64
	for _, at := range candidates {
		c := b.classes[at]
		if f := compare(goods, c.facts); f.reason == "" && (f.exact || !onlyExact) {
			fitting, result.exact = append(fitting, at), result.exact && f.exact
			result.isSomePieces = result.isSomePieces && f.isSomePieces
			supply, count = supply+float64(len(c.lines))/f.share, count+float64(len(c.lines))
		}
	}
	if fitting == nil {
		result.reason = cmp.Or(Compare(goods, b.classes[0].facts), OtherAmount)
		return result
	}
	classes := keyOf(fitting)
	if b.sets[classes] == nil {
		var lines []int
		for _, at := range fitting {
			lines = append(lines, b.classes[at].lines...)
		}
		b.sets[classes] = x.setOf(lines)
	}
	result.lines, result.reason = b.sets[classes], ""
	// A corrected line may fit under several descriptions, and still counts once.
	result.claim = count / float64(len(result.lines.positions)) / supply
	return result
}

// candidates returns the classes that may fit goods, by the material that narrows them most. It reports false if those
// are too many.
func (b *bucket) candidates(goods Facts, onlyExact bool) (classes []int, ok bool) {
	const few = 8
	var listed []int
	var weighed []weighedClass
	fewest := len(b.classes)
	for _, p := range goods.Parts {
		if len(b.classes) <= few {
			break
		}
		s := b.scaleOf(p)
		nextListed, nextWeighed := s.all, []weighedClass(nil)
		total, _ := goods.total(p.Material)
		// The weight narrows nothing if the goods may be any share of a line.
		mayBeShare := goods.Form != Pieces && !onlyExact || goods.Form == Rows && len(s.all) <= comparedMax
		if total.Micrograms > 0 && !mayBeShare {
			// The range covers one part of one piece, up to all of the material in one piece.
			pieces := float64(max(goods.Pieces, 1))
			least := float64(total.Micrograms) / pieces
			if goods.Partial {
				least = float64(p.Micrograms) / pieces
			}
			nextListed, nextWeighed = s.unweighed, s.between(least, float64(total.Micrograms)/pieces, total.tolerance(goods.Form))
		}
		if count := len(nextListed) + len(nextWeighed); count < fewest {
			fewest, listed, weighed = count, nextListed, nextWeighed
		}
	}
	if fewest > comparedMax {
		return nil, false
	}
	if fewest == len(b.classes) {
		for at := range b.classes {
			classes = append(classes, at)
		}
		return classes, true
	}
	classes = slices.Clone(listed)
	for _, w := range weighed {
		classes = append(classes, w.class)
	}
	return distinct(classes), true
}

func (b *bucket) scaleOf(wanted Part) *scale {
	if s := b.scales[wanted.Material]; s != nil {
		return s
	}
	s := &scale{}
	for at, c := range b.classes {
		if c.facts.lacks(Part{Material: wanted.Material}) != "" {
			continue
		}
		s.all = append(s.all, at)
		total, _ := c.facts.total(wanted.Material)
		// Loose metal may be what the buyer keeps as any number of pieces, such as chains.
		if total.Micrograms == 0 || c.facts.Form == Loose && total.IsMetal {
			s.unweighed = append(s.unweighed, at)
			continue
		}
		pieces := float64(max(c.facts.Pieces, 1))
		weights := []float64{float64(total.Micrograms), float64(total.Micrograms) / pieces}
		for _, p := range c.facts.Parts {
			if p.Material == wanted.Material {
				weights = append(weights, float64(p.Micrograms)/pieces)
			}
		}
		for _, weight := range slices.Compact(weights) {
			s.weighed = append(s.weighed, weighedClass{weight, at})
		}
	}
	slices.SortFunc(s.weighed, func(a, b weighedClass) int { return cmp.Compare(a.micrograms, b.micrograms) })
	if b.scales == nil {
		b.scales = map[string]*scale{}
	}
	b.scales[wanted.Material] = s
	return s
}

// between returns the classes whose weight is in a range, or near it.
func (s *scale) between(least, most, tolerance float64) []weighedClass {
	least, most = least*(1-tolerance)-roundingMicrograms, most/(1-tolerance)+roundingMicrograms
	from := sort.Search(len(s.weighed), func(i int) bool { return s.weighed[i].micrograms >= least })
	to := sort.Search(len(s.weighed), func(i int) bool { return s.weighed[i].micrograms > most })
	return s.weighed[from:to]
}
