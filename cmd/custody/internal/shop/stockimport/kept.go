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
	claim   readout.Claim
	hasLeft bool
}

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

// check notes a row, unless the differences that the plan offers to correct cover its claims.
func (all keptClaims) check(row *readout.Row, k *known, shown []Difference) {
	if row.Speaks == nil || k.archived {
		return
	}
	recorded, listed := claimedBy(k.goods()), claimedBy(row.Register)
	registered := recorded
	if k.wrong != nil { // what a fix has added did not come from the first list
		registered = claimedBy(k.wrong[0])
	}
	hasLeft := k.State != book.InStock
	for claim, entries := range recorded {
		isShown := slices.ContainsFunc(shown, func(d Difference) bool { return d.claim == claim })
		isOmitted := min(len(entries), len(registered[claim])) > len(listed[claim])
		isKept := isOmitted && !isShown || hasLeft && isShown && len(entries) > len(listed[claim])
		if !isKept || !slices.Contains(row.Speaks, claim) {
			continue
		}
		key := keptClaim{claim, hasLeft}
		if all[key] == nil {
			all[key] = &readout.Warning{Code: ClaimKept}
		}
		if all[key].Count++; all[key].Count <= keptExamplesMax {
			all[key].Examples = append(all[key].Examples, readout.Example{Place: row.Place, Found: row.Stock})
		}
	}
}

// addTo puts the warnings first in a preview, in place of those from an earlier comparison.
func (all keptClaims) addTo(p *readout.Preview) {
	var found []*readout.Warning
	for _, named := range claimNouns {
		if w := all[keptClaim{named.claim, false}]; w != nil {
			w.Text = "your record has " + named.noun + " that the row does not give, and papers still show it; this import does not " +
				"withdraw it, so if it is wrong, fix each item, or undo the import that added the items and import the list again"
			found = append(found, w)
		}
		if w := all[keptClaim{named.claim, true}]; w != nil {
			w.Text = "goods that have left your stock have " + named.noun + " that the row does not give, and their buyers' papers " +
				"show it; no import corrects such goods, so if it is wrong, fix each item and tell its buyer"
			found = append(found, w)
		}
	}
	p.Warnings = append(found, slices.DeleteFunc(p.Warnings, func(w *readout.Warning) bool { return w.Code == ClaimKept })...)
}
