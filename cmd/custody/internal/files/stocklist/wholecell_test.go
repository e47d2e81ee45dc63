package stocklist

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// factsOf is outcomeOf with the color, treatments and countries of loose stones.
func factsOf(l *List) string {
	text := outcomeOf(l)
	for row := range l.Rows() {
		g := row.Register
		text = words.Join(" ", text, g.Description.GetColour(), words.Join("+", g.Treatments.GetCodes()...))
		for _, origin := range g.Origin {
			text = words.Join(" ", text, words.Join("+", origin.Countries...))
		}
	}
	return text
}

// Each case has a made-up list of natural goods, the changes to its proposed mapping, and the outcome.
func TestRowsRecordOnlyWhatAllCellsAllow(t *testing.T) {
	for _, c := range [][3]string{
		// A weight of pure metal gives no fineness.
		{"Name,Metal,Fine Wt (g)\nCoin,gold,9", "", "piece: gold ? #unclear-amount"},
		{"Name,Metal,Fine Wt (g)\nCoin,gold,9", "fineness:gold=900", "single 10: gold 900 10 g"},
		{"Name,Metal,Fine Wt (g),Gross Wt (g)\nCoin,gold,9,9", "", "bad:2:0"},
		{"Name,Metal,Fine Wt (g),Gross Wt (g)\nCoin,gold,9,9", "fineness:gold=unknown", "piece 9: gold 9 g"},

		// The list's nature reaches only stones of a known kind.
		{"Metal,Stone,Stone Wt\n14K,GREEN,1", "stones:GREEN=other gem",
			"piece: gold 585 ?; other gem 1.00 ct, nature unknown"},
		{"Metal,Stone,Stone Wt\n14K,RED,1", "stones:RED=ruby, nature unknown",
			"piece: gold 585 ?; ruby 1.00 ct, nature unknown"},
		{"SKU,Name\nA,14K SAPP DIA RING", "word:sapp=sapphire, nature unknown",
			"A piece: gold 585 ?; sapphire ?, nature unknown; natural diamond ?"},
		{"Metal,Ruby Wt,Dia Wt\n14K,1,2", "gem-nature=unknown",
			"piece: gold 585 ?; ruby 1.00 ct, nature unknown; natural diamond 2.00 ct"},
		{"Metal,Ruby Wt,CS Wt\n14K,1,2", "", "piece: gold 585 ?; natural ruby 1.00 ct; other gem 2.00 ct, nature unknown"},
		{"Metal,CS Wt\n14K,1", "", "piece: gold 585 ?; other gem 1.00 ct, nature unknown"},
		{"Stone,Carat\nOther,1", "", "bad:2:1"},
		{"Stone,Carat\nHauyne,1", "species:Hauyne=other natural gem", "single 0.2 natural other"},
		{"Stone,Carat\nZorpite,1", "species:Zorpite=other imitation gem", "single 0.2 imitation other"},

		// Cells contradict each other.
		{"Name,Metal,Stone\nGolden beryl ring,14K,Sapphire", "",
			"piece: gold 585 ?; other gem ?, nature unknown; other parts unknown #competing"},
		{"Name,Metal,Stone\nMoissanite ring,14K,Diamond", "",
			"piece: gold 585 ?; other parts unknown #competing #unclear-nature"},
		{"Name,Metal,Stone\nRuby and diamond ring,14K,Ruby", "",
			"piece: gold 585 ?; natural ruby ?; other parts unknown #competing"},
		{"Name,Metal\n18K gold ring,14K", "", "piece: gold ?; other parts unknown #competing"},
		{"Name,Metal\nPlatinum ring,14K", "", "piece: other parts unknown #competing #no-metal"},
		{"Name,Metal,Purity\nRing,14K gold,18K", "", "piece: gold ? #competing"},
		{"Name,Metal,Purity\nRing,Silver,18K", "", "piece: silver ?; other parts unknown #competing"},
		{"Name,Metal,Dia Wt\n2 ct diamond ring,14K,1", "",
			"piece: gold 585 ?; natural diamond ?; other parts unknown #competing"},
		{"Name,Metal,Stone,Stone Wt\n2 ct diamond ring,14K,Diamond,", "",
			"piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Metal,Stone,Stone Wt\n14K,Ruby 2 ct,1", "", "piece: gold 585 ?; natural ruby ? #competing #unclear-amount"},
		{"Name,Stone,Carat\nOval spinel,Ruby,1", "", "bad:2:1"},
		{"Name,Stone,Carat\n2 ct ruby,Ruby,1", "", "bad:2:3"},
		{"Name,Carat,Origin\nRuby from Burma,1,Mozambique", "", "single 0.2 natural ruby #competing MM+MZ"},

		// All words of a cell count.
		{"Stone,Carat,Treatment\nPink Sapphire,1,Natural", "", "single 0.2 natural sapphire #unused-cell pink"},
		{"Stone,Carat,Treatment\nRuby,1,None", "", "single 0.2 natural ruby #unused-cell"},
		{"Stone,Carat,Treatment\nRuby,1,None", "treatment:None=untreated", "single 0.2 natural ruby N"},
		{"Name,Carat,Treatment\nUnheated ruby,1,Heated", "", "single 0.2 natural ruby #competing H"},
		{"Metal,Stone,Treatment\n14K,Ruby,Natural", "", "piece: gold 585 ?; natural ruby ? #unused-cell"},
		{"Gem Type,Variety,Carat\nZorp,Blue Sapphire,1\nRuby,Ruby,2", "",
			"single 0.2 natural sapphire | single 0.4 natural ruby #unknown-words blue"},
		{"Name,Metal\n1.5ct Oval Blue/Green Sapphire Ring,14K", "", "piece: gold 585 ?; natural sapphire 1.50 ct"},
		{"Metal,Stone,Stone Pcs,Stone Wt\n14K,VS/GH diamond,10,0.2", "", "piece: gold 585 ?; 10 natural diamond 0.20 ct"},

		// Ranges, weights of each stone, and units.
		{"Metal,Dia Wt\n14K,0.5-0.6", "", "piece: gold 585 ?; natural diamond ? #unused-cell"},
		{"Stone,Carat\nRuby,0.5-0.6 ct", "", "bad:2:2"},
		{"Name,Metal\nDiamond ring 0.5-0.6 ct,14K", "",
			"piece: gold 585 ?; natural diamond ?; other parts unknown #unclear-amount"},
		{"Name,Metal\nDiamond ring 1-2 ct,14K", "",
			"piece: gold 585 ?; natural diamond ?; other parts unknown #unclear-amount"},
		{"Name,Metal\nDiamond ring 0.5 to 0.6 ct,14K", "",
			"piece: gold 585 ?; natural diamond ?; other parts unknown #unclear-amount"},
		{"Metal,Stone\n14K,Diamond 0.5-0.6 ct", "", "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Metal,Stone\n14K,10 diamonds 0.02 ct each", "", "piece: gold 585 ?; 10 natural diamond ? #unclear-amount"},
		{"Metal,Stone\n14K,Diamond x 12", "", "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Metal,Dia Pcs,Dia Wt Each\n14K,10,0.02", "", "asks:unit.3"},
		{"Metal,Stone,Stone Pcs,Ct per stone\n14K,Ruby,10,0.02", "", "asks:unit.4"},
		{"Metal,Dia Pcs,Dia Wt\n14K,10,0.02 each", "", "piece: gold 585 ?; 10 natural diamond ? #unused-cell"},
		{"Stone,Pcs,Carat each\nRuby,10,0.2", "", "bad:2:2 asks:quantity"},
		{"Metal,Dia Wt\n14K,0.50/0.25", "", "piece: gold 585 ?; natural diamond ? #unused-cell"},
		{"Metal,Dia Wt\n14K,25 pts", "", "piece: gold 585 ?; natural diamond ? #unused-cell"},
		{"Metal,Dia Pcs\n14K,1+12", "", "piece: gold 585 ?; natural diamond ? #unused-cell"},
		{"Metal;Gross Wt (g);Dia Wt\n14K;3,250;0,25", "", "piece 3.25: gold 585 3.2 g; natural diamond 0.25 ct"},
		{"Metal,Gross Wt (g),Net Wt (g),Dia Wt\n14K,3,4,1", "", "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Name,Metal,Gross Wt (g)\nRing 5.2 g,14K,3", "", "piece: gold 585 ? #competing"},
		{"Name,Metal,Gross Wt (g)\nRuby ring,14K,3", "", "piece 3: gold 585 ?; natural ruby ?"},
		{"Name,Metal,Gross Wt (g)\nRing,14K,2 dwt", "", "piece 3.110348: gold 585 3.110348 g"},

		// A number without a unit may be a size.
		{"Metal,Stone\n14K,CZ-1.25", "", "piece: gold 585 ?; imitation other gem ? #unclear-amount"},
		{"Metal;Materials\n14K;5 фианит 1,2 Круг", "", "piece: gold 585 ?; 5 imitation other gem ? #unclear-amount"},
		{"Metal,Stone\n14K,Ruby 1.250", "", "piece: gold 585 ?; natural ruby ? #unclear-amount"},
		{"Metal;Description\n14K;9 Бр Круг 17 0,064", "word:бр=diamond", "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Metal;Materials\n14K;4 ruby 1,5 round", "", "piece: gold 585 ?; 4 natural ruby ? #unclear-amount"},
		{"Metal,Stone\n14K,Ruby 2.5", "", "piece: gold 585 ?; natural ruby ? #unclear-amount"},
		{"Metal,Stone\n14K,Ruby 2.5 ct", "", "piece: gold 585 ?; natural ruby 2.50 ct"},
		{"Metal,Stone\n14K,Ruby-1.25", "", "piece: gold 585 ?; natural ruby 1.25 ct"},
		{"Metal;Description\n14K;Ring diamond round 17 0,064", "", "piece: gold 585 ?; natural diamond ? #unclear-amount"},
		{"Metal,Description\n14K,Ruby ring 4012 size 6.5", "", "piece: gold 585 ?; natural ruby ?"},
		{"Metal,Description\n14K,Ruby pendant 0.75 inch", "", "piece: gold 585 ?; natural ruby ?"},

		// Plating, growth and treatment.
		{"Metal,Stone\n14K,Ruby CZ", "",
			"piece: gold 585 ?; ruby ?, nature unknown; imitation other gem ?; other parts unknown #unclear-nature"},
		{"Metal,Stone\n14K,Ruby and CZ", "", "piece: gold 585 ?; natural ruby ?; imitation other gem ?"},
		{"Name,Metal,Purity\nRing,Chapado en oro,18K", "", "piece: base metal ?; gold ?"},
		{"Name,Metal,Purity\nRing,Zorped with gold,18K", "", "piece: other parts unknown #no-metal #unused-cell"},
		{"Name,Metal\nRing,14K or platinum", "", "piece: other parts unknown #no-metal #unused-cell"},
		{"Name,Metal\nRing,Silber 925 vergoldet", "", "piece: silver 925 ?; gold ?"},
		{"Name,Metal\nBague,plaqué or 18K", "", "piece: base metal ?; gold ?"},
		{"Name,Metal\nRing,1/20 14K GF", "", "piece: base metal ?; gold ?"},
		{"Name,Metal,Plating\nRing,Brass,18K gold", "", "piece: base metal ?; gold ?"},
		{"Name,Metal,Finish\nRing,Sterling silver,14K gold", "", "piece: silver 925 ?; gold ?"},
		{"Name,Metal,Purity\nRing,Gold plated,18K", "", "piece: base metal ?; gold ?"},
		{"Name,Metal,Plated\nRing,18K gold,Yes", "", "piece: other parts unknown #may-be-color #no-metal"},
		{"Name,Metal\nRing,Gold tone", "", "piece: other parts unknown #no-metal"},
		{"Metal,Stone\n14K,Rubin synthetisch", "", "piece: gold 585 ?; laboratory-grown ruby ?"},
		{"Metal,Stone\n14K,Ruby?", "", "piece: gold 585 ?; other parts unknown #hedged"},
		{"Metal,Stone\n14K,Ruby color CZ", "", "piece: gold 585 ?; imitation other gem ?; other parts unknown #hedged"},
		{"Metal,Stone,Stone Color\n14K,Diamond,Blue (irradiated)", "",
			"piece: gold 585 ?; natural diamond ? #unclear-treatment"},
		{"Stone,Carat,Color\nDiamond,1,Treated blue", "", "single 0.2 natural diamond #unused-cell"},

		// Several values in a cell.
		{"Stone,Carat\nRuby/Sapphire,1", "", "single 0.2 natural corundum #competing"},
		{"Stone,Carat\nRuby pair,1", "", "bulk 0.2 natural ruby"},
		{"Name,Carat,Pcs\n5 rubies,1,3", "", "bulk 0.2 natural ruby #competing"},
		{"Metal,Stone,Stone Pcs\n14K,Ruby and diamond,12", "",
			"piece: gold 585 ?; natural ruby ?; natural diamond ? #unclear-amount"},
		{"Metal,Stone,Stone Origin\n14K,Ruby,Burma?", "", "piece: gold 585 ?; natural ruby ? #unused-cell"},

		// Cells correct what headers suggest.
		{"Name,Metal,Stone,Source\nRing,14K,Ruby,https://example.org/ring", "", "piece: gold 585 ?; natural ruby ?"},
		{"Stone,Carat,Origin (Pit/Area)\nRuby,1,Kenya", "", "single 0.2 natural ruby KE"},
		{"Metal,p.0.sort,p.0.pcs,p.0.ct,p.1.sort,p.1.pcs,p.1.ct\n14K,white diamond,3,0.3,red ruby,1,0.5", "",
			"piece: gold 585 ?; 3 natural diamond 0.30 ct; 1 natural ruby 0.50 ct"},
		{"Description,Wt\n14KY RING,2\nGF ROPE CHN,3", "weight-is=gross;unit.2=g",
			"piece 2: gold 585 2 g | piece 3: base metal ?; gold ?; other parts unknown #unnamed-parts"},

		// Rows that are sure.
		{"Metal,Dia Pcs,Dia Wt Each\n14K,10,0.02", "unit.3=ct-each", "piece: gold 585 ?; 10 natural diamond 0.20 ct"},
		{"Name,Metal,Finish\nRing,14K,Yellow gold", "", "piece: gold 585 ?"},
		{"Name,Metal,Purity\nRing,Platinum,950\nBand,Silver,999\nPin,Palladium,500\nCuff,Platinum,585", "",
			"piece: platinum 950 ? | piece: silver 999 ? | piece: palladium 500 ? | piece: platinum 585 ?"},
	} {
		l, err := readMapped(c[0], strings.FieldsFunc(c[1], func(r rune) bool { return r == ';' })...)
		if err != nil {
			t.Fatal(err)
		}
		if got := factsOf(l); got != c[2] {
			t.Errorf("%q\n got  %s\n want %s", c[0], got, c[2])
		}
	}
}

func TestScriptsRecordNoMoreThanPeople(t *testing.T) {
	for list, want := range map[string]string{
		"Metal,Stone\n14K,Ruby 2.5":              "piece: gold 585 ?; natural ruby ? #unclear-amount",
		"Metal,Stone\n14K,Ruby 0.25":             "piece: gold 585 ?; natural ruby 0.25 ct",
		"Name,Metal,Fine Wt (g)\nCoin,gold,9":    "piece: gold ? #unclear-amount",
		"Metal,Dia Pcs,Dia Wt Each\n14K,10,0.02": "piece: gold 585 ?; 10 natural diamond ? #unclear-amount",
	} {
		if l, err := read(list, "confirm=all"); err != nil {
			t.Error(err)
		} else if got := outcomeOf(l); got != want {
			t.Errorf("%q: got %s, want %s", list, got, want)
		}
	}
}

func TestBookKeepsAnAnsweredVariety(t *testing.T) {
	l, err := readMapped("Stone,Carat\nCat's Eye,1", "species:Cat's Eye=chrysoberyl")
	if err != nil {
		t.Fatal(err)
	}
	var kept string
	for row := range l.Rows() {
		kept = row.Details["Stone"]
	}
	if kept != "Cat's Eye" {
		t.Errorf("the book has %q", kept)
	}
}

func TestUnknownWordBesideGoldMayMeanPlated(t *testing.T) {
	const list = "Name,Metal,Purity\nRing,Zorped with gold,18K"
	l, err := readMapped(list)
	if err != nil || len(l.Preview.Causes) == 0 {
		t.Fatal("no question about the word: ", err)
	}
	choices := l.Preview.Causes[0].Choices
	l, err = readMapped(list, "metal:Zorped with gold="+choices[len(choices)-1])
	if err != nil {
		t.Fatal(err)
	}
	if got := outcomeOf(l); got != "piece: base metal ?; gold ?" {
		t.Errorf("the last of %q gives %s", choices, got)
	}
}
