package business

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Consent is what a caller that cannot be asked has accepted in advance. Every script, program and file goes past its
// warnings through Check. The zero Consent accepts only routine warnings.
type Consent struct {
	All   bool
	Codes []string // each is a warning's Code, or its AcceptCode
}

// ConsentTo accepts the warnings with some codes.
func ConsentTo(codes ...fault.Code) (c Consent) {
	for _, code := range codes {
		c.Codes = append(c.Codes, string(code))
	}
	return c
}

// Check returns a *NotAccepted if a warning is neither routine nor accepted.
func (c Consent) Check(warnings []Warning) error {
	open := slices.DeleteFunc(slices.Clone(warnings), func(w Warning) bool {
		return w.Routine || c.All || slices.Contains(c.Codes, w.Coded().AcceptCode()) || slices.Contains(c.Codes, string(w.Code))
	})
	if len(open) == 0 {
		return nil
	}
	// A warning about the request has a more exact code than one about a concern of the goods, and so comes first.
	if at := slices.IndexFunc(open, func(w Warning) bool { return w.Concern == nil }); at > 0 {
		open[0], open[at] = open[at], open[0]
	}
	return &NotAccepted{open[0].Err(), open}
}

// NotAccepted is the error for warnings that stop a request. It wraps the *fault.Error of the first one.
type NotAccepted struct {
	error
	Warnings []Warning
}

// Unwrap returns the *fault.Error.
func (e *NotAccepted) Unwrap() error { return e.error }

// Codes returns what a caller must accept to go on.
func (e *NotAccepted) Codes() (codes []string) {
	for _, w := range e.Warnings {
		codes = append(codes, w.Coded().AcceptCode())
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}
