package telling

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Component says in full where one component of a summary came from: what is recorded, what was reported later, and
// whatever else the record names. opinion has the countries that a laboratory names, if the reader has the entries.
func (n Names) Component(o summary.Origin, opinion string) string {
	n.harvested = o.Harvested
	recorded := o
	recorded.Source = *cmp.Or(o.Recorded, &o.Source)
	clauses := n.recordedClauses(recorded)
	if reported := n.Reported(o); reported != "" && o.Recorded != nil {
		clauses = append(clauses, reported+": "+n.Source(o.Source))
	} else if reported != "" {
		clauses = append(clauses, reported)
	}
	clauses = append(clauses, n.opinionClauses(opinion, o.Countries)...)
	if o.Downgraded {
		clauses = append(clauses, "according to an owner's correction")
	}
	var others []string
	for _, code := range o.Earlier.Countries {
		if !slices.Contains(strings.Fields(recorded.Countries), code) {
			others = append(others, n.Countries(code, ""))
		}
	}
	if others = slices.Concat(others, o.Earlier.Producers, o.Earlier.Refiners); len(others) > 0 {
		clauses = append(clauses, "the record also names "+List(others, "and"))
	}
	return strings.Join(clauses, "; ")
}

// Origin is Component for goods that others were made of, which have entries and no summary.
func (n Names) Origin(c provenance.Component) string {
	clauses := n.recordedClauses(summary.Origin{Source: c.Source, RefinedBy: c.RefinedBy(), Harvested: n.harvested})
	if r := c.Reported; r != nil {
		clauses = append(clauses, n.Reported(summary.Origin{ReportedAt: r.Document.RecordedAt})+": "+n.Source(r.Source))
	}
	return strings.Join(append(clauses, n.opinionClauses(c.Opinion, c.Said().Countries)...), "; ")
}

func (n Names) recordedClauses(o summary.Origin) []string {
	clauses := []string{n.Place(o)}
	if !o.Unknown() && strings.Contains(o.Countries, " ") {
		clauses = append(clauses, "nothing shows in which")
	}
	return append(clauses, Refining(o)...)
}

// opinionClauses returns a clause if a laboratory names other countries than the origin has.
func (n Names) opinionClauses(opinion, countries string) []string {
	if opinion == "" || opinion == countries {
		return nil
	}
	return []string{"a laboratory's opinion: " + n.Countries(opinion, "or")}
}

// Owner words an owner of a summary, which has only its role and country: a retailer in Belgium.
func Owner(o summary.Owner) string { return ownerNames([]summary.Owner{o})[0] }
