package site

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// Filled is a form with what was entered.
type Filled struct {
	Form
	About   string // the id of what the form is about, if its values do not say that
	Values  map[string]string
	Dealers []string
	Problem Problem // of the last attempt

	RequestID string // given when the blank form was shown
}

// Blank returns a form without values.
func (v *Visit) Blank(form Form) Filled {
	f := Filled{Form: form, Values: map[string]string{}}
	for id, dealer := range v.server.Shop.Contacts() {
		if id != v.server.Shop.Party {
			f.Dealers = append(f.Dealers, cmp.Or(dealer, id.String()))
		}
	}
	slices.Sort(f.Dealers)
	return f
}

// Prefill sets the hidden and the linked fields of a form from its address.
func (v *Visit) Prefill(f *Filled) {
	for _, field := range f.Fields {
		if field.Type == "hidden" || field.Linked {
			f.Values[field.Name] = v.R.FormValue(field.Name)
		}
	}
}

// Lines returns the values of a field that has one for each row.
func (f Filled) Lines(name string) []string {
	if f.Values[name] == "" {
		return nil
	}
	return strings.Split(f.Values[name], "\n")
}

// Entered lists what a person at the computer confirms.
func (f Filled) Entered() (facts look.Facts) {
	for _, field := range f.Fields {
		if field.Label != "" {
			facts.Add(field.Label, cmp.Or(field.Names[f.Values[field.Name]], f.Values[field.Name]))
		}
	}
	return facts
}

// validate checks what the form itself demands.
func (f Filled) validate() error {
	for _, field := range f.Fields {
		value := f.Values[field.Name]
		switch err := field.checkLength(value); {
		case err != nil:
			return fault.New(fault.Invalid, field.Name, "this is too long: %v", err)
		case value == "" && field.Required:
			return fault.New(fault.Missing, field.Name, "this is needed")
		case value != "" && field.Type == "" && field.Choices != nil && !slices.Contains(field.Choices, value):
			return fault.New(fault.Invalid, field.Name, "choose from the list")
		}
	}
	return nil
}

// ProblemAtField reports whether the form has the field that its problem is about.
func (f Filled) ProblemAtField() bool {
	return slices.ContainsFunc(f.Fields, func(field Field) bool {
		return field.Name != "" && field.Name == f.Problem.Field && field.Type != "hidden" && field.Type != "lines"
	})
}

// Checked reports whether a checkbox of a field is checked.
func (f Filled) Checked(name, choice string) bool {
	return slices.Contains(strings.Fields(f.Values[name]), choice)
}
