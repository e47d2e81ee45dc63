package main

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

func TestOrdersAndOriginsByPageAndCommand(t *testing.T) {
	t.Parallel()
	b := &shopDay{Browser: browsertest.New(t), t: t}
	d := newPageDealer(t, pageLedger(t, 1), 0, "North Gems")
	for _, sku := range []string{"R-1", "R-2", "R-3"} {
		d.stone(sku)
	}
	d.open("--passphrase-file=passphrase")
	const till = "receipt,date,SKU,quantity,price,payment\n1,2020-02-03,R-1,1,900 USD,card\n1,2020-02-03,<b>X-9,2,5 USD,card\n" +
		"2,2020-02-03,R-2,1,700 USD,cash\n3,2020-02-04,R-2,-1,700 USD,cash\n"
	b.Open(d.Address + "sales")
	b.Click("Import sales")
	b.Choose("The export", "made-up.csv", []byte(till))
	b.Fill("Columns with other headers", "ignore=payment")
	b.Click("Look at it")
	b.Shows("For you to check", "Does your stock still include the goods", "Leave these lines out")
	b.Inspect("orders-question")
	b.Click("It includes them, so record the sales")
	b.Shows("2 to sell, 1 to take back, 1 unknown SKU", "<b>X-9", "Columns ignored: payment")
	b.Inspect("orders-preview")
	b.Click("Sign 3 lines")
	b.Shows("2 sold, 1 taken back, 1 unknown SKU")

	d.file("till.csv", till+"4,2020-02-05,R-3,1,5 USD,card\n")
	wantText(t, d.types("orders", "till.csv"), "1 not recorded", "(1 line)", "--answer early=record")
	d.isRefused("--yes", "orders till.csv --answer early=record")
	wantText(t, d.types("orders", "till.csv", "--answer", "early=record", "--yes"), "1 sold, 3 already recorded, 1 unknown SKU", "X-9")

	const withClerk = "receipt,date,SKU,quantity,price,Clerk,Till note\n5,2020-02-06,R-2,1,700 USD,North,gift\n"
	d.file("till.csv", withClerk)
	wantText(t, d.types("orders", "till.csv"), `"Clerk" (such as "North")`, "--answer columns=harmless", "column:Clerk=currency")
	b.Open(d.Address + "sales")
	b.Click("Import sales")
	b.Choose("The export", "made-up.csv", []byte(withClerk))
	b.Click("Look at it")
	b.Click("None of these columns changes what was paid")
	b.Shows("1 × R-2 for 700 USD")

	b.Open(d.Address + "sales")
	b.Click("Origins for a web shop")
	b.Inspect("origins-form")
	b.Choose("For Shopify", "made-up.csv", []byte("Handle,Title,Option1 Name,Option1 Value,Variant SKU\nring,Ring,Title,Default Title,R-2\n"))
	b.Click("Make it")
	b.Shows("Save origins.csv", "an origin to 1 product", "The links work until")
	_, file := pageGet(browsertest.Eval[string](b.Browser, `() => document.querySelector("a[download]").href`))
	wantText(t, file, "product.metafields.custom.origin", "ring,Ring,Title,Default Title,R-2,", "/C/")
	if list := d.types("origins", "-o", "json"); !strings.Contains(list, `"sku": "R-2"`) || strings.Contains(list, `"sku": "R-1"`) {
		t.Error(list)
	}
	wantText(t, d.types("origins", "--out", "origins.xlsx"), "Saved as origins.xlsx")
}
