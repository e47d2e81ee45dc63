package tables

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// link says that the history of an item includes the history of a source.
type link struct {
	item, source ledger.ItemID
	how          string
	line         uint32 // of the source, if the item was taken from that line alone
	isSameLot    bool   // the item comes from this source alone, and was not melted
}

// linksOf returns the links that an entry makes.
func linksOf(applied provenance.Applied) (links []link) {
	event := applied.Event
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister:
		if len(body.EarlierItem) > 0 {
			links = append(links, link{item: event.Outputs()[0], source: ledger.ItemID(body.EarlierItem), how: "earlier record"})
		}
	case *custodyv1.Accept:
		if body.Received != nil {
			links = append(links, link{item: event.Outputs()[0], source: event.Items[0].Item, how: "part", isSameLot: true})
		}
	case *custodyv1.Transform:
		links = linksOfTransform(body, event.Outputs())
	}
	return links
}

func linksOfTransform(body *custodyv1.Transform, outputs []ledger.ItemID) (links []link) {
	sources, isMelted := body.Inputs, false
	switch body.Process {
	case custodyv1.Process_PROCESS_ASSEMBLE:
		return settings(outputs[0], body.Inputs)
	case custodyv1.Process_PROCESS_DISASSEMBLE:
		sources = sources[:1] // the other inputs are only taken out of the piece
	case custodyv1.Process_PROCESS_REWORK:
		links, sources = settings(ledger.ItemID(sources[0].Item), sources[1:]), sources[:1]
		if body.LineRemoval == nil {
			sources = nil
			for _, filing := range body.Filings {
				sources = append(sources, filing.Item)
			}
		}
	case custodyv1.Process_PROCESS_MELT, custodyv1.Process_PROCESS_REFINE:
		isMelted = true
	}
	for i, output := range outputs {
		for _, source := range sources {
			links = append(links, link{
				item: output, source: ledger.ItemID(source.Item), how: word(body.Process), line: body.Outputs[i].BillLine, isSameLot: len(sources) == 1 && !isMelted,
			})
		}
	}
	return links
}

func settings(piece ledger.ItemID, parts []*custodyv1.ItemRef) (links []link) {
	for _, part := range parts {
		links = append(links, link{item: piece, source: ledger.ItemID(part.Item), how: "set"})
	}
	return links
}

// withSetItems returns an item, followed by all items that are set in it.
func withSetItems(id ledger.ItemID, state rules.View) []rules.Matter {
	matter, _ := state.Matter(id)
	all := []rules.Matter{matter}
	for _, child := range matter.Children {
		all = append(all, withSetItems(child, state)...)
	}
	return all
}
