package tables

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var statusWords = map[rules.Status]string{rules.Live: "live", rules.Voided: "voided", rules.Consumed: "consumed", rules.Destroyed: "destroyed"}

// lineageOf says whether an entry made an item, or made other items from it.
func lineageOf(item rules.Item, applied provenance.Applied) string {
	event := applied.Event
	switch {
	case item.Registered == applied.Index:
		return "made"
	case event.Makes() == 0:
		return ""
	}
	sources := event.Items
	if body, ok := event.Body.(*custodyv1.Transform); ok && body.Process == custodyv1.Process_PROCESS_DISASSEMBLE {
		sources = sources[:1] // the other inputs are only taken out of the piece
	}
	if slices.ContainsFunc(sources, func(ref ledger.ItemRef) bool { return ref.Item == item.ID }) {
		return "source"
	}
	return ""
}

// writeItemVersion writes an item as it is after an entry, with its contents and their origins.
func (w *rowWriter) writeItemVersion(entry string, item rules.Item, lineage string, state rules.View) {
	// A part that is set in a piece has the holder and the owners of that piece.
	var heldBy, ownedBy, shares, setIn string
	if item.Set() {
		setIn = item.Within.String()
	} else {
		heldBy, ownedBy = holder(item.Custody), holder(item.Owner())
		if len(item.Title) > 1 {
			shares = list(item.Title, " ", func(s rules.Share) string { return holder(s.Owner) + ":" + number(s.Parts) })
		}
	}
	id := item.ID.String()
	matter, _ := state.Matter(item.ID)
	micrograms, inUnit, unit := weight(matter.Mass, matter.Material)
	outsideIDs := state.Claims(item.ID)
	reports := slices.DeleteFunc(slices.Clone(outsideIDs), func(id rules.OutsideID) bool { return !isReportNumber(id.Kind) })
	w.itemVersions.add(entry, id, lineage, statusWords[item.Status], heldBy, ownedBy, shares, setIn, word(matter.Material), word(matter.Form),
		knownNumber(matter.Count), micrograms, inUnit, unit, numbersOf(outsideIDs), flagsOf(item), numbersOf(reports))
	w.writeMatter(place{entry: entry, item: id, line: "0"}, matter, state)
}

func numbersOf(ids []rules.OutsideID) string {
	return text(list(ids, "; ", func(id rules.OutsideID) string { return id.Issuer + " " + id.Number }))
}

func flagsOf(item rules.Item) string {
	var flags []string
	addIf := func(applies bool, name string) {
		if applies {
			flags = append(flags, name)
		}
	}
	addIf(item.Lost, "lost")
	addIf(item.Stolen, "stolen")
	addIf(item.Damaged, "damaged")
	addIf(len(item.Disputes) > 0, "disputed")
	addIf(len(item.Holds) > 0, "on-hold")
	return strings.Join(flags, " ")
}

// place has the cells that say where in a version of an item some matter is.
type place struct{ entry, item, part, line string }

// writeMatter writes the contents and the origins of an item, of the lines of its bill, and of the items set in it.
func (w *rowWriter) writeMatter(at place, matter rules.Matter, state rules.View) {
	if matter.Form != custodyv1.Form_FORM_PIECE {
		w.writeSubstance(at, matter)
	}
	for i, line := range matter.Bill {
		w.writeSubstance(place{entry: at.entry, item: at.item, part: at.part, line: number(i + 1)}, line)
	}
	if matter.Incomplete { // whatever the bill leaves out may come from anywhere
		w.origins.add(at.entry, at.item, at.part, "0", "", "", word(custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN), "", "", "", "", "", "", "")
	}
	for _, child := range matter.Children {
		part, _ := state.Matter(child)
		w.writeMatter(place{entry: at.entry, item: at.item, part: child.String(), line: "0"}, part, state)
	}
}

// writeSubstance writes goods of one material. An alloy has a row of contents for each of its metals.
func (w *rowWriter) writeSubstance(at place, goods rules.Matter) {
	material := word(goods.Material)
	constituents := goods.Composition
	if goods.Material != custodyv1.Material_MATERIAL_METAL {
		constituents = []rules.Constituent{{Micrograms: goods.Mass}}
	} else if len(constituents) == 0 {
		constituents = []rules.Constituent{{Metal: goods.Metal}} // the weight of the main metal is unknown
	}
	for _, c := range constituents {
		micrograms, inUnit, unit := weight(c.Micrograms, goods.Material)
		w.contents.add(at.entry, at.item, at.part, at.line, material, word(c.Metal), text(goods.Species), word(goods.Nature), word(goods.Stage),
			text(strings.Join(goods.Treatments, " ")), micrograms, inUnit, unit)
	}
	for _, c := range goods.Origin {
		micrograms, inUnit, unit := weight(c.Micrograms, goods.Material)
		w.origins.add(at.entry, at.item, at.part, at.line, material, word(c.Metal), word(c.Kind), text(c.Countries),
			text(c.Mine), text(c.Producer), text(c.Refiner), micrograms, inUnit, unit)
	}
}
