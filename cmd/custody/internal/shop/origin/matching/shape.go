package matching

import (
	"cmp"
	"math"
	"slices"
)

// Shape tells loose stones from jewelry. It is zero for goods that two businesses may record either way, such as a
// strand of pearls or a gold chain.
type Shape uint8

// The shapes.
const (
	LooseStones Shape = iota + 1
	Jewelry
)

// Shape returns the shape of the goods, as far as the facts show it.
func (f Facts) Shape() Shape {
	hasMetal := slices.ContainsFunc(f.Parts, func(p Part) bool { return p.IsMetal })
	hasStones := slices.ContainsFunc(f.Parts, func(p Part) bool { return !p.IsMetal })
	switch {
	case !hasMetal && (f.Form == Loose || f.SaidLoose):
		return LooseStones
	case hasMetal && (f.Form == Pieces || hasStones):
		return Jewelry
	}
	return 0
}

// Excludes reports whether one shape is loose stones and the other is jewelry.
func (s Shape) Excludes(other Shape) bool { return differ(s, other) }

// CannotBe reports whether goods differ from a line by more than a slip in either record could explain. Loose stones
// can be jewelry only if they are just the stones of that jewelry.
func CannotBe(goods, line Facts) bool {
	isOnly := func(f Facts, metal bool) bool {
		isOther := func(p Part) bool { return p.IsMetal != metal }
		return (!f.Partial || f.SaidLoose) && len(f.Parts) > 0 && !slices.ContainsFunc(f.Parts, isOther)
	}
	if isOnly(goods, true) && isOnly(line, false) || isOnly(goods, false) && isOnly(line, true) {
		return true
	}
	if !goods.Shape().Excludes(line.Shape()) {
		return false
	}
	stones, jewelry := goods, line
	if goods.Shape() == Jewelry {
		stones, jewelry = line, goods
	}
	jewelry.Form, jewelry.Pieces = Pieces, max(jewelry.Pieces, 1)
	asSet := compare(OfRows(stones.Parts...), jewelry)
	return asSet.reason != "" || asSet.isSomePieces
}

// Impossible returns a line among the numbers of a place that goods cannot be, even on a person's word.
func (x *Index) Impossible(goods Facts, place Place) (line Shown, found bool) {
	isPossible := func(at int) bool { return !CannotBe(goods, x.lines[at].Facts) }
	for _, number := range place.Numbers {
		if b := x.bucketAt(At(place.Invoice, number)); b != nil && !slices.ContainsFunc(b.lines, isPossible) {
			return x.Show(b.lines[:1])[0], true
		}
	}
	return Shown{}, false
}

// OnInvoice returns the positions of the lines of an invoice. The caller must not change the result.
func (x *Index) OnInvoice(invoice string) []int {
	if b := x.bucketAt(Place{Invoice: invoice}); b != nil {
		return b.lines
	}
	return nil
}

// Suggest returns a few lines for a person to compare goods with, the nearest fit first. It takes them from the
// verdict, and also from others if no line fits.
func (x *Index) Suggest(goods Facts, v Verdict, others []int) []Shown {
	const ofEachMax = 5
	if v.Lines != nil || v.Fitting != nil {
		others = nil
	}
	matched := v.Lines.Positions()
	lines := slices.Clone(matched[:min(len(matched), ofEachMax)])
	for _, list := range [][]int{v.Named, v.Fitting.Positions(), others} {
		lines = append(lines, x.nearest(goods, list, ofEachMax)...)
	}
	return x.Show(x.nearest(goods, distinct(lines), len(lines)))
}

// nearest returns up to count of the first comparedMax lines, by their distance from goods.
func (x *Index) nearest(goods Facts, lines []int, count int) (best []int) {
	var distances []float64
	for _, line := range lines[:min(len(lines), comparedMax)] {
		d := distance(goods, x.lines[line].Facts)
		at := len(best)
		for at > 0 && d < distances[at-1] {
			at--
		}
		if at < count {
			kept := min(len(best)+1, count)
			best = slices.Insert(best, at, line)[:kept]
			distances = slices.Insert(distances, at, d)[:kept]
		}
	}
	return best
}

// distance is 0 for equal goods. The shape weighs most, then the materials, and then the figures of one piece.
func distance(goods, line Facts) (sum float64) {
	const otherShape, otherMaterial, otherKind = 1000, 100, 1
	if goods.Shape().Excludes(line.Shape()) {
		sum += otherShape
	}
	if reason := compareKinds(goods, line); reason == OtherMaterial {
		sum += otherMaterial
	} else if reason != "" {
		sum += otherKind
	}
	pieces := float64(max(line.Pieces, 1)) / float64(max(goods.Pieces, 1))
	for _, p := range goods.Parts {
		ours, _ := goods.total(p.Material)
		theirs, _ := line.total(p.Material)
		for _, share := range []float64{shareOf(ours, theirs), shareOf(Part{Count: ours.Count}, theirs)} {
			gap := math.Abs(math.Log(cmp.Or(share*pieces, 1)))
			if goods.Form == Rows && share > 0 { // rows may be about the whole lot
				gap = min(gap, math.Abs(math.Log(share)))
			}
			sum += gap
		}
	}
	return sum
}
