package stocklist

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// All rows here are made up. A text without a header is a name.
func TestProse(t *testing.T) {
	t.Parallel()
	const described = "Name,Description\n"
	for _, c := range []struct {
		list, want string
		doubt      readout.DoubtCode
	}{
		{"14K gold diamond ring", "gold 585; diamond", ""},
		{"Simulated black and white diamond band in 14K gold", "gold 585; imitation diamond", ""},
		{"Lab-created pink and yellow diamond band in 14K gold", "gold 585; laboratory-grown diamond", ""},
		{"14K gold diamond ring, Italy", "gold 585; diamond", ""},
		{"Ring, 18ct gold, with a 1.2 ct Ceylon sapphire and 12 diamonds 0.3 ct", "gold 750; sapphire 1.2 ct, from Sri Lanka; 12 diamond 0.3 ct", ""},
		{"Diamond ring in 14K gold (1 1/2 ct. t.w.)", "gold 585; diamond 1.5 ct", ""},
		{"White gold diamond watch with silver dial", "gold; diamond", readout.UnnamedParts},
		{"Silver stainless steel hoop earrings", "base metal", readout.MayBeColor},
		{"Sterling silver pendant with garnet or citrine", "silver 925", readout.Hedged},
		{"Ring in silver or rose gold", "", readout.Hedged},
		{"Stud earrings, 18K gold, each set with a diamond of 0.10 carats", "gold 750; diamond", readout.UnclearAmount},
		{"14K diamond and ruby ring 1.5 ctw", "gold 585; diamond; ruby", readout.UnclearAmount},
		{"9ct diamond ring", "diamond", readout.UnclearAmount},
		{"14K gold semi-mount for a 1 ct diamond", "gold 585", readout.Hedged},
		{"14KY TZ PENDANT", "gold 585", readout.UnknownWords},
		{"Gold bangle studded with jewels", "gold", readout.UnnamedParts},
		{"14K ruby halo ring", "gold 585; ruby", readout.UnnamedParts},
		{"Necklace with a 14K gold clasp", "gold 585", readout.UnnamedParts},
		{"Gold plated brass diamond ring", "base metal; gold plating; diamond, nature unknown", readout.UnclearNature},
		{described + "14K ruby ring,All are grown in a laboratory.", "gold 585; ruby, nature unknown", readout.UnclearNature},
		{described + "14K diamond ring,Set with CZ.", "gold 585; cubic zirconia", readout.Hedged},
		{described + "14K ring,Made of 18K gold.", "gold", readout.Competing},
		{described + "14K ring,Style it with a silver watch.", "gold 585", readout.Hedged},
		{described + "14K 1 ct diamond ring,A diamond of 0.7 ct.", "gold 585; diamond", readout.UnclearAmount},
		{described + "Ring," + strings.Repeat("A classic design. ", 6) + "18K gold set with 6 diamonds totaling 0.46 carat.", "gold 750; 6 diamond 0.46 ct", ""},
		{"Name,Metal,Stone\nAurora ring,14K,Ruby", "gold 585; ruby", ""},
		{"Name,Metal,Stone\nHauyne and ruby ring,14K,Ruby", "gold 585; ruby", readout.UnknownWords},
		{"Name,Metal,Dia Wt\nHauyne ring,14K,1", "gold 585; diamond 1 ct", readout.UnknownWords},
		{"Name,Metal,Stone\nRing,14K,Garnet or citrine", "gold 585", readout.Hedged},
		{"Name,Tags\n14K natural diamond ring,lab-created", "gold 585; laboratory-grown diamond", readout.Competing},
		{"Name,Tags\n14K natural diamond ring,new sale simulated", "gold 585; diamond, nature unknown", readout.UnclearNature},
		{"Simualted diamond ring in 14K", "gold 585; diamond, nature unknown", readout.UnclearNature},
		{"14K princess cut ring", "gold 585", readout.UnnamedParts},
		{"14K diamond simulant ring", "gold 585; imitation diamond", ""},
		{described + "The Ruby Hoops,Plain 14k gold.", "gold 585", readout.Hedged},
		{described + "14K Ruby Hoops,Named for our founder's grandma Ruby.", "gold 585", readout.Hedged},
		{described + "14K Jade ring,No stones.", "gold 585", readout.Hedged},
		{"Name,Metal,Stone\nRuby hoops,14K,None", "gold 585", readout.Hedged},
		{described + "Ruby ring,Plain 14k gold band.", "gold 585; ruby", ""},
		{"Collier de perles", "", readout.UnnamedParts},
		{described + "14K ruby ring,Keep away from heat. Italy.", "gold 585; ruby", ""},
		{described + "14K ring,One oval diamond. Two diamonds on the shoulders.", "gold 585; diamond", readout.UnclearAmount},
		{described + "Opal ring,Geologists trace outback seams beneath abandoned copper pits.", "opal", readout.Hedged},
		{"Name,Metal,Stone\n2.1 ct sapphire ring,14K,Sapphire", "gold 585; sapphire 2.1 ct", ""},
		{"Name,Metal,Stone\nBand,14K,No stones", "gold 585", ""},
		{"Ref,Name,Glass\nW-1,Steel dive watch,Sapphire", "base metal; glass", readout.UnnamedParts},
		{"Handle,Title,Body (HTML),Option1 Name,Option1 Value,Variant SKU\nwave,Wave cuff,Cast in 18K gold or brass.,Metal,Brass,V-1", "base metal", readout.Hedged},
	} {
		if !strings.Contains(c.list, "\n") {
			c.list = "SKU,Name\nA-1,\"" + c.list + `"`
		}
		l, err := read(c.list, "confirm=all")
		if err != nil {
			t.Fatal(err)
		}
		rows := slices.Collect(l.Rows())
		if len(rows) != 1 {
			t.Errorf("%q: got %d rows, %v", c.list, len(rows), l.Preview.Bad)
			continue
		}
		m := rows[0].Materials
		got := strings.TrimRight(strings.TrimSuffix(m.Text, parse.MoreParts), "; ")
		hasDoubt := slices.ContainsFunc(m.Doubts, func(d readout.MaterialDoubt) bool { return d.Code == c.doubt })
		if got != c.want || hasDoubt != (c.doubt != "") || m.Sure() == hasDoubt || rows[0].Register.BillIncomplete != hasDoubt {
			t.Errorf("%q: got %q, %v; want %q, %s", c.list, m.Text, m.Doubts, c.want, c.doubt)
		}
		l.Reviewed = true
		reviewed, err := l.Read(l.answers)
		if err != nil {
			t.Fatal(err)
		}
		_, typed := readRows(t, c.list, dialog.RowPrefix+reviewed.Entries[0].ID+"="+m.Text)
		if len(typed) != 1 || !proto.Equal(typed[0].Register, rows[0].Register) {
			t.Errorf("%q is read back as %v", m.Text, typed)
		}
	}
}

func TestTypedMaterialsAreUnderstoodInFull(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"18K gold 3 g; 2 lab-grown diamonds 0.5 ct": "gold 750 3 g; 2 laboratory-grown diamond 0.5 ct",
		"sterling, ruby, no heat; other gem":        "silver 925; ruby; gem",
		"14K and hauyne":                            "",
		"ruby or spinel":                            "",
	} {
		got := ""
		if _, rows := readRows(t, "SKU,Name\nA-1,14K ring", "confirm:A-1="+text); len(rows) == 1 {
			got = rows[0].Materials.Text
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestCompetingColumns(t *testing.T) {
	t.Parallel()
	const twoWeights = "Style,Casting Wt (g),14KT Wt (g),Dia Wt,Round (mm),Count,Oval (mm),Count.1\nM-1,5.00,4.10,1.20,1.3,20,7x5,1"
	for _, c := range []struct{ list, goods, asks string }{
		{twoWeights, "", ""},
		{twoWeights + " @column:casting wt (g)=metal-weight", "", ""},
		{twoWeights + " @column:casting wt (g)=note", "M-1 piece 4.34: gold 585 4.1 g; 21 natural diamond 1.20 ct", ""},
		{"TITLE,MATERIALS,SKU\nSolid 14K gold signet ring,\"Solid gold,Gold plated,Silver\",E-1", "", "materials:Solid gold,Gold plated,Silver"},
		{"Code,Gem,Carat\nG-2,Synthetic rutile,1.00", "", "species:Synthetic rutile"},
		{"Bar No,Refiner,Metal,Gross ozt,Fineness\nK100,ABC,Gold,32.15,999.9", "ABC:K100 single 999.976779: gold 999.9 999.976779 g, refiner ABC", ""},
	} {
		parts := strings.Split(c.list, " @")
		l, err := read(parts[0], parts[1:]...)
		if err != nil {
			t.Fatal(err)
		}
		asks := slices.ContainsFunc(l.Preview.Questions, func(q *dialog.Question) bool { return q.Key == c.asks })
		if got := goodsOf(l); got != c.goods || asks != (c.asks != "") {
			t.Errorf("%q: got %q, asked %t; want %q, %q", c.list, got, asks, c.goods, c.asks)
		}
	}
}

func TestGeneralAnswersAndColumnsKeepDoubts(t *testing.T) {
	t.Parallel()
	l, err := read("SKU,Name,Stone Origin\nA,14K Swarovski Pearl Drops,\nB,14K Montana Sapphire Ring,Madagascar\nC,14/20 GF chain,",
		"confirm=all", "pearls=natural", "nature=natural")
	if err != nil {
		t.Fatal(err)
	}
	rows := slices.Collect(l.Rows())
	if pearl := rows[0].Register.Bill[1]; !pearl.NatureUnknown {
		t.Errorf("got %v, want an unknown nature", pearl)
	}
	if rows[1].Materials.Sure() {
		t.Error("two origins raise no doubt")
	}
	if rows[2].Plating != "gold" {
		t.Errorf("got %q, want gold plating", rows[2].Materials.Text)
	}
}
