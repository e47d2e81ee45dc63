package shop

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

const tradeRowsMax = 50 // on one page

var tableTypes = map[string]string{"csv": "text/csv", "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}

// tradesPage is sales or purchases as a table, the latest first.
type tradesPage struct {
	Path, Partner string // of its address, and the parameter that names the other side
	Query         retail.SalesQuery
	Totals        retail.Totals
	Pages         pager

	Sales     []saleRow
	Flagged   []*retail.CustomerRecord // among those of Sales
	Purchases []retail.PurchaseRecord
}

type saleRow struct {
	retail.SaleRecord
	Of *retail.CustomerRecord
}

// SharesInvoice reports whether other lines of the sale's invoice are open too.
func (r saleRow) SharesInvoice() bool { return slices.Contains(r.Of.OpenInvoices(), r.Invoice) }

func (v *visit) tradesPage(path, partner string) *tradesPage {
	v.Sync(site.PagePatience)
	return &tradesPage{Path: path, Partner: partner, Query: retail.SalesQuery{
		Text: strings.TrimSpace(v.R.FormValue(partner)), From: v.R.FormValue("from"), To: v.R.FormValue("until"),
	}}
}

// IsFiltered reports whether the query may leave something out.
func (p *tradesPage) IsFiltered() bool { return p.Query != retail.SalesQuery{} }

// Address returns that of the first page.
func (p *tradesPage) Address() string {
	return p.Path + "?" + url.Values{p.Partner: {p.Query.Text}, "from": {p.Query.From}, "until": {p.Query.To}}.Encode()
}

func (p *tradesPage) turnTo(v *visit, count int) {
	p.Pages = pageOf(p.Address()+"&skip", offsetIn(v.R.URL.Query(), "skip"), tradeRowsMax, count)
}

// tradedGoods is the first cell of a row.
type tradedGoods struct {
	Item, Row, Name, Specs string
	Line                   *stock.Item // nil if the book cannot read it
}

// GoodsOf returns a row's goods. A record's title is kept where it tells of another quantity than the item has now.
func (v *visit) GoodsOf(row, item, title string) tradedGoods {
	g := tradedGoods{Item: item, Row: row, Name: title}
	id, _ := ledger.ParseItemID(item) // the book wrote it
	g.Line, _ = v.Shop.Item(id)
	if l := g.Line; l != nil && l.Title() == title {
		g.Name, g.Specs = l.Name, v.SpecsOf(l)
		if g.Name == "" {
			g.Name, g.Specs = g.Specs, ""
		}
	}
	return g
}

func (v *visit) showSales() error {
	p := v.tradesPage("sales", "customer")
	records, err := v.Shop.Trades.Sales(p.Query)
	if err != nil {
		return err
	}
	if as := v.R.FormValue("as"); tableTypes[as] != "" {
		table, err := records.Table(v.Shop.Settings, as == "xlsx")
		if err != nil {
			return err
		}
		v.W.Header().Set("Content-Disposition", "attachment; filename=sales."+as)
		return v.Send(tableTypes[as], table)
	}
	p.Totals = records.Totals(p.Query)
	for _, c := range records.Customers {
		for _, sale := range slices.Backward(c.Sales) {
			p.Sales = append(p.Sales, saleRow{sale, c})
		}
	}
	slices.SortStableFunc(p.Sales, func(a, b saleRow) int { return cmp.Compare(b.Day, a.Day) })
	p.turnTo(v, len(p.Sales))
	p.Sales = p.Sales[p.Pages.First-1 : p.Pages.Last]
	for _, row := range p.Sales {
		if len(row.Of.Flags) > 0 && !slices.Contains(p.Flagged, row.Of) {
			p.Flagged = append(p.Flagged, row.Of)
		}
	}
	return v.Render("sales", "Sales", p)
}

func (v *visit) showPurchases() (err error) {
	p := v.tradesPage("purchases", "supplier")
	if p.Totals, err = v.Shop.Trades.PurchaseTotals(p.Query); err != nil {
		return err
	}
	p.turnTo(v, p.Totals.Count+p.Totals.Returned)
	records, _, err := v.Shop.Trades.LatestPurchases(p.Query, p.Pages.Last)
	if err != nil {
		return err
	}
	p.Purchases = records[min(p.Pages.First-1, len(records)):]
	return v.Render("purchases", "Purchases", p)
}
