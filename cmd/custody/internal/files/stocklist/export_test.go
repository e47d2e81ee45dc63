package stocklist

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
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

// stockOf returns the good rows, and the keys of the questions.
func stockOf(l *List) (stock, asks string) {
	var rows []string
	for row := range l.Rows() {
		materials := strings.TrimSuffix(strings.TrimSuffix(row.Materials.Text, parse.MoreParts), "; ")
		rows = append(rows, words.Join(" ", row.Stock, fmt.Sprint(max(row.Register.Count, 1)), materials, row.Price))
	}
	p := l.Preview
	for _, q := range p.Questions {
		asks += q.Key
	}
	for _, a := range p.Assumptions {
		if a.About == "pieces" && a.Question != nil {
			asks += a.Question.Key
		}
	}
	return strings.Join(rows, "|"), asks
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
		{wix, "", "Wix", "W-1 1 gold 585|W-3 2 gold 750", dialog.KeyUncounted},
		{wix, "uncounted=skip", "Wix", "W-3 2 gold 750", ""},
		{plain, "", "", "R-1 1 gold 585|R-2 1 gold 585", dialog.KeyCount},
		{plain, "count=Showroom", "", "R-1 4 gold 585", ""},
	} {
		l, err := read(c.list, "confirm=all", c.answer)
		if err != nil {
			t.Fatal(err)
		}
		p := l.Preview
		if got, asks := stockOf(l); got != c.want || p.Profile != c.profile || asks != c.asks || p.BadCount > 0 {
			t.Errorf("%s %s: got %q from %q, asking %q, %v; want %q", c.profile, c.answer, got, p.Profile, asks, p.Bad, c.want)
		}
	}
}

// These exports are made up.
const (
	inventoryByRow = "Handle,Title,Option1 Name,Option1 Value,SKU,HS Code,COO,Location,Bin name,Committed (not editable)," +
		"Available (not editable),On hand (current),On hand (new)\n" +
		"a,14K gold band,Size,5,S-5,711319,IT,Shop,,1,0,1,\na,14K gold band,Size,6,,711319,IT,Shop,,0,0,0,\n" +
		"b,18K gold band,Title,Default Title,S-7,,,Shop,,not stocked,not stocked,not stocked,\n" +
		"a,14K gold band,Size,5,S-5,711319,IT,Vault,B2,0,2,2,\na,14K gold band,Size,6,,711319,IT,Vault,,0,4,4,\n" +
		"b,18K gold band,Title,Default Title,S-7,,,Vault,,0,0,0,\n"
	inventoryByColumn = "Handle,Title,Option1 Name,Option1 Value,SKU,HS Code,COO,Main Street,Vault\n" +
		"a,14K gold band,Size,5,S-5,,IT,3,not stocked\na,,,6,S-6,,IT,1,1\na,,,7,S-7,,IT,not stocked,not stocked\n"
	wooHeader  = "ID,Type,SKU,Name,In stock?,Stock,Regular price,Parent,Attribute 1 name,Attribute 1 value(s)\n"
	wooSizes   = "11,variation,W-5,14K gold ring - 5,1,parent,400,W,Size,5\n12,variation,W-6,14K gold ring - 6,1,parent,400,id:10,Size,6\n"
	etsyHeader = "TITLE,PRICE,CURRENCY_CODE,QUANTITY,MATERIALS,VARIATION 1 NAME,VARIATION 1 VALUES,SKU\n"
	etsyMetals = etsyHeader + `Ruby ring,9,USD,6,"Gold,Sterling silver,Gold filled",Metal,"14K gold,Sterling silver,Gold filled","E-G,E-S,E-F"`
)

func TestPlatformCounts(t *testing.T) {
	woo := func(stock, variations string) string {
		return wooHeader + "10,variable,W,14K gold ring,1," + stock + `,,,Size,"5, 6, 7"` + "\n" + variations
	}
	const wooMetals = wooHeader + `10,variable,W,Ring,1,2,,,Metal,"14K gold, Sterling silver"` +
		"\n11,variation,,Ring - 14K gold,1,parent,400,W,Metal,14K gold\n12,variation,,Ring - Sterling silver,1,parent,40,W,Metal,Sterling silver\n"
	for name, c := range map[string]struct {
		list, answer, want, asks string
		bad                      int
	}{
		"a row for each location":   {list: inventoryByRow, want: "S-5 3 gold 585|a / 6 4 gold 585"},
		"another state":             {list: inventoryByRow, answer: "column:available (not editable)=in-stock", want: "S-5 2 gold 585|a / 6 4 gold 585"},
		"a location twice":          {list: inventoryByRow + "a,14K gold band,Size,5,S-5,,,Vault,,0,2,2,", want: "S-5 3 gold 585|a / 6 4 gold 585", bad: 1},
		"older states":              {list: "Handle,Title,SKU,Location,Available,On hand\na,14K gold band,S-1,Shop,0,1\nb,14K gold band,S-2,Shop,3,3", want: "S-1 1 gold 585|S-2 3 gold 585"},
		"only new counts":           {list: "Handle,Title,SKU,Location,On hand (current),On hand (new)\na,14K gold band,S-1,Shop,,5", want: "S-1 5 gold 585"},
		"columns of locations":      {list: inventoryByColumn, want: "S-5 3 gold 585|S-6 2 gold 585"},
		"an earlier answer":         {list: inventoryByColumn, answer: "count=Vault", want: "S-6 1 gold 585"},
		"a location left out":       {list: inventoryByColumn, answer: "column:vault=none", want: "S-5 3 gold 585|S-6 1 gold 585"},
		"the parent's count":        {list: woo("1", wooSizes), want: "W 1 gold 585 400 USD"},
		"beside a count of its own": {list: woo("2", wooSizes+"13,variation,W-7,14K gold ring - 7,1,3,400,W,Size,7"), want: "W 2 gold 585 400 USD each|W-7 3 gold 585 400 USD each"},
		"one variation":             {list: woo("2", "11,variation,W-5,14K gold ring - 5,1,parent,400,W,Size,5"), want: "W-5 2 gold 585 400 USD each"},
		"empty counts":              {list: woo("3", strings.ReplaceAll(wooSizes, "parent", "")), want: "W 3 gold 585 400 USD each"},
		"a row of signs":            {list: woo("1", wooSizes+"```"), want: "W 1 gold 585 400 USD"},
		"none at the parent":        {list: woo("0", wooSizes)},
		"no count at the parent":    {list: woo("", wooSizes), want: "W 1 gold 585 400 USD", asks: dialog.KeyUncounted},
		"no parent":                 {list: wooHeader + wooSizes, bad: 2},
		"metals share a count":      {list: wooMetals, asks: dialog.KeyVariants, bad: 1},
		"metals go in together":     {list: wooMetals, answer: "variants=together", want: "W 2"},
		"listed metals":             {list: etsyMetals, asks: dialog.KeyVariants, bad: 1},
		"listed metals together":    {list: etsyMetals, answer: "variants=together", want: "E-G,E-S,E-F 6 ruby 9 USD each"},
		"listed metals left out":    {list: etsyMetals, answer: "variants=skip"},
		"listed stones":             {list: etsyHeader + `Ring,9,USD,2,"14K gold,Ruby,Opal",Stone,"Ruby,Opal",E-1`, answer: "variants=together", want: "E-1 2 gold 585 9 USD each"},
		"listed carats":             {list: etsyHeader + `1 ct diamond ring,9,USD,2,14K gold,Size,"0.5 ct,1 ct",E-1`, asks: dialog.KeyVariants, bad: 1},
		"listed SKUs":               {list: etsyHeader + `Ring,9,USD,2,14K gold,Size,"5,6","E-5,E-6"`, asks: dialog.KeyVariants, bad: 1},
		"listed sizes":              {list: etsyHeader + `Ring,9,USD,2,14K gold,Size,"5,6",E-1`, want: "E-1 2 gold 585 9 USD each"},
	} {
		l, err := read(c.list, "confirm=all", c.answer)
		if err != nil {
			t.Fatal(name, err)
		}
		if got, asks := stockOf(l); got != c.want || asks != c.asks || l.Preview.BadCount != c.bad {
			t.Errorf("%s: got %q, asking %q, %v; want %q", name, got, asks, l.Preview.Bad, c.want)
		}
	}
}

func FuzzExport(f *testing.F) {
	for _, name := range []string{"lightspeed", "quickbooks", "square", "wix"} {
		f.Add(madeUpExport(f, name+"-catalog"))
	}
	for _, list := range []string{inventoryByRow, inventoryByColumn, wooHeader + "10,variable,W,Ring,1,2\n" + wooSizes, etsyMetals} {
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, list string) {
		l, err := read(list, "confirm=all")
		if err == nil && !l.Preview.Blocked && len(slices.Collect(l.Rows())) != l.Preview.Lines-l.Preview.BadCount {
			t.Error("the rows differ from the preview")
		}
	})
}
