package epcis

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// AddCorrection adds the exporter's own word against the record of an item, such as a lower fineness that the rules did
// not let it amend. text is the sentence for a reader. The correction becomes the last concern in the item's summary.
// The events do not change, because each stands for a signed entry and has the same id in everybody's export.
//
// AddCorrection does nothing for an item that the document was not asked for. Call it before Encode.
func (d *Document) AddCorrection(item ledger.ItemID, correction summary.Concern, text string) {
	for i := range d.subjects {
		if s := &d.subjects[i]; s.item == item {
			s.corrections = append(s.corrections, correctionObject(correction, text))
		}
	}
}

func correctionObject(c summary.Concern, text string) *object {
	changes := []*object{}
	for _, change := range c.Changes {
		o := &object{}
		o.add("of", change.Of)
		o.add("field", string(change.Field))
		o.add("was", change.Was)
		o.add("now", change.Now)
		changes = append(changes, o)
	}
	o := &object{}
	o.add("code", string(c.Code))
	o.add("rank", summary.Warning.String())
	o.add("text", text)
	o.add("changes", changes)
	return o
}
