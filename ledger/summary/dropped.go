package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// isOfDroppedNumber reports whether a concern is the note about a corrected typing error (SPEC.md, section 26.2).
func (c Concern) isOfDroppedNumber() bool {
	return c.Code == DocumentReused && c.Ground == string(advisory.Dropped)
}

// warnOfShownNumbers turns the notes about dropped numbers back into warnings if the summary still shows a number that
// was dropped after its cut-off. Otherwise a seller could hand out a copied number with an early link.
func (a *assessment) warnOfShownNumbers() {
	showsDroppedNumber := func() bool {
		return losesNumber(a.item) || slices.ContainsFunc(a.records, func(r record) bool { return losesNumber(r.Item) })
	}
	for i, c := range a.found {
		if c.isOfDroppedNumber() && c.Scope == "" && showsDroppedNumber() {
			a.found[i].Ground = string(advisory.Number)
			a.found[i].Rank = Warning
		}
	}
}

// losesNumber reports whether an item, as of a cut-off, has an outside id that the item does not have today.
func losesNumber(item *provenance.Item) bool {
	today := item.Graph().Item(item.ID)
	if item.Status == rules.Voided || today == nil {
		return false
	}
	return slices.ContainsFunc(item.OutsideIDs, func(id provenance.OutsideID) bool {
		isSame := func(other provenance.OutsideID) bool { return other.OutsideID == id.OutsideID }
		return today.Status == rules.Voided || !slices.ContainsFunc(today.OutsideIDs, isSame)
	})
}
