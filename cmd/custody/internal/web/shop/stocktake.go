package shop

import (
	"cmp"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stocktake"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

const (
	latestScansMax = 30
	// scansPerRequestMax is also in scan.js.
	scansPerRequestMax = 50
	// countedLinesMax bounds each list of the result, unless all is asked for.
	countedLinesMax = 100
)

// scanPage is the page on which the shelves are scanned.
type scanPage struct {
	Began   time.Time
	Count   int
	Latest  []stocktake.Sighting
	Problem string // with what was just entered
}

func (v *visit) readScans() (p scanPage, err error) {
	var beganErr, countErr error
	p.Began, beganErr = v.Shop.Lookups.StockTakeBegan()
	p.Count, countErr = v.Shop.Lookups.ScansCount()
	p.Latest, err = v.Shop.Stocktake.Sightings(latestScansMax)
	return p, cmp.Or(beganErr, countErr, err)
}

func (v *visit) showStockTake() error {
	v.Sync(site.PagePatience)
	return v.renderScans("")
}

func (v *visit) renderScans(problem string) error {
	p, err := v.readScans()
	if err != nil {
		return err
	}
	p.Problem = problem
	return v.Render("stock-take", "Inventory count", p)
}

// changeStockTake needs no confirmation from a phone, except to clear: it signs nothing, and changes no record.
func (v *visit) changeStockTake() error {
	if err := v.R.ParseForm(); err != nil {
		return err
	}
	v.Sync(site.PagePatience)
	form := v.R.PostForm
	var err error
	switch action := form.Get("do"); {
	case action == "undo":
		err = v.Shop.Stocktake.UndoScan(form.Get("code"))
	case action == "count":
		err = v.Shop.Stocktake.CountLot(form.Get("code"), form.Get("count"))
	case action == "clear" && v.Phone:
		err = fault.New(fault.Invalid, "", "a phone cannot delete the count; do it on the computer")
	case action == "clear":
		err = v.Shop.Stocktake.ClearStockTake()
	case len(form["code"]) > scansPerRequestMax:
		return fault.New(fault.Invalid, "", "expected at most %d codes at once", scansPerRequestMax)
	default:
		_, err = v.Shop.Stocktake.AddScans(form["code"]...)
	}
	switch {
	case form.Has("fragment"):
		p, readErr := v.readScans()
		if err := cmp.Or(err, readErr); err != nil {
			return err
		}
		return look.Render(v.W, templates(v.Shop.Locale()), "latest-scans", p)
	case err != nil:
		return v.renderScans(v.Explain(err).String())
	}
	return v.Redirect("stock-take")
}

// countedList is a list of the result, as far as the page shows it.
type countedList struct {
	stocktake.CountedList
	site.Excerpt[stocktake.CountedLine]
}

func (v *visit) showStockTakeResult() error {
	v.Sync(site.PagePatience)
	result, err := v.Shop.Stocktake.Result()
	if err != nil {
		return err
	}
	if as := v.R.FormValue("as"); tableTypes[as] != "" {
		table, err := result.Table(v.Shop.Settings, as == "xlsx")
		if err != nil {
			return err
		}
		return v.Download("stock-take."+as, tableTypes[as], table)
	}
	var lists []countedList
	for _, list := range result.Lists() {
		limit := countedLinesMax
		if v.R.FormValue("all") != "" {
			limit = len(list.Lines)
		}
		if list.Name != "found" && len(list.Lines) > 0 {
			lists = append(lists, countedList{list, site.FirstOf(list.Lines, limit)})
		}
	}
	return v.Render("stock-take-result", "Result of the inventory count", map[string]any{"Result": result, "Lists": lists})
}

func (v *visit) sendShopScript() error {
	script, err := assets.ReadFile("assets" + v.R.URL.Path)
	if err != nil {
		return err
	}
	return v.Send("text/javascript", script)
}
