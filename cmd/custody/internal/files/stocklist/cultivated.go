package stocklist

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const grownIn = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN

// cultivatedOrigin returns nil, with a warning, unless the goods and the rules in force can have the origin.
func (r originReader) cultivatedOrigin(origin *typedgoods.Origin, nature custodyv1.Nature) *typedgoods.Origin {
	switch place := typedgoods.CountryNames(origin.Countries); {
	case origin.Kind != typedgoods.CultivationOf(nature):
		r.warn("only cultured pearls are farmed, and only laboratory-grown stones are grown; the country is not recorded", place)
	case r.list.RulesVersion() < ledger.RulesVersion4:
		r.warn(typedgoods.CultivationText+" needs the associations' vote for rules version 4; the country is not recorded", place)
	default:
		return origin
	}
	return nil
}

// cultivationIn returns whether a cell or its header says "farmed in" or "grown in", or else 0, and the rest of the cell.
func (r *rowCells) cultivationIn(c *column, nature custodyv1.Nature) (kind custodyv1.OriginKind, rest string) {
	text, _ := r.raw(c)
	if rest = text; c.speaksOfCultivation(text) {
		kind, rest = typedgoods.CutCultivation(text)
		ofHeader, _ := typedgoods.CutCultivation(c.text)
		kind = cmp.Or(kind, ofHeader)
	}
	if kind == 0 && c.means("cultivated") {
		kind = cmp.Or(typedgoods.CultivationOf(nature), grownIn)
	}
	return kind, rest
}

// speaksOfCultivation reports whether a cell or its header begins with "farmed in" or "grown in".
func (c *column) speaksOfCultivation(text string) bool {
	return c.cultivated.of(text, typedgoods.CultivationPrefix.MatchString) || c.cultivated.of(c.text, typedgoods.CultivationPrefix.MatchString)
}

// cultivatedCell reads a cell that says, itself or by its header, where goods were farmed or grown.
func (r originReader) cultivatedCell(c *column) (origin *typedgoods.Origin, says bool) {
	text, _ := r.raw(c)
	kind, rest := r.cultivationIn(c, r.Register.Nature)
	if kind == 0 || c.isEmpty(text) {
		return nil, kind != 0
	}
	if countries, err := parse.Countries(rest); err == nil && len(countries) > 0 {
		origin = r.cultivatedOrigin(&typedgoods.Origin{Kind: kind, Countries: countries}, r.Register.Nature)
	}
	if origin == nil {
		r.keepPrivately(c, "this origin is not claimed")
	}
	return origin, true
}
