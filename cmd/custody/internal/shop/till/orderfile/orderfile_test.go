package orderfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// All files here are made up.
const shopifyHeader = "Name,Financial Status,Currency,Subtotal,Total,Discount Amount,Created at,Lineitem quantity,Lineitem price," +
	"Lineitem sku,Lineitem fulfillment status,Cancelled at,Payment Method,Refunded Amount,Lineitem discount,Receipt Number\n"

const at = "2026-03-02 10:00:00 -0500"

var samples = map[string]struct{ file, want string }{
	"discounts of the order and of a line": {
		shopifyHeader + "#1,paid,USD,360,400,50," + at + ",2,105,A,pending,,Cash,0,10,\n#1,,,,,,,1,200,B,pending,,,,0,\n",
		"sale #1 2 A 18000USD[{cash 20000 }]|sale #1 1 B 18000USD[{cash 20000 }]",
	},
	"refunds and cancellations": {
		shopifyHeader + "#4,partially_refunded,USD,9,9,0," + at + ",1,9,D,pending,,,5,0,\n#3,paid,USD,9,9,0," + at + ",1,9,C,fulfilled," + at + ",,0,0,\n" +
			"#2,pending,USD,9,9,0," + at + ",1,9,B,pending,,,0,0,\n#1,refunded,USD,9,9,0," + at + ",1,9,A,fulfilled,,,9,0,\n",
		"reversed #1 1 A 900USD[]|ignored #2 1 B 900USD[]|unclear #3 1 C 900USD[]|unclear #4 1 D 900USD[]",
	},
	"Square, newest first": {
		"Date,Time,Item,Qty,SKU,Gross Sales,Discounts,Net Sales,Tax,Transaction ID,Event Type\n" +
			"3/2/26,1:05 PM,Ring,-1.0,A,-$5.00,$0.00,-$5.00,$0.00,a,Refund\n3/2/26,9:00 AM,Ring,1.0,A,\"$1,500.00\",-$100.00,\"$1,400.00\",$9.00,b,Payment\n",
		"sale b 1 A 140000USD[]|return a 1 A 0[]",
	},
	"Lightspeed with change": {
		"Date,Receipt Number,Line Type,Quantity,Subtotal,Sales Tax,Total,Paid,Details,Status,Sku\n" +
			"2026-03-02 10:00,7,Sale,1,100,8,108,,1 X Ring,CLOSED,\n2026-03-02 10:00,7,Sale Line,1,100,8,108,,Ring,,A\n" +
			"2026-03-02 10:00,7,Payment,,,,,60,Cash,,\n2026-03-02 10:00,7,Payment,,,,,-2,Cash,,\n2026-03-02 10:00,7,Payment,,,,,50,Credit Card,,\n",
		"sale 7 1 A 10000USD[{cash 5800 } {card 5000 }]",
	},
	"plain, with rows to add up": {
		"Sales\nreceipt;date;SKU;quantity;price;payment\n1;02.03.2026;A;1;1.200,50 €;Gift card\n1;02.03.2026;A;2;10,00 €;Gift card\nTotal;;;3;;\n",
		"sale 1 3 A 122050EUR[{voucher 122050 }]",
	},
	"WooCommerce": {
		"Order Number,Order Status,Order Date,SKU,Quantity,Quantity (- Refund),Item Cost\n1,wc-cancelled," + at + ",A,1,1,5\n2,Failed," + at +
			",B,1,1,5\n3,Refunded," + at + ",C,1,0,5\n4,Engraving," + at + ",D,1,1,5\n5,Completed," + at + ",E,2,2,5\n6,," + at +
			",F,1,1,5\n7,Completed," + at + ",G,2,1,5\n",
		"reversed 1 1 A 500USD[]|ignored 2 1 B 500USD[]|reversed 3 1 C 500USD[]|unclear 4 1 D 500USD[]|sale 5 2 E 1000USD[]|" +
			"unclear 6 1 F 500USD[]|unclear 7 2 G 1000USD[]",
	},
	"statuses in further columns": {
		"receipt,date,SKU,qty,Status,Payment Status,Result\n1," + at + ",A,1,Closed,Failed,\n2," + at + ",B,1,Closed,Paid,Canceled\n",
		"ignored 1 1 A 0[]|unclear 2 1 B 0[]",
	},
	"Etsy": {
		"Sale Date,Quantity,Price,Discount Amount,Transaction ID,Order ID,SKU\n3/2/26,1,700,200,41,9,A\n3/2/26,1,300,0,42,9,B\n",
		"sale 9 1 A 56000USD[]|sale 9 1 B 24000USD[]",
	},
	"WooCommerce's default columns": {
		"Order Number,Order Status,Order Date,SKU,Quantity (- Refund),Item Cost\n1,Completed," + at + ",A,2,5\n2,Refunded," + at + ",B,0,5\n",
		"sale 1 2 A 1000USD[]|unclear 2 0 B 0[]",
	},
	"Wix": {
		"Order number,Date created,SKU,Qty,Quantity refunded,Price,Delivery country,Payment status,Total,Fulfillment status\n" +
			"1,\"Mar 2, 2026\",A,2,0,5,DEU,Paid,17,Fulfilled\n2,\"Mar 2, 2026\",B,1,0,5,USA,Unpaid,5,Unfulfilled\n" +
			"3,\"Mar 2, 2026\",C,1,1,5,USA,Paid,5,Fulfilled\n4,\"Mar 2, 2026\",D,1,0,5,USA,Paid,5,Canceled\n",
		"sale 1 2 A 1000USD[]|ignored 2 1 B 500USD[]|unclear 3 1 C 500USD[]|unclear 4 1 D 500USD[]",
	},
	"one number at several tills, and rows that repeat less": {
		"receipt,date,Outlet,Register,SKU,qty,customer\n1,2026-03-02,North,1,A,1,\n1,2026-03-02,South,1,A,2,\n1,2026-03-02,,,A,4,\n",
		"sale 1 1 A 0[]|sale 1 6 A 0[]",
	},
	"one number at several times": {
		"receipt,date,SKU,qty,customer\n1,2026-03-02 10:05,A,1,A Customer\n1,2026-03-02 10:06,A,2,A Customer\n1,2026-03-02 14:40,A,4,\n",
		"sale 1 3 A 0[]|sale 1 4 A 0[]",
	},
	"Lightspeed with a payment at another register": {
		"Date,Receipt Number,Line Type,Register,Quantity,Subtotal,Paid,Details,Sku\n2026-03-02 10:00,7,Sale,Front,1,100,,,\n" +
			"2026-03-02 10:01,7,Sale Line,Front,1,100,,,A\n2026-03-02 16:00,7,Payment,Back,,,100,Cash,\n",
		"sale 7 1 A 10000USD[{cash 10000 }]",
	},
	"bad rows": {
		"receipt,date,SKU,quantity,price\n1,2026-03-02,A,0.5,1\n2,2026-03-02,B,1,-1\n3,2026-03-02,C,1,5-6\n4,2026-03-02,D,1,1,500\n5,2026-03-02,E,1.000,\n",
		"unclear 1 0 A 0USD[]|unclear 2 1 B 100USD[]|unclear 3 1 C 0[]|unclear 4 1 D 100USD[]|unclear 5 0 E 0[]",
	},
}

func TestRead(t *testing.T) {
	for name, c := range samples {
		f, err := Read([]byte(c.file), Options{Country: "US"})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var got []string
		for _, l := range f.Lines {
			got = append(got, fmt.Sprintf("%s %s %d %s %d%s%v", l.Kind, l.Order, l.Quantity, l.SKU, l.Cents, l.Currency, l.Payments))
			if l.Day != "2026-03-02" {
				t.Errorf("%s: the day is %q", name, l.Day)
			}
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s:\n%s, expected\n%s", name, strings.Join(got, "|"), c.want)
		}
	}
}

func TestNothingIsGuessed(t *testing.T) {
	const header = "receipt,date,SKU,quantity,price\n"
	for file, want := range map[string]string{
		header + "1,3/4/2026,A,1,5\n":                        "two ways",
		header + "1,2026-03-04,A,1,$5\n":                     "currency",
		header + "1,13/4/2026,A,1,5\n2,4/13/2026,A,1,5\n":    "others the month",
		"receipt,date,quantity\n1,2026-03-04,1\n":            `no column "SKU"`,
		"Bon-Nr,date,Menge\n1,2026-03-04,1\n":                "receipt=HEADER, SKU=HEADER and quantity=HEADER",
		header + strings.Repeat("1,2026-03-04\n", RowsMax+1): "more than",
	} {
		if _, err := Read([]byte(file), Options{Country: "BE"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: %v, expected %q", file, err, want)
		}
	}
}

const products = "Handle,Title,Option1 Name,Option1 Value,Variant SKU,Variant Price,Image Src\n" +
	"ring,Ring,Title,Default Title,A,5,a.jpg\nring,,,,,,b.jpg\nchain,Chain,Length,+2 cm,B,5,\nchain,,,+4 cm,C,5,\n" +
	"band,Band,Size,6,D,5,\nband,,,7,E,5,\nbox,Box,Title,Default Title,F,5,\n"

func TestProductsKeepTheirVariants(t *testing.T) {
	p, err := ReadProducts([]byte(products), "")
	if err != nil {
		t.Fatal(err)
	}
	file, count, mixed, err := p.Update(map[string]Origin{"A": {"a", "1"}, "B": {"b", "2"}, "C": {"b", "3"}, "D": {"d", "4"}})
	want := "Handle,Title,Option1 Name,Option1 Value,Variant SKU," + strings.Join(metafields, ",") + "\n" +
		"ring,Ring,Title,Default Title,A,a,1\nchain,Chain,Length,+2 cm,B,b,\nchain,,,+4 cm,C,,\nband,Band,Size,6,D,,\nband,,,7,E,,\n"
	if string(file) != want || count != 2 || fmt.Sprint(mixed) != "[band]" || err != nil {
		t.Errorf("%s%d products, mixed %v, %v", file, count, mixed, err)
	}
}

func TestChosenColumnsAndStatuses(t *testing.T) {
	file := []byte("Slip,date,SKU,qty,price,Charged,Step,Ship Country\n1,2026-03-02,A,2,9,15,Collected,Germany\n")
	o := Options{Country: "US", Columns: []string{"receipt=slip", "total=Charged", "status=Step"}, Completed: []string{"collected"}}
	f, err := Read(file, o)
	if err != nil {
		t.Fatal(err)
	}
	if l := f.Lines[0]; l.Kind != Sale || l.Cents != 1500 || l.Country != "DE" || f.Columns[4] != (Column{Header: "price"}) {
		t.Errorf("%+v", f)
	}
	for _, choice := range []string{"status", "color=Step", "status=Stage"} {
		if _, err := Read(file, Options{Country: "US", Columns: []string{"receipt=Slip", choice}}); err == nil {
			t.Errorf("%s is accepted", choice)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(products))
	for _, c := range moneyCases {
		f.Add([]byte(c.file()))
	}
	for _, c := range samples {
		f.Add([]byte(c.file))
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if p, err := ReadProducts(content, ""); err == nil {
			if _, _, _, err := p.Update(map[string]Origin{"A": {"a", "1"}}); err != nil {
				t.Fatal(err)
			}
		}
		file, err := Read(content, Options{Country: "US"})
		if err != nil {
			return
		}
		for _, l := range file.Lines {
			explained := l.Kind == Unclear || l.Kind == Ignored
			if explained && l.Reason == "" || !explained && (l.Order == "" || l.SKU == "" || l.Day == "" || l.Quantity == 0 || l.Quantity > quantityMax) {
				t.Fatalf("%+v", l)
			}
		}
	})
}

func TestProductsWithFormulasAreLeftOut(t *testing.T) {
	p, err := ReadProducts([]byte(products+"cuff,Cuff,Size,6,G,5,\ncuff,,,'=2+5,H,5,\n"), "")
	if err != nil {
		t.Fatal(err)
	}
	file, count, _, err := p.Update(map[string]Origin{"A": {"a", "1"}, "G": {"g", "2"}, "H": {"g", "3"}})
	if strings.Contains(string(file), "cuff") || count != 1 || fmt.Sprint(p.Unsafe) != "[cuff]" || err != nil {
		t.Errorf("%s%d products, unsafe %v, %v", file, count, p.Unsafe, err)
	}
}

func TestLongCustomer(t *testing.T) {
	for _, file := range []string{
		"receipt,date,SKU,quantity,price,customer\n1,2026-03-02,A,1,5,",
		"Name,Financial Status,Created at,Lineitem quantity,Lineitem price,Lineitem sku,Billing Name\n#1,paid," + at + ",1,5,A,",
	} {
		for length, want := range map[int]Kind{words.NameRunesMax: Sale, words.NameRunesMax + 1: Unclear} {
			f, err := Read([]byte(file+strings.Repeat("a", length)), Options{Country: "US"})
			if err != nil {
				t.Fatal(err)
			}
			if l := f.Lines[0]; l.Kind != want || words.CheckName(l.Customer) != nil {
				t.Errorf("%s, %d characters: %s, %s", f.Source, length, l.Kind, l.Reason)
			}
		}
	}
}
