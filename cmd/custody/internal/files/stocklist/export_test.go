package stocklist

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

func madeUpExport(t testing.TB, name string) string {
	content, err := os.ReadFile("../platform/testdata/" + name + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestExports(t *testing.T) {
	const (
		square = "Token,Item Name,Variation Name,SKU,Current Quantity A,Current Quantity B\n" +
			"a,Ring,14K gold,S-1,2,3\nb,Ring,Sterling silver,S-2,1,-1\n"
		wix = "handle,fieldType,name,sku,inventory,productOptionName1,productOptionChoices1\na,VARIANT,,W-1,IN_STOCK,,14K gold\n" +
			"a,VARIANT,,W-2,OUT_OF_STOCK,,18K gold\na,PRODUCT,Ring,,,Metal,14K gold;18K gold\nb,PRODUCT,18K gold ring,W-3,2,,\nb,MEDIA,,,,,\n"
		plain = "SKU,Name,Showroom\nR-1,14K gold ring,4\nR-2,14K gold ring,0\n"
	)
	for _, c := range []struct{ list, answer, profile, want, asks string }{
		{madeUpExport(t, "lightspeed-catalog"), "", "Lightspeed X-Series", "10011 6 silver 925 60 USD each", ""},
		{madeUpExport(t, "quickbooks-catalog"), "", "QuickBooks", "Q-1 3 gold 585 480 USD each", ""},
		{madeUpExport(t, "square-catalog"), "", "Square", "SQ-1 4 silver 925 90 USD each|SQ-3 12 base metal; gold plating 55 USD each", ""},
		{madeUpExport(t, "wix-catalog"), "", "Wix",
			"W-1 3 silver 925; opal 80 USD each|W-2 1 gold 585; opal 480 USD|W-3 2 silver 925 120 USD each", ""},
		{madeUpExport(t, "shopify-variant"), "", "Shopify", "V-1 1 base metal 40 USD", ""},
		{"TITLE,PRICE,CURRENCY_CODE,QUANTITY,MATERIALS,SKU\nRing,9,EUR,2,14K gold,E-1", "", "Etsy", "E-1 2 gold 585 9 EUR each", ""},
		{"System ID,Custom SKU,Item,Qty.\n2101,,14K gold ring,2", "", "Lightspeed R-Series", "2101 2 gold 585", ""},
		{"Items\n" + square, "", "Square", "S-1 5 gold 585", ""},
		{square, "column:current quantity b=none", "Square", "S-1 2 gold 585|S-2 1 silver 925", ""},
		{square, "column:current quantity b=in-stock", "Square", "S-1 3 gold 585", ""},
		{wix, "", "Wix", "W-1 1 gold 585|W-3 2 gold 750", KeyUncounted},
		{wix, "uncounted=skip", "Wix", "W-3 2 gold 750", ""},
		{plain, "", "", "R-1 1 gold 585|R-2 1 gold 585", KeyCount},
		{plain, "count=Showroom", "", "R-1 4 gold 585", ""},
	} {
		l, err := read(c.list, "confirm=all", c.answer)
		if err != nil {
			t.Fatal(err)
		}
		var rows []string
		for row := range l.Rows() {
			materials := strings.TrimSuffix(row.Materials.Text, "; "+parse.MoreParts)
			rows = append(rows, words.Join(" ", row.Stock, fmt.Sprint(max(row.Register.Count, 1)), materials, row.Price))
		}
		p := l.Preview
		asks := ""
		for _, q := range p.Questions {
			asks += q.Key
		}
		for _, a := range p.Assumptions {
			if a.About == "pieces" && a.Question != nil {
				asks += a.Question.Key
			}
		}
		if got := strings.Join(rows, "|"); got != c.want || p.Profile != c.profile || asks != c.asks || p.BadCount > 0 {
			t.Errorf("%s %s: got %q from %q, asking %q, %v; want %q", c.profile, c.answer, got, p.Profile, asks, p.Bad, c.want)
		}
	}
}

func FuzzExport(f *testing.F) {
	for _, name := range []string{"lightspeed", "quickbooks", "square", "wix"} {
		f.Add(madeUpExport(f, name+"-catalog"))
	}
	f.Fuzz(func(t *testing.T, list string) {
		l, err := read(list, "confirm=all")
		if err == nil && !l.Preview.Blocked && len(slices.Collect(l.Rows())) != l.Preview.Lines-l.Preview.BadCount {
			t.Error("the rows differ from the preview")
		}
	})
}
