package stocklist

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/recheck"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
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
		{"Ring", "Description", "14K gold, diamond 0.40 ct from Botswana, made in USA", "IN", `"BW" sure`},
		{"Necklace, 18 in", "Description", "A diamond. Mined in Canada.", "IN", `"CA" sure`},
		{"Canadian diamond necklace, 18 in", "Description", "A diamond from Botswana.", "IN", `"" sure`},
		{"Diamond necklace, 18 in", "Notes", "Canadian diamond", "IN", `"" sure`},
		{"Ring", "Description", "diamond mined in Georgia, USA", "GE", `"US" sure`},
		{"Ring", "Description", "diamond mined in Georgia, USA", "GE US", `"US" sure`},
		{"Ring", "Description", "diamond 0.5 ct from Canada Jewelers Inc", "CA", `"" sure`},
		{"Ring", "Description", "non-Russian diamond", "RU", `"" sure`},
		{"Ring", "Description", "diamond, not from Russia", "RU", `"" sure`},

		{"Diamond ring", "", "", "CA", ""},
		{"Canadian diamond ring", "", "", "CA", ""},
		{"Necklace, 18 in", "Description", "The diamond was mined in India.", "IN", ""},
		{"Diamond necklace, 18 in", "Stone Origin", "India", "IN", ""},
		{"Diamond necklace, 18 in", "Stone Origin", "Golconda mines", "IN", ""},
		{"Diamond necklace, 18 in", "Herkomst steen", "IN", "IN", ""},
	} {
		origin := &custodyv1.OriginComponent{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: strings.Fields(c.recorded)}
		goods := &custodyv1.ItemRegister{Form: terms.Finished, Bill: []*custodyv1.BillLine{{Material: terms.Diamond, Origin: []*custodyv1.OriginComponent{origin}}}}
		got := ""
		for _, m := range new(recheck.Finder).Find(goods, c.name, map[string]string{c.header: c.cell}) {
			got += fmt.Sprintf("%q %s", m.Now, map[bool]string{false: "sure", true: "unsure"}[m.Unsure])
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestColorNamesAreMisreadings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, species, recorded string
		want                    int
	}{
		{"Kashmir blue sapphire ring", "sapphire", "IN PK", 1},
		{"Persian blue turquoise ring", "turquoise", "IR", 1},
		{"Ceylon blue sapphire ring", "sapphire", "LK", 0},
	} {
		origin := &custodyv1.OriginComponent{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: strings.Fields(c.recorded)}
		line := &custodyv1.BillLine{Material: terms.Gem, Description: &custodyv1.Description{Species: c.species}, Origin: []*custodyv1.OriginComponent{origin}}
		found := new(recheck.Finder).Find(&custodyv1.ItemRegister{Form: terms.Finished, Bill: []*custodyv1.BillLine{line}}, c.name, nil)
		if len(found) != c.want || c.want > 0 && found[0].Now != "" {
			t.Errorf("%+v: got %+v", c, found)
		}
	}
}

func TestTodaysReadingIsNoMisreading(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("A classic design. ", 30)
	_, rows := readRows(t, "Name,Description\n14K diamond necklace 18 in,"+long+"The diamond is mined in India.\n14K Indian ruby ring,\n", "confirm=all")
	for _, row := range rows {
		if found := new(recheck.Finder).Find(row.Register, "Renamed", row.Details); countriesOf(row.Register) != "IN" || found != nil {
			t.Errorf("%s: got %q, %+v", row.Name, countriesOf(row.Register), found)
		}
	}
}

// Release 0.8.0 recorded this row as pure silver, and stored the hash of its cells.
func TestRowWithThousandthsCountsAsReworded(t *testing.T) {
	for metal, isSame := range map[string]bool{"800/1000 silver": false, "800 silver": true, "Pt900/850": true} {
		for row := range mustReadMapped(t, "SKU,Name,Metal\nR-1,Band,"+metal).Rows() {
			if stored := readout.HashOfSet([]string{"Band", metal}); (row.Wording.Materials == stored) != isSame {
				t.Errorf("%s: the hash is %s, and the stored one %s", metal, row.Wording.Materials, stored)
			}
		}
	}
}
