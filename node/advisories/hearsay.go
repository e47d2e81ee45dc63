package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// isDismissedHearsay reports whether a dismissal has taken away all effect of the document at an entry (SPEC.md,
// section 26.3). That rule goes by section 19.2, where the review of any accredited party counts, and where an
// association files documents like any stranger.
func (v *View) isDismissedHearsay(index uint64) bool {
	if v.edition < provenance.Edition4 {
		return false
	}
	d := v.reviewed(index)
	if d.Footing == provenance.FootingFirm || !v.dismissed(d.Event, 0) {
		return false
	}
	var isDenied, isSigned, isRevoked bool
	for _, word := range d.lastWords {
		switch {
		case word.Kind == denied:
			isDenied = true
		case slices.ContainsFunc(v.revoked(), func(e revocation) bool { return e.undoes(word) }):
			isRevoked = true
		case !v.isSelfKept:
			isSigned = true
		}
	}
	isConfirmed := d.Entitled || d.wasConfirmed
	stands := isConfirmed && d.withdrawal == nil && !isDenied && (isSigned || !isRevoked)
	return d.Footing.IsHearsay(isSigned && !isDenied, stands)
}
