package rules

import (
	"cmp"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CheckRegistration applies the rules that need no state, so that a client can check a whole
// list before it signs. The body must be one that ledger.DecodeEvent accepts.
func CheckRegistration(body *custodyv1.ItemRegister) *ledger.Rejection {
	return checkRegistration(body)
}

// CheckEvent applies the rules that look at nothing but an event and the time, in unix
// milliseconds. What it refuses, a node refuses too.
func CheckEvent(event *ledger.Event, now uint64) *ledger.Rejection {
	j := judge{state: newOverlay(NewMemory()), event: event, now: now}
	row := j.rule()
	if rejection := cmp.Or(j.times(row), j.newKeys(row)); rejection != nil {
		return rejection
	}
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister, *custodyv1.Amend, *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform, *custodyv1.BorderCross, *custodyv1.PartyAdmit:
		// These judge the event alone before they look for an item, which an empty state lacks.
		if rejection := row.effect(); rejection != nil && rejection.Reason != ledger.UnknownItem {
			return rejection
		}
	case *custodyv1.Share:
		_, rejection := newTitle(body)
		return rejection
	case *custodyv1.Attest:
		document, _ := vocabulary.DocumentOf(body.Kind)
		for _, check := range []func(*custodyv1.Attest, vocabulary.Document) *ledger.Rejection{j.checkPaper, j.checkPaperTimes, checkClaims, checkFound, checkPast} {
			if rejection := check(body, document); rejection != nil {
				return rejection
			}
		}
	}
	return nil
}

// WithinTolerance tells whether two scales may show these micrograms for the same goods.
func WithinTolerance(recorded, weighed uint64) bool {
	return difference(weighed, recorded) <= tolerance(recorded)
}
