package orderfile

import (
	"strings"
	"testing"
)

func firstLine(t *testing.T, file string) Line {
	t.Helper()
	f, err := Read([]byte(file), Options{Country: "US"})
	if err != nil {
		t.Fatal(err)
	}
	return f.Lines[0]
}

func TestEvidenceAgainstASale(t *testing.T) {
	for want, cells := range map[Kind][]string{
		Unclear: {
			"Event Type=Void", "Event Type=Adjustment", "Item=Stone (Voided)", "Date Paid=", "Paid=No", "Paid=0.00", "Paid=400",
			"Is Cancelled=Yes", "Notes=cancelled by customer", "Comment=not yet paid", "Estado=Cancelado", "Type=Memo",
			"Refund Date=2026-03-03", "Returned=Y", "Returned=✓", "Qty Returned=1", "Balance Due=600", "Payment=Declined",
			"quantity delivered=0", "Qty Shipped=3", "UOM=Dozen",
		},
		Sale: {
			"Event Type=Payment", "Item=Return to Tiffany", "Item=Into the Void ring", "Collection=Return to Tiffany",
			"Refunded Amount=0.00", "Refunds=0.00 USD", "Date Paid=3/2/26", "Paid=Yes", "Paid=1", "Paid=1080", "Paid=Transfer",
			"Is Cancelled=No", "Returned=Not returned", "Notes=no refund", "Notes=cannot be returned", "Estado=Jalisco", "Type=Ring",
			"Memo=gift", "Stock Type=Memo", "Return By=2026-04-01", "Returning Customer=Yes", "Date Shipped=", "Balance Due=$0.00",
			"quantity delivered=1", "UOM=Each",
		},
	} {
		for _, cell := range cells {
			header, text, _ := strings.Cut(cell, "=")
			if l := firstLine(t, "receipt,date,SKU,qty,price,"+header+"\n1,2026-03-02,A,1,1000,"+text+"\n"); l.Kind != want {
				t.Errorf("%s: %s %s", cell, l.Kind, l.Reason)
			}
		}
	}
}

func TestCustomerInTwoColumns(t *testing.T) {
	l := firstLine(t, "Order Number,Order Date,SKU,Quantity,First Name (Billing),Last Name (Billing)\n1,2026-03-02,A,1,Customer,A\n")
	if l.Customer != "Customer A" {
		t.Errorf("%q", l.Customer)
	}
}
