package stockimport

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keptClaims collects the rows whose record has an origin or treatment that their cells do not give, and that the
// import does not offer to withdraw. Without a listing that has the earlier answers, the book cannot tell whether the
// claim came from the same cell or from better evidence.
type keptClaims struct{ origins, treatments readout.Warning }

// keptExamplesMax is how many rows such a warning names. Each of them needs a fix of its own.
const keptExamplesMax = 1_000

// check notes a row, unless the differences that the plan shows cover its claims.
func (all *keptClaims) check(row *readout.Row, k *known, shown []Difference) {
	if row.Speaks == (readout.Claims{}) || k.State != book.InStock || k.archived {
		return
	}
	recorded, listed := countClaims(k.goods()), countClaims(row.Register)
	registered := recorded
	if k.wrong != nil { // what a fix has added did not come from a list
		registered = countClaims(k.wrong[0])
	}
	note := func(w *readout.Warning, claims readout.Claims, isKept bool) {
		isShown := slices.ContainsFunc(shown, func(d Difference) bool { return d.claims == claims })
		if !isKept || isShown || !claims.Within(row.Speaks) {
			return
		}
		if w.Count++; w.Count <= keptExamplesMax {
			w.Examples = append(w.Examples, readout.Example{Place: row.Place, Found: row.Stock})
		}
	}
	note(&all.origins, readout.Claims{Origin: true}, min(recorded.origins, registered.origins) > listed.origins)
	note(&all.treatments, readout.Claims{Treatment: true}, min(recorded.treatments, registered.treatments) > listed.treatments)
}

// addTo puts the warnings first in a preview, in place of those from an earlier comparison.
func (all *keptClaims) addTo(p *readout.Preview) {
	const advice = " that the row does not give, and papers still show it; this import does not withdraw it, so fix the item if it is wrong"
	all.origins.Text = "your record has an origin" + advice
	all.treatments.Text = `your record has a treatment or "untreated"` + advice
	p.Warnings = slices.DeleteFunc(p.Warnings, func(w *readout.Warning) bool { return w.Code == ClaimKept })
	for _, w := range []*readout.Warning{&all.treatments, &all.origins} {
		if w.Code = ClaimKept; w.Count > 0 {
			p.Warnings = slices.Insert(p.Warnings, 0, w)
		}
	}
}

// claimCounts has how many materials of some goods have a known origin, and how many a statement about treatment.
type claimCounts struct{ origins, treatments int }

func countClaims(goods *custodyv1.ItemRegister) (counts claimCounts) {
	isKnown := func(o *custodyv1.OriginComponent) bool {
		return len(o.Countries) > 0 || o.Kind == custodyv1.OriginKind_ORIGIN_KIND_RECYCLED
	}
	for _, line := range append(slices.Clip(goods.Bill), typedgoods.AsLine(goods)) {
		if slices.ContainsFunc(line.Origin, isKnown) {
			counts.origins++
		}
		if line.Treatments != nil {
			counts.treatments++
		}
	}
	return counts
}

// claimsOf returns the claim that a compared value is, if any.
func claimsOf(name string) readout.Claims {
	return readout.Claims{Origin: name == "origin", Treatment: name == "treatment" || name == "treatments"}
}
