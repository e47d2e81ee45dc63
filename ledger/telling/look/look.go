// Package look is what all pages and printouts share: the style sheet, the letterhead, the
// drawings of cuts and QR codes. A page carries all of it within itself.
package look

import (
	"bytes"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

var (
	//go:embed base.css
	baseStyle string
	//go:embed cuts.svg
	cuts string
	//go:embed parts.html
	parts string
)

// Letterhead is the business that issues a printout. Without a name, a printout has none.
type Letterhead struct {
	Name, Address, Telephone string
}

// Facts are terms with their values, for the template "facts".
type Facts []struct{ Term, Value string }

// Add adds a fact unless its value is empty.
func (f *Facts) Add(term, value string) {
	if value != "" {
		*f = append(*f, Facts{{term, value}}...)
	}
}

// New starts the templates of a page whose own style sheet is given. They can use those of parts.html.
func New(style string) *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"style":   func() template.CSS { return template.CSS(baseStyle + style) },
		"cuts":    func() template.HTML { return template.HTML(cuts) },
		"qr":      qrSVG,
		"capital": telling.Capital,
		"country": telling.Country,
		"count":   telling.Count,
		"day":     telling.Day,
		"dayIn":   telling.DayIn,
		"basis":   telling.BasisLegend,
		"ledger":  selfkept.Name,
		"bases":   basesOf,
		"join":    strings.Join,
	}).Parse(parts))
}

// Render writes a page whole or not at all.
func Render(w io.Writer, t *template.Template, name string, data any) error {
	var page bytes.Buffer
	if err := t.ExecuteTemplate(&page, name, data); err != nil {
		return err
	}
	text := page.Bytes()
	// A page can have many megabytes, so it is copied only if Plain would change it.
	if !utf8.Valid(text) || bytes.ContainsFunc(text, isDirectionMark) {
		text = []byte(Plain(page.String()))
	}
	_, err := w.Write(text)
	return err
}

// Plain removes the invisible marks with which a name could reverse the text around it,
// such as a price. Arabic and Hebrew run from right to left without them.
func Plain(text string) string {
	return strings.Map(func(r rune) rune {
		if isDirectionMark(r) {
			return -1
		}
		return r
	}, text)
}

func isDirectionMark(r rune) bool {
	return r > unicode.MaxLatin1 && unicode.Is(unicode.Bidi_Control, r)
}

// basesOf returns the bases that a legend of rows has to explain, the strongest first.
func basesOf(rows []telling.OriginRow) (bases []provenance.Basis) {
	for b := provenance.BasisIssuer; b > provenance.BasisNone; b-- {
		if slices.ContainsFunc(rows, func(r telling.OriginRow) bool { return r.Basis == b }) {
			bases = append(bases, b)
		}
	}
	return bases
}
