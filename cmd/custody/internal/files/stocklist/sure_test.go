package stocklist

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
)

// All lists in this file are made up.

// checkOutcomes reads each list with some changes to its proposed mapping, and compares the outcome.
func checkOutcomes(t *testing.T, cases [][3]string) {
	t.Helper()
	for _, c := range cases {
		l := mustReadMapped(t, c[0], strings.FieldsFunc(c[1], func(r rune) bool { return r == ';' })...)
		if got, _, _ := strings.Cut(outcomeOf(l), " asks:"); got != c[2] {
			t.Errorf("%q with %s\n got  %s\n want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestStonesInTwoGroupsAreNotRecordedTwice(t *testing.T) {
	t.Parallel()
	const (
		ring     = "Name,Metal,Diamond weight,No. of diamonds\nRing,14K,0.5,12"
		doubtful = "piece: gold 585 ?; natural diamond 0.50 ct; other parts unknown #unclear-amount"
	)
	checkOutcomes(t, [][3]string{
		{ring, "", "piece: gold 585 ?; 12 natural diamond 0.50 ct"},
		{ring, "group.4=", doubtful},
		{ring, "group.4=side", doubtful},
		{ring, "group.3=center", doubtful},
		{ring, "group.3=2;group.4=3", doubtful},
		{"Name,Metal,Diamond Wt,Diamond Count,Diamond Count.1\nRing,14K,0.5,10,2", "group.5=2", doubtful},
		{ring, "group.3=center;group.4=side", "piece: gold 585 ?; 1 natural diamond 0.50 ct; 12 natural diamond ?"},
		{"Name,Metal,Ruby weight,No. of diamonds\nRing,14K,0.5,12", "", "piece: gold 585 ?; natural ruby 0.50 ct; 12 natural diamond ?"},
	})
}

func TestNamesOfLooseStonesAreHeldAgainstTheirAmounts(t *testing.T) {
	t.Parallel()
	const stones = "rows=stones"
	checkOutcomes(t, [][3]string{
		// A total weight is not that of one stone.
		{"Name\n40 Ct Twt Spinel Round", stones, "bulk 8 natural spinel #unknown-words"},
		{"Name\nSpinel 40 ct total weight", stones, "bulk 8 natural spinel"},
		{"Name,Carat\nSpinel lot,40", stones, "single 8 natural spinel #unclear-amount"},
		{"Name,Qty\nSpinel lot 40 ct,3", "quantity=each;parcels=each", "bulk 24 natural spinel #unclear-amount"},

		// Neither is a weight that the size rules out.
		{"Name\n40 ct Spinel Round 2 to 3 mm", stones, "bulk 8 natural spinel #unlikely-size"},
		{"Name,Carat\nSpinel Oval 8x6 mm,10", stones, "bulk 2 natural spinel #unlikely-size"},
		{"Name\n1.5 ct Spinel Oval 8 mm x 6 mm", stones, "single 0.3 natural spinel"},
		{"Name\n1 ct Diamond SI1 6.5mm", stones, "single 0.2 natural diamond"},
		{"Name\n1 ct Diamond 6.4-6.5x4.0 mm", stones, "single 0.2 natural diamond"},

		// The end of a range is no weight, and several weights are a doubt.
		{"Name\nSpinel 5-30 cts", stones, "bad:2:0"},
		{"Name\n\"10,000 cts Spinel\"", stones, "bad:2:0"},
		{"Name\nSpinel 1/4-1/2 ct", stones, "bad:2:0"},
		{"Name\nSpinel 1 1/2 ct", stones, "single 0.3 natural spinel"},
		{"Name\nSpinel 400 ct (5-30 cts)", stones, "single 80 natural spinel #unclear-amount"},
		{"Name\n400 ct Spinel Lot 5-30 cts", stones, "bulk 80 natural spinel #unclear-amount"},
		{"Name\n400 ct Spinel Lot 2 ct", stones, "bulk 80 natural spinel #unclear-amount"},
	})
}

func TestSizeOfSomeStonesDoesNotLimitTheWeightOfAll(t *testing.T) {
	t.Parallel()
	const (
		header = "SKU,Metal,Diamond Wt,Diamond Size (mm),Diamond Count"
		pieces = "rows=pieces"
	)
	checkOutcomes(t, [][3]string{
		{header + "\nE,14K,1.2,1.0,10\n,,,5.2,2", pieces, "E piece: gold 585 ?; 12 natural diamond 1.20 ct"},
		{header + ",Diamond Count.1\nE,14K,1.2,1.0,10,2", pieces + ";group.3=diamond;group.4=diamond;group.5=diamond;group.6=diamond", "E piece: gold 585 ?; 12 natural diamond 1.20 ct"},
		{header + "\nE,14K,1.2,1.0,10", pieces, "E piece: gold 585 ?; 10 natural diamond ? #unlikely-size"},
	})
}

func TestTreatedStonesStayDoubtfulUntilTheTreatmentIsNamed(t *testing.T) {
	t.Parallel()
	for _, list := range []string{
		"Stone,Carat,Treatment\nRuby,1,", "Stone,Carat,Treatment\nDiamond,1,", "Name,Treatment\nRuby 1 ct,", "Name,Metal,Stone,Treatment\nRing,14K,Ruby,",
	} {
		for _, cell := range []string{"Treated", "Yes"} {
			for answer, wantDoubtful := range map[string]int{"": 1, dialog.UnknownAnswer: 1, "heated": 0} {
				l := mustReadMapped(t, list+cell, "treatment:"+cell+"="+answer)
				if l.Tally.Doubtful != wantDoubtful {
					t.Errorf("%q with the answer %q: got %s", list+cell, answer, factsOf(l))
				}
			}
		}
	}
	checkOutcomes(t, [][3]string{
		{"Name,Metal,Stone,Treatment\nRing,14K,Ruby,Treated", "treatment:treated ruby=unknown", "piece: gold 585 ?; natural ruby ? #unclear-treatment"},
		{"Stone,Carat,Treatment\nRuby,1,Yes", "treatment:Treatment=unknown", "single 0.2 natural ruby #unclear-treatment"},
	})
}

func TestNamesOfPiecesAreHeldAgainstTheirStones(t *testing.T) {
	t.Parallel()
	const header = "Name,Metal,Center Stone,Center Ct,Side Stone,Side Ct\n"
	checkOutcomes(t, [][3]string{
		{header + "Diamond cluster ring,14K,Diamond,0.75,,", "", "piece: gold 585 ?; natural diamond 0.75 ct"},
		{header + "Diamond tennis bracelet,14K,Diamond,3.00,,", "", "piece: gold 585 ?; natural diamond 3.00 ct"},
		{header + "Diamond ring 1.50 ct total weight,14K,Diamond,1.00,Diamond,0.50", "",
			"piece: gold 585 ?; 1 natural diamond 1.00 ct; natural diamond 0.50 ct"},
		{header + "Diamond ring 2.00 ct total weight,14K,Diamond,1.00,Diamond,0.50", "",
			"piece: gold 585 ?; 1 natural diamond 1.00 ct; natural diamond 0.50 ct #competing"},
	})
}

func TestCountOfCenterStoneIsAnAssumption(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]bool{
		"Name,Qty,Metal,Center Stone\nRing,1,14K,Ruby":                      true,
		"Name,Qty,Metal,Center Stone,Center Stone Count\nRing,1,14K,Ruby,1": false,
	} {
		assumed := mustReadMapped(t, list).Preview.Assumptions
		if got := slices.ContainsFunc(assumed, func(a readout.Assumption) bool { return a.About == "pieces" }); got != want {
			t.Errorf("%q: got %+v", list, assumed)
		}
	}
}

func TestRivalWeightsNameEachOther(t *testing.T) {
	t.Parallel()
	l := mustReadMapped(t, "Name,Metal,First (g),Second (g)\nRing,14K,3,4", "column.3=metal-weight", "column.4=metal-weight", "unit.3=g", "unit.4=g")
	if got := outcomeOf(l); got != "piece: gold 585 ? #competing" {
		t.Errorf("got %s", got)
	}
	if columns := l.MappedColumns(); columns[2].Rival != "Second (g)" || columns[3].Rival != "First (g)" || columns[1].Rival != "" {
		t.Errorf("got %+v", columns)
	}
}

func TestSureRowsHaveAllThatTheirCellsState(t *testing.T) {
	t.Parallel()
	const (
		pieces    = "rows=pieces"
		listMetal = pieces + ";unnamed-metal=silver 925"
		hoops     = "SKU,Name,Materials\nG-1,Hoops,14K rose gold; diamonds; gold weight 3.2 grams"
		origins   = "SKU,Name,Metal,Stones,Origin\nA,Ring,14K,Sapphire,Madagascar\nB,Chain,14K,,Italy"
		costing   = "SKU,Description,Metal,Stone,Stone Pcs,Stone Wt,Price\nR,Ring,14K,Diamond,1,0.5,100\n"
		ring      = "R piece: gold 585 ?; 1 natural diamond 0.50 ct"
	)
	checkOutcomes(t, [][3]string{
		// A weight in a text.
		{hoops, pieces, "G-1 piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{hoops + "; diamond weight 0.3 grams", pieces, "G-1 piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Name,Metal,Description\nHoops,14K,Diamond weight 0.3 grams", pieces, "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Name,Metal,Stones,Description\nRing,14K,Ruby and diamonds,Total carat weight 1.50", pieces,
			"piece: gold 585 ?; natural ruby ?; natural diamond ?; other parts unknown #unclear-amount"},
		{"Name,Kind,Materials\nHoops,Earrings,14K rose gold 3.2 g; diamonds 1.50 ct", pieces, "piece 3.5: gold 585 3.2 g; natural diamond 1.50 ct"},

		// The list's metal, and no other material.
		{"Code,Description,Kind\nM,Pendant center champagne,Pendants", listMetal, "piece: silver 925 ?; other parts unknown #unnamed-parts"},
		{"Name,Stones\nPendant,None\nPendant,Ruby", listMetal, "piece: silver 925 ? | piece: silver 925 ?; natural ruby ?"},

		// One answer for mining and manufacturing countries.
		{origins, pieces + ";origin-is=mined", "A piece: gold 585 ?; natural sapphire ?, mined in Madagascar | B piece: gold 585 ? #unclear-origin"},
		{origins, pieces + ";origin-is=mined;origin:plain metal under origin=" + dialog.OriginHolds,
			"A piece: gold 585 ?; natural sapphire ?, mined in Madagascar | B piece: gold 585 ?, mined in Italy"},
		{origins, pieces + ";origin-is=made-in", "A piece: gold 585 ?; natural sapphire ? | B piece: gold 585 ? #unclear-origin"},
		{"Name,Metal,Metal Origin,Made In\nChain,18K,Italy,Italy", pieces, "piece: gold 750 ? #unclear-origin"},
		{"Name,Metal,Metal Origin,Made In\nChain,18K,India,India", pieces, "piece: gold 750 ? #unclear-origin"},
		{"Name,Metal,Metal Origin,Made In\nChain,18K,Mexico,Italy", pieces, "piece: gold 750 ?, mined in Mexico"},
		{"Name,Metal,Metal Origin\nChain,18K,Italy", pieces + ";origin:plain metal under metal origin=" + dialog.OriginHolds,
			"piece: gold 750 ?, mined in Italy"},

		// Stones in the bad lines below a piece.
		{costing + ",,,,12,0.2,40", "rows=mixed", ring + "; other parts unknown #unnamed-parts bad:3:0"},
		{costing + "R,,,Diamond,12,0.2,40", "rows=mixed", ring + "; other parts unknown #unnamed-parts bad:3:1"},
		{costing + "S,Ruby,,Ruby,1,0.2,40", "rows=mixed", ring + " | S single 0.04 natural ruby"},
	})
}

func TestUnreadCountMakesItsRowDoubtful(t *testing.T) {
	t.Parallel()
	const garnets = "Lot,Stone,Shape,Left Pcs,Cts\nU-1,Garnet,Oval,30,9.60\nU-2,Topaz,Pear,1,4.10"
	for answer, want := range map[string]int{"rows=": 1, "rows=stones": 1, "column:left pcs=note": 0, "column:left pcs=pieces": 0} {
		l, err := read(garnets, answer)
		if err != nil {
			t.Fatal(err)
		}
		if l.Tally.Doubtful != want {
			t.Errorf("%s: got %s", answer, outcomeOf(l))
		}
	}
}

func TestLookInANameIsHeldAgainstTheColumns(t *testing.T) {
	t.Parallel()
	for row, want := range map[string]int{
		"Gold-look bangle,18K gold": 1, "Gold tone chain,14K": 1, "Platinum color band,platinum 950": 1,
		"Ring with ruby-colored stones,sterling silver": 1,
		"Gold tone chain,brass":                         0, "Gold bangle,18K gold": 0, "Silver tone band,14K white gold": 0,
	} {
		for _, header := range []string{"Name", "Description"} {
			l, err := read("SKU,"+header+",Metal\nA,"+row, "rows=pieces")
			if err != nil {
				t.Fatal(err)
			}
			if l.Tally.Doubtful != want {
				t.Errorf("%s under %s: %d doubtful rows, want %d", row, header, l.Tally.Doubtful, want)
			}
		}
	}
}

func TestNeedlessDoubtsAreNotRaised(t *testing.T) {
	t.Parallel()
	const (
		header = "Name,Metal,Stones\n"
		pieces = "rows=pieces"
		sides  = "Name,Metal,Center Stone,Center ct,Side ctw\n"
		usual  = pieces + ";group-stone.side=diamond"
	)
	checkOutcomes(t, [][3]string{
		{header + "Harbor Band,14K gold,None", pieces, "piece: gold 585 ?"},
		{header + "Harbor Gold Band,14K gold,None", pieces, "piece: gold 585 ? #unknown-words"},
		{header + "Zorvite Band,14K gold,None", pieces, "piece: gold 585 ?; other parts unknown #unknown-words"},
		{header + "Solitaire Ring 1.20ct,14K gold,Diamond", pieces, "piece: gold 585 ?; natural diamond 1.20 ct"},
		{sides + "Sapphire & dia ring,14K,Sapphire,1,.18", usual, "piece: gold 585 ?; 1 natural sapphire 1.00 ct; natural diamond 0.18 ct"},
		{sides + "Sapphire & lab dia ring,14K,Sapphire,1,.18", usual,
			"piece: gold 585 ?; 1 sapphire 1.00 ct, nature unknown; laboratory-grown diamond 0.18 ct; other parts unknown #unclear-nature"},
	})
}

func TestTownDoesNotHideItsCountry(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{
		"Kafubu, Zambia": "ZM", "Zambia (Kafubu)": "ZM", "Kafubu mine, Zambia": "ZM",
		"Russa, Zambia": "", "Probably, Zambia": "", "Kafubu?, Zambia": "", "Atlanta, Georgia": "", "Ontario, CA": "", "Zambia, Kafubu, Brazl": "",
	} {
		l := mustReadMapped(t, "Stone,Carat,Origin\nEmerald,1,\""+cell+"\"", "rows=stones")
		var got []string
		for row := range l.Rows() {
			got = row.Register.Origin[0].Countries
		}
		if strings.Join(got, " ") != want || (l.Tally.Doubtful == 0) != (want != "") {
			t.Errorf("%s: got %s", cell, factsOf(l))
		}
	}
}
