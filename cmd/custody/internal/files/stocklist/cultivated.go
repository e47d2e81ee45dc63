package stocklist

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	farmedIn = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN
	grownIn  = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
)

// CultivationText names what needs rules version 4.
const CultivationText = "saying where pearls were farmed or stones were grown"

var cultivationPrefix = lazyregexp.New(`(?i)^\s*(?:(farmed|cultured)|(?:lab(?:oratory)?[ -])?grown)[ -]in\b\s*`)

// CutCultivation splits "farmed in Japan" or "grown in India" into the kind and the rest. For other text the kind is zero.
func CutCultivation(text string) (kind custodyv1.OriginKind, rest string) {
	switch m := cultivationPrefix.FindStringSubmatch(text); {
	case m == nil:
		return 0, text
	case m[1] != "":
		return farmedIn, text[len(m[0]):]
	default:
		return grownIn, text[len(m[0]):]
	}
}

// CultivationOf returns the kind of origin that names the countries of goods that are not mined, or zero.
func CultivationOf(nature custodyv1.Nature) custodyv1.OriginKind {
	switch nature {
	case custodyv1.Nature_NATURE_CULTURED:
		return farmedIn
	case labGrown:
		return grownIn
	}
	return 0
}

// IsCultivated reports whether goods or one of their lines say where they were farmed or grown.
func IsCultivated(g *custodyv1.ItemRegister) bool {
	return slices.ContainsFunc(append([]*custodyv1.BillLine{AsLine(g)}, g.Bill...), func(l *custodyv1.BillLine) bool {
		return slices.ContainsFunc(l.Origin, func(c *custodyv1.OriginComponent) bool { return provenance.Cultivated(c.Kind) })
	})
}

// cultivatedOrigin returns nil, with a warning, unless the goods and the rules in force can have the origin.
func (r *reading) cultivatedOrigin(origin *Origin, nature custodyv1.Nature) *Origin {
	switch place := countryNames(origin.Countries); {
	case origin.Kind != CultivationOf(nature):
		r.warn("only cultured pearls are farmed, and only laboratory-grown stones are grown; the country is not recorded", place)
	case r.list.RulesVersion() < ledger.RulesVersion4:
		r.warn(CultivationText+" needs the associations' vote for rules version 4; the country is not recorded", place)
	default:
		return origin
	}
	return nil
}

// cultivatedCell reads a cell that says, itself or by its header, where goods were farmed or grown.
func (r *reading) cultivatedCell(c *column) (origin *Origin, says bool) {
	text, _ := r.raw(c)
	kind, rest := CutCultivation(text)
	if kind == 0 {
		kind, _ = CutCultivation(c.text)
	}
	if kind == 0 && c == r.column("cultivated") {
		kind = cmp.Or(CultivationOf(r.Register.Nature), grownIn)
	}
	if kind == 0 || c.isEmpty(text) {
		return nil, kind != 0
	}
	if countries, err := parse.Countries(rest); err == nil && len(countries) > 0 {
		origin = r.cultivatedOrigin(&Origin{Kind: kind, Countries: countries}, r.Register.Nature)
	}
	if origin == nil {
		r.keepPrivately(c, "this origin is not claimed")
	}
	return origin, true
}
