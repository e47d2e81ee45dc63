package telling

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const neverLeft = "release voided: the goods never left"

// Event says in a few words what an event did.
func Event(e *provenance.Event) string {
	switch body := e.Body.(type) {
	case *custodyv1.ItemRegister:
		return "registered: " + vocabulary.Word(body.Acquisition)
	case *custodyv1.Amend:
		if e.IsUndo() {
			return "the last amendment was undone"
		}
		if a := e.Amendment(); a != nil {
			return strings.TrimSuffix("amended: "+strings.Join(Amended(summary.ChangesOf(a)), "; "), ": ")
		}
		return "amended"
	case *custodyv1.Transform:
		if body.LineRemoval != nil {
			return "rework: " + Removed(body.LineRemoval) + " removed"
		}
		if lost := metalLost(body); lost > 0 {
			return "rework: " + Weight(lost, custodyv1.Material_MATERIAL_METAL) + " of metal lost"
		}
		return vocabulary.Word(body.Process)
	case *custodyv1.Accept:
		if len(e.Made) > 0 {
			return "a part was received"
		}
		return "received"
	case *custodyv1.Release:
		return "released: " + vocabulary.Word(body.Reason)
	case *custodyv1.Reenter:
		if body.NeverLeft {
			return neverLeft
		}
		return "came back, recognised by: " + vocabulary.Word(body.Identity)
	case *custodyv1.Reclaim:
		return "taken back after the term"
	case *custodyv1.Share:
		return "shares agreed"
	case *custodyv1.Reweigh:
		return "weighed again"
	case *custodyv1.Correct:
		c, _ := e.Correction()
		return strings.TrimSuffix("corrected: "+vocabulary.Word(body.Reason)+"; "+Names{}.Changes(c), "; ")
	case *custodyv1.Incident:
		return vocabulary.Word(body.Kind)
	}
	return cmp.Or(Version3Event(e.Body), "entry "+strconv.FormatUint(e.Index, 10))
}

// Version3Event is Event for the bodies that rules version 3 adds; "" for any other.
func Version3Event(body any) string {
	switch body := body.(type) {
	case *custodyv1.Specify:
		return "filled in: " + specifyText(body)
	case *custodyv1.Downgrade:
		return "downgraded: " + downgradeText(body)
	case *custodyv1.Repair:
		if body.HandBack {
			return "handed back to its owner after a repair"
		}
		return "taken in for repair"
	case *custodyv1.AttestReview:
		return "a filed document was " + vocabulary.Word(body.Outcome) + " by an accredited issuer"
	case *custodyv1.Accredit:
		return "accredited as " + body.Name
	case *custodyv1.AccreditRevoke:
		if body.ForCause {
			return "accreditation revoked for cause"
		}
		return "accreditation ended"
	case *custodyv1.Recall:
		return "recalled by the associations: " + vocabulary.Word(body.Ground)
	case *custodyv1.Dismiss:
		return "a warning was lifted by the associations"
	}
	return ""
}

func specifyText(body *custodyv1.Specify) string {
	var what []string
	if body.Mass != nil {
		what = append(what, "total weight")
	}
	if len(body.Lines) > 0 {
		what = append(what, "details of "+Count(len(body.Lines), "part"))
	}
	if len(body.Added) > 0 {
		what = append(what, Count(len(body.Added), "further part"))
	}
	if body.BillComplete {
		what = append(what, "that all parts are listed")
	}
	return List(what, "and")
}

func downgradeText(body *custodyv1.Downgrade) string {
	var what []string
	if body.Nature != 0 {
		what = append(what, vocabulary.Word(body.Nature)+", not natural")
	}
	for _, code := range body.Treatments.GetCodes() {
		treatment, _ := vocabulary.TreatmentOf(code)
		what = append(what, treatment.Words)
	}
	return strings.Join(what, "; ")
}

// Movement says where an event took goods; "" if it moved none.
func Movement(e *provenance.Event) string {
	switch b := e.Body.(type) {
	case *custodyv1.Accept:
		return "received"
	case *custodyv1.Release:
		return "released to " + b.Country
	case *custodyv1.Reenter:
		if b.NeverLeft {
			return neverLeft
		}
		return "came back from outside"
	case *custodyv1.Repair:
		return Version3Event(b)
	case *custodyv1.BorderCross:
		return "crossed from " + b.From + " to " + b.To
	}
	return ""
}

// metalLost returns the micrograms that a rework has lost.
func metalLost(body *custodyv1.Transform) uint64 {
	if body.Process != custodyv1.Process_PROCESS_REWORK {
		return 0
	}
	lost := body.LineLoss.GetMicrograms()
	for _, balance := range body.Balances {
		lost += balance.LossMicrograms
	}
	return lost
}
