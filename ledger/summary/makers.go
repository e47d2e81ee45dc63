package summary

import "github.com/custodyledger/custodyledger/ledger/provenance"

// makers are the stamps in the serials of the bars that some metal is or was (SPEC.md, section 26.1).
type makers struct {
	stamps    []string // ascending; none if omitted
	isOmitted bool     // there are too many to list
}

func (m makers) join(other makers) makers {
	stamps := joinSets(m.stamps, other.stamps)
	if m.isOmitted || other.isOmitted || len(stamps) > provenance.MakersMax {
		return makers{isOmitted: true}
	}
	return makers{stamps: stamps}
}

// makers returns those of one component, with those that it has inherited from earlier records of the same goods.
func (r record) makers(component int) makers {
	if !r.ListsMakers() {
		return makers{}
	}
	stamps, isComplete := r.Components[component].Makers()
	own := makers{stamps, !isComplete}
	if r.late.origins == nil {
		return own
	}
	return own.join(r.late.origins[component].makers)
}
