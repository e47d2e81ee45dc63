package proposal

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// parts has the values of an item itself, followed by those of each line.
type parts []typedgoods.Values

func partsOf(goods *custodyv1.ItemRegister) parts {
	all := make(parts, len(goods.Bill)+1)
	for line := range all {
		all[line] = typedgoods.Values{}
	}
	for name, value := range typedgoods.ValuesOf(goods) {
		line := 0
		if number, rest, isOfLine := strings.Cut(name, "."); isOfLine {
			line, _ = strconv.Atoi(number) // ValuesOf wrote it
			name = rest
		}
		all[line][name] = value
	}
	return all
}

// count returns the number of lines of a material.
func (all parts) count(material string) (count int) {
	for _, line := range all[1:] {
		if line["material"] == material {
			count++
		}
	}
	return count
}

// Kind returns a material without its fineness: "gold" for "gold 750".
func Kind(material string) string { return strings.TrimRight(material, " .0123456789") }

// IsAbout reports whether a material is of the kind that the change has before or after.
func (c Change) IsAbout(material string) bool {
	return material != "" && (Kind(material) == Kind(c.Material) || Kind(material) == Kind(c.Now["material"]))
}

// find returns the line that a change is about, or -1. Of several lines of the material, it prefers those with the old or
// the new values, and then the nearest. Lines only move forward, so an earlier line is nearer than a later one.
func (all parts) find(c Change) int {
	if isLoose := all[0]["material"] != ""; isLoose || c.Material == "" {
		return 0
	}
	best, bestDistance := -1, math.MaxInt
	for line, values := range all {
		if !c.IsAbout(values["material"]) {
			continue
		}
		distance := c.Line - line
		if distance < 0 {
			distance = line
		}
		if !has(values, c.Was) && !has(values, c.Now) {
			distance += 2 * ledger.BillLinesMax
		}
		if distance < bestDistance {
			best, bestDistance = line, distance
		}
	}
	return best
}

func has(values, wanted typedgoods.Values) bool {
	for name, value := range wanted {
		if values[name] != value {
			return false
		}
	}
	return true
}

// Against returns what goods lack of the change, with their own line and old values. The result has no values if they
// lack nothing.
//
// A measure such as a weight applies only to goods that still have the old one. isUnclear reports that the goods have
// neither the old measure nor the new one, or that they have no such part.
func (c Change) Against(goods *custodyv1.ItemRegister) (lacking Change, isUnclear bool) {
	all := partsOf(goods)
	switch {
	case !c.edits() && goods.Form != custodyv1.Form_FORM_PIECE:
		return Change{}, !c.Reverts
	case c.Adds() && all.count(c.Now["material"]) > c.Alike, c.Drops() && all.count(c.Material) < max(c.Alike, 1):
		return Change{}, false
	case c.Adds():
		c.Line = len(all)
		return c, false
	}
	line := all.find(c)
	if line < 0 {
		// The owner may have dropped the line or given it another material, which must not end bad news about it.
		lacking = c.Only(func(name string) bool { return IsDisclosure(name) && !c.Reverts })
		lacking.Mixed = true
		return lacking, !c.Reverts
	}
	c.Line = line
	if c.Drops() {
		return c, false
	}
	recorded := all[line]
	lacking = c.Only(func(name string) bool {
		hasThirdValue := recorded[name] != c.Was[name] && recorded[name] != c.Now[name]
		if hasThirdValue && (c.Reverts || isMeasure(name)) {
			isUnclear = !c.Reverts
			return false
		}
		return recorded[name] != c.Now[name]
	})
	lacking.Material = recorded["material"]
	for name := range lacking.Now {
		lacking.Was[name] = recorded[name]
	}
	return lacking, isUnclear
}

// IsIn reports whether goods have all new values of the change.
func (c Change) IsIn(goods *custodyv1.ItemRegister) bool {
	lacking, isUnclear := c.Against(goods)
	return len(lacking.Now) == 0 && !isUnclear
}

// Stated returns the nature and the source that the change gives. What it does not give is zero. An error means that one
// of its values cannot be read.
func (c Change) Stated() (custodyv1.Nature, rules.Source, error) {
	// The values are typed into a blank piece, so that the parsers of a fix judge them.
	values := typedgoods.Values{"1.material": "diamond"}
	for name, value := range known(c.Now) {
		if name == "origin" {
			value = withoutShares(value)
		}
		if slices.Contains(typedgoods.MatterNames, name) {
			name = prefix(1) + name
		}
		values[name] = value
	}
	piece, err := typedgoods.Edit(&custodyv1.ItemRegister{Form: custodyv1.Form_FORM_PIECE}, values, true)
	if err != nil {
		return 0, rules.Source{}, err
	}
	if len(piece.Bill) == 0 {
		return 0, rules.Source{}, errors.New("expected a material")
	}
	line := piece.Bill[0]
	source := rules.Source{Producer: c.Now["producer"], Refiner: c.Now["refiner"], RefinerID: c.Now["refiner-id"]}
	for _, o := range line.Origin {
		if o.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
			source.Kind, source.Countries = o.Kind, strings.Join(o.Countries, " ")
		}
	}
	return line.Nature, source, nil
}
