package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Field names a value that an amendment can change.
type Field string

// The fields. Weights are in micrograms, lengths in micrometers, and enums by name. Codes are separated by a space,
// and names by "; ".
const (
	FieldMaterial      Field = "material" // as MaterialOf; empty on one side for a line that is added or dropped
	FieldSpecies       Field = "species"  // of pearls
	FieldNature        Field = "nature"
	FieldStage         Field = "stage"
	FieldFineness      Field = "fineness" // in 1/10,000
	FieldAlloy         Field = "alloy"    // the other metals
	FieldWeight        Field = "weight"   // of one piece, or of a line in one piece
	FieldStones        Field = "stones"   // the count of a line in one piece
	FieldTreatments    Field = "treatments"
	FieldColor         Field = "color"
	FieldClarity       Field = "clarity"
	FieldCut           Field = "cut"
	FieldGrade         Field = "grade"
	FieldShape         Field = "shape"
	FieldGrowth        Field = "growth"
	FieldSize          Field = "size"
	FieldDepth         Field = "depth" // in 1/10,000
	FieldTable         Field = "table" // in 1/10,000
	FieldOrigin        Field = "origin"
	FieldCountries     Field = "countries"
	FieldMine          Field = "mine"
	FieldProducer      Field = "producer"
	FieldRefiner       Field = "refiner"
	FieldOwnership     Field = "state-ownership"
	FieldForm          Field = "form"
	FieldCount         Field = "count"
	FieldTotalWeight   Field = "total-weight" // of a parcel or of bulk goods
	FieldNumbers       Field = "numbers"
	FieldProcessedIn   Field = "processed-in"
	FieldCustomsOrigin Field = "customs-origin"
	FieldExportedFrom  Field = "exported-from"
	FieldHSCode        Field = "hs-code"
	FieldModel         Field = "model"
	FieldPartsList     Field = "parts-list" // "complete" or "incomplete"
)

// Change is one value before and after an amendment. An empty value is unknown or not given.
type Change struct {
	// Of names the part as it was, as MaterialOf does. It is empty for the item as a whole and for an added line.
	Of    string `json:"of,omitempty"`
	Field Field  `json:"field"`
	Was   string `json:"was,omitempty"`
	Now   string `json:"now,omitempty"`
	// Upgrade means that the change is, or may be, towards the more valuable.
	Upgrade bool `json:"upgrade,omitempty"`
}

// Changes is a list of changes, by part.
type Changes []Change

// Upgrades returns the changes towards the more valuable. After a sale or a document they raise [Upgraded].
func (list Changes) Upgrades() Changes { return list.filter(func(c Change) bool { return c.Upgrade }) }

func (list Changes) filter(keep func(Change) bool) (kept Changes) {
	for _, c := range list {
		if keep(c) {
			kept = append(kept, c)
		}
	}
	return kept
}

// Compare returns what an amendment would change of goods. Both must be in a form that the rules accept.
// It leaves out what has no [Field], such as a photo or the order of lines.
func Compare(present, amended *custodyv1.ItemRegister) Changes {
	return ChangesOf(&provenance.Amendment{Before: provenance.RecordOf(present), After: provenance.RecordOf(amended)})
}

// ChangesOf is Compare for a recorded amendment, or for the result of provenance.PreviewRevision.
func ChangesOf(a *provenance.Amendment) (list Changes) {
	before, after := partTraits(a.Before), partTraits(a.After)
	paired := pairParts(a, before, after)
	for _, pair := range paired.pairs {
		list = append(list, before[pair.before].changesTo(after[pair.after])...)
	}
	for _, n := range paired.dropped {
		list = append(list, droppedLine(before[n], a))
	}
	for _, n := range paired.added {
		list = append(list, addedLine(after[n]))
	}
	if isParcel(a.Before) && isParcel(a.After) {
		for i, c := range list {
			if c.Field == FieldWeight && number(c.Now) <= number(c.Was)+number(c.Was)/50 { // a recount may move the average by 2%
				list[i].Upgrade = false
			}
		}
	}
	explained := slices.ContainsFunc(list, func(c Change) bool { return c.Field == FieldWeight || c.Field == FieldMaterial })
	for _, c := range itemTraits(a.Before).changesTo(itemTraits(a.After)) {
		if c.Field != FieldWeight || !explained {
			list = append(list, c)
		}
	}
	return list
}

func droppedLine(line traits, by *provenance.Amendment) Change {
	c := newChange(line.get(FieldMaterial), FieldMaterial, line.get(FieldMaterial), "")
	c.Upgrade = by.After.Matter.Incomplete // anything can be filled in for it later
	return c
}

func addedLine(line traits) Change { return newChange("", FieldMaterial, "", line.get(FieldMaterial)) }

// pairing says which parts became which. Its numbers are positions in the results of partTraits.
type pairing struct {
	pairs          []partPair
	dropped, added []int
}

type partPair struct{ before, after int }

// pairParts pairs the parts before and after an amendment. For nil, each part keeps its position.
func pairParts(a *provenance.Amendment, before, after []traits) (p pairing) {
	for n := range after {
		p.added = append(p.added, n)
	}
	if a == nil || a.IsRevision() && isPiece(a.Before.Matter) && isPiece(a.After.Matter) {
		for n := range before {
			if a == nil || a.LineAfter(n+1) > 0 {
				p.pairs = append(p.pairs, partPair{n, len(p.pairs)})
			} else {
				p.dropped = append(p.dropped, n)
			}
		}
		p.added = p.added[len(p.pairs):]
		return p
	}

	// A plain amendment may have moved lines, so the most alike are paired first.
	for n := range before {
		p.dropped = append(p.dropped, n)
	}
	for _, alike := range []func(x, y traits) bool{traits.equal, traits.hasMaterialOf, func(_, _ traits) bool { return true }} {
		var unpaired []int
		for _, old := range p.dropped {
			at := slices.IndexFunc(p.added, func(n int) bool { return alike(before[old], after[n]) })
			if at < 0 {
				unpaired = append(unpaired, old)
				continue
			}
			p.pairs = append(p.pairs, partPair{old, p.added[at]})
			p.added = slices.Delete(p.added, at, at+1)
		}
		p.dropped = unpaired
	}
	return p
}

func newChange(of string, field Field, was, now string) Change {
	return Change{Of: of, Field: field, Was: was, Now: now, Upgrade: isUpgrade(field, was, now)}
}

// isParcel reports whether a record's FieldWeight is an average of loose goods.
func isParcel(r provenance.Record) bool {
	return r.Matter.Count > 1 && r.Matter.Form != custodyv1.Form_FORM_PIECE
}
