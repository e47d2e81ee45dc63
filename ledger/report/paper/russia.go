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
	d.lines(items, naturalDiamond)
	if len(d.Lines) == 0 {
		d.warn("there is no natural diamond in these goods%s", amongListed(items))
	}
	for _, item := range items {
		for _, part := range item.Parts() {
			switch {
			case naturalDiamond(part):
				d.russian(part)
			case part.Unlisted || part.Matter.Material == custodyv1.Material_MATERIAL_DIAMOND:
				d.onceRussian(part)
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
		c.Source = c.Said()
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
	d.onceRussian(part)
}

// onceRussian warns if Russia was ever stated for a part whose origin does not name it now.
func (d *Document) onceRussian(part provenance.Part) {
	for _, c := range part.Components {
		if slices.Contains(c.Origin().Earlier().Countries, russia) {
			d.warn("%s: a document or an earlier record names Russia as its origin", d.name(part))
		}
	}
}

// amongListed qualifies a statement about all parts of goods that may have more than are listed.
func amongListed(items []*provenance.Item) string {
	for _, item := range items {
		if slices.ContainsFunc(item.Parts(), func(p provenance.Part) bool { return p.Unlisted }) {
			return ", as far as their parts are listed"
		}
	}
	return ""
}

func (d *Document) outOfRussia(item *provenance.Item) {
	for _, at := range provenance.Upstream(item) {
		places := at.Places()
		if slices.Contains(places.ExportedFrom, russia) || slices.Contains(places.CustomsOrigin, russia) {
			d.warn("item %s: the record names Russia as customs origin or country of export", d.itemName(at))
		}
		if body, _ := at.MadeBy.Body.(*custodyv1.Transform); slices.Contains(places.ProcessedIn, russia) || body.GetCountry() == russia {
			d.warn("item %s: the record says that it was worked on in Russia", d.itemName(at))
		}
		for _, e := range at.Events {
			if b, ok := e.Body.(*custodyv1.BorderCross); ok && b.From == russia {
				d.warn("item %s: entry %d takes it out of Russia", d.itemName(at), e.Index)
			}
		}
	}
}
