package orderfile

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
)

const colHandle, colTitle, colOption, colValue column = "Handle", "Title", "Option1 Name", "Option1 Value"

const colOrigin, colLink column = "Origin", "Origin link"

// productColumns identify a product and its variants, in Shopify's older and newer spelling.
var productColumns = map[column]string{
	colHandle: "handle urlhandle", colTitle: "title", colSKU: "variantsku sku",
	colOption: "option1name", colValue: "option1value", "Option1 Linked To": "option1linkedto",
	"Option2 Name": "option2name", "Option2 Value": "option2value", "Option2 Linked To": "option2linkedto",
	"Option3 Name": "option3name", "Option3 Value": "option3value", "Option3 Linked To": "option3linkedto",
}

var metafields = []string{"Origin (product.metafields.custom.origin)", "Origin link (product.metafields.custom.origin_link)"}

var metafieldHeader = lazyregexp.New(`(?i)\bcustom\.origin(_link)?($|[) ])`)

// Origin is what a product page says of a SKU.
type Origin struct{ Text, Link string }

// Products is Shopify's export of a shop's products. Its import finds a product by its handle, which only this file has.
type Products struct {
	*table
	// Partial says that Update gets only a part of the stock, so an unknown SKU is no reason to empty a field.
	Partial bool
	// Written reports whether an earlier file set a value. It may be nil.
	Written func(Value) bool
	// Broader has a less detailed text for each SKU. A product whose variants differ only in the details gets that text.
	Broader map[string]string
	// Values is set by Update: what to remember for Written.
	Values []Value
	// Kept and Emptied are set by Update: the products with the shop's own text or link, and those out of stock.
	Kept, Emptied []string
	// Unsafe is set by Update: the products that are left out because a spreadsheet would run one of their cells.
	Unsafe []string
}

// Value is a text that a file set for a product. An empty Text stands for a link, which differs in every file.
type Value struct{ Handle, Text string }

// ShowsOrigins reports whether the export has the field's present values.
func (p *Products) ShowsOrigins() bool { return p.has(colOrigin) }

// ReadProducts reads Shopify's product export.
func ReadProducts(content []byte, encoding string) (*Products, error) {
	t, err := findTable(content, encoding, productColumns)
	if err != nil {
		return nil, err
	}
	for _, c := range []column{colHandle, colTitle, colOption, colValue, colSKU} {
		if !t.has(c) {
			return nil, fault.New(fault.Invalid, "file", "it has no column %q: expected Shopify's export of your products", c)
		}
	}
	for at, header := range t.header.Cells {
		if m := metafieldHeader.FindStringSubmatch(header); m != nil && m[1] == "" {
			t.columns[colOrigin] = at
		} else if m != nil {
			t.columns[colLink] = at
		}
	}
	if err := t.readRows(); err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(t.rows, func(row record) bool { return row.broken }); at >= 0 {
		return nil, fault.New(fault.Invalid, "file", "row %d: its quotation marks do not match; export it again", t.rows[at].line)
	}
	return &Products{table: t}, nil
}

// Update returns a file for Shopify's product import that sets two metafields, and the number of its products.
// It repeats every variant's options, without which Shopify would delete variants, and has no price or quantity.
//
// The fields belong to a product. They are emptied where its variants do not share one sentence; mixed names those
// products. Only a product with one variant gets a link. Products without any known SKU are left out,
// unless they have a text or link of an earlier file to empty. Other text and links never change.
func (p *Products) Update(origins map[string]Origin) (file []byte, count int, mixed []string, err error) {
	var handles []string
	variants := map[string][]record{}
	for _, row := range p.rows {
		if handle := p.cell(row, colHandle); handle != "" && p.raw(row, colValue)+p.raw(row, colSKU) != "" { // others add an image
			if variants[handle] == nil {
				handles = append(handles, handle)
			}
			variants[handle] = append(variants[handle], row)
		}
	}
	var kept []int
	for c, at := range p.columns {
		if c != colOrigin && c != colLink {
			kept = append(kept, at)
		}
	}
	slices.Sort(kept)
	cellsOf := func(cell func(int) string, added ...string) (cells []string) {
		for _, at := range kept {
			cells = append(cells, cell(at))
		}
		return append(cells, added...)
	}
	records := [][]string{cellsOf(p.header.Cell, metafields...)}
	if at := slices.IndexFunc(records[0], sheet.MayRun); at >= 0 {
		return nil, 0, nil, fault.New(fault.Invalid, "file", "its header %.40q is a formula; export it again", records[0][at])
	}
	for _, handle := range handles {
		rows := variants[handle]
		origin, known := p.sharedOrigin(rows, origins)
		present := p.presentOrigin(rows)
		own := p.ownPart(handle, present, origin)
		if own != (Origin{}) && (known || !p.Partial) {
			p.Kept = append(p.Kept, handle)
		}
		mayRun := func(row record) bool { return slices.ContainsFunc(cellsOf(row.at, own.Text, own.Link), sheet.MayRun) }
		switch {
		case !known && p.Partial, present == own && (!known || own.Text != ""):
			continue
		case slices.ContainsFunc(rows, mayRun) || sheet.MayRun(origin.Text):
			p.Unsafe = append(p.Unsafe, handle)
			continue
		case !known:
			p.Emptied = append(p.Emptied, handle)
		case own.Text != "": // only its link is renewed
		case origin.Text == "":
			mixed = append(mixed, handle)
		default:
			count++
		}
		if own.Text == "" && origin.Text != "" {
			p.Values = append(p.Values, Value{handle, origin.Text})
		}
		if own.Link == "" && origin.Link != "" {
			p.Values = append(p.Values, Value{Handle: handle})
		}
		origin = Origin{cmp.Or(own.Text, origin.Text), cmp.Or(own.Link, origin.Link)}
		for _, row := range rows {
			records = append(records, cellsOf(row.at, origin.Text, origin.Link))
			origin = Origin{}
		}
	}
	var out bytes.Buffer // without a guard, which would change an option such as "+2 cm"
	err = csv.NewWriter(&out).WriteAll(records)
	return out.Bytes(), count, mixed, err
}

// sharedOrigin returns what holds for all variants, and whether any of them has an origin.
func (p *Products) sharedOrigin(rows []record, origins map[string]Origin) (shared Origin, known bool) {
	var broader []string
	for i, row := range rows {
		sku := strings.TrimPrefix(p.cell(row, colSKU), "'")
		origin := origins[sku]
		broader = append(broader, p.Broader[sku])
		known = known || origin.Text != ""
		switch {
		case i == 0:
			shared = origin
		case origin.Text == shared.Text:
			shared.Link = ""
		default:
			shared = Origin{}
		}
	}
	if broader = slices.Compact(broader); shared.Text == "" && len(broader) == 1 {
		shared.Text = broader[0]
	}
	return shared, known
}

func (p *Products) presentOrigin(rows []record) (o Origin) {
	for _, row := range rows {
		o = Origin{cmp.Or(o.Text, p.raw(row, colOrigin)), cmp.Or(o.Link, p.raw(row, colLink))}
	}
	return o
}

// ownPart returns the text and the link that the shop may have written itself. Wording is no evidence.
func (p *Products) ownPart(handle string, o, next Origin) Origin {
	written := func(text string) bool { return p.Written != nil && p.Written(Value{handle, text}) }
	generated := o.Text != "" && (o.Text == next.Text || written(o.Text))
	if generated {
		o.Text = ""
	}
	if o.Link == next.Link || isShareLink(o.Link) && (generated || written("")) {
		o.Link = ""
	}
	return o
}

func isShareLink(link string) bool {
	_, token, _ := strings.Cut(link, ledger.ShareLinkPath)
	_, err := ledger.ParseShareLink(token)
	return err == nil
}
