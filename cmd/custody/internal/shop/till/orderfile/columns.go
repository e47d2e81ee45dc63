package orderfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/platform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// column is the meaning of a column.
type column string

const (
	colOrder       column = "receipt"
	colDay         column = "date"
	colTime        column = "time"
	colZone        column = "time zone"
	colStore       column = "store"
	colRegister    column = "register"
	colSKU         column = "SKU"
	colQuantity    column = "quantity"
	colGoods       column = "goods"
	colUnitPrice   column = "price"
	colNet         column = "net"
	colTotal       column = "total"
	colDiscount    column = "discount"
	colTax         column = "tax"
	colCurrency    column = "currency"
	colMeans       column = "payment"
	colPaid        column = "paid"
	colPaidOn      column = "date paid"
	colFirstName   column = "first name"
	colLastName    column = "last name"
	colCustomer    column = "customer"
	colRowType     column = "type"
	colStatus      column = "status"
	colDetails     column = "details"
	colFulfilment  column = "fulfilment"
	colCancelled   column = "cancelled"
	colRefunded    column = "refunded"
	colOrderOff    column = "order discount"
	colStreet      column = "street"
	colCity        column = "city"
	colZip         column = "zip"
	colCountry     column = "country"
	colTransaction column = "transaction"
	colKept        column = "quantity after refunds"
	colCompleted   column = "completed"
	colDelivered   column = "delivered"
	colUnit        column = "unit"
	colIgnore      column = "ignore"
)

// orderColumns has the headers of each column as parse.Key returns them, the best first.
var orderColumns = map[column]string{
	colOrder: "receipt receiptno saleid ordernumber orderno order orderid transactionid invoice invoicenumber invoiceno " +
		"receiptnumber receiptid ticket transaction",
	colDay:   "createdat date saledate orderdate datetime day",
	colTime:  "time",
	colZone:  "timezone tz",
	colStore: "outlet outletname store storename storeno storenumber storeid shop shopname branch",
	colRegister: "register registername registerno registernumber registerid till tillname tillno tillnumber tillid " +
		"terminal terminalid workstation",
	colSKU:        "lineitemsku sku customsku itemsku productsku stocknumber stockno stock",
	colQuantity:   "lineitemquantity quantity qty",
	colGoods:      "lineitemname item itemname description product productname",
	colUnitPrice:  "lineitemprice unitprice priceeach price itemprice retail",
	colNet:        "netsales subtotal",
	colTotal:      "linetotal total totalprice amount itemtotal receipttotal",
	colDiscount:   "lineitemdiscount discount discounts itemdiscount linediscount discountpct itemdiscountpct linediscountpct",
	colTax:        "tax salestax taxamount vat vatamount gst hst taxpct salestaxpct vatpct",
	colCurrency:   "currency currencycode ordercurrency",
	colMeans:      "paymentmethodtitle paymentmethod payment paymenttype tender tendertype paidby",
	colPaid:       "paid ispaid paidyn fullypaid paidinfull paymentreceived amountpaid paidamount totalpaid bezahlt pagado paye betaald",
	colPaidOn:     "datepaid paiddate paidat paidon paymentdate",
	colFirstName:  "firstnamebilling billingfirstname customerfirstname firstname firstnameshipping shippingfirstname",
	colLastName:   "lastnamebilling billinglastname customerlastname lastname surname lastnameshipping shippinglastname",
	colCustomer:   "billingname customername customer shippingname fullnamebilling shipname buyer",
	colRowType:    "linetype eventtype",
	colStatus:     "orderstatus status financialstatus",
	colDetails:    "details",
	colFulfilment: "lineitemfulfillmentstatus",
	colCancelled:  "cancelledat canceledat cancelled canceled voided void",
	colRefunded:   "refundedamount refundamount orderrefundamount totalrefunded",
	colOrderOff:   "discountamount orderdiscount cartdiscount cartdiscountamount",
	colStreet:     "billingstreet address address12billing billingaddress1",
	colCity:       "billingcity citybilling",
	colZip:        "billingzip postcodebilling billingpostcode",
	colCountry: "shippingcountry shipcountry shiptocountry deliverycountry shippingcountrycode countrycodeshipping " +
		"countrynameshipping countryshipping destinationcountry",
	colTransaction: "transactionid",
	colKept:        "quantityrefund",
	colDelivered:   "quantitydelivered qtydelivered deliveredquantity deliveredqty quantityshipped qtyshipped shippedquantity shippedqty",
	colUnit:        "uom unitofmeasure",
	colCompleted:   "completed iscompleted complete iscomplete",
}

var (
	statusHeader      = lazyregexp.New(`status|statut|^estadodel|^(order|sale|payment)state$`)
	otherStatusHeader = lazyregexp.New(`tax|stock|ship|fulfil|deliver|customer|product|sync|export|mail|date`)
)

// chooseOrderColumns applies the file's profile, then the user's choices, and then the answers about further columns.
func (t *table) chooseOrderColumns(o Options) error {
	t.profile = platform.FindOrders(t.keys)
	for meaning, keys := range t.profile.Columns {
		t.useFirst(column(meaning), keys)
	}
	for _, meaning := range t.profile.Unused {
		delete(t.columns, column(meaning))
	}
	if !t.isKnownExport() && t.leavesDiscountsOpen() { // the shop is asked about them
		delete(t.columns, colDiscount)
		if !t.headed("itemtotal") { // see orderDiscount
			delete(t.columns, colOrderOff)
		}
	}
	var ignored []int
	for _, choice := range o.Columns {
		meaning, at, err := t.parseChoice(choice)
		if err != nil {
			return err
		}
		dropped, err := t.choose(meaning, at)
		if err != nil {
			return err
		}
		ignored = append(ignored, dropped...)
	}
	return t.applyColumnAnswers(t.findUnused(ignored), o.answer)
}

// isKnownExport reports whether the file has the layout of a platform, so that the meaning of its columns is known.
func (t *table) isKnownExport() bool { return t.profile.Name != "" }

// Meanings returns the names of all that a column can be read as.
func Meanings() (names []string) {
	for _, c := range slices.Sorted(maps.Keys(orderColumns)) {
		names = append(names, string(c))
	}
	return append(names, ColumnIgnored)
}

// checkNeededColumns returns an error that names all columns that the file must have, and lacks.
func (t *table) checkNeededColumns() error {
	var missing, choices []string
	for _, c := range []column{colOrder, colDay, colSKU, colQuantity} {
		if !t.has(c) {
			missing, choices = append(missing, fmt.Sprintf("%q", c)), append(choices, string(c)+"=HEADER")
		}
	}
	if missing == nil {
		return nil
	}
	return fault.New(fault.Invalid, "file", "it has no column %s: expected Shopify's order export, or a till's export by item with "+
		"receipt, date, SKU, quantity and price; if it has other headers, name each column, as in %s",
		telling.List(missing, "or"), telling.List(choices, "and"))
}

// parseChoice reads MEANING=HEADER.
func (t *table) parseChoice(choice string) (meaning column, at int, _ error) {
	name, header, found := strings.Cut(choice, "=")
	names := Meanings()
	n := slices.IndexFunc(names, func(known string) bool { return parse.Key(known) == parse.Key(name) })
	if !found || n < 0 {
		return "", 0, fault.New(fault.Invalid, "column", "%.60q: expected a meaning and a header, as in status=Stage; the meanings are %s",
			choice, strings.Trim(fmt.Sprintf("%q", names), "[]"))
	}
	at = slices.Index(t.header.Cells, strings.TrimSpace(header))
	if at < 0 && keyOf(header) != "" {
		at = slices.Index(t.keys, keyOf(header))
	}
	if at < 0 {
		return "", 0, fault.New(fault.Invalid, "column", "the file has no column %.60q; write its header as it is in the file", header)
	}
	return column(names[n]), at, nil
}

// choose gives a column the meaning that the user has named. It returns the columns that the user has thereby ruled out.
func (t *table) choose(meaning column, at int) (ignored []int, _ error) {
	takesNoRate := slices.Contains(amountColumns, meaning) && !slices.Contains(rateColumns, meaning)
	if t.units[at].isPercent && takesNoRate {
		return nil, fault.New(fault.Invalid, "column", "%.60q has percentages, and the %s is an amount; name another column",
			t.header.Cells[at], meaning)
	}
	maps.DeleteFunc(t.columns, func(_ column, used int) bool { return used == at })
	if meaning == colIgnore {
		return []int{at}, nil
	}
	if meaning == colDiscount && t.leavesDiscountsOpen() {
		t.addDeduction(at)
		return nil, nil
	}
	if slices.Contains(priceColumns, meaning) { // no other may outrank it
		for _, c := range []column{colUnitPrice, colNet, meaning} {
			if t.has(c) {
				ignored = append(ignored, t.columns[c])
				delete(t.columns, c)
			}
		}
		t.isTotalChosen = meaning != colUnitPrice
	}
	t.columns[meaning] = at
	return ignored, nil
}

// findUnused finds the further columns of statuses, and returns the other columns without a meaning.
func (t *table) findUnused(ignored []int) (unused []int) {
	t.statuses = []column{colStatus}
	used := slices.AppendSeq(ignored, maps.Values(t.columns))
	for at, key := range t.keys {
		if slices.Contains(used, at) || t.profile.OrderTotals {
			continue
		}
		isStatusOfSale := statusHeader.MatchString(key) && !otherStatusHeader.MatchString(key)
		if !isStatusOfSale || len(t.statuses) == statusesMax {
			unused = append(unused, at)
			continue
		}
		c := colStatus
		if t.has(c) {
			c = column(fmt.Sprint(colStatus, " ", len(t.statuses)+1))
			t.statuses = append(t.statuses, c)
		}
		t.columns[c] = at
	}
	return unused
}

const statusesMax = 8

// isAfterDiscounts reports whether a column has what goods were sold for. A subtotal or an amount may be before discounts.
func (t *table) isAfterDiscounts(c column) bool {
	return t.has(c) && (t.isTotalChosen || !t.isHeaded(c, "subtotal", "itemtotal", "amount"))
}

// leavesDiscountsOpen reports whether the file's only prices may be before or after its discounts.
func (t *table) leavesDiscountsOpen() bool {
	isSettled := t.has(colUnitPrice) || t.isAfterDiscounts(colNet) || t.isAfterDiscounts(colTotal)
	return t.hasPrice() && !isSettled
}

func (t *table) addDeduction(at int) {
	c := column(fmt.Sprint("deduction ", len(t.deductions)+1))
	t.deductions = append(t.deductions, c)
	t.columns[c] = at
}

var (
	priceColumns  = []column{colUnitPrice, colNet, colTotal}
	rateColumns   = []column{colDiscount, colTax} // may have a percentage of the price
	amountColumns = slices.Concat(priceColumns, rateColumns, []column{colOrderOff, colPaid, colRefunded})
)

func (t *table) hasPrice() bool { return slices.ContainsFunc(priceColumns, t.has) }

// Column is a column of an export.
type Column struct {
	Header  string `json:"header"`
	Meaning string `json:"meaning,omitempty"` // empty if it is ignored
}

// Columns are in the order of the file.
type Columns []Column

func (t *table) describeColumns() Columns {
	all := make(Columns, len(t.keys))
	for at, header := range t.header.Cells {
		all[at].Header = fmt.Sprintf("%.60s", words.OneLine(header))
	}
	for _, c := range slices.Sorted(maps.Keys(t.columns)) {
		if at := t.columns[c]; all[at].Meaning == "" {
			all[at].Meaning = string(c)
		}
	}
	return slices.DeleteFunc(all, func(c Column) bool { return c.Header == "" })
}

// Sentences names the used and the ignored columns.
func (all Columns) Sentences() []string {
	var used, ignored []string
	for _, c := range all {
		switch {
		case c.Meaning == "":
			ignored = append(ignored, c.Header)
		case strings.EqualFold(c.Meaning, c.Header):
			used = append(used, c.Header)
		default:
			used = append(used, c.Header+" as "+c.Meaning)
		}
	}
	sentences := []string{"Columns used: " + strings.Join(used, ", ") + "."}
	if ignored != nil {
		sentences = append(sentences, "Columns ignored: "+words.Some(ignored, 100, "and")+".")
	}
	return sentences
}
