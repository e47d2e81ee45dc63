package stocklist

import (
	"fmt"
	"strings"
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// All rows here are made up. Each has one diamond.
func TestMisreadings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, header, cell, recorded, want string }{
		{"Diamond necklace, 18 in", "", "", "IN", `"" sure`},
		{"Canadian diamond necklace, 18 in", "", "", "CA IN", `"CA" sure`},
		{"Georgia diamond ring", "", "", "GE", `"" sure`},
		{"Diamond ring", "Collection", "Kenya", "KE", `"" sure`},
		{"Diamond necklace, 18 in", "Made in", "India", "IN", `"" sure`},
		{"Diamond necklace", "Length unit", "in", "IN", `"" sure`},
		{"Diamond ring", "", "", "IN", `"" sure`}, // from a long description
		{"Diamond ring", "Stone", "Diamond", "IN", `"" unsure`},

		{"Diamond ring", "", "", "CA", ""},
		{"Canadian diamond ring", "", "", "CA", ""},
		{"Necklace, 18 in", "Description", "The diamond was mined in India.", "IN", ""},
		{"Diamond necklace, 18 in", "Stone Origin", "India", "IN", ""},
		{"Diamond necklace, 18 in", "Stone Origin", "Golconda mines", "IN", ""},
		{"Diamond necklace, 18 in", "Herkomst steen", "IN", "IN", ""},
	} {
		origin := &custodyv1.OriginComponent{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: strings.Fields(c.recorded)}
		goods := &custodyv1.ItemRegister{Form: finished, Bill: []*custodyv1.BillLine{{Material: diamond, Origin: []*custodyv1.OriginComponent{origin}}}}
		got := ""
		for _, m := range Misreadings(goods, c.name, map[string]string{c.header: c.cell}) {
			got += fmt.Sprintf("%q %s", m.Now, map[bool]string{false: "sure", true: "unsure"}[m.Unsure])
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestTodaysReadingIsNoMisreading(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("A classic design. ", 30)
	_, rows := readRows(t, "Name,Description\n14K diamond necklace 18 in,"+long+"The diamond is mined in India.\n14K Indian ruby ring,\n", "confirm=all")
	for _, row := range rows {
		if found := Misreadings(row.Register, "Renamed", row.Details); countriesOf(row.Register) != "IN" || found != nil {
			t.Errorf("%s: got %q, %+v", row.Name, countriesOf(row.Register), found)
		}
	}
}
