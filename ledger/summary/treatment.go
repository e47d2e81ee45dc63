package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of treatments with a special meaning.
const (
	untreated = "N"
	usual     = "E" // enhanced as is usual for its kind
)

var (
	// usualTreatments are covered by a record that says "E".
	usualTreatments = []string{"B", "H", "O", "W"}
	// natureCodes only repeat a nature.
	natureCodes = map[custodyv1.Nature]string{
		custodyv1.Nature_NATURE_LAB_GROWN: "SYN",
		custodyv1.Nature_NATURE_IMITATION: "IMIT",
		custodyv1.Nature_NATURE_COMPOSITE: "ASBL",
	}
)

// Treatments returns the codes that a buyer must be told, recorded or found. A found treatment overrides "not treated".
func (p Part) Treatments() []string {
	if len(p.FoundTreatments) == 0 {
		return p.Matter.Treatments
	}
	return union(without(p.Matter.Treatments, untreated), p.FoundTreatments...)
}

// unrecorded returns the treatments that a document names and the goods lack.
func unrecorded(document *custodyv1.Attest, goods rules.Matter) []string {
	if document.Treatments == nil || goods.Material == custodyv1.Material_MATERIAL_METAL {
		return nil
	}
	return without(without(document.Treatments.Codes, untreated, natureCodes[goods.Nature]), goods.Treatments...)
}

// UndisclosedTreatments returns the treatments that a document finds against the record of goods.
func UndisclosedTreatments(document *custodyv1.Attest, goods rules.Matter) []string {
	found := unrecorded(document, goods)
	if slices.Contains(goods.Treatments, usual) {
		found = without(found, usualTreatments...)
	}
	if len(without(goods.Treatments, untreated)) > 0 {
		found = without(found, usual)
	}
	return found
}

// undisclosed also counts the record at the time of filing: a report on a piece may mean any of its stones.
func (r record) undisclosed(d *provenance.Attestation) []string {
	if d.Attest.Treatments == nil {
		return nil
	}
	goods := r.Matter
	isItsStone := func(other record) bool {
		return other.Matter.Material != custodyv1.Material_MATERIAL_METAL && slices.Contains(other.history.Documents, d)
	}
	if slices.Contains(r.history.Superseded, d) && !slices.ContainsFunc(r.all, isItsStone) {
		goods.Material = d.Goods().Material // amending a stone to metal ends no finding
	}
	goods.Treatments = slices.Concat(goods.Treatments, d.RecordedTreatments())
	return UndisclosedTreatments(d.Attest, goods)
}

// found returns the treatments that a document adds to the part. A superseded one may be about another part.
func (r record) found(d *provenance.Attestation) []string {
	if !slices.Contains(r.history.Superseded, d) {
		return unrecorded(d.Attest, r.Matter)
	}
	if r.Line > 0 && d.Attest.BillLine > 0 && MaterialOf(d.Goods()) != MaterialOf(r.Matter) {
		return nil
	}
	return r.undisclosed(d)
}
