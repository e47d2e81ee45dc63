package provenance

import "github.com/custodyledger/custodyledger/ledger/rules"

// combinedReport returns the origin of goods that may be any of the components, if each has a recorded or a reported
// kind, and at least one has a reported kind. Otherwise it returns nil (SPEC.md, section 26.6).
func combinedReport(components []Component) *Reported {
	var combined *Reported
	var recorded []rules.Source
	for _, c := range components {
		switch r := c.lateReport(); {
		case r != nil && r.Kind != 0 && combined == nil:
			combined = r
		case r != nil && r.Kind != 0:
			if combined = mixReports(combined, r); combined == nil {
				return nil
			}
		case c.Kind == unknown:
			return nil
		default:
			recorded = append(recorded, c.Source)
		}
	}
	for _, source := range recorded {
		if combined != nil {
			combined = mixReports(combined, &Reported{Source: source, Level: stated, Basis: BasisSeller, Document: combined.Document})
		}
	}
	if combined == nil || combined.Kind == 0 {
		return nil
	}
	return combined
}

// reportMix gives a component that was parted from unsorted goods their combined origin, if it has no other.
func (c *Component) reportMix(in *mix) {
	if c.Kind != unknown || c.lateReport() != nil {
		return
	}
	if !in.isCombined {
		in.combined, in.isCombined = combinedReport(in.components), true
	}
	if in.combined != nil && c.late == nil {
		c.late = &lateOrigin{}
	}
	c.setLateReport(in.combined)
}
