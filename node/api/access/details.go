package access

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// firstDetails returns the details that an event gives an item that it makes. Whole are those of its first input.
func firstDetails(id ledger.ItemID, made *ledger.Event, whole *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	switch body := made.Body.(type) {
	case *custodyv1.ItemRegister:
		return detailsOf(body)
	case *custodyv1.Transform:
		o := body.Outputs[slices.Index(made.Outputs(), id)]
		return &custodyv1.ItemRegister{Description: o.Description, OutsideIds: o.OutsideIds, HsCode: o.HsCode, FinenessPermyriad: o.FinenessPermyriad}
	}
	return PartDetails(whole)
}

// PartDetails returns the details that hold for a part of goods.
func PartDetails(whole *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	part := detailsOf(whole)
	part.OutsideIds = nil
	return part
}

func detailsOf(r *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	return &custodyv1.ItemRegister{
		Description: r.GetDescription(), OutsideIds: r.GetOutsideIds(), HsCode: r.GetHsCode(), FinenessPermyriad: r.GetFinenessPermyriad(),
		ProcessedIn: r.GetProcessedIn(), CustomsOrigin: r.GetCustomsOrigin(), ExportedFrom: r.GetExportedFrom(),
	}
}

// corrected returns new details if a correction or a ruling changes them, and otherwise the same pointer.
func corrected(d *custodyv1.ItemRegister, event *ledger.Event) *custodyv1.ItemRegister {
	switch body := event.Body.(type) {
	case *custodyv1.Correct:
		d = detailsOf(d)
		d.Description = cmp.Or(body.Description, d.Description)
		d.ProcessedIn = cmp.Or(body.ProcessedIn, d.ProcessedIn)
		d.CustomsOrigin = cmp.Or(body.CustomsOrigin, d.CustomsOrigin)
		d.ExportedFrom = cmp.Or(body.ExportedFrom, d.ExportedFrom)
		d.HsCode = cmp.Or(body.HsCode, d.HsCode)
		if len(body.OutsideIds) > 0 {
			d.OutsideIds = body.OutsideIds
		}
	case *custodyv1.Ruling:
		if body.OutsideId != nil && body.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD {
			d = detailsOf(d)
			d.OutsideIds = slices.DeleteFunc(slices.Clone(d.OutsideIds), func(id *custodyv1.OutsideId) bool { return proto.Equal(id, body.OutsideId) })
		}
	}
	return d
}
