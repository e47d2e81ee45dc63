package web

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/report/look"
)

// filled is a form with what was entered.
type filled struct {
	*form
	Line    *dealer.Line // nil if the form is about no item
	Values  map[string]string
	Dealers []string
}

// blank gives a form with what the book suggests.
func (v *visit) blank(name, item string) (f filled, err error) {
	f = filled{form: formNamed(name), Values: map[string]string{}}
	if f.form == nil {
		return f, errNoPage
	}
	if f.scope != noItem {
		if f.Line, err = v.line(item); err != nil {
			return f, err
		}
		f.Values = map[string]string{"price": f.Line.Price, "stock": f.Line.Stock, "name": f.Line.Name}
	}
	for id, dealer := range v.shop.Contacts() {
		if id != v.shop.Book.Party {
			f.Dealers = append(f.Dealers, cmp.Or(dealer, id.String()))
		}
	}
	slices.Sort(f.Dealers)
	return f, f.suggest(v.shop.Book)
}

func (f *filled) suggest(b *book.Book) error {
	switch f.Name {
	case "business":
		own, err := b.Business()
		f.Values = map[string]string{"name": own.Name, "address": own.Address, "telephone": own.Telephone}
		return err
	case "certificate":
		sold, err := b.TradesOf(f.Line.ID, book.CustomerSales)
		if last := len(sold) - 1; last >= 0 && sold[last].TakenBack.IsZero() {
			f.Values["to"] = sold[last].Name
		}
		return err
	}
	return nil
}

func (v *visit) showForm() error {
	f, err := v.blank(v.r.PathValue("form"), v.r.FormValue("item"))
	if err != nil {
		return err
	}
	return v.render("form", f.Title, f)
}

// Entered lists what a person at the computer confirms.
func (f filled) Entered() (facts look.Facts) {
	for _, field := range f.Fields {
		facts.Add(field.Label, f.Values[field.Name])
	}
	return facts
}

const paperFile = "paper.html"

// commandLine puts an uploaded file into folder, where a printout is written too. No value can
// become a flag: each stands behind its own flag's "=", or behind "--".
func (f filled) commandLine(folder string, upload []byte) ([]string, error) {
	flags, arguments := strings.Fields(f.command), []string{"--"}
	if f.scope != noItem {
		arguments = append(arguments, f.Line.ID.String())
	}
	if f.scope == itemSeen {
		flags = append(flags, "--prev="+cmp.Or(f.Values["prev"], prevOf(f.Line)))
	}
	if f.paper {
		flags = append(flags, "--html="+filepath.Join(folder, paperFile))
	}
	for i, field := range f.Fields {
		value := f.Values[field.Name]
		if i+1 < len(f.Fields) && f.Fields[i+1].joins {
			value = words.Join(" ", value, f.Values[f.Fields[i+1].Name])
		}
		if value == "" || field.joins {
			continue
		}
		if field.Type == "file" {
			value = filepath.Join(folder, value)
			if err := os.WriteFile(value, upload, 0o600); err != nil {
				return nil, err
			}
		}
		if field.argument {
			arguments = append(arguments, value)
		} else {
			flags = append(flags, "--"+field.Name+"="+value)
		}
	}
	return append(flags, arguments...), nil
}
