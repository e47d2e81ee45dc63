package orderfile

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
)

const colHandle, colTitle, colOption, colValue column = "Handle", "Title", "Option1 Name", "Option1 Value"

// productColumns identify a product and its variants, in Shopify's older and newer spelling.
var productColumns = map[column]string{
	colHandle: "handle urlhandle", colTitle: "title", colSKU: "variantsku sku",
	colOption: "option1name", colValue: "option1value", "Option1 Linked To": "option1linkedto",
	"Option2 Name": "option2name", "Option2 Value": "option2value", "Option2 Linked To": "option2linkedto",
	"Option3 Name": "option3name", "Option3 Value": "option3value", "Option3 Linked To": "option3linkedto",
}

var metafields = []string{"Origin (product.metafields.custom.origin)", "Origin link (product.metafields.custom.origin_link)"}

// Origin is what a product page says of a SKU.
type Origin struct{ Text, Link string }

// Products is Shopify's export of a shop's products. Its import finds a product by its handle, which only this file has.
type Products struct{ *table }

// ReadProducts reads Shopify's product export.
func ReadProducts(content []byte) (*Products, error) {
	t, err := readTable(content, productColumns)
	if err != nil {
		return nil, err
	}
	for _, c := range []column{colHandle, colTitle, colOption, colValue, colSKU} {
		if !t.has(c) {
			return nil, fault.New(fault.Invalid, "file", "it has no column %q: expected Shopify's export of your products", c)
		}
	}
	if at := slices.IndexFunc(t.rows, func(row sheet.Row) bool { return row.Broken > 0 }); at >= 0 {
		return nil, fault.New(fault.Invalid, "file", "row %d: its quotation marks do not match; export it again", t.rows[at].Line)
	}
	return &Products{t}, nil
}

// Update returns a file for Shopify's product import that sets two metafields, and the number of its products.
// It repeats every variant's options, without which Shopify would delete variants, and has no price or quantity.
//
// The fields belong to a product. They are emptied where its variants do not share one sentence; mixed names those
// products. Only a product with one variant gets a link. Products without any known SKU are left out.
func (p *Products) Update(origins map[string]Origin) (file []byte, count int, mixed []string, err error) {
	var handles []string
	variants := map[string][]sheet.Row{}
	for _, row := range p.rows {
		if handle := p.cell(row, colHandle); handle != "" && p.raw(row, colValue)+p.raw(row, colSKU) != "" { // others add an image
			if variants[handle] == nil {
				handles = append(handles, handle)
			}
			variants[handle] = append(variants[handle], row)
		}
	}
	var kept []int
	for _, at := range p.columns {
		kept = append(kept, at)
	}
	slices.Sort(kept)
	record := func(row sheet.Row, added ...string) (cells []string) {
		for _, at := range kept {
			cells = append(cells, row.Cell(at))
		}
		return append(cells, added...)
	}
	records := [][]string{record(p.header, metafields...)}
	originOf := func(row sheet.Row) Origin { return origins[strings.TrimPrefix(p.cell(row, colSKU), "'")] }
	for _, handle := range handles {
		rows := variants[handle]
		if !slices.ContainsFunc(rows, func(row sheet.Row) bool { return originOf(row).Text != "" }) {
			continue
		}
		origin := originOf(rows[0])
		if slices.ContainsFunc(rows, func(row sheet.Row) bool { return originOf(row).Text != origin.Text }) {
			origin, mixed = Origin{}, append(mixed, handle)
		} else if count++; len(rows) > 1 {
			origin.Link = ""
		}
		for _, row := range rows {
			records = append(records, record(row, origin.Text, origin.Link))
			origin = Origin{}
		}
	}
	var out bytes.Buffer // not sheet.Write, whose guard against formulas would change an option such as "+2 cm"
	err = csv.NewWriter(&out).WriteAll(records)
	return out.Bytes(), count, mixed, err
}
