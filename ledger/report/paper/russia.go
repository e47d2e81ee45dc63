package paper

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// notRussian lists the natural diamonds for a statement that none is from Russia. The
// statement names the country, so no screening rules can stand in for this.
func (d *Document) notRussian(items []*provenance.Item) {
	if d.lines(items, naturalDiamond) == 0 {
		d.warn("there is no natural diamond in these goods")
	}
	for _, item := range items {
		for _, part := range item.Parts() {
			if naturalDiamond(part) {
				d.russian(part)
			}
		}
		d.outOfRussia(item)
	}
}

const russia = "RU"

// russian warns where the record does not bear out that a part is not of Russia.
func (d *Document) russian(part provenance.Part) {
	if len(part.Components) == 0 {
		d.warn("%s: nothing is said of where it was mined", d.name(part))
	}
	for _, c := range part.Components {
		countries := strings.Fields(c.Countries)
		switch {
		case slices.Equal(countries, []string{russia}):
			d.warn("%s: the record says that it was mined in Russia", d.name(part))
		case slices.Contains(countries, russia):
			d.warn("%s: may be mined in Russia; possible are %s", d.name(part), d.countries(c, ", "))
		case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN || len(countries) == 0:
			d.warn("%s: where it was mined is not known", d.name(part))
		case c.Disputed:
			d.warn("%s: where it was mined is disputed", d.name(part))
		case c.Level <= custodyv1.Evidence_EVIDENCE_STATED:
			d.warn("%s: that it was mined in %s is only stated", d.name(part), d.countries(c, " or "))
		}
	}
}

func (d *Document) outOfRussia(item *provenance.Item) {
	for _, at := range provenance.Upstream(item) {
		if at.ExportedFrom == russia || at.CustomsOrigin == russia {
			d.warn("item %s: the record names Russia as customs origin or country of export", d.itemName(at))
		}
		if body, _ := at.MadeBy.Body.(*custodyv1.Transform); at.ProcessedIn == russia || body.GetCountry() == russia {
			d.warn("item %s: the record says that it was worked on in Russia", d.itemName(at))
		}
		for _, e := range at.Events {
			if b, ok := e.Body.(*custodyv1.BorderCross); ok && b.From == russia {
				d.warn("item %s: entry %d takes it out of Russia", d.itemName(at), e.Index)
			}
		}
	}
}
