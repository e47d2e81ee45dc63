package telling

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NotKnownSeparately is what outputs give as the origin of a metal for which RepeatsOrigin is true.
const NotKnownSeparately = "not known separately"

// AlloyRecordedAs leads the recorded origin of such a metal, in an output that gives that origin too.
const AlloyRecordedAs = NotKnownSeparately + "; the alloy is recorded as "

// RepeatsOrigin reports whether a lesser metal may only repeat the origin of the main one. Whoever enters 18K gold
// from Peru says nothing of the copper in it, but the record gives that origin to every metal of the alloy.
func RepeatsOrigin(o summary.Origin, all []summary.Origin) bool {
	isRepeated := func(main summary.Origin) bool {
		return !main.Alloying && main.Kind == o.Kind && main.Countries == o.Countries
	}
	isLesserMetalWithOrigin := o.Alloying && !o.Unknown()
	return isLesserMetalWithOrigin && (o.Metal == custodyv1.Metal_METAL_OTHER || slices.ContainsFunc(all, isRepeated))
}
