package orderfile

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// column is the meaning of a column.
type column string

const (
	colOrder      column = "receipt"
	colDay        column = "date"
	colTime       column = "time"
	colSKU        column = "SKU"
	colQuantity   column = "quantity"
	colGoods      column = "goods"
	colUnitPrice  column = "price"
	colNet        column = "net"
	colTotal      column = "total"
	colDiscount   column = "discount"
	colTax        column = "tax"
	colCurrency   column = "currency"
	colMeans      column = "payment"
	colPaid       column = "paid"
	colCustomer   column = "customer"
	colRowType    column = "type"
	colStatus     column = "status"
	colDetails    column = "details"
	colFulfilment column = "fulfilment"
	colCancelled  column = "cancelled"
	colRefunded   column = "refunded"
	colOrderOff   column = "order discount"
	colStreet     column = "street"
	colCity       column = "city"
	colZip        column = "zip"
	colCountry    column = "country"
)

// orderColumns has the headers of each column as parse.Key returns them, the best first.
var orderColumns = map[column]string{
	colOrder: "receipt receiptno transactionid saleid ordernumber orderno order orderid invoice invoicenumber invoiceno " +
		"receiptnumber receiptid ticket transaction",
	colDay:        "createdat date saledate orderdate datetime day",
	colTime:       "time",
	colSKU:        "lineitemsku sku customsku itemsku productsku stocknumber stockno stock",
	colQuantity:   "lineitemquantity quantity qty",
	colGoods:      "lineitemname item description product",
	colUnitPrice:  "lineitemprice unitprice priceeach price retail",
	colNet:        "netsales subtotal",
	colTotal:      "linetotal total totalprice amount",
	colDiscount:   "lineitemdiscount discount discounts",
	colTax:        "tax salestax",
	colCurrency:   "currency",
	colMeans:      "paymentmethod payment paymenttype tender tendertype paidby",
	colPaid:       "paid",
	colCustomer:   "billingname customername customer shippingname",
	colRowType:    "linetype eventtype",
	colStatus:     "financialstatus status",
	colDetails:    "details",
	colFulfilment: "lineitemfulfillmentstatus",
	colCancelled:  "cancelledat canceledat",
	colRefunded:   "refundedamount",
	colOrderOff:   "discountamount",
	colStreet:     "billingstreet address",
	colCity:       "billingcity",
	colZip:        "billingzip",
	colCountry:    "shippingcountry",
}

// table is the rows below a header.
type table struct {
	header  sheet.Row
	keys    []string // of the header's cells
	columns map[column]int
	rows    []sheet.Row
}

// readTable reads the sheet that has most of the columns.
func readTable(content []byte, columns map[column]string) (*table, error) {
	if len(content) > FileBytesMax {
		return nil, fault.New(fault.Invalid, "file", "it is larger than %d MB; export less at a time", FileBytesMax>>20)
	}
	headers := map[string]bool{}
	for _, keys := range columns {
		for key := range strings.FieldsSeq(keys) {
			headers[key] = true
		}
	}
	known := func(header string) bool { return headers[parse.Key(header)] }
	sheets, err := sheet.Read(content, sheet.Format{}, known)
	if err != nil {
		return nil, fault.At("file", err)
	}
	t, most := &table{columns: map[column]int{}}, 0
	var best *sheet.Sheet
	for _, s := range sheets {
		if header, count := s.Header(known); count > most && !s.Hidden {
			best, t.header, most = s, header, count
		}
	}
	if best == nil {
		return t, nil
	}
	for _, cell := range t.header.Cells {
		t.keys = append(t.keys, parse.Key(cell))
	}
	for c, keys := range columns {
		for key := range strings.FieldsSeq(keys) {
			if t.use(c, key) {
				break
			}
		}
	}
	for row := range best.Rows {
		if row.Line > t.header.Line && !slices.Equal(row.Cells, t.header.Cells) {
			t.rows = append(t.rows, row)
		}
		if len(t.rows) > RowsMax {
			return nil, fault.New(fault.Invalid, "file", "it has more than %d rows; export less at a time", RowsMax)
		}
	}
	return t, nil
}

// use gives a meaning to the column with a header, if there is one.
func (t *table) use(c column, key string) bool {
	at := slices.Index(t.keys, key)
	if at >= 0 {
		t.columns[c] = at
	}
	return at >= 0
}

func (t *table) headed(key string) bool { return slices.Contains(t.keys, key) }

func (t *table) has(c column) bool {
	_, ok := t.columns[c]
	return ok
}

// raw returns a cell as it is written, or "" without such a column.
func (t *table) raw(row sheet.Row, c column) string {
	if at, ok := t.columns[c]; ok {
		return row.Cell(at)
	}
	return ""
}

func (t *table) cell(row sheet.Row, c column) string {
	return strings.TrimSpace(words.OneLine(t.raw(row, c)))
}

func (t *table) word(row sheet.Row, c column) string { return parse.Key(t.raw(row, c)) }
