package tradeform

import (
	_ "embed"
	"html/template"
	"io"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

var (
	//go:embed paper.html
	markup string
	//go:embed paper.css
	style string

	templates = sync.OnceValue(func() *template.Template { return template.Must(look.New(style).Parse(markup)) })
)

// side has the fields of one party, such as the seller.
type side struct {
	Role   string
	Fields []Field
}

// HTML writes a page of its own that prints on A4 and Letter, without scripts and
// without anything from elsewhere. It reads best if the form was filled with Details.InWords.
func (d *Document) HTML(w io.Writer) error {
	view := struct {
		*Document
		Letterhead            look.Letterhead
		General, Below        []Field
		Sides                 []side
		Stopped, Warned, Foot string
		Remarks               []string
		Calm                  []calmLine
		Alarms                []Point
		HowToFile             string
	}{Document: d, Letterhead: d.details.Letterhead, Below: d.Fields[d.signing():], Warned: warned, Foot: d.foot()}
	view.Stopped = d.stopped()
	view.Remarks = d.remarks()
	view.Calm = d.calmLines()
	view.Alarms = d.alarms()
	view.HowToFile = HowToFile(d.Kind.Destination())
	for _, f := range d.Fields[:d.signing()] {
		short := Field{Label: f.name, Value: f.Value}
		switch last := len(view.Sides) - 1; {
		case f.role == "":
			view.General = append(view.General, f)
		case last >= 0 && view.Sides[last].Role == f.role:
			view.Sides[last].Fields = append(view.Sides[last].Fields, short)
		default:
			view.Sides = append(view.Sides, side{f.role, []Field{short}})
		}
	}
	return look.Render(w, templates(), "form", view)
}
