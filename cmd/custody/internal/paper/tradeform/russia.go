package tradeform

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// notRussian lists the diamonds for a statement that none is from Russia. The
// statement names the country, so no screening rules can stand in for this.
func (d *Document) notRussian() {
	d.diamondLines()
	for _, p := range d.parts {
		for _, o := range originsOf(*p.Part) {
			d.checkOrigin(p, o)
		}
	}
	d.checkRoutes()
}

func (d *Document) checkRoutes() {
	for _, g := range d.goods {
		check := func(code summary.Code, countries ...[]string) {
			if slices.Contains(slices.Concat(countries...), russia) {
				d.raise(code, g.about)
			}
		}
		route := g.Route()
		check(ExportedFromRussia, route.ExportedFrom, route.CustomsOrigin)
		check(ImportedToRussia, route.ImportedTo)
		check(ProcessedInRussia, route.ProcessedIn)
		check(BusinessInRussia, route.Businesses)
		check(RouteOnceRussian, route.Replaced)
	}
}

const russia = "RU"

// checkOrigin raises a point unless the record bears out that a component is not from Russia.
func (d *Document) checkOrigin(p part, o summary.Origin) {
	countries := strings.Fields(o.Countries)
	named := slices.Contains(countries, russia)
	namedOnce := slices.Contains(o.Earlier.Countries, russia)
	if !p.Unlisted && !p.wasDiamond && p.Matter.Material != custodyv1.Material_MATERIAL_DIAMOND {
		if d.Kind == USJewelry && (named || namedOnce) { // only this statement is about the whole piece
			d.raise(OtherPartRussian, p.about.withDetail(cmp.Or(telling.Declared(o.Metal), telling.Noun(p.Matter))))
		}
		return
	}
	grown := o.Kind == custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	if namedOnce || named && !grown && !naturalDiamond(p.Matter) {
		d.raise(OnceRussian, p.about)
	}
	if d.Kind == UKGrown && d.Kind.Lists(p.Matter) && !grown {
		d.raise(GrowthUnknown, p.about)
	}
	// The statement on jewelry is about where the piece was made and exported.
	aboutMining := d.Kind != UKGrown && !(d.Kind == USJewelry && p.Screening.Set)
	switch {
	case grown && named:
		d.raise(GrownInRussia, p.about)
	case grown || !naturalDiamond(p.Matter):
	case named && o.Unknown() && p.Matter.NatureUnknown(): // it may have been grown there
		d.raise(OnceRussian, p.about)
	case named && len(countries) == 1:
		d.raise(MinedInRussia, p.about)
	case named:
		d.raise(MaybeRussian, p.about.withCountries(countries))
	case o.Unknown() || len(countries) == 0:
		if aboutMining {
			d.raise(OriginUnknown, p.about)
		}
	case o.Disputed:
		d.raise(OriginDisputed, p.about)
	case aboutMining && o.Level <= custodyv1.Evidence_EVIDENCE_STATED:
		d.raise(OriginStated, p.about.withCountries(countries))
	}
}
