package stocklist

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// All lists in this file are made up.

func TestFinenessIsReadAsWritten(t *testing.T) {
	const weights = "SKU,Kind,Metal,Gross weight (g),Fine weight (g)\nM,coin,gold,6.45,5.81"
	for _, c := range []struct{ list, answers, want string }{
		{"SKU,Name,Metal,Gross weight (g)\nF,Ring,gold 750/1000,4", "", "F piece 4: gold 750 4 g"},
		{"SKU,Name,Metal,Gross weight (g)\nF,Ring,585 / 1000,4", "", "F piece 4: gold 585 4 g"},
		{"SKU,Name,Metal,Gross weight (g)\nF,Bangle,800/1000 silver,4", "", "F piece 4: silver 800 4 g"},
		{"SKU,Name,Gross weight (g)\nF,Band 585/1000 white gold,4", "", "F piece 4: gold 585 4 g"},
		{"SKU,Name,Gross weight (g)\nF,Ring 585‰,4", "", "F piece 4: gold 585 4 g"},
		{"SKU,Name,Gold 585/1000 (g)\nF,Ring,4", "", "F piece 4: gold 585 4 g"},
		{"SKU,Name,Gold fineness /1000,Gross weight (g)\nF,Ring,585,4", "", "F piece 4: gold 585 4 g"},
		{"SKU,Kind,Fineness,Gross weight (g),Fine weight (g)\nM,coin,900/1000,6.45,5.81\nN,bar,999.9/1000,50,50\nO,coin,980/1000,10,", "metal=gold rows=metal",
			"M single 6.45: gold 900 6.45 g | N single 50: gold 999.9 50 g | O single 10: gold 980 10 g"},
		{"SKU,Name,Metal,Gross weight (g)\nM,Bar,gold 980,4", "", "M single 4: gold 980 4 g"},
		{"SKU,Name,Metal,Gross weight (g)\nM,Bar,gold,4", "confirm:M=gold980", "M single 4: gold 980 4 g"},
		{weights, "rows=metal fineness:gold=900", "M single 6.45: gold 900 6.45 g"},
		{"SKU,Kind,Metal,Gross weight (g)\nM,coin,gold,10", "rows=metal fineness:gold=980", "M single 10: gold 980 10 g"},
		{"SKU,Kind,Assay,Gross weight (g)\nM,bar,\"9,990\",10", "metal=gold rows=metal fineness:9,990=999", "M single 10: gold 999 10 g"},
	} {
		l, err := read(c.list, strings.Fields("confirm=all "+c.answers)...)
		if err != nil {
			t.Fatal(err)
		}
		if got := goodsOf(l); got != c.want {
			t.Errorf("%q\n got  %s %v\n want %s", c.list, got, l.Preview.Bad, c.want)
		}
	}
}

func TestBarWithoutAReadableFinenessIsAQuestion(t *testing.T) {
	for list, key := range map[string]string{
		"SKU,Name,Gross weight (g),Fine weight (g)\nM,coin,6.45,5.81":      "fineness:gold",
		"Bar No,Refiner,Gross Oz\n1,Example Refinery,400":                  "fineness:gold",
		"Bar No,Refiner,Gross Oz,Assay\n1,Example Refinery,400,\"9,990\"":  "fineness:9,990",
		"Bar No,Refiner,Gross Oz,Assay\n1,Example Refinery,400,gold 9.990": "fineness:gold 9.990",
		"Name,Metal,Gross Oz\nBar,\"gold 9,990\",400":                      "metal:gold 9,990",
		"Kind,Gross Oz,Purity\nbar,400,\"9,990\"":                          "fineness:9,990",
		"Kind,Gross Oz,Bar Assay\nbar,400,\"9,990\"":                       "",
		"Kind,Gross Oz,Bar Assay\nbar,400,0.9999":                          "",
	} {
		for _, rows := range []string{"rows=", "rows=metal"} {
			l, err := read(list, "metal=gold", "confirm=all", rows)
			if err != nil {
				t.Fatal(err)
			}
			questions := l.Preview.Questions
			for _, cause := range l.Preview.Causes {
				questions = append(questions, cause.Question)
			}
			isAsked := slices.ContainsFunc(questions, func(q *dialog.Question) bool { return q.Key == key || key == "" })
			isRead := key == "" && strings.Contains(goodsOf(l), "single 12441.39072: gold 999.9")
			if !isRead && (goodsOf(l) != "" || !isAsked) {
				t.Errorf("%q, %s: got %q, asked %t", list, rows, goodsOf(l), isAsked)
			}
		}
	}
}

func TestBarsAreKnownByMakerSerialAndYear(t *testing.T) {
	const header = "Brand,Bar No,Assay,Gross Oz,Year\n"
	for rows, want := range map[string]string{
		"Example Refinery,1207,995.8,401,2011\nExample Refinery,1207,999.9,398,2019": "EXAMPLEREFINERY:1207/2011 EXAMPLEREFINERY:1207/2019",
		"Example Refinery,1207,995.8,401,2011\nExample Refinery,1207,999.9,398,2011": "EXAMPLEREFINERY:1207/2011",
		"Mühle Scheideanstalt,1,999.9,400,":                                          "MUHLESCHEIDEANSTALT:1",
		"Alder & Birch (Pty) Ltd.,1,999.9,400,":                                      "ALDERBIRCHPTYLTD:1",
		"Northern Example Mining and Smelting Company,1,999.9,400,":                  "NORTHERNEXAMPLEMININGSMELTING:1",
		"Пример,1,999.9,400,":                                                        "PRIMER:1",
	} {
		l, err := read(header+rows, "metal=gold")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for row := range l.Rows() {
			got = append(got, row.Stock)
			if id := row.Register.OutsideIds[0]; !strings.HasPrefix(row.Stock, id.Issuer+":"+id.Number) || len(id.Number) > 4 {
				t.Errorf("%s has the serial %v", row.Stock, id)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q gives %q, want %s", rows, got, want)
		}
	}
}

// withUnit returns an amount as it is typed, and a number and a format that a spreadsheet program shows alike.
func withUnit(random *rand.Rand, hundredths int, unit string) (typed string, stored float64, format string) {
	stored = float64(hundredths) / 100
	typed = strconv.FormatFloat(stored, 'f', 2, 64) + " " + unit
	quoted := `"` + unit + `"`
	formats := []string{
		"0.00 " + quoted, "#,##0.00" + quoted, quoted + " 0.00", `0.00\ \` + strings.Join(strings.Split(unit, ""), `\`), "General " + quoted,
		"[$" + unit + "-409]#,##0.00", "0.00_) " + quoted + ";[Red](0.00) " + quoted + `;"-"`, `[<0]0" x";0.00 ` + quoted, "0.00, " + quoted,
	}
	at := random.IntN(len(formats))
	if at == len(formats)-1 {
		stored = float64(hundredths * 10)
	}
	return typed, stored, formats[at]
}

func TestWorkbookWithUnitsInFormatsEqualsText(t *testing.T) {
	kinds := []struct{ header, cells, units string }{
		{"SKU,Name,Metal,Gross weight (g),Price", "Band,14K gold", "g gms grams kg mg dwt ozt tola"},
		{"SKU,Name,Metal,Gross weight,Price", "Cast bar,silver 999", "g kg dwt ozt oz lb"},
		{"Stock,Species,Shape,Weight,Price", "Citrine,oval", "ct cts carats pts g gms kg momme"},
	}
	currencies := map[string]string{"$": "USD", "US$": "USD", "€": "EUR", "CHF": "CHF", "Rs.": "INR", "kr": "SEK", "zł": "PLN"}
	signs := strings.Fields("$ US$ € CHF Rs. kr zł")
	for seed := range suitetest.Size(60, 600) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		kind, sign := kinds[seed%len(kinds)], signs[random.IntN(len(signs))]
		units := strings.Fields(kind.units)

		// Write the same rows in both ways.
		const rowsCount = 8
		text, book := kind.header, excelize.NewFile()
		book.SetSheetRow("Sheet1", "A1", new(strings.Split(kind.header, ",")))
		for line := 2; line < 2+rowsCount; line++ {
			labels := fmt.Sprintf("U-%d,%s", line, kind.cells)
			text += "\n" + labels
			book.SetSheetRow("Sheet1", fmt.Sprint("A", line), new(strings.Split(labels, ",")))
			for i, unit := range []string{units[random.IntN(len(units))], sign} {
				typed, stored, format := withUnit(random, 1+random.IntN(2000), unit)
				text += "," + typed
				cell := fmt.Sprintf("%c%d", 'D'+i, line)
				style, _ := book.NewStyle(&excelize.Style{CustomNumFmt: &format})
				book.SetCellValue("Sheet1", cell, stored)
				book.SetCellStyle("Sheet1", cell, cell, style)
			}
		}
		content, _ := book.WriteToBuffer()

		fromText, err := read(text, "currency="+currencies[sign], "confirm=all")
		fromBook, bookErr := read(content.String(), "currency="+currencies[sign], "confirm=all")
		if err != nil || bookErr != nil {
			t.Fatal(err, bookErr)
		}
		want, got := slices.Collect(fromText.Rows()), slices.Collect(fromBook.Rows())
		if len(want) != rowsCount || len(got) != rowsCount {
			t.Fatalf("seed %d: %d rows as text, and %d as a workbook: %v %v\n%s", seed, len(want), len(got), fromText.Preview.Bad, fromBook.Preview.Bad, text)
		}
		for i := range want {
			if !proto.Equal(got[i].Register, want[i].Register) || got[i].Price != want[i].Price || got[i].Materials.Sure() != want[i].Materials.Sure() {
				t.Fatalf("seed %d, row %d:\n got  %v %s\n want %v %s", seed, i, got[i].Register, got[i].Price, want[i].Register, want[i].Price)
			}
		}
	}
}

func TestBareFinenessIsShownAsRead(t *testing.T) {
	l := mustReadMapped(t, "Item,Metal,Fineness,Gross weight (g)\nBar,Gold,\"999,9\",1\nBar,Gold,999.9,2\nBar,Silver,999‰,3")
	const want = "[{999,9 fineness 999.9} {999.9 fineness 999.9} {999‰ fineness 999}]"
	if got := fmt.Sprint(l.MappedColumns()[2].Samples); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
