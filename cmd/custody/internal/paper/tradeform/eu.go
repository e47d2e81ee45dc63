package tradeform

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// euText is our own wording. The official template was not at hand; what it must declare
// follows IDEX Online, "Stricter Rules to Outlaw Russian Diamonds", 23 December 2025, and
// the report of Diamantbericht on the same statement, and a secondhand copy of the template.
const euText = "DRAFT, in place of the official wording in question 23 of the European Commission's FAQ on diamonds: " +
	"We declare that no diamond listed here, " +
	"nor any part of one, was mined or worked in the Russian Federation, whatever was done to it elsewhere afterwards. " +
	"We have taken reasonable steps to check the origin given here and to keep these diamonds apart from any whose origin is not known. " +
	"These steps and our controls follow that FAQ's principles of due diligence on diamond origin. " +
	"We hold the evidence, and will show it to the authorities on request."

// LighterStones is the EU form's advice on stones that reach 0.5 ct only together.
const LighterStones = "the statement is asked for from 0.5 ct a stone, and the average stone is lighter"

func (d *Document) eu() {
	d.Statement = euText
	d.importerStatement()
}

// importerStatement fills the forms for the EU and the UK.
func (d *Document) importerStatement() {
	d.fill("Date", d.details.Date)
	d.fill("Invoice number", d.details.Invoice)
	d.blanks("Customs declaration")
	d.fill("Documents on record", d.evidenceOfOrigin())
	importer, supplier := d.details.To, d.details.From
	if importer == (ledger.PartyID{}) && d.details.Customer == "" { // nothing is on its way: the holder imports
		importer, supplier = supplier, importer
	}
	d.party("Importer", importer, d.details.Customer)
	d.blanksOf("Importer", "EORI number")
	d.party("Supplier", supplier, "")
	d.notRussian()
	for _, p := range d.parts {
		switch m := p.Matter; {
		case !d.Kind.Lists(m):
		case m.Stage == custodyv1.Stage_STAGE_ROUGH && d.Kind == EUOrigin:
			d.raise(Rough, p.about)
		case m.Mass != 0 && m.Mass < halfCarat:
			d.raise(Light, p.about)
		case m.Mass != 0 && m.Mass < halfCarat*uint64(m.Count):
			d.raise(LightOnAverage, p.about)
		}
	}
	d.blanks("Name and function", "Signature")
}

// evidenceOfOrigin lists the documents that the origin of the listed diamonds rests on.
func (d *Document) evidenceOfOrigin() string {
	var documents []string
	for _, p := range d.parts {
		if !d.Kind.Lists(p.Matter) {
			continue
		}
		for _, c := range p.components {
			for _, a := range c.Papers() {
				documents = append(documents, strings.TrimSpace(vocabulary.Word(a.Attest.Kind)+" "+a.Attest.Number))
			}
		}
		for _, o := range p.Origins {
			if p.components != nil && !o.Late { // the entries lack a late document
				continue
			}
			for _, kind := range o.Papers {
				documents = append(documents, vocabulary.Word(kind))
			}
		}
	}
	slices.Sort(documents)
	return strings.Join(slices.Compact(documents), ", ")
}
