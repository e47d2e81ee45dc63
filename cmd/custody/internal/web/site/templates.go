package site

import (
	"crypto/rand"
	"embed"
	"html/template"
	"io/fs"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

//go:embed assets
var assets embed.FS

//go:embed assets/page.css
var style string

//go:embed assets/frame.css
var frameStyle string

// ParseTemplates returns the shared templates and those in a page's folder assets, which fill in the shared ones.
// Amounts and dates follow the conventions of l.
func ParseTemplates(l format.Locale, funcs template.FuncMap, page fs.FS) *template.Template {
	shared := template.Must(look.New(frameStyle+style).Funcs(template.FuncMap{
		"requestID": rand.Text, "ranked": format.Ranked, "route": telling.Route, "press": pressOf,
		"draftSubject": DraftSubject, "kind": choiceName, "advised": Advised, "carats": parse.FormatCarats,
		"splitAfter": strings.SplitAfter,
	}).Funcs(localeFuncs(l)).ParseFS(assets, "assets/*.html"))
	return template.Must(shared.Funcs(funcs).ParseFS(page, "assets/*.html"))
}
