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
	// A plain amendment may have moved lines, so the most alike are paired first.
	passes := []func(x, y traits) bool{
		func(x, y traits) bool { return len(x.changesTo(y)) == 0 },
		func(x, y traits) bool { return x.get(FieldMaterial) == y.get(FieldMaterial) },
		func(_, _ traits) bool { return true },
	}
	if a.IsRevision() && isPiece(a.Before.Matter) && isPiece(a.After.Matter) {
		list, before, after = followLines(a, before, after)
		passes = nil
	}
	for _, alike := range passes {
		var unpaired []traits
		for _, old := range before {
			at := slices.IndexFunc(after, func(t traits) bool { return alike(old, t) })
			if at < 0 {
				unpaired = append(unpaired, old)
				continue
			}
			list = append(list, old.changesTo(after[at])...)
			after = slices.Delete(after, at, at+1)
		}
		before = unpaired
	}
	for _, dropped := range before {
		c := newChange(dropped.get(FieldMaterial), FieldMaterial, dropped.get(FieldMaterial), "")
		c.Upgrade = a.After.Matter.Incomplete // anything can be filled in for it later
		list = append(list, c)
	}
	for _, added := range after {
		list = append(list, newChange("", FieldMaterial, "", added.get(FieldMaterial)))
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

// followLines returns the changes of the lines that a revision continues, and the lines that it drops and adds.
func followLines(revision *provenance.Amendment, before, after []traits) (list Changes, dropped, added []traits) {
	for n, old := range before {
		if line := revision.LineAfter(n + 1); line > 0 {
			list = append(list, old.changesTo(after[line-1])...)
		} else {
			dropped = append(dropped, old)
		}
	}
	return list, dropped, after[len(before)-len(dropped):]
}

func newChange(of string, field Field, was, now string) Change {
	return Change{Of: of, Field: field, Was: was, Now: now, Upgrade: isUpgrade(field, was, now)}
}

// isParcel reports whether a record's FieldWeight is an average of loose goods.
func isParcel(r provenance.Record) bool {
	return r.Matter.Count > 1 && r.Matter.Form != custodyv1.Form_FORM_PIECE
}
