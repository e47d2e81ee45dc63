package telling

import (
	"strconv"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Event says in a few words what an event did.
func Event(e *provenance.Event) string {
	switch body := e.Body.(type) {
	case *custodyv1.ItemRegister:
		return "registered: " + vocabulary.Word(body.Acquisition)
	case *custodyv1.Transform:
		return vocabulary.Word(body.Process)
	case *custodyv1.Accept:
		if len(e.Made) > 0 {
			return "a part was received"
		}
		return "received"
	case *custodyv1.Release:
		return "released: " + vocabulary.Word(body.Reason)
	case *custodyv1.Reenter:
		return "came back, recognised by: " + vocabulary.Word(body.Identity)
	case *custodyv1.Reclaim:
		return "taken back after the term"
	case *custodyv1.Share:
		return "shares agreed"
	case *custodyv1.Reweigh:
		return "weighed again"
	case *custodyv1.Correct:
		return "corrected: " + vocabulary.Word(body.Reason)
	case *custodyv1.Incident:
		return vocabulary.Word(body.Kind)
	}
	return "entry " + strconv.FormatUint(e.Index, 10)
}

// Movement says where an event took goods; "" if it moved none.
func Movement(e *provenance.Event) string {
	switch b := e.Body.(type) {
	case *custodyv1.Accept:
		return "received"
	case *custodyv1.Release:
		return "released to " + b.Country
	case *custodyv1.Reenter:
		return "came back from outside"
	case *custodyv1.BorderCross:
		return "crossed from " + b.From + " to " + b.To
	}
	return ""
}
