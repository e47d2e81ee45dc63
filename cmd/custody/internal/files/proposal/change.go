// Package proposal has the corrections that a seller proposes to its buyer: how they follow from a fix, how they travel,
// and how they are compared with a record. It does no I/O.
//
// A change names its part by material as well as by position, because the buyer may have added or removed lines since
// the sale, or may keep the goods on another ledger.
package proposal

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Change says what one part of some goods really is. Its values have the names of typedgoods.Values, without the number
// of a line. An added line has no Material, and a dropped line has an empty material in Now.
type Change struct {
	// Item is the item that has the part. In a letter it is zero unless that item is set in the goods that were sold.
	Item ledger.ItemID `json:"item,omitzero"`
	// Line counts from 1. It is 0 for loose goods, and for a piece as a whole.
	Line int `json:"line,omitzero"`
	// Material is the recorded one, such as "gold 750". It is empty for a piece as a whole.
	Material string `json:"material,omitzero"`
	// Alike counts the recorded lines of that material, or of the material that is added.
	Alike int               `json:"alike,omitzero"`
	Was   typedgoods.Values `json:"was,omitempty"`
	Now   typedgoods.Values `json:"now"`
	// Mixed says that the change holds for only some of the material, as after a melt.
	Mixed bool `json:"mixed,omitzero"`
	// Reverts marks the reversal of a withdrawn change. It concerns only the records that have adopted that change.
	Reverts bool `json:"reverts,omitzero"`
}

// Adds reports whether the change adds a line to a piece.
func (c Change) Adds() bool { return c.Line > 0 && c.Material == "" }

// Drops reports whether the change removes a line from a piece.
func (c Change) Drops() bool {
	material, isNamed := c.Now["material"]
	return isNamed && material == ""
}

func (c Change) edits() bool { return !c.Adds() && !c.Drops() }

// Values returns the new values as a fix takes them.
func (c Change) Values() typedgoods.Values {
	values := typedgoods.Values{}
	for name, value := range c.Now {
		values[prefix(c.Line)+name] = value
	}
	return values
}

func prefix(line int) string {
	if line == 0 {
		return ""
	}
	return typedgoods.LinePrefix(line)
}

// Only returns a copy of the change that has only some of its values.
func (c Change) Only(keep func(name string) bool) Change {
	was, now := typedgoods.Values{}, typedgoods.Values{}
	for name, value := range c.Now {
		if keep(name) {
			was[name] = c.Was[name]
			now[name] = value
		}
	}
	c.Was, c.Now = was, now
	return c
}

// ForPart returns what the change says of goods that were split off its item: no totals, and no report numbers.
func (c Change) ForPart() Change {
	if c.Line > 0 { // its values are those of one piece
		return c
	}
	c = c.Only(func(name string) bool {
		isWeightOfOnePiece := name == "weight" && c.Material == ""
		return isWeightOfOnePiece || !isMeasure(name)
	})
	if origin, isNamed := c.Now["origin"]; isNamed {
		c.Was["origin"] = withoutShares(c.Was["origin"])
		c.Now["origin"] = withoutShares(origin)
		c.Mixed = c.Mixed || c.Now["origin"] != origin
	}
	return c
}

// ForProduct returns what the change says of loose goods that were made of its part.
func (c Change) ForProduct() Change {
	if !c.edits() || c.Material == "" {
		return Change{}
	}
	c.Line = 0
	return c.ForPart().Only(func(name string) bool {
		return IsDisclosure(name) || name == "material"
	})
}

// isMeasure reports whether a value changes with ordinary work on the goods, or belongs to one item alone.
func isMeasure(name string) bool {
	return name == "weight" || name == "count" || slices.Contains(typedgoods.NumberNames, name)
}

// IsDisclosure reports whether a value is one that buyers must learn even if it holds for only some of the material.
func IsDisclosure(name string) bool {
	return name == "nature" || name == "treatments" || slices.Contains(typedgoods.SourceNames, name)
}

// withoutShares turns "Canada: 1 ct, Russia: 2 ct" into "Canada/Russia". It leaves out the shares without a country.
func withoutShares(origin string) string {
	if !strings.Contains(origin, ":") {
		return origin
	}
	var countries []string
	for share := range strings.SplitSeq(origin, ", ") {
		place, _, _ := strings.Cut(share, ":")
		if codes, err := parse.Countries(place); err == nil {
			countries = append(countries, codes...)
		}
	}
	slices.Sort(countries)
	return typedgoods.CountryNames(slices.Compact(countries))
}

// Of returns the changes that some typed values make to goods. setItems is as for typedgoods.Restate. What only follows
// from those values, such as the weight of a piece, is left to the buyer's own fix.
func Of(goods *custodyv1.ItemRegister, typed typedgoods.Values, setItems []*custodyv1.Mass) ([]Change, error) {
	wanted, dropped, err := typedgoods.Restate(goods, typed, setItems)
	if err != nil {
		return nil, err
	}
	before, after := partsOf(goods), partsOf(wanted)
	var changes []Change
	for line, was := range before {
		c := Change{Line: line, Material: was["material"], Alike: before.count(was["material"]), Was: was}
		if slices.ContainsFunc(dropped, func(d *custodyv1.DroppedLine) bool { return int(d.Line) == line }) {
			c.Was, c.Now = known(was), typedgoods.Values{"material": ""}
			changes = append(changes, c)
			continue
		}
		c.Now, after = after[0], after[1:]
		differing := c.Only(func(name string) bool {
			_, isTyped := typed[prefix(line)+name]
			return (isTyped || name == "nature") && c.Now[name] != was[name] // a typed material can give the nature
		})
		if len(differing.Now) > 0 {
			changes = append(changes, differing)
		}
	}
	for i, added := range after {
		changes = append(changes, Change{Line: len(before) + i, Alike: before.count(added["material"]), Now: known(added)})
	}
	return changes, nil
}

func known(values typedgoods.Values) typedgoods.Values {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
	return values
}

func (c Change) isOnSamePart(later Change) bool {
	hasSameMaterial := later.Material == c.Material || c.edits() && later.Material == c.Now["material"]
	return c.Item == later.Item && c.Line == later.Line && hasSameMaterial
}

// Merge returns the changes of two fixes as those of one. Where both give a value, the later fix wins.
func Merge(earlier, later []Change) []Change {
	merged := slices.Clone(earlier)
	for _, c := range later {
		at := slices.IndexFunc(merged, func(old Change) bool { return old.isOnSamePart(c) })
		switch {
		case at < 0:
			merged = append(merged, c)
		case c.edits() && merged[at].edits():
			both := merged[at]
			both.Was, both.Now = overlay(c.Was, both.Was), overlay(both.Now, c.Now)
			merged[at] = both.Only(func(name string) bool { return both.Now[name] != both.Was[name] })
		default:
			merged[at] = c
		}
	}
	return slices.DeleteFunc(merged, func(c Change) bool { return len(c.Now) == 0 })
}

// Beside returns a change that is passed on, without the values that the seller's own changes give too. The buyer could
// not adopt both. An earlier seller's disclosure always stays.
func (c Change) Beside(own []Change) Change {
	for _, other := range own {
		if c.edits() && c.isOnSamePart(other) {
			c = c.Only(func(name string) bool {
				_, isGiven := other.Now[name]
				return !isGiven || IsDisclosure(name)
			})
		}
	}
	return c
}

func overlay(below, above typedgoods.Values) typedgoods.Values {
	values := typedgoods.Values{}
	maps.Copy(values, below)
	maps.Copy(values, above)
	return values
}

// Replace returns the later changes, followed by the reversal of whatever only the earlier changes said. A buyer that has
// adopted a mistaken proposal thereby learns of its withdrawal.
func Replace(earlier, later []Change) []Change {
	all := slices.Clone(later)
	for _, old := range earlier {
		back := old.reversal(later)
		// The seller may pass its own reversal on, and a line must not be added twice.
		isPassedOn := !back.edits() && slices.ContainsFunc(later, func(c Change) bool {
			return c.Reverts && c.Item == back.Item && c.Material == back.Material && c.Now["material"] == back.Now["material"]
		})
		if len(back.Now) > 0 && !isPassedOn && len(all) < 2*ChangesMax {
			all = append(all, back)
		}
	}
	return all
}

// reversal returns the change from what c has proposed to what holds after some later changes. The reversal of an
// earlier withdrawal stays as it is, unless the later changes give its values.
func (c Change) reversal(later []Change) Change {
	successor := typedgoods.Values{}
	for _, other := range later {
		if other.Item == c.Item && other.Line == c.Line {
			for name, value := range other.Now {
				// A reversal concerns only the records with its own old value.
				if !other.Reverts || c.Reverts || other.Was[name] == c.Now[name] {
					successor[name] = value
				}
			}
		}
	}
	material, namesMaterial := successor["material"]
	back := Change{Item: c.Item, Line: c.Line, Was: c.Now, Now: c.Was, Mixed: c.Mixed, Reverts: true}
	switch {
	case !c.edits() && namesMaterial && (c.Reverts || material == c.Now["material"]):
		return Change{}
	case !c.edits() && c.Reverts:
		return c
	case c.Adds():
		back.Material, back.Alike = c.Now["material"], c.Alike+1
		back.Now = typedgoods.Values{"material": ""}
		return back
	case c.Drops():
		back.Alike = max(c.Alike-1, 0)
		return back
	case c.Reverts:
		back = c
	default:
		back.Material = cmp.Or(c.Now["material"], c.Material)
	}
	back.Now = overlay(back.Now, successor)
	return back.Only(func(name string) bool {
		_, wasProposed := c.Now[name]
		_, isReplaced := successor[name]
		// A later measure reaches only records with the first value, so the adopted value needs a change of its own.
		return wasProposed && back.Now[name] != back.Was[name] && (!isReplaced || isMeasure(name))
	})
}

// Subject names one value of the change: "weight of the diamond".
func (c Change) Subject(name string) string {
	if name == "material" {
		return cmp.Or(inKarats(c.Material), "list of parts")
	}
	label := strings.NewReplacer("colour", "color", "treatments", "treatment", "-", " ").Replace(name)
	return label + words.After(" of the ", Kind(c.Material))
}

// String words the change with its old and new values.
func (c Change) String() string {
	switch {
	case c.Adds():
		details := c.Only(func(name string) bool { return name != "material" }).Now
		text := "it also has " + ValueText(c.Now, "material")
		for _, name := range slices.Sorted(maps.Keys(details)) {
			text += ", " + name + " " + details[name]
		}
		return text
	case c.Drops():
		return fmt.Sprintf("part %d, the %s, is not in it", c.Line, inKarats(c.Material))
	}
	var clauses []string
	for _, name := range slices.Sorted(maps.Keys(c.Now)) {
		subject := c.Subject(name)
		if name == "material" {
			subject = name
		}
		clause := fmt.Sprintf("the %s is %s, not %s", subject, ValueText(c.Now, name), ValueText(c.Was, name))
		if c.Mixed {
			clause = fmt.Sprintf("for some of it, the %s is %s", subject, ValueText(c.Now, name))
		}
		clauses = append(clauses, clause)
	}
	return strings.Join(clauses, "; ")
}

// Text words some changes, each once.
func Text(changes []Change) string {
	var clauses []string
	for _, c := range changes {
		clauses = words.AppendOnce(clauses, c.String())
	}
	return strings.Join(clauses, "; ")
}

// ValueText words one of the old or new values of a change.
func ValueText(values typedgoods.Values, name string) string {
	if name == "material" {
		return cmp.Or(inKarats(values[name]), "unknown")
	}
	return cmp.Or(values[name], "unknown")
}

// karats has only one fineness for each karat, so that a change from 583 to 585 still reads as a change.
var karats = map[string]string{
	"gold 333": "8K", "gold 375": "9K", "gold 417": "10K", "gold 585": "14K", "gold 750": "18K", "gold 875": "21K", "gold 916": "22K",
}

func inKarats(material string) string {
	if karat, isUsual := karats[material]; isUsual {
		return karat + " gold"
	}
	return material
}
