package tradeform

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// usGrandfatheredText is our own wording of the conditions of OFAC's General License 104, as Export Compliance Daily
// reported them on 23 August 2024.
const usGrandfatheredText = "DRAFT, in place of the official wording in CBP's message CSMS 61912001: I certify that the " +
	"non-industrial diamonds listed here were outside the Russian Federation before March 1, 2024 (stones of 1.0 carat or more) or " +
	"before September 1, 2024 (stones of 0.5 carat or more, but under 1.0 carat), and have not been exported or reexported from it since."

func grandfathered(o summary.Origin) bool {
	return o.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED
}

// oldStock lists the diamonds for a statement on where they were when the ban began. They may be Russian.
func (d *Document) oldStock() {
	d.diamondLines()
	d.raise(LicenseNeeded, Point{})
	for _, p := range d.parts {
		if !naturalDiamond(p.Matter) {
			continue
		}
		for _, o := range originsOf(*p.Part) {
			if !grandfathered(o) {
				d.raise(NotGrandfathered, p.about)
			} else if o.Disputed {
				d.raise(OriginDisputed, p.about)
			}
		}
		if !slices.ContainsFunc(p.Documents, func(d summary.Document) bool { return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_LOCATION_AT_DATE }) {
			d.raise(NoLocation, p.about)
		}
	}
	d.checkRoutes() // a route has no dates
}
