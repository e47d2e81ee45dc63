package shop

import (
	"embed"
	"html/template"
	"maps"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

//go:embed assets
var assets embed.FS

//go:embed assets/grid.css
var gridStyle string

//go:embed assets/import.css
var importStyle string

var templateCache sync.Map // by locale and offer
//go:embed assets/goods.css
var goodsStyle string

// templates returns the pages with amounts and dates in the conventions of a country.
func templates(l format.Locale) *template.Template { return templatesFor(l, offer{}) }

// templatesFor also leaves out what is not offered.
func templatesFor(l format.Locale, o offer) *template.Template {
	key := [2]any{l, o}
	t, ok := templateCache.Load(key)
	if !ok {
		t, _ = templateCache.LoadOrStore(key, parseTemplates(l, o))
	}
	return t.(*template.Template)
}

func parseTemplates(l format.Locale, o offer) *template.Template {
	funcs := template.FuncMap{"picture": pictureOf, "prev": prevOf, "rows": rowsOf, "subject": subjectOf, "tagIn": tagIn}
	funcs["importStyle"] = func() template.CSS { return template.CSS(importStyle) }
	funcs["gridStyle"] = func() template.CSS { return template.CSS(gridStyle) }
	maps.Copy(funcs, scopeFuncs(o))
	funcs["goodsStyle"] = func() template.CSS { return template.CSS(goodsStyle) }
	funcs["label"] = telling.Label
	funcs["named"] = namedIn
	return site.ParseTemplates(l, funcs, assets)
}

func (s *server) Templates(l format.Locale) *template.Template { return templatesFor(l, s.offer()) }
