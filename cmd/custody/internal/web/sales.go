package web

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
)

// customersMax bounds the page; the files have all.
const customersMax = 100

var tableTypes = map[string]string{"csv": "text/csv", "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}

func (v *visit) showSales() error {
	v.sync(pagePatience)
	q := dealer.SalesQuery{Text: strings.TrimSpace(v.r.FormValue("customer")), From: v.r.FormValue("from"), To: v.r.FormValue("until")}
	records, err := v.shop.Sales(q)
	if err != nil {
		return err
	}
	if as := v.r.FormValue("as"); tableTypes[as] != "" {
		table, err := records.Table(v.shop.Settings, as == "xlsx")
		if err != nil {
			return err
		}
		v.w.Header().Set("Content-Disposition", "attachment; filename=sales."+as)
		return v.send(tableTypes[as], table)
	}
	shown := min(len(records.Customers), customersMax)
	return v.render("sales", "Sales", map[string]any{"Query": q, "Customers": records.Customers[:shown], "More": len(records.Customers) - shown})
}

// purchasesMax bounds the page.
const purchasesMax = 200

func (v *visit) showPurchases() error {
	v.sync(pagePatience)
	q := dealer.SalesQuery{Text: strings.TrimSpace(v.r.FormValue("supplier")), From: v.r.FormValue("from"), To: v.r.FormValue("until")}
	records, earlier, err := v.shop.LatestPurchases(q, purchasesMax)
	if err != nil {
		return err
	}
	return v.render("purchases", "Purchases", map[string]any{"Query": q, "Purchases": excerpt[dealer.PurchaseRecord]{records, earlier}})
}

// excerpt is the start of a list.
type excerpt[T any] struct {
	Shown []T
	More  int
}

func firstOf[T any](all []T, limit int) excerpt[T] {
	shown := min(len(all), limit)
	return excerpt[T]{all[:shown], len(all) - shown}
}
