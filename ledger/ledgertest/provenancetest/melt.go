package provenancetest

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// goldCountries are thirty countries that mine gold.
var goldCountries = strings.Fields("AR AU BF BO BR CA CI CL CN CO EC FI GH GN GY ID KZ ML MX NZ PE PG PH SE SN TR TZ US UZ ZA")

// GoldOutput is fine gold.
func GoldOutput(form custodyv1.Form, micrograms uint64) *custodyv1.Output {
	return &custodyv1.Output{
		Material: custodyv1.Material_MATERIAL_METAL, Form: form, Mass: Weighed(micrograms),
		Composition: []*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: micrograms}},
	}
}

// Foundry is a function that records one business's events, on any ledger.
type Foundry func(body proto.Message) ledger.EventID

func (record Foundry) make(body proto.Message, outputs int) (made []*custodyv1.ItemRef) {
	event := record(body)
	for i := range outputs {
		id := ledger.NewItemID(event, uint32(i))
		made = append(made, &custodyv1.ItemRef{Item: id[:], Prev: event[:]})
	}
	return made
}

func (record Foundry) change(process custodyv1.Process, inputs []*custodyv1.ItemRef, outputs ...*custodyv1.Output) []*custodyv1.ItemRef {
	return record.make(&custodyv1.Transform{Process: process, Inputs: inputs, Outputs: outputs}, len(outputs))
}

// MeltedRings records lots of gold from "Mine 0" onward, in thirty countries and with a document each. It melts them
// into ten bars and those into one, and casts the rings from what is left, so many at a time. lots must be a multiple of ten.
func (record Foundry) MeltedRings(lots, rings, atATime int) []ledger.ItemID {
	const bulk, lotMass = custodyv1.Form_FORM_BULK, 1000 * Gram
	var all, bars []*custodyv1.ItemRef
	for i := range lots {
		origin := Of(custodyv1.Metal_METAL_GOLD, Mined(lotMass, goldCountries[i%len(goldCountries)]))
		origin.Producer = fmt.Sprint("Mine ", i)
		all = append(all, record.make(Metal(bulk, origin), 1)...)
		document := (&World{Now: uint64(i)}).ProducerRecord(ledger.ItemID(all[i].Item), 0, origin.Countries...)
		document.Issuer = origin.Producer
		record(document)
	}
	for some := range slices.Chunk(all, lots/10) {
		bars = append(bars, record.change(custodyv1.Process_PROCESS_MELT, some, GoldOutput(bulk, uint64(len(some))*lotMass))...)
	}
	mass := uint64(lots) * lotMass
	return record.cast(record.change(custodyv1.Process_PROCESS_MELT, bars, GoldOutput(bulk, mass)), mass, rings, atATime)
}

// RingsOfOneLot is like MeltedRings for one lot of unknown origin.
func (record Foundry) RingsOfOneLot(rings, atATime int) []ledger.ItemID {
	mass := uint64(rings) * 5 * Gram
	lot := record.make(Metal(custodyv1.Form_FORM_BULK, Of(custodyv1.Metal_METAL_GOLD, Unknown(mass))), 1)
	return record.cast(lot, mass, rings, atATime)
}

func (record Foundry) cast(rest []*custodyv1.ItemRef, mass uint64, rings, atATime int) (made []ledger.ItemID) {
	const bulk, ringMass = custodyv1.Form_FORM_BULK, 4 * Gram
	for len(made) < rings {
		mass -= uint64(atATime) * ringMass
		outputs := slices.Repeat([]*custodyv1.Output{GoldOutput(custodyv1.Form_FORM_PART, ringMass)}, atATime)
		parts := record.change(custodyv1.Process_PROCESS_MELT, rest, append(outputs, GoldOutput(bulk, mass))...)
		rest = parts[atATime:]
		for i := range atATime {
			ring := record.change(custodyv1.Process_PROCESS_ASSEMBLE, parts[i:i+1], &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: Weighed(ringMass)})
			made = append(made, ledger.ItemID(ring[0].Item))
		}
	}
	return made
}
