// Package matching decides which lines of a seller's invoices a buyer's goods are. Requests, replies, workbooks and
// declarations all use it. It knows neither book nor node.
//
//	index := matching.NewIndex(lines)
//	verdicts := index.Match([]matching.Goods{{Facts: facts, Places: []matching.Place{matching.At("K-560", "R-1")}}})
//
// A number finds lines, and the facts must then agree: material, species, nature, karat, count and weight. Without a
// number, the facts choose among the lines of the invoice. A wrong number is never replaced by a guess: the verdict
// then has a reason, and the lines to show to a person.
package matching

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Goods is an item as its buyer describes it.
type Goods struct {
	Facts Facts
	// Places are tried in order, until one has lines that fit. The last is on the invoice that the buyer has noted.
	Places []Place
	Word   Word
}

// Word says whether a person vouches for the first place of some goods.
type Word uint8

// The words.
const (
	Unconfirmed Word = iota
	// Chosen lines are the goods even if their facts differ. Callers check Index.Impossible first.
	Chosen
	// ChosenEarlier is a choice that an earlier release has stored. Its number may since mean another line, so it
	// overrules the facts only if no other line fits.
	ChosenEarlier
)

// Amount compares the amount of some lines with that of all goods that are matched with them.
type Amount int8

// The amounts.
const (
	Less Amount = iota - 1 // the lines do not cover the goods
	Equal
	More // the goods are only some of the lines, or a part of one
)

// Verdict is the result for one of the Goods.
type Verdict struct {
	// Lines has all that the goods are or may be. It is nil if there is a Reason.
	Lines  *Set
	Place  Place // of Lines
	Amount Amount
	ByHand bool

	Reason Reason
	// Named has the lines of the goods' number, and Fitting those that fit their facts. Both are only for a Reason.
	Named   []int
	Fitting *Set
}

// ByFacts reports whether the goods are matched without a number.
func (v Verdict) ByFacts() bool { return v.Lines != nil && len(v.Place.Numbers) == 0 }

// attempt is the lines that were found for some goods, before their amounts are added up.
type attempt struct {
	*found
	place  Place
	byHand bool
}

// The ranks of attempts. Goods must make do with what those of the same or a lower rank leave of their lines.
const (
	rankByHand = iota
	rankExact
	rankShare
	ranksCount
)

func (a attempt) rank() int {
	switch {
	case a.byHand:
		return rankByHand
	case a.exact:
		return rankExact
	}
	return rankShare
}

// Match returns a verdict for each of a buyer's goods. Pass them all at once, since several may share a line.
func (x *Index) Match(all []Goods) []Verdict {
	attempts := make([]attempt, len(all))
	for i, g := range all {
		attempts[i] = x.find(g)
	}

	// Loose goods that outnumber the lines of their very weight may also be out of a parcel.
	claimed := addClaims(attempts)
	for i, a := range attempts {
		if all[i].Facts.Form == Loose && a.lines != nil && a.rank() == rankExact && claimed.amountOf(a) == Less {
			attempts[i].found = x.search(x.bucketAt(a.place), all[i].Facts, false)
		}
	}

	claimed = addClaims(attempts)
	verdicts := make([]Verdict, len(all))
	for i, a := range attempts {
		amount := claimed.amountOf(a)
		if all[i].Facts.Form == Rows { // requests repeat goods, and have only what is left of a lot
			amount = amountFor(a.claim, a.exact)
		}
		if a.lines != nil && x.isConvincing(all[i].Facts, a, amount) {
			verdicts[i] = Verdict{Lines: a.lines, Place: a.place, Amount: amount, ByHand: a.byHand}
		} else {
			verdicts[i] = x.unmatched(all[i], a)
		}
	}
	return verdicts
}

// find returns the lines at the first place that has fitting ones, or else why the last place with lines has none.
func (x *Index) find(g Goods) attempt {
	failed := attempt{found: &found{reason: NoLine}}
	for i, place := range g.Places {
		b := x.bucketAt(place)
		if b == nil {
			continue
		}
		a := attempt{found: x.best(b, g.Facts), place: place}
		isVouched := i == 0 && (g.Word == Chosen || g.Word == ChosenEarlier && (a.lines != nil || x.Fitting(place.Invoice, g.Facts) == nil))
		switch {
		case isVouched && len(place.Numbers) > 0:
			return attempt{found: x.chosen(g.Facts, place), place: place, byHand: true}
		case a.lines != nil:
			return a
		}
		failed = a
	}
	return failed
}

// best prefers the lines whose figures agree to those that the goods could only be a part of, or include.
func (x *Index) best(b *bucket, goods Facts) *found {
	if exact := x.search(b, goods, true); exact.lines != nil || goods.Form == Pieces {
		return exact
	}
	return x.search(b, goods, false)
}

// Fitting returns the lines of an invoice, which may be Any, that fit goods best. It returns nil if none does.
func (x *Index) Fitting(invoice string, goods Facts) *Set {
	if b := x.bucketAt(Place{Invoice: invoice}); b != nil {
		return x.best(b, goods).lines
	}
	return nil
}

// chosen returns the lines that a person has named. If several lines share a number, the facts choose among those.
func (x *Index) chosen(goods Facts, place Place) *found {
	var lines []int
	for _, number := range place.Numbers {
		b := x.bucketAt(At(place.Invoice, number))
		if b == nil { // that line was returned since
			continue
		}
		fitting := x.best(b, goods)
		switch {
		case fitting.lines == nil:
			lines = append(lines, b.lines...)
		case len(place.Numbers) == 1:
			return fitting
		default:
			lines = append(lines, fitting.lines.positions...)
		}
	}
	result := &found{lines: x.setOf(lines), exact: goods.Form == Pieces}
	var supply float64
	for _, line := range result.lines.positions {
		supply += 1 / shareRegardless(goods, x.lines[line].Facts)
	}
	result.claim = 1 / supply
	return result
}

// claims has how much of each set the goods take, by rank. The sum of a rank includes the lower ones.
type claims map[*Set][ranksCount]float64

func addClaims(attempts []attempt) claims {
	all := make(claims, len(attempts))
	for _, a := range attempts {
		sums := all[a.lines]
		for rank := a.rank(); rank < ranksCount; rank++ {
			sums[rank] += a.claim
		}
		all[a.lines] = sums
	}
	return all
}

func (c claims) amountOf(a attempt) Amount { return amountFor(c[a.lines][a.rank()], a.exact) }

func amountFor(claim float64, isCounted bool) Amount {
	switch {
	case near(claim, 1, 0, 0), !isCounted && near(claim, 1, parcelTolerance, 0):
		return Equal
	case claim > 1:
		return Less
	}
	return More
}

// isConvincing decides on lines that fit. If their amount is not that of the goods, nothing else may explain the goods.
func (x *Index) isConvincing(goods Facts, a attempt, amount Amount) bool {
	hasNumber := len(a.place.Numbers) > 0
	switch {
	case goods.Form == Rows && !hasNumber && a.isSomePieces:
		return false
	case a.byHand, amount == Equal, a.exact && amount == More:
		return true
	case amount == Less && (!hasNumber || goods.Form == Rows):
		return false
	case !hasNumber:
		return goods.Form != Rows && len(a.lines.positions) == 1
	}
	invoice := x.bucketAt(Place{Invoice: a.place.Invoice})
	if goods.Form == Rows { // the rest of a parcel is no reason for doubt, unless another line has just that weight
		return x.search(invoice, goods, true).lines == nil
	}
	return x.search(invoice, goods, false).lines == a.lines
}

func (x *Index) unmatched(g Goods, a attempt) Verdict {
	v := Verdict{Reason: cmp.Or(a.reason, OtherAmount)}
	invoice := a.place.Invoice
	switch {
	case len(a.place.Numbers) > 0:
		v.Named = x.bucketAt(a.place).lines
	case v.Reason == NoLine:
		if invoice = Any; len(g.Places) > 0 && x.Has(g.Places[len(g.Places)-1].Invoice, Any) {
			invoice = g.Places[len(g.Places)-1].Invoice
		}
	case a.lines == nil && v.Reason != TooManyAlike:
		v.Reason = NothingFits
	}
	v.Fitting = x.Fitting(invoice, g.Facts)
	return v
}

// Shown is a line as a question shows it beside the goods.
type Shown struct {
	Invoice     string `json:"invoice,omitzero"`
	Number      string `json:"number"`
	Description string `json:"description"`
}

// Show words some lines.
func (x *Index) Show(positions []int) (shown []Shown) {
	for _, at := range positions {
		shown = append(shown, Shown{x.lines[at].Invoice, x.lines[at].Number, x.lines[at].Facts.String()})
	}
	return shown
}

// Title names the line.
func (s Shown) Title() string { return s.Number + words.After(" on invoice ", s.Invoice) }

// Choice returns the text by which Index.Resolve finds the line.
func (s Shown) Choice() string { return words.Join(" ", s.Invoice, s.Number) }
