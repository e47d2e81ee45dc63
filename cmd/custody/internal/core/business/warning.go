package business

import (
	"cmp"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Warning is something that a person must decide on before a plan is signed.
type Warning struct {
	Code    fault.Code
	Field   string // of the request; may be empty
	Message string
	Values  map[string]string
	Concern *summary.Concern `json:"-"` // the concern that caused the warning, if any
	// Routine marks a consequence of the request, as opposed to a sign of a mistake or a reason not to trade.
	// A script or a program accepts it by making the request; see Consent.
	Routine bool
	// Subject and Clause are the two parts of the Message, if About has set it.
	Subject, Clause string `json:"-"`
}

// About returns the warning with a Message that names some goods, and then says the clause. Warnings with the same
// clause can later be joined.
func (w Warning) About(subject, clause string) Warning {
	w.Subject, w.Clause, w.Message = subject, clause, subject+": "+clause
	return w
}

// IsAbout reports whether About has set the Message, with this subject.
func (w Warning) IsAbout(subject string) bool { return w.Clause != "" && w.Subject == subject }

// CodedWarning is a warning for programs. A stored result has no sentences, since those would keep a deleted name.
type CodedWarning struct {
	Code    fault.Code   `json:"code"`
	Field   string       `json:"field,omitzero"`
	Concern summary.Code `json:"concern,omitzero"`
	Routine bool         `json:"routine"`
	// Message is set only by a front end, for a warning of its own that is never stored.
	Message string `json:"message,omitzero"`
}

// AcceptCode is the code by which a caller accepts this warning alone: that of its concern, if it has one.
func (w CodedWarning) AcceptCode() string { return cmp.Or(string(w.Concern), string(w.Code)) }

// Coded returns the warning for programs.
func (w Warning) Coded() CodedWarning {
	c := CodedWarning{Code: w.Code, Field: w.Field, Routine: w.Routine}
	if w.Concern != nil {
		c.Concern = w.Concern.Code
	}
	return c
}

// Err returns the error of a warning that was not accepted.
func (w Warning) Err() error {
	return &fault.Error{Code: w.Code, Values: w.Values, Err: errors.New(w.Message)}
}

// CodedWarnings returns the Coded form of each warning.
func CodedWarnings(warnings []Warning) (all []CodedWarning) {
	for _, w := range warnings {
		all = append(all, w.Coded())
	}
	return all
}
