package stockimport

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// keptClaims collects the rows whose record has a claim that their cells do not give, and that the import does not offer
// to withdraw. Either the goods have left, or no listing shows that the claim came from a list.
type keptClaims map[keptClaim]*readout.Warning

type keptClaim struct {
	claim readout.Claim
	by    keeper
}

// keeper says which goods keep a claim. The advice depends on that.
type keeper int

const (
	rowsItem      keeper = iota // the item in stock that the row is compared with
	otherDelivery               // another item in stock under the same number
	soldGoods
	splitLot // the lot that the row's item was split off
)

// claimNouns has every claim, in the order of their warnings.
var claimNouns = []struct {
	claim readout.Claim
	noun  string
}{
	{readout.Origin, "an origin"},
	{readout.Treatments, `a treatment or "untreated"`},
	{readout.Nature, `"natural" or another nature`},
	{readout.MadeIn, "a country of manufacture"},
}

// keptExamplesMax is how many rows such a warning names. Each of them needs a fix of its own.
const keptExamplesMax = 1_000

// check notes a row for the claims that its item keeps, or another item that came from the same cells: a further
// delivery, or a part that was sold.
func (all keptClaims) check(row *readout.Row, k *known, shown []Difference) {
	if row.Speaks == nil && k.lot == nil || k.archived {
		return
	}
	var kept []keptClaim
	if row.Speaks != nil || shown != nil {
		kept = k.keptClaims(row, shown)
	}
	for _, other := range k.othersFromCellsOf(row) {
		for _, key := range other.keptClaims(row, nil) {
			if key.by == rowsItem {
				key.by = otherDelivery
			}
			kept = append(kept, key)
		}
	}
	if k.inheritsOtherMadeIn(row) {
		kept = append(kept, keptClaim{readout.MadeIn, splitLot})
	}
	for n, key := range kept {
		if slices.Contains(kept[:n], key) {
			continue
		}
		if all[key] == nil {
			all[key] = &readout.Warning{Code: ClaimKept}
		}
		if all[key].Count++; all[key].Count <= keptExamplesMax {
			all[key].Examples = append(all[key].Examples, readout.Example{Place: row.Place, Found: row.Stock})
		}
	}
}

// othersFromCellsOf returns the further deliveries and the sold parts that were listed with a row's cells.
func (k *known) othersFromCellsOf(row *readout.Row) (others []*known) {
	if k.lot == nil {
		return nil
	}
	for _, other := range k.lot.items {
		livesOnInParts := other.wasSplit && other.State != book.InStock
		isCorrectedWithItem := other == k || other.delivery == k.delivery && other.State == book.InStock
		if !isCorrectedWithItem && !livesOnInParts && len(other.readings(row)) > 0 {
			others = append(others, other)
		}
	}
	return others
}

// keptClaims leaves out what a person has set, and the shown differences that can be corrected.
func (k *known) keptClaims(row *readout.Row, shown []Difference) (kept []keptClaim) {
	recorded, listed := claimedBy(k.goods()), claimedBy(row.Register)
	hasLeft := k.State != book.InStock
	changesNature := slices.ContainsFunc(shown, func(d Difference) bool { return d.subject.claim() == readout.Nature })
	for s, values := range recorded {
		if slices.Equal(values, listed[s]) || k.wasSetByHand(row, s) {
			continue
		}
		isReread := k.hasOtherReading(row, s)
		isOmitted := len(values) > len(listed[s]) && s.isDecidedBy(row) && (isReread || k.isAsRegistered(s))
		// A correction of the nature also settles what only natural stones can have.
		isCorrectable := changesNature || slices.ContainsFunc(shown, func(d Difference) bool { return d.subject == s })
		isOutdated := isOmitted || isReread
		if isOutdated && !hasLeft && !isCorrectable {
			kept = append(kept, keptClaim{s.claim(), rowsItem})
		}
		membersHaveParts := k.wasSplit && isReread
		if isOutdated && hasLeft || membersHaveParts {
			kept = append(kept, keptClaim{s.claim(), soldGoods})
		}
	}
	return kept
}

// inheritsOtherMadeIn reports whether the item is a part of a lot to which a list gave another country of manufacture.
func (k *known) inheritsOtherMadeIn(row *readout.Row) bool {
	const madeIn = subject(readout.MadeIn)
	if k.lot == nil || k.isWholeDelivery() || !madeIn.isDecidedBy(row) {
		return false
	}
	country := k.delivery.goods().CustomsOrigin
	return country != "" && country != row.Register.CustomsOrigin && !k.delivery.wasSetByHand(row, madeIn)
}

// addTo puts the warnings first in a preview, in place of those from an earlier comparison.
func (all keptClaims) addTo(p *readout.Preview) {
	var found []*readout.Warning
	for _, named := range claimNouns {
		if w := all[keptClaim{named.claim, rowsItem}]; w != nil {
			w.Text = "your record has " + named.noun + " that the row does not give, and papers still show it; this import does not " +
				"withdraw it, so if it is wrong, fix each item, or undo the import that added the items, which also drops your own fixes, and import again"
			found = append(found, w)
		}
		if w := all[keptClaim{named.claim, otherDelivery}]; w != nil {
			w.Text = "another delivery under the same number has " + named.noun + " that the row does not give; a row corrects one " +
				"delivery at a time, so if it is wrong, import the list with that delivery's invoice once more, or fix the item"
			found = append(found, w)
		}
		if w := all[keptClaim{named.claim, soldGoods}]; w != nil {
			w.Text = "goods that have left your stock may have been recorded with " + named.noun + " that the row does not give; no import " +
				"corrects such goods, so if it is wrong and you have not done so yet, fix each sold item and tell its buyer"
			found = append(found, w)
		}
	}
	if w := all[keptClaim{readout.MadeIn, splitLot}]; w != nil {
		w.Text = "your record has a country of manufacture that the row does not give, and papers still show it; " +
			"it cannot be withdrawn once a lot has been split, so if it is wrong, tell your buyers"
		found = append(found, w)
	}
	p.PutFirst(ClaimKept, found...)
}
