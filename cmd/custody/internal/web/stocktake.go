package web

import (
	"cmp"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger/report/look"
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
	Latest  []dealer.Sighting
	Problem string // with what was just entered
}

func (v *visit) readScans() (p scanPage, err error) {
	var beganErr, countErr error
	p.Began, beganErr = v.shop.Records.StockTakeBegan()
	p.Count, countErr = v.shop.Records.ScansCount()
	p.Latest, err = v.shop.Sightings(latestScansMax)
	return p, cmp.Or(beganErr, countErr, err)
}

func (v *visit) showStockTake() error {
	v.sync(pagePatience)
	return v.renderScans("")
}

func (v *visit) renderScans(problem string) error {
	p, err := v.readScans()
	if err != nil {
		return err
	}
	p.Problem = problem
	return v.render("stock-take", "Stock-take", p)
}

// changeStockTake needs no confirmation from a phone, except to clear: it signs nothing, and changes no record.
func (v *visit) changeStockTake() error {
	if err := v.r.ParseForm(); err != nil {
		return err
	}
	v.sync(pagePatience)
	form := v.r.PostForm
	var err error
	switch action := form.Get("do"); {
	case action == "undo":
		err = v.shop.UndoScan(form.Get("code"))
	case action == "count":
		err = v.shop.CountLot(form.Get("code"), form.Get("count"))
	case action == "clear" && v.Phone:
		err = fault.New(fault.Invalid, "", "a phone cannot delete the count; do it on the computer")
	case action == "clear":
		err = v.shop.ClearStockTake()
	case len(form["code"]) > scansPerRequestMax:
		return fault.New(fault.Invalid, "", "expected at most %d codes at once", scansPerRequestMax)
	default:
		_, err = v.shop.AddScans(form["code"]...)
	}
	switch {
	case form.Has("fragment"):
		p, readErr := v.readScans()
		if err := cmp.Or(err, readErr); err != nil {
			return err
		}
		return look.Render(v.w, templates(v.shop.Locale()), "latest-scans", p)
	case err != nil:
		return v.renderScans(v.explain(err).String())
	}
	return v.redirect("stock-take")
}

// countedList is a list of the result, as far as the page shows it.
type countedList struct {
	dealer.CountedList
	excerpt[dealer.CountedLine]
}

func (v *visit) showStockTakeResult() error {
	v.sync(pagePatience)
	result, err := v.shop.StockTake()
	if err != nil {
		return err
	}
	if as := v.r.FormValue("as"); tableTypes[as] != "" {
		table, err := result.Table(v.shop.Settings, as == "xlsx")
		if err != nil {
			return err
		}
		return v.download("stock-take."+as, tableTypes[as], table)
	}
	var lists []countedList
	for _, list := range result.Lists() {
		limit := countedLinesMax
		if v.r.FormValue("all") != "" {
			limit = len(list.Lines)
		}
		if list.Name != "found" && len(list.Lines) > 0 {
			lists = append(lists, countedList{list, firstOf(list.Lines, limit)})
		}
	}
	return v.render("stock-take-result", "Result of the stock-take", map[string]any{"Result": result, "Lists": lists})
}

func (v *visit) sendScanScript() error {
	script, err := assets.ReadFile("assets/scan.js")
	return cmp.Or(err, v.send("text/javascript", script))
}
