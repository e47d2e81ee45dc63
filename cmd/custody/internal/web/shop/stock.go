package shop

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const (
	tableRowsMax = 100
	// selectionMax keeps the ids of a selection within the size of a request's header.
	selectionMax = 1_000
)

// option is a choice of a filter.
type option struct{ Value, Text string }

var (
	kindOptions = []option{
		{"", "All goods"}, {string(stock.Jewelry), "Jewelry"}, {string(stock.LooseStones), "Loose stones and pearls"}, {string(stock.Metal), "Metal and findings"},
	}
	stateOptions = []option{
		{"", "Anywhere"}, {string(stock.InStock), "In stock"}, {string(stock.Out), "Out with others"}, {string(stock.Borrowed), "Here on memo"},
		{string(stock.InRepair), "Here for repair"}, {string(stock.Sent), "Sent, not answered"}, {string(stock.Waiting), "Waiting for you"},
		{string(stock.Contested), "To check"}, {string(stock.Gone), "Sold or gone"},
	}
)

// stockPage is the stock as a table.
type stockPage struct {
	*stock.Table
	Parameters    url.Values // filters and order
	Kinds, States []option
	Pages         pager
	Claims        []string // what the ledger knows of a number that was searched for

	Treatments map[ledger.ItemID]string
	origins    map[ledger.ItemID][]telling.OriginRow
}

// Flags returns a line's concerns without those whose flag would repeat the one before.
func (*stockPage) Flags(l *stock.Item) summary.Concerns {
	return slices.CompactFunc(slices.Clone(l.Shown()), func(a, b summary.Concern) bool {
		return a.Code == b.Code && a.Rank == b.Rank && telling.Label(a) == telling.Label(b)
	})
}

// OriginsOf returns the origins of an item's stones, or of the rest of it.
func (p *stockPage) OriginsOf(item ledger.ItemID, stones bool) []telling.OriginRow {
	return slices.DeleteFunc(slices.Clone(p.origins[item]), func(r telling.OriginRow) bool { return r.Stone != stones })
}

// AllOrigins returns what the legend explains.
func (p *stockPage) AllOrigins() []telling.OriginRow {
	return slices.Concat(slices.Collect(maps.Values(p.origins))...)
}

// Views returns the usual filters.
func (p *stockPage) Views() (views []site.Tab) {
	filters := maps.Clone(p.Parameters)
	filters.Del("sort")
	filters.Del("down")
	for _, o := range []option{{"", "All"}, {"origin=unknown", "Origin unknown"}, {"state=" + string(stock.Contested), "Concerns"}} {
		views = append(views, site.Tab{Address: "stock?" + o.Value, Text: o.Text, Current: filters.Encode() == o.Value})
	}
	return views
}

// FilterTitle says whether the menu of filters has one in use.
func (p *stockPage) FilterTitle() string {
	if slices.ContainsFunc([]string{"state", "kind", "supplier"}, p.Parameters.Has) {
		return "Filtered"
	}
	return "Filters"
}

// addSummaries leaves out goods that are gone: the book's record of them may be old, or of another delivery.
func (v *visit) addSummaries(p *stockPage) error {
	var items []*stock.Item
	for _, row := range p.Rows {
		if row.State != stock.Gone {
			items = append(items, row.Item)
		}
	}
	summaries, err := v.Shop.LastSummaries(items)
	p.Treatments = map[ledger.ItemID]string{}
	p.origins = map[ledger.ItemID][]telling.OriginRow{}
	for _, row := range p.Rows {
		if s := summaries[row.ID]; s != nil {
			named := row.NamedSummary(s)
			p.Treatments[row.ID] = telling.Treatments(named)
			notes, err := platingNotes(row.Item, named)
			if err != nil {
				return err
			}
			p.origins[row.ID] = telling.Tag{Scale: true, Notes: notes}.OriginRows(named)
		}
	}
	return err
}

// platingNotes returns the shop's notes if the record leaves open whether a metal is a plating, as it does for vermeil.
// The pages then name that metal as the item's papers do.
func platingNotes(item *stock.Item, s *summary.Summary) (telling.ShopNotes, error) {
	if !slices.ContainsFunc(s.Parts, func(part summary.Part) bool { return telling.MayBeCoating(s, part) }) {
		return telling.ShopNotes{}, nil
	}
	return item.ShopNotes()
}

// heading is the top of a column that sorts the table.
type heading struct{ Text, Address, Order string }

// Heading returns the top of a column. A second click reverses the order.
func (p *stockPage) Heading(sort, text string) heading {
	h := heading{Text: text}
	next := maps.Clone(p.Parameters)
	next.Set("sort", sort)
	next.Del("down")
	if p.Parameters.Get("sort") == sort {
		if h.Order = "descending"; !p.Parameters.Has("down") {
			h.Order = "ascending"
			next.Set("down", "1")
		}
	}
	h.Address = "stock?" + next.Encode()
	return h
}

func (v *visit) showStock() error {
	v.Sync(site.PagePatience)
	q, parameters, err := tableQuery(v.R.URL.Query())
	if err != nil {
		return err
	}
	v.Search = q.Text
	if v.R.FormValue("all") != "" {
		q.Items = nil
	} else if action := v.R.FormValue("do"); action != "" && q.Items == nil && tableTypes[action] == "" {
		return fault.New(fault.Missing, "", "no goods are selected; go back and select some")
	}
	if parameters.Has("origin") && q.Items == nil {
		shares, err := v.Shop.Supplier.OriginShares()
		if err != nil {
			return err
		}
		q.Items = append(shares.WithGaps, ledger.ItemID{}) // an empty list would mean all
	}
	if action := v.R.FormValue("do"); action != "" {
		return v.useSelection(action, q, parameters)
	}
	q.Limit = tableRowsMax
	table, err := v.Shop.Table(q)
	if err != nil {
		return err
	}
	p := &stockPage{Table: table, Parameters: parameters, Kinds: kindOptions, States: stateOptions}
	if err := v.addSummaries(p); err != nil {
		return err
	}
	p.Pages = pageOf("stock?"+parameters.Encode()+"&from", q.Offset, tableRowsMax, table.Count)
	if v.Search != "" && !slices.ContainsFunc(table.Rows, func(r stock.TableRow) bool { return r.State != stock.Gone }) {
		p.Claims = v.claims(len(table.Rows) > 0)
	}
	return v.Render("stock", cmp.Or(v.Search, "Stock"), p)
}

// tableQuery reads an address. It also returns the parameters that filter and order the table.
func tableQuery(all url.Values) (q stock.TableQuery, parameters url.Values, err error) {
	parameters = url.Values{}
	for _, name := range []string{"q", "state", "kind", "supplier", "origin", "sort", "down"} {
		if value := strings.TrimSpace(all.Get(name)); value != "" {
			parameters.Set(name, value)
		}
	}
	q = stock.TableQuery{
		Kind: stock.GoodsKind(parameters.Get("kind")), Supplier: parameters.Get("supplier"),
		Sort: parameters.Get("sort"), Descending: parameters.Has("down"),
		Query: stock.Query{Text: parameters.Get("q"), Past: parameters.Has("q"), State: stock.State(parameters.Get("state"))},
	}
	switch q.State {
	case stock.Contested:
		q.State, q.Contested = "", true
	case stock.ToCall:
		q.State, q.Advised = stock.Gone, true
		q.OrSold = true
	case stock.Remarked:
		q.State, q.Advised, q.Past = "", true, true
	}
	q.Offset = offsetIn(all, "from")
	for _, text := range all["item"] {
		item, err := ledger.ParseItemID(text)
		if err != nil {
			return q, nil, site.ErrNoPage
		}
		q.Items = append(q.Items, item)
	}
	return q, parameters, nil
}

// useSelection acts on the selected rows, or on all that the filters leave.
func (v *visit) useSelection(action string, q stock.TableQuery, parameters url.Values) error {
	isFile := tableTypes[action] != ""
	isAll := q.Items == nil && !slices.ContainsFunc([]string{"q", "state", "kind", "supplier"}, parameters.Has)
	switch {
	case action == "declare" && isAll:
		return v.Redirect("declare")
	case !isFile && !slices.Contains([]string{"declare", "bought", "do/ship", "tags"}, action):
		return site.ErrNoPage
	}
	q.Offset, q.Brief = 0, !isFile
	table, err := v.Shop.Table(q)
	switch {
	case err != nil:
		return err
	case isFile:
		return v.sendStock(table, action)
	case table.Count == 0:
		return fault.New(fault.Missing, "", "no line is chosen; go back and change the filters")
	case table.Count > selectionMax:
		return fault.New(fault.Invalid, "", "%d lines are chosen, and a selection has at most %d; go back and narrow it", table.Count, selectionMax)
	}
	items := url.Values{}
	for _, row := range table.Rows {
		items.Add("item", row.ID.String())
	}
	return v.Redirect(action + "?" + items.Encode())
}

func (v *visit) sendStock(table *stock.Table, as string) error {
	lines := make([]*stock.Item, len(table.Rows))
	for i, row := range table.Rows {
		lines[i] = row.Item
	}
	export, err := v.Shop.Papers.Export(v.Shop.Party, v.Shop.Contacts(), lines, as == "xlsx")
	var file bytes.Buffer
	if err == nil {
		err = export.Write(&file)
	}
	if err != nil {
		return err
	}
	v.W.Header().Set("Content-Disposition", "attachment; filename=stock."+as)
	return v.Send(tableTypes[as], file.Bytes())
}

// claims looks the search up as a report number of other businesses' goods.
func (v *visit) claims(stolenOnly bool) (texts []string) {
	unchecked := []string{"This was not compared with stolen goods. Try again later."}
	ctx, cancel := context.WithTimeout(v.R.Context(), site.NodePatience)
	defer cancel()
	if v.CopyState().Problem != "" {
		return unchecked
	}
	claims, err := v.Shop.Claims(ctx, v.Search)
	if err != nil {
		return unchecked
	}
	for _, claim := range claims {
		if claim.Stolen || !stolenOnly {
			texts = append(texts, claim.Text)
		}
	}
	return texts
}
