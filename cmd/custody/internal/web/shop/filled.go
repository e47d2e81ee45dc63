package shop

import (
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// filled is a form with what was entered.
type filled struct {
	site.Filled
	subject
	Tabs []site.Tab // the forms that belong with it
}

// subject is the operation of a filled form, and its goods.
type subject struct {
	form     *form
	Line     *stock.Item // nil if the form is about no item
	Shipping []shippingRow
	Parts    []*namedItem // the items that are set in Line; only Fix a mistake has them
}

func (f *form) shown() site.Form {
	return site.Form{
		Name: f.Name, Title: f.Title, Note: f.Note, Button: f.Button, Fields: f.Fields,
		Reads: f.effect == reads, URLEncoded: f.Name == "ship", Usual: strings.Fields(usualFields[f.Name]),
	}
}

// blank gives a form with what the book suggests.
func (v *visit) blank(name, item string) (f filled, err error) {
	f.form = formNamed(name)
	if f.form == nil {
		return f, site.ErrNoPage
	}
	f.Filled = v.Blank(f.form.shown())
	if f.form.scope != noItem {
		if f.Line, err = v.line(item); err != nil {
			return f, err
		}
		f.About = f.Line.ID.String()
		f.Values = map[string]string{"price": f.Line.Price.String(), "stock": f.Line.Stock, "name": f.Line.Name}
	}
	if f.Name == "share" {
		f.Values["until"] = v.Shop.Now().AddDate(0, 0, papers.ShareLinkDays).Format(time.DateOnly)
	}
	if f.form.fit != nil {
		err = f.form.fit(v, &f)
		return f, err
	}
	return f, f.suggest(v.Shop.Data)
}

func (f *filled) suggest(d business.Data) error {
	switch f.Name {
	case "set-outside": // the piece is a new item
		clear(f.Values)
	case "certificate":
		buyer, err := d.Lookups.Buyer(f.Line.ID)
		f.Values["to"] = buyer
		return err
	}
	return nil
}

func (v *visit) showForm() error {
	f, err := v.blank(v.R.PathValue("form"), v.R.FormValue("item"))
	if err != nil {
		return err
	}
	v.Prefill(&f.Filled)
	if f.form.fromShipment {
		return site.ErrNoPage
	}
	if err := v.offer().check(f.Name); err != nil {
		return err
	}
	if v.offer().selfKept && f.form.hasLink {
		f.Note = "It says that you keep your records alone, and has no link."
	} else if f.form.hasLink {
		f.Note = strings.TrimSpace(f.Note + " " + format.LinkReveals)
	}
	if note, ok := aloneNotes[f.Name]; ok && v.offer().selfKept {
		f.Note = note
	}
	if f.Tabs, err = v.formTabs(f); err != nil {
		return err
	}
	if f.form.complete != nil {
		if err := f.form.complete(v, &f); err != nil {
			return err
		}
	}
	return v.Render("form", f.Title, f)
}
