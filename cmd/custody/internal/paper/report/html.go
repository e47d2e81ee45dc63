package report

import (
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"reflect"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

var (
	//go:embed report.html
	markup string
	//go:embed report.css
	style string
)

// rowsMax is the number of rows of one table in the HTML form. Tables say what they
// leave out; the JSON form has all.
const rowsMax = 100

var templates = sync.OnceValue(func() *template.Template {
	return template.Must(look.New(style).Funcs(template.FuncMap{
		"date": telling.Date, "inFull": vocabulary.InFull, "facts": Item.facts, "levels": levels,
		"treatment": func(code string) string {
			t, _ := vocabulary.TreatmentOf(code)
			return t.Words
		},
		"first": func(rows reflect.Value) reflect.Value { return rows.Slice(0, min(rows.Len(), rowsMax)) },
		"more":  func(n int) int { return max(n-rowsMax, 0) },
	}).Parse(markup))
})

// HTML writes the report as one file that needs nothing else: no scripts, no fonts,
// no network. It prints on A4 and Letter. Lineages are drawn in it, if given, one
// for each item in their order. A bundle that is attached can be saved from it.
// It reads best if the report was made with Options.InWords.
func (r *Report) HTML(w io.Writer, lineages ...*Lineage) error {
	view := struct {
		*Report
		Letterhead look.Letterhead
		Names      map[string]string
		Drawings   []template.HTML
		Attached   template.URL
		Since      []Flag
		ByCountry  string
	}{Report: r, Letterhead: r.letterhead, Names: r.itemNames, Since: r.since, ByCountry: r.countriesHeading()}
	for _, l := range lineages {
		view.Drawings = append(view.Drawings, template.HTML(l.drawing("", nil, ""))) // it escapes what it writes
	}
	if r.attached != nil {
		view.Attached = template.URL("data:application/octet-stream;base64," + base64.StdEncoding.EncodeToString(r.attached))
	}
	return look.Render(w, templates(), "report", view)
}

func (i Item) facts() (facts look.Facts) {
	if i.Status != "live" {
		facts.Add("Status", i.Status)
	}
	facts.Add("Total weight", i.Mass.Text+", "+i.Mass.Basis)
	for _, f := range i.Described {
		facts.Add(telling.Capital(f.Name), f.Value)
	}
	for _, id := range i.OutsideIDs {
		if id.Struck {
			facts.Add("Not its number", id.Issuer+" "+id.Number)
		} else {
			facts.Add(telling.Capital(id.Kind), id.Issuer+" "+id.Number)
		}
	}
	for _, o := range i.Owned {
		if len(i.Owned) > 1 {
			o.Owner += fmt.Sprintf(", %d of %d parts", o.Parts, o.Of)
		}
		facts.Add("Owned by", telling.Capital(o.Owner))
	}
	facts.Add("Customs code", strings.TrimSpace(i.HSCode+" "+i.HSWords))
	facts.Add("Custody model", i.Model)
	facts.Add("Route", telling.Capital(telling.Route(i.Route)))
	return facts
}
