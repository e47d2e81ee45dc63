package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// NotFinalWarning returns the warning of a request that succeeds although it is not final, or else nil. v may be nil.
func NotFinalWarning(v *finality.Verdict) *Warning {
	if v == nil || v.Degree == finality.Final {
		return nil
	}
	w := &Warning{Code: NotFinal, Routine: true, Message: "This is " + notFinalText(v) + ". Do not enter it again. If that lasts, ask your association."}
	if v.Degree == finality.NotWitnessed {
		w.Code = account.NotWitnessed
	}
	return w
}

// NotFinalError returns the error of an acceptance that is not final, or else nil. v may be nil.
func NotFinalError(v *finality.Verdict) error {
	switch {
	case v == nil || v.Degree == finality.Final || !v.IsAcceptance:
		return nil
	case v.Contradiction != nil:
		return v.Contradiction
	}
	return fault.New(NotFinal, "", "your receipt of the goods is %s; do not pay for them or pass them on yet", notFinalText(v))
}

func notFinalText(v *finality.Verdict) string {
	cause := "no node has shown the signatures of enough associations"
	switch {
	case v.Contradiction != nil:
		cause = v.Contradiction.Error()
	case v.Degree == finality.NotWitnessed:
		cause = "the newest checkpoint lacks a witness that you demand"
	}
	return "recorded, not final yet: " + cause
}
