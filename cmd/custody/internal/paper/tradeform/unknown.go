package tradeform

import (
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// UnknownOrigin measures the diamonds under a statement for which the record gives no country of mining or growth.
// It returns their known weight, and the number of parts that nobody weighed.
func (k Kind) UnknownOrigin(s *summary.Summary) (micrograms uint64, unweighed int) {
	for _, p := range s.Parts {
		if !k.Lists(p.Matter) {
			continue
		}
		for _, o := range originsOf(p) {
			if !o.Unknown() && o.Countries != "" {
				continue
			}
			if len(p.Origins) == 0 {
				o.Micrograms = p.Matter.Mass
			}
			micrograms = provenance.Sum(micrograms, o.Micrograms)
			if o.Micrograms == 0 {
				unweighed++
			}
		}
	}
	return micrograms, unweighed
}

// measureUnknown sets the UnknownOrigin of a statement on Russia.
func (d *Document) measureUnknown() {
	if d.Kind.Destination() == "" {
		return
	}
	var total uint64
	var unweighed int
	for _, g := range d.goods {
		micrograms, count := d.Kind.UnknownOrigin(g.Summary)
		total = provenance.Sum(total, micrograms)
		unweighed += count
	}
	switch {
	case total > 0 && unweighed > 0:
		d.UnknownOrigin = d.weight(total) + ", plus " + telling.Count(unweighed, "unweighed part")
	case total > 0:
		d.UnknownOrigin = d.weight(total)
	case unweighed > 0:
		d.UnknownOrigin = telling.Count(unweighed, "unweighed part")
	}
}

// UnknownOriginLead comes before the weight of the diamonds that Kind.UnknownOrigin measures.
const UnknownOriginLead = "Diamonds of unknown origin that the statement covers: "
