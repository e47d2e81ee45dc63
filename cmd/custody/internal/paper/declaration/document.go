package declaration

import (
	_ "embed"
	"html/template"
	"io"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

var (
	//go:embed filing.html
	markup string
	//go:embed filing.css
	style string

	templates = sync.OnceValue(func() *template.Template { return template.Must(look.New(style).Parse(markup)) })
)

// WriteDocument writes DocumentFile.
func (d *Declaration) WriteDocument(w io.Writer) error {
	return look.Render(w, templates(), "filing", newFiling(d))
}

// fragments keeps the output of small templates while one document is written. Templates are slow, and a large stock
// repeats the same parts and origins thousands of times.
type fragments map[fragmentKey]string

type fragmentKey struct {
	template string
	data     any
}

// write executes a template, unless it has done so with equal data. The data must be comparable.
func (f fragments) write(to *strings.Builder, name string, data any) error {
	key := fragmentKey{name, data}
	html, known := f[key]
	if !known {
		var output strings.Builder
		if err := templates().ExecuteTemplate(&output, name, data); err != nil {
			return err
		}
		html = output.String()
		f[key] = html
	}
	to.WriteString(html)
	return nil
}
