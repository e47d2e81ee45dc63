package stocklist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
)

// webShop is the layout of a Shopify or WooCommerce export. unfold turns it into a plain table.
type webShop struct {
	name       string
	headerLine int
	headers    []string
	byKey      map[string]int
	pairs      [][2]int // columns with the name and the value of an option
	options    []string // the names in them, which become columns
	inherited  []int    // columns that a variant takes from its product
}

var (
	optionName = regexp.MustCompile(`^(option\d|attribute\d+)name$`)
	// shopSettings matches the keys of columns that say nothing of the goods.
	shopSettings = regexp.MustCompile(`^(option\d|attribute\d|seo|googl|image|included|unitprice|compareat|priceinternational|download|` +
		`variant(inventory[tp]|ful|compare|requires|tax|weightunit|image|barcode)|inventory[tp]|weightunit|` +
		`(url)?handle$|published|giftcard|instock$|isfeatured|visibility|datesale|tax|lowstock|backorders|soldindiv|allowcustomer|` +
		`purchasenote|shippingclass|parent$|grouped|upsells|crosssells|externalurl|buttontext|position$|colorproductmetafields)`)
)

// optionsMax limits the columns that options add.
const optionsMax = 40

// findWebShop returns nil for any other layout.
func findWebShop(s *sheet.Sheet) *webShop {
	for row := range s.Rows {
		w := &webShop{headerLine: row.Line, headers: row.Cells, byKey: map[string]int{}}
		for i, text := range slices.Backward(row.Cells) {
			w.byKey[parse.Key(text)] = i
		}
		switch {
		case w.at("handle", "urlhandle") >= 0 && w.at("title") >= 0:
			w.name = "Shopify"
		case w.at("type") >= 0 && w.at("name") >= 0 && w.at("sku") >= 0 && w.at("instock", "regularprice", "attribute1name") >= 0:
			w.name = "WooCommerce"
		default:
			return nil
		}
		w.findOptions(s)
		return w
	}
	return nil
}

// at returns the index of the first of the columns that exists, or -1.
func (w *webShop) at(keys ...string) int {
	for _, key := range keys {
		if i, ok := w.byKey[key]; ok {
			return i
		}
	}
	return -1
}

func (w *webShop) cell(row sheet.Row, keys ...string) string {
	if i := w.at(keys...); i >= 0 {
		return row.Cell(i)
	}
	return ""
}

func (w *webShop) findOptions(s *sheet.Sheet) {
	for i, text := range w.headers {
		key := parse.Key(text)
		if m := optionName.FindStringSubmatch(key); m != nil {
			if value := w.at(m[1]+"value", m[1]+"values"); value >= 0 {
				w.pairs = append(w.pairs, [2]int{i, value})
				w.inherited = append(w.inherited, i)
			}
		}
		if metafield.MatchString(text) || slices.Contains([]string{
			"title", "bodyhtml", "description", "shortdescription", "vendor", "productcategory", "categories", "tags", "status",
		}, key) || key == "type" && w.name == "Shopify" {
			w.inherited = append(w.inherited, i)
		}
	}
	for row := range s.Rows {
		for _, pair := range w.pairs {
			name := row.Cell(pair[0])
			if row.Line > w.headerLine && name != "" && name != "Title" && w.option(name) < 0 && len(w.options) < optionsMax {
				w.options = append(w.options, strings.Clone(name))
			}
		}
	}
}

func (w *webShop) option(name string) int {
	return slices.IndexFunc(w.options, func(have string) bool { return strings.EqualFold(have, name) })
}

// unfold returns a table with one row for each variant and a column for each option.
// Rows of pictures, and products that are only the heading of their variants, are left out.
func (w *webShop) unfold(s *sheet.Sheet) *sheet.Sheet {
	plain := *s
	plain.Rows = func(yield func(sheet.Row) bool) {
		products := map[string]sheet.Row{}
		for row := range s.Rows {
			switch {
			case row.Line == w.headerLine:
				row.Cells = slices.Concat(row.Cells, w.options)
			case row.Broken > 0 || len(row.Cells) > len(w.headers):
				row.Cells = slices.Concat(row.Cells, w.options) // stays too wide, and is refused
			default:
				product, isGoods := w.productOf(row, products)
				if !isGoods {
					continue
				}
				row = w.variant(row, product)
			}
			if !yield(row) {
				return
			}
		}
	}
	return &plain
}

// productOf returns the row that a variant inherits from, and notes a new product.
func (w *webShop) productOf(row sheet.Row, products map[string]sheet.Row) (product sheet.Row, isGoods bool) {
	keep := func(key string) {
		kept := row
		kept.Cells = slices.Clone(row.Cells)
		products[key] = kept
	}
	if w.name == "Shopify" {
		handle := w.cell(row, "handle", "urlhandle")
		if w.cell(row, "title") != "" {
			clear(products)
			keep(handle)
			return row, !isYes(w.cell(row, "giftcard"))
		}
		return products[handle], w.cell(row, "variantsku", "sku")+w.cell(row, "option1value")+w.cell(row, "variantprice", "price") != ""
	}
	kind := strings.ToLower(w.cell(row, "type"))
	if strings.HasPrefix(kind, "variable") {
		keep(w.cell(row, "sku"))
		keep("id:" + w.cell(row, "id"))
		delete(products, "")
		return row, false
	}
	return products[w.cell(row, "parent")], !strings.Contains(kind, "virtual") && kind != "grouped" && kind != "external"
}

func (w *webShop) variant(row, product sheet.Row) sheet.Row {
	cells := make([]string, len(w.headers)+len(w.options))
	copy(cells, row.Cells)
	for _, i := range w.inherited {
		cells[i] = cmp.Or(cells[i], product.Cell(i))
	}
	number := []string{cmp.Or(w.cell(row, "handle", "urlhandle"), w.cell(row, "id"))}
	for _, pair := range w.pairs {
		// A product lists the values of all its variants.
		if at := w.option(product.Cell(pair[0])); at >= 0 && w.name != "Shopify" && !strings.Contains(product.Cell(pair[1]), ",") {
			cells[len(w.headers)+at] = cmp.Or(cells[len(w.headers)+at], product.Cell(pair[1]))
		}
		if at := w.option(cells[pair[0]]); at >= 0 && cells[pair[1]] != "" {
			cells[len(w.headers)+at] = cells[pair[1]]
			number = append(number, cells[pair[1]])
		}
	}
	if sku := w.at("variantsku", "sku"); sku >= 0 {
		if w.name != "Shopify" {
			number = number[:1]
		}
		cells[sku] = cmp.Or(strings.TrimPrefix(cells[sku], "'"), strings.Join(number, " / "))
	}
	if stock := w.at("stock"); stock >= 0 && w.cell(row, "instock") == "0" {
		cells[stock] = "0"
	}
	row.Cells = cells
	return row
}

// meaning returns what a column of the export means whatever its cells, or "".
func (w *webShop) meaning(c *column) string {
	if c.index >= len(w.headers) {
		return ""
	}
	switch key := parse.Key(c.text); {
	case c.index == w.at("variantsku", "sku", "handle", "urlhandle"):
		return "stock"
	case key == "stock" || key == "variantinventoryqty" || key == "inventoryquantity":
		return "in-stock"
	case key == "title" || key == "name":
		return "name"
	case key == "vendor" && c.share(func(name string) bool { return parse.Key(name) == parse.Key(c.samples[0]) }) == 100: // the shop's own name, unless it was changed
		return "note"
	case shopSettings.MatchString(key), w.name == "WooCommerce" && (key == "type" || key == "id"), key == "status" && w.name == "Shopify":
		return "note"
	}
	return ""
}
