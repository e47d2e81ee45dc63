package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shopdata"
	"github.com/custodyledger/custodyledger/ledger/report/look"
)

// filled is a form with what was entered.
type filled struct {
	*form
	Line     *dealer.Line // nil if the form is about no item
	Values   map[string]string
	Dealers  []string
	Shipping []shippingRow
	Problem  problem // of the last attempt

	RequestID string // given when the blank form was shown
}

// blank gives a form with what the book suggests.
func (v *visit) blank(name, item string) (f filled, err error) {
	f = filled{form: v.formNamed(name), Values: map[string]string{}}
	if f.form == nil {
		return f, errNoPage
	}
	if f.scope != noItem {
		if f.Line, err = v.line(item); err != nil {
			return f, err
		}
		f.Values = map[string]string{"price": f.Line.Price.String(), "stock": f.Line.Stock, "name": f.Line.Name}
	}
	for id, dealer := range v.shop.Contacts() {
		if id != v.shop.Party {
			f.Dealers = append(f.Dealers, cmp.Or(dealer, id.String()))
		}
	}
	slices.Sort(f.Dealers)
	if f.Name == "share" {
		f.Values["until"] = v.shop.Now().AddDate(0, 0, dealer.ShareLinkDays).Format(time.DateOnly)
	}
	return f, f.suggest(v.shop.Data)
}

// formNamed returns a form that this page offers, or nil.
func (v *visit) formNamed(name string) *form {
	if v.desk == nil {
		return formNamed(name)
	}
	all := officeForms()
	if at := slices.IndexFunc(all, func(f *form) bool { return f.Name == name }); at >= 0 {
		return all[at]
	}
	return nil
}

func (f *filled) suggest(d shopdata.Data) error {
	switch f.Name {
	case "assemble", "rework", "set-outside": // the piece is a new item
		clear(f.Values)
	case "business":
		own, err := d.Settings.Letterhead()
		f.Values = map[string]string{"name": own.Name, "address": own.Address, "telephone": own.Telephone}
		return err
	case "certificate":
		buyer, err := d.Records.Buyer(f.Line.ID)
		f.Values["to"] = buyer
		return err
	}
	return nil
}

func (v *visit) showForm() error {
	f, err := v.blank(v.r.PathValue("form"), v.r.FormValue("item"))
	if err != nil {
		return err
	}
	for _, field := range f.Fields {
		if field.Type == "hidden" {
			f.Values[field.Name] = v.r.FormValue(field.Name)
		}
	}
	if f.fromShipment {
		return errNoPage
	}
	if err := checkForm(v.scopes(), f.Name); err != nil {
		return err
	}
	if f.complete != nil {
		if err := f.complete(v, &f); err != nil {
			return err
		}
	}
	return v.render("form", f.Title, f)
}

// lines returns the values of a field that has one for each row.
func (f filled) lines(name string) []string {
	if f.Values[name] == "" {
		return nil
	}
	return strings.Split(f.Values[name], "\n")
}

// Subject tells a form from others of its kind.
func (f filled) Subject() string {
	if f.Line != nil {
		return f.Line.Title()
	}
	return cmp.Or(f.Values["list"], f.Values["file"], f.Values["stock"], f.Values["name"], f.Values["to"], f.Values["metal"])
}

// Entered lists what a person at the computer confirms.
func (f filled) Entered() (facts look.Facts) {
	for _, field := range f.Fields {
		if field.Label != "" {
			facts.Add(field.Label, f.Values[field.Name])
		}
	}
	return facts
}

// validate checks what the form itself demands.
func (f filled) validate() error {
	for _, field := range f.Fields {
		switch value := f.Values[field.Name]; {
		case len(value) > field.bytesMax():
			return fault.New(fault.Invalid, field.Name, "this is too long: expected at most %d bytes", field.bytesMax())
		case value == "" && field.Required:
			return fault.New(fault.Missing, field.Name, "this is needed")
		case value != "" && field.Type == "" && field.Choices != nil && !slices.Contains(field.Choices, value):
			return fault.New(fault.Invalid, field.Name, "choose from the list")
		}
	}
	return nil
}

// ProblemAtField reports whether the form has the field that its problem is about.
func (f filled) ProblemAtField() bool {
	return slices.ContainsFunc(f.Fields, func(field field) bool {
		return field.Name == f.Problem.Field && field.Type != "hidden" && field.Type != "lines"
	})
}

// Checked reports whether a checkbox of a field is checked.
func (f filled) Checked(name, choice string) bool {
	return slices.Contains(strings.Fields(f.Values[name]), choice)
}
