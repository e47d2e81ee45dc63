package shop

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// customersMax bounds the page; the files have all.
const customersMax = 100

var tableTypes = map[string]string{"csv": "text/csv", "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}

func (v *visit) showSales() error {
	v.Sync(site.PagePatience)
	q := retail.SalesQuery{Text: strings.TrimSpace(v.R.FormValue("customer")), From: v.R.FormValue("from"), To: v.R.FormValue("until")}
	records, err := v.Dealer.Retail.Sales(q)
	if err != nil {
		return err
	}
	if as := v.R.FormValue("as"); tableTypes[as] != "" {
		table, err := records.Table(v.Dealer.Settings, as == "xlsx")
		if err != nil {
			return err
		}
		v.W.Header().Set("Content-Disposition", "attachment; filename=sales."+as)
		return v.Send(tableTypes[as], table)
	}
	shown := min(len(records.Customers), customersMax)
	return v.Render("sales", "Sales", map[string]any{
		"Query": q, "Customers": records.Customers[:shown], "More": len(records.Customers) - shown,
	})
}

// purchasesMax bounds the page.
const purchasesMax = 200

func (v *visit) showPurchases() error {
	v.Sync(site.PagePatience)
	q := retail.SalesQuery{Text: strings.TrimSpace(v.R.FormValue("supplier")), From: v.R.FormValue("from"), To: v.R.FormValue("until")}
	records, earlier, err := v.Dealer.Retail.LatestPurchases(q, purchasesMax)
	if err != nil {
		return err
	}
	return v.Render("purchases", "Purchases", map[string]any{
		"Query": q, "Purchases": site.Excerpt[retail.PurchaseRecord]{Shown: records, More: earlier},
	})
}
