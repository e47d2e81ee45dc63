package matching

import (
	"cmp"
	"math"
	"slices"
)

// Reason says why goods are not matched. It is empty if they are.
type Reason string

// The reasons.
const (
	NoLine        Reason = "no-such-number"
	NothingFits   Reason = "nothing-fits"
	OtherMaterial Reason = "other-material" // or another species of gem
	OtherSpecies  Reason = "other-species"  // of pearl
	OtherNature   Reason = "other-nature"
	OtherKarat    Reason = "other-karat"
	OtherCount    Reason = "other-count"
	OtherWeight   Reason = "other-weight"
	OtherAmount   Reason = "other-amount"
	TooManyAlike  Reason = "too-many-alike"
)

var reasonTexts = map[Reason]string{
	NoLine:        "no invoice line has this invoice number and stock number",
	NothingFits:   "the seller's stock number is missing, and no line of the invoice fits the description",
	OtherMaterial: "the invoice line with this stock number has other metals or stones",
	OtherSpecies:  "the invoice line with this stock number has another kind of pearl",
	OtherNature:   "the invoice line with this stock number has stones of another nature, such as laboratory-grown",
	OtherKarat:    "the invoice line with this stock number has another karat or fineness",
	OtherCount:    "the invoice line with this stock number has another number of stones",
	OtherWeight:   "the invoice line with this stock number has another weight",
	OtherAmount:   "the invoice has goods of this kind, but in another quantity, so it is not clear which line is meant",
	TooManyAlike:  "the seller's stock number is missing, and the invoice has too many similar lines to compare",
}

// Text words the reason as a clause.
func (r Reason) Text() string { return reasonTexts[r] }

// By how much two records of the same goods may differ, as a share of the larger figure.
const (
	metalTolerance    = 0.20 // in a piece: castings vary, and some lists give the gross weight
	setStoneTolerance = 0.10 // total weights are often sold as fractions, such as 1/4 ct
	parcelTolerance   = 0.05 // weight and count of loose lots
	singleTolerance   = 0.02 // one loose stone
)

const (
	roundingMicrograms = 1_000 // 0.005 ct
	finenessSlack      = 5     // 14K is stamped 583 or 585
	stoneSizeTolerance = 0.5   // the stones of a part of a parcel have half to twice the parcel's average weight
	epsilon            = 1e-6
)

// fit is the result of comparing goods with one line.
type fit struct {
	reason Reason
	// share is the amount of the goods, divided by that of the line.
	share float64
	// exact means that the figures agree. Otherwise the goods could only be a part of the line, or include it.
	exact bool
	// isSomePieces means that rows fit neither one piece nor the whole lot. Almost any weight fits some number of pieces.
	isSomePieces bool
}

// Compare returns why goods cannot be those of a line, a part of them, or a lot that includes them. Otherwise it returns "".
func Compare(goods, line Facts) Reason { return compare(goods, line).reason }

// Covers reports whether goods can be those of the line, or a part of them.
func (l Line) Covers(goods Facts) bool {
	return slices.ContainsFunc(append([]Facts{l.Facts}, l.Earlier...), func(described Facts) bool {
		f := compare(goods, described)
		return f.reason == "" && f.share <= 1
	})
}

func compare(goods, line Facts) fit {
	if reason := compareKinds(goods, line); reason != "" {
		return fit{reason: reason}
	}
	if goods.SaidLoose && line.Shape() == Jewelry {
		return fit{reason: OtherMaterial}
	}
	if goods.Form == Loose || line.Form == Loose {
		return compareLoose(goods, line)
	}
	if goods.Form == Pieces {
		share := float64(goods.Pieces) / float64(line.Pieces)
		return fit{reason: compareFigures(goods, float64(goods.Pieces), line), share: share, exact: true}
	}
	for _, pieces := range possibleCounts(goods, line) {
		isSome := pieces != 1 && pieces != float64(line.Pieces)
		if compareFigures(goods, pieces, line) == "" && !(isSome && mayBeOneStone(goods, line)) {
			return fit{share: pieces / float64(line.Pieces), exact: pieces <= float64(line.Pieces), isSomePieces: isSome}
		}
	}
	return fit{reason: compareFigures(goods, 1, line)}
}

// mayBeOneStone reports whether there is only one row, which has no count although the line counts those stones.
func mayBeOneStone(rows, line Facts) bool {
	if len(rows.Parts) != 1 {
		return false
	}
	theirs, _ := line.total(rows.Parts[0].Material)
	return rows.Parts[0].Count == 0 && theirs.Count > 0
}

// compareKinds requires that each side has the kinds of parts that the other side lists.
func compareKinds(goods, line Facts) Reason {
	for _, p := range goods.Parts {
		if reason := line.lacks(p); reason != "" {
			return reason
		}
	}
	for _, p := range line.Parts {
		// A buyer need not list a clasp of another karat.
		if reason := goods.lacks(p); reason != "" && reason != OtherKarat && !goods.Partial {
			return reason
		}
	}
	return ""
}

// lacks returns why no part is of the kind of wanted, or "".
func (f Facts) lacks(wanted Part) Reason {
	reason := OtherMaterial
	mayBePlating := wanted.Material == "rhodium" || wanted.Material == "ruthenium"
	if f.Partial || mayBePlating && f.Form == Pieces {
		reason = ""
	}
	for _, p := range f.Parts {
		switch {
		case p.Material != wanted.Material:
		case differ(p.Species, wanted.Species):
			reason = OtherSpecies
		case differ(p.Nature, wanted.Nature):
			reason = OtherNature
		case !near(float64(p.Fineness), float64(wanted.Fineness), 0, finenessSlack):
			reason = OtherKarat
		default:
			return ""
		}
	}
	return reason
}

// differ reports whether two values are both known, and are not equal.
func differ[T comparable](a, b T) bool {
	var unknown T
	return a != b && a != unknown && b != unknown
}

// near reports whether two figures differ by at most a share of the larger one or by slack, or whether one is not known.
func near(a, b, tolerance, slack float64) bool {
	return a == 0 || b == 0 || math.Abs(a-b) <= max(tolerance*max(a, b), slack)+epsilon
}

// tolerance returns that of the part's weight, in goods of a form.
func (p Part) tolerance(form Form) float64 {
	switch {
	case form == Loose && p.Count == 1:
		return singleTolerance
	case form == Loose:
		return parcelTolerance
	case p.IsMetal:
		return metalTolerance
	}
	return setStoneTolerance
}

// compareFigures compares counts and weights piece by piece, given the number of pieces that the goods are.
func compareFigures(goods Facts, pieces float64, line Facts) Reason {
	perPiece := func(ours, theirs Part) Reason {
		sold := float64(line.Pieces)
		if !near(float64(ours.Count)/pieces, float64(theirs.Count)/sold, 0, 0) {
			return OtherCount
		}
		if !near(float64(ours.Micrograms)/pieces, float64(theirs.Micrograms)/sold, theirs.tolerance(Pieces), roundingMicrograms) {
			return OtherWeight
		}
		return ""
	}
	for _, p := range goods.Parts {
		ours, _ := goods.total(p.Material)
		theirs, _ := line.total(p.Material)
		reason := perPiece(ours, theirs)
		// A partial description may have the center stone without the side stones.
		isThatPart := func(other Part) bool { return other.Material == p.Material && perPiece(p, other) == "" }
		if reason != "" && !(goods.Partial && slices.ContainsFunc(line.Parts, isThatPart)) {
			return reason
		}
	}
	return ""
}

// possibleCounts returns the numbers of a line's pieces that the rows of a request may be about, the likeliest first.
func possibleCounts(rows, line Facts) []float64 {
	counts := []float64{1, float64(line.Pieces)}
	add := func(ours, theirs Part) {
		if share := shareOf(ours, theirs); share > 0 {
			counts = append(counts, max(1, math.Round(share*float64(line.Pieces))))
		}
	}
	for _, p := range line.Parts {
		ours, _ := rows.total(p.Material)
		theirs, _ := line.total(p.Material)
		add(ours, theirs)
		add(Part{Count: ours.Count}, theirs)
		add(ours, p)
	}
	return counts
}

// shareOf divides the weights of two parts, or else their counts. It returns 0 if neither is known of both.
func shareOf(ours, theirs Part) float64 {
	switch {
	case ours.Micrograms > 0 && theirs.Micrograms > 0:
		return float64(ours.Micrograms) / float64(theirs.Micrograms)
	case ours.Count > 0 && theirs.Count > 0:
		return float64(ours.Count) / float64(theirs.Count)
	}
	return 0
}

// compareLoose compares goods of the same kind of which at least one side is loose.
func compareLoose(goods, line Facts) fit {
	if len(goods.Parts) == 0 {
		return fit{reason: OtherMaterial}
	}
	ours, _ := goods.total(goods.Parts[0].Material)
	theirs, isListed := line.total(ours.Material)
	if !isListed {
		return fit{reason: OtherMaterial}
	}
	if goods.SaidLoose { // a row gives no count for a single stone
		ours.Count = max(ours.Count, 1)
	}
	var reason Reason
	tolerance := min(ours.tolerance(Loose), theirs.tolerance(Loose))
	switch {
	case !near(float64(ours.Count), float64(theirs.Count), parcelTolerance, 0):
		reason = OtherCount
	case !near(float64(ours.Micrograms), float64(theirs.Micrograms), tolerance, roundingMicrograms):
		reason = OtherWeight
	default:
		return fit{share: 1, exact: true}
	}
	if goods.Form == Rows && ours.Count == 0 && theirs.Count == 1 { // a row gives no count for a single stone
		return fit{reason: reason}
	}
	if goods.Form != Pieces && line.Form != Pieces && (mayInclude(ours, theirs) || mayInclude(theirs, ours)) {
		return fit{share: shareOf(ours, theirs)}
	}
	return fit{reason: reason}
}

// mayInclude reports whether some loose goods could have been taken out of a lot.
func mayInclude(lot, taken Part) bool {
	if lot.Count == 1 || shareOf(taken, lot) >= 1 {
		return false
	}
	if lot.Count == 0 || taken.Count == 0 {
		return true
	}
	averageOf := func(p Part) float64 { return float64(p.Micrograms) / float64(p.Count) }
	return taken.Count < lot.Count && near(averageOf(lot), averageOf(taken), stoneSizeTolerance, 0)
}

// shareRegardless is the share of goods that a person has matched with a line although their facts differ.
func shareRegardless(goods, line Facts) float64 {
	if goods.Form == Pieces && line.Form == Pieces {
		return float64(goods.Pieces) / float64(line.Pieces)
	}
	if goods.Form == Loose && line.Form == Loose && goods.Parts[0].Count != 1 {
		return cmp.Or(shareOf(goods.Parts[0], line.Parts[0]), 1)
	}
	return 1
}
