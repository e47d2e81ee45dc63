package stocklist

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
)

// readMapped reads a list with its proposed Mapping, after some changes of the form KEY=VALUE.
func readMapped(content string, changed ...string) (*List, error) {
	l, err := read(content, "confirm=all")
	if err != nil {
		return nil, err
	}
	m, _, err := l.Propose()
	if m == nil {
		return l, err
	}
	answers, changes := maps.Clone(l.answers), dialog.Answers{}
	m.AddTo(answers)
	l.Reviewed = true
	if l, err = l.Read(answers); err != nil {
		return nil, err
	}
	for _, text := range changed {
		key, value, _ := strings.Cut(text, "=")
		changes[key] = value
	}
	return l.Read(l.Change(answers, changes))
}

// outcomeOf writes the goods, the codes of their doubts, and the line and column of each problem.
func outcomeOf(l *List) string {
	text := goodsOf(l)
	for row := range l.Rows() {
		for _, d := range row.Materials.Doubts {
			text += " #" + string(d.Code)
		}
	}
	for _, p := range l.Preview.Bad {
		text += fmt.Sprintf(" bad:%d:%d", p.Line, p.Column)
	}
	for _, q := range l.Preview.Questions {
		text += " asks:" + q.Key
	}
	return strings.TrimSpace(text)
}

// madeUpWorkbook saves lines of cells with some merged ranges. A cell that begins with = is a formula without a result.
func madeUpWorkbook(t *testing.T, lines string, ranges ...string) string {
	f := excelize.NewFile()
	var problems []error
	for y, line := range strings.Split(lines, "\n") {
		for x, text := range strings.Split(line, ",") {
			if cell := fmt.Sprintf("%c%d", 'A'+x, y+1); strings.HasPrefix(text, "=") {
				problems = append(problems, f.SetCellFormula("Sheet1", cell, text[1:]))
			} else {
				problems = append(problems, f.SetCellStr("Sheet1", cell, text))
			}
		}
	}
	for _, merged := range ranges {
		problems = append(problems, f.MergeCell("Sheet1", merged[:2], merged[3:]))
	}
	file, err := f.WriteToBuffer()
	if err := errors.Join(append(problems, err)...); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// All lists in this file are made up.
func TestScriptsAndPeopleGetTheSameGoods(t *testing.T) {
	for _, c := range [][2]string{
		{"SKU,Title,Metal,Side Stones Origin,Carat Weight\nS,Diamond band,14K,Lab Diamonds,0.20", "S piece: gold 585 ?; laboratory-grown diamond 0.20 ct"},
		{"Item No,Carat,Description\nR,1.50,\"Ring, oval diamond 1.50 cts, 12 side diamonds .30 cts, 18K white gold, size 6 1/2, polished and boxed for the window\"",
			"R piece: gold 750 ?; natural diamond 1.50 ct; natural diamond 0.30 ct; other parts unknown #unknown-words"},
		{"Shape,Size (mm),Per ct,Carats,Rate\nRound,2,30,4.25,420", "bulk 0.85 natural diamond"},
		{madeUpWorkbook(t, "Stock list\nSKU,Nature,Carat,Color\nM1,Lab grown,1,G\nM2,,2,G", "A1:D1", "B3:B4"),
			"M1 single 0.2 lab-grown diamond | M2 single 0.4 lab-grown diamond"},
		{madeUpWorkbook(t, "SKU,Metal,Metal Wt (g),Dia Pcs,Dia Wt\nB1,14K,3,2,0.5\n,,,8,", "A2:A3", "B2:B3", "C2:C3", "E2:E3"),
			"B1 piece 3.1: gold 585 3 g; 10 natural diamond 0.50 ct"},
		{madeUpWorkbook(t, "SKU,Name,Qty\nF1,14K gold chain,=2+3\nTotal,,=SUM(C2:C2)"), "bad:2:3"},
		{"Item #,Description,Qty,Shipped,Backorder\nC1,14K gold cable chain,10,4,6\nC2,14K gold rope chain,5,0,5",
			"C1 4x piece: gold 585 ?"},
		{"Item Code,Item Name,Qty,UOM\nF1,14K gold jump ring,3,Dozen\nF2,Sterling silver cable chain,50,Foot\nF3,14K gold casting grain,100,Gram",
			"F1 36x piece: gold 585 ?; other parts unknown | F2 piece: silver 925 ? | F3 bulk 100: gold 585 100 g " +
				"#unknown-words"},
		{"Style,Metal,Metal Wt (g),Rhodium,Labor Total Cost,Dia Pcs,Dia Wt\nB2,14K,3.2,3,12.50,10,0.25",
			"B2 piece 3.25: gold 585 3.2 g; 10 natural diamond 0.25 ct"},
		{"Style,Metal,Metal Wt (g),Stone,Stone Qty,Stone Wt,Stone,Stone Qty,Stone Wt\nB1,14K,3.2,Diamond,2,0.10,Diamond,40,0.32",
			"B1 piece 3.284: gold 585 3.2 g; 2 natural diamond 0.10 ct; 40 natural diamond 0.32 ct"},
		{"SKU,Product Name,Qty\nL1,12 ct parcel of oval garnets 7x5 mm,1\nL2,3.40 ct round amethyst,1",
			"L1 bulk 2.4 natural garnet | L2 single 0.68 natural amethyst"},
		{"SKU,Description,Metal,Stone,CTW\nR,Morganite & dia ring,14K,Morg/Dia,1.35",
			"R piece: gold 585 ?; natural diamond ?; other parts unknown #competing #unknown-words #unclear-amount"},
		{"SKU,Description,Metal,CTW\nR,Dia ring clarity enh,14K,.45\nP,Opal dblt pendant,14K,",
			"R piece: gold 585 ?; natural diamond 0.45 ct | P piece: gold 585 ?; composite opal ? #unclear-treatment"},
		{"SKU,Description,Metal,Stone\nW,Quartz watch,Steel,Quartz",
			"W piece: base metal ?; other parts unknown #hedged #unnamed-parts"},
		{"SKU,Description,Metal,Gross Wt (g),Gold Origin\nG,Ring sizing stock,14KY,8,100% recycled",
			"G bulk 8: gold 585 8 g, recycled"},
		{"SKU,Description,Stone,Carat\nS,Ruby OV 6x4,Ruby,.45", "S single 0.09 natural ruby"},
		{"SKU,Name,Dia Wt\nR,Melee diamond ring,0.5",
			"R piece: natural diamond 0.50 ct; other parts unknown #unknown-words #no-metal"},
	} {
		guessed, guessErr := read(c[0], "confirm=all")
		mapped, err := readMapped(c[0])
		if err := errors.Join(guessErr, err); err != nil {
			t.Fatal(err)
		}
		if got, same := outcomeOf(guessed), outcomeOf(mapped); got != c[1] || same != c[1] {
			t.Errorf("%.150q\n guessed %s\n mapped  %s\n want    %s", c[0], got, same, c[1])
		}
	}
}

func TestScriptsRefuseWhatWouldBeFalse(t *testing.T) {
	for list, want := range map[string]string{
		"Shape,Size (mm),Carats\nRound,2,4.25":     "bad:2:2",
		"SKU,Name,Qty,UOM\nF,14K gold chain,3,Box": "bad:2:4 asks:quantity-unit:Box",
	} {
		if l, err := read(list, "confirm=all"); err != nil {
			t.Error(err)
		} else if got := outcomeOf(l); got != want {
			t.Errorf("%q: got %s, want %s", list, got, want)
		}
	}
}

// mappedCases have a list, the changes to its proposed mapping with commas between, and the outcome.
var mappedCases = [][3]string{
	// The mapping is obeyed.
	{"a,b,c,d,e\nR1,14K,2,10,0.02", "rows=pieces,column.1=stock,column.2=metal,column.3=metal-weight,unit.3=dwt," +
		"column.4=pieces,group.4=side,column.5=carat,unit.5=ct-each,group.5=side,group-stone.side=ruby,group-nature.side=laboratory-grown",
		"R1 piece 3.150348: gold 585 3.110348 g; 10 laboratory-grown ruby 0.20 ct"},
	{"SKU,Metal,Ctr,Ctr Wt,Side,Side Pcs,CTW\nR,14K,Ruby,1.02,Dia,12,1.26\nS,,Sapphire,1.5,,,\nM,,,,Dia,120,2.40", "",
		"R piece: gold 585 ?; 1 natural ruby 1.02 ct; 12 natural diamond 0.24 ct | S single 0.3 natural sapphire | M 120x " +
			"counted-parcel 0.48 natural diamond"},
	{"SKU,Shape,Carat\nP,Round,4", "rows=parcels,species=ruby", "P bulk 0.8 natural ruby"},
	{"SKU,Name,Carat\nR,Emerald ring,4\nS,Emerald for a ring,2", "rows=stones",
		"R piece: natural emerald 4.00 ct; other parts unknown | S single 0.4 natural emerald #other-kind #no-metal"},
	{"SKU,Name,Stone Wt\nR,Sapphire ring,1", "unnamed-metal=18K gold,list-origin=Ceylon,list-treatment=heated",
		"R piece: gold 750 ?; natural sapphire 1.00 ct, heated, mined in Sri Lanka"},
	{"SKU,Metal,Gross Wt\nR,14K,3", "unit.3=unknown",
		"R piece: gold 585 ?"},
	{"Name,Metal,Dia Wt\nRing,14K,1\nRing,14K,2", "", "piece: gold 585 ?; natural diamond 1.00 ct | piece: gold 585 ?; natural diamond 2.00 ct"},
	{"SKU,Metal,Metal Color,Gold Purity\nR,Platinum,Two Tone,950", "", "R piece: platinum 950 ?"},
	{"SKU,Name\nR,14K ring\nN,.42TW DIA CROSS", "", "R piece: gold 585 ? | N piece: natural diamond 0.42 ct; other parts unknown #no-metal"},
	// A cell that cannot be read makes its row doubtful.
	{"SKU,Metal,Dia Wt,Price\nR,14K,a lot,ask us", "",
		"R piece: gold 585 ?; natural diamond ? #unused-cell"},
	{"SKU,Name,Metal,Stone,Stone Wt\nR,Diamond ring,14K,Zorp,2", "",
		"R piece: gold 585 ?; natural diamond ?; other parts unknown #unnamed-parts #unused-cell"},
	{"SKU,Carat,Color,Clarity\nS,1,G,superb", "",
		"S single 0.2 natural diamond #unused-cell"},
	{"SKU,Metal,Gross Wt (g),Dia Wt\nR,14K,1,50", "",
		"R piece: gold 585 ?; natural diamond ? #unclear-amount"},
	{"SKU,Stone,Carat\nS,Hauyne,1", "", "bad:2:2"},
	{"SKU,Materials,Dia Wt\nR,14K gold and diamonds,1", "", "R piece: gold 585 ?; natural diamond 1.00 ct"},
	// A row earns sure.
	{"Shape,Size (mm),Qty,Carats\nRound,2,30,0.9", "quantity=each", "bad:2:4"},
	{"Shape,Size (mm),Carats\nRound,2,4.25", "rows=stones",
		"bulk 0.85 natural diamond #unlikely-size"},
	{"SKU,Metal,Dia Size,Dia Pcs,Dia Wt\nR,14K,2,30,0.03", "",
		"R piece: gold 585 ?; 30 natural diamond ? #unlikely-size"},
	{"SKU,Metal,Dia Wt,Bin\nA,14K,1,safe\nB,14K,1,lab grown\nC,14K,1,laser drilled\nD,14K,1,gold plated", "column.4=none",
		"A piece: gold 585 ?; natural diamond 1.00 ct | B piece: gold 585 ?; diamond 1.00 ct, nature unknown; other parts" +
			" unknown | C piece: gold 585 ?; natural diamond 1.00 ct | D piece: base metal ?; gold ?; natural diamond 1.00 " +
			"ct; other parts unknown #unclear-nature #unclear-treatment #competing #may-be-color #unnamed-parts"},
	{"SKU,Carat,Color,Remarks\nA,1,G,safe\nB,2,G,maybe CVD\nC,4,G,clarity enh\nD,5,G,on memo", "",
		"A single 0.2 natural diamond | C single 0.8 natural diamond #unclear-treatment bad:3:4 bad:5:0"},
	{"SKU,Name,Carat\nA,Ruby OV glass filled,1\nB,Lab grown sapphire,2\nC,Chatham emerald,4\nD,Sapph CU 7x6,5", "word:sapph=sapphire",
		"A single 0.2 composite ruby | B single 0.4 lab-grown sapphire | D single 1 natural sapphire bad:4:2"},
	{"SKU,Name,Carat\nA,Zorp sapphire,1\nB,Ruby,2", "confirm:A=laboratory-grown sapphire 1 ct",
		"A single 0.2 lab-grown sapphire | B single 0.4 natural ruby"},
}

func TestMappedLists(t *testing.T) {
	for _, c := range mappedCases {
		l, err := readMapped(c[0], strings.FieldsFunc(c[1], func(r rune) bool { return r == ',' })...)
		if err != nil {
			t.Fatal(err)
		}
		if got := outcomeOf(l); got != c[2] {
			t.Errorf("%q\n mapped  %s\n want    %s", c[0], got, c[2])
		}
	}
}

func TestMappingHoldsOnlyForItsHeaders(t *testing.T) {
	l, err := readMapped("SKU,Carat,Price\nA,1,2")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := read("SKU,Price,Carat\nA,1,2", dialog.KeyHeaders+"="+l.Mapping.Headers); !errors.Is(err, dialog.ErrOtherHeaders) {
		t.Errorf("got %v", err)
	}
}

func TestMenuHasEveryMeaning(t *testing.T) {
	for _, meaning := range append(dialog.Columns(), dialog.LeftOut) {
		if (dialog.ColumnUse{Meaning: meaning}).Normal().Label() == "" {
			t.Errorf("%s is missing", meaning)
		}
	}
}

// FuzzMapping checks that any column can have any meaning, and that the reader then asks nothing about what columns mean.
func FuzzMapping(f *testing.F) {
	meanings := append(dialog.Columns(), dialog.LeftOut)
	for n := range 3 * len(meanings) {
		f.Add(mappedCases[n%len(mappedCases)][0], uint8(n%4), uint8(n), uint8(n/3))
	}
	f.Fuzz(func(t *testing.T, list string, index, meaning, kind uint8) {
		number, chosen := int(index)+1, dialog.ColumnUse{Meaning: meanings[int(meaning)%len(meanings)]}.Normal()
		l, err := readMapped(list, dialog.MeaningKey(number)+"="+chosen.Meaning, dialog.KeyRows+"="+string(dialog.RowKinds[int(kind)%len(dialog.RowKinds)]))
		if err != nil || l.Mapping == nil {
			return
		}
		for _, c := range l.MappedColumns() {
			if c.Number == number && c.Meaning != chosen.Meaning {
				t.Errorf("the column means %s, want %s", c.Meaning, chosen.Meaning)
			}
		}
		for _, q := range l.ListQuestions() {
			if q.Header != "" {
				t.Errorf("asks %s", q.Text)
			}
		}
		if good := len(slices.Collect(l.Rows())); !l.Preview.Blocked && good != l.Preview.Lines-l.Preview.BadCount {
			t.Errorf("%d good rows of %d, with %d bad ones", good, l.Preview.Lines, l.Preview.BadCount)
		}
	})
}
