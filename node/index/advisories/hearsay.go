package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// isDismissedHearsay reports whether a dismissal has taken away all effect of the document at an entry (SPEC.md,
// section 26.3). That rule goes by section 19.2, where the review of any accredited party counts, and where an
// association files documents like any stranger.
func (v *View) isDismissedHearsay(index uint64) bool {
	return v.edition >= provenance.Edition4 && v.hearsay.get(index, func(index uint64) bool {
		d := v.reviewed(index)
		if d.Footing == provenance.FootingFirm {
			return false
		}
		var dismissal uint64
		v.scan(key(keyDismissal, d.Event[:]), func(at uint64, _, _ []byte) bool {
			dismissal = at
			return true
		})
		if dismissal == 0 || !v.isHearsay(d) {
			return false
		}
		// The document must also have been hearsay at its last dismissal, so that later bad news about it counts.
		then := newView(v.ctx, v.table, dismissal, nil)
		then.isSelfKept = v.isSelfKept
		wasHearsay := dismissal < index || then.isHearsay(then.reviewed(index))
		v.fail(then.err)
		return wasHearsay
	})
}

func (v *View) isHearsay(d reviewed) bool {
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
