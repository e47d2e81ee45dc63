package stocklist

import (
	"slices"
	"strings"
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
)

func hasNaturalStone(row *readout.Row) bool {
	return slices.ContainsFunc(row.Register.Bill, func(l *custodyv1.BillLine) bool { return l.Nature == terms.Natural })
}

// All rows here are made up.
func TestPassedOverColumnFlagsItsRow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		note            string
		natural, plated bool
		sure            bool
	}{
		{note: "lab grown"}, {note: "CZ center"}, {note: "simulated"}, {note: "moissanite"}, {note: "lab diamond"},
		{note: "sim"}, {note: "moissy"}, {note: "Chatham"}, {note: "created stones"},
		{note: "HGE", natural: true, plated: true}, {note: "RGP", natural: true, plated: true}, {note: "GEP", natural: true, plated: true},
		{note: "gold tone", natural: true}, {note: "goldtone", natural: true},
		{note: "two tone", natural: true, sure: true},
		{note: "gold plated", natural: true, plated: true},
		{note: "rhodium plated", natural: true},
		{note: "Japan", natural: true, sure: true},
		{note: "at lab; labor 40; glass case 2", natural: true, sure: true},
	} {
		for _, meaning := range []string{"note", dialog.LeftOut} {
			_, rows := readRows(t, "SKU,Name,Metal,Stone,Notes\nA-1,Ring,14K,Diamond,"+c.note, "confirm=all", "column:notes="+meaning)
			if len(rows) != 1 {
				t.Fatalf("%q as %s: got %d rows", c.note, meaning, len(rows))
			}
			row := rows[0]
			if hasNaturalStone(row) != c.natural || (row.Plating != "") != c.plated || row.Materials.Sure() != c.sure {
				t.Errorf("%q as %s: got %+v", c.note, meaning, row.Materials)
			}
		}
	}
}

func TestPassedOverColumnAsksAboutLooseStones(t *testing.T) {
	t.Parallel()
	const list = "Stock,Carat,Color,Notes\nD-1,1.01,G,lab grown\nD-2,1.02,G,at lab\n"
	l, rows := readRows(t, list, "column:notes=note")
	if q := l.Preview.Questions; len(rows) != 1 || len(q) != 1 || !strings.HasPrefix(q[0].Key, "note:Notes has ") {
		t.Fatalf("got %d rows, and the questions %+v", len(rows), q)
	}
	_, rows = readRows(t, list, "column:notes=note", "note:lab grown=laboratory-grown")
	if len(rows) != 2 || rows[0].Register.Nature != terms.LabGrown || rows[1].Register.Nature != terms.Natural {
		t.Errorf("got %v", rows)
	}
}

func TestImitationsAreNoNaturalStones(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"Sterling silver diamond paste clip", "Sterling silver paste ruby clip", "Sterling silver emerald glass ring",
		"Sterling silver diamond clip with paste stones", "Sterling silver ruby crystal ring", "Sterling silver Mohave turquoise ring",
		"Sterling silver Mojave purple turquoise ring", "Sterling silver copper turquoise ring", "14K gold diamond substitute ring",
		"14K gold moissanite ring, 2 ct diamond equivalent", "14K gold moissanite ring, equivalent to a 2 ct diamond",
		"Name,Materials\nRing,\"14K gold, moissanite 2 ct diamond equivalent\"",
	} {
		_, rows := readRows(t, name, "confirm=all")
		isWeighed := func(l *custodyv1.BillLine) bool { return l.Mass != nil }
		if len(rows) != 1 || hasNaturalStone(rows[0]) || slices.ContainsFunc(rows[0].Register.Bill, isWeighed) {
			t.Errorf("%q: got %v", name, rows)
		}
	}
	_, rows := readRows(t, "14K gold moissanite ring, 2 ct diamond equivalent", "confirm=all")
	if slices.ContainsFunc(rows[0].Register.Bill, func(l *custodyv1.BillLine) bool { return l.Material == terms.Diamond }) {
		t.Errorf("got a diamond: %q", rows[0].Materials.Text)
	}
}

func TestMisnomersAreNoNaturalStones(t *testing.T) {
	t.Parallel()
	for _, stone := range []string{
		"Diamond Hybrid", "Alaska diamond", "Alaska diamonds", "Mount St Helens emerald", "Mt. St. Helens emerald", "Linde star sapphire",
		"Chatham ruby", "Gilson opal", "Biron emerald", "Diamonique", "Nexus diamond", "Cape ruby", "Arizona ruby", "sim diamond", "moissy",
	} {
		for _, list := range []string{"14K gold ring, " + stone, "Name,Metal,Stone\nRing,14K," + stone} {
			if _, rows := readRows(t, list, "confirm=all"); len(rows) != 1 || hasNaturalStone(rows[0]) {
				t.Errorf("%q: got %v", list, rows)
			}
		}
	}
	for stone, want := range map[string]string{"Herkimer diamonds": "quartz", "Cape May diamond": "quartz", "Matura diamond": "zircon"} {
		_, rows := readRows(t, "14K gold ring, "+stone, "confirm=all")
		if len(rows) != 1 || len(rows[0].Register.Bill) != 2 || rows[0].Register.Bill[1].Description.GetSpecies() != want {
			t.Errorf("%q: got %v", stone, rows)
		}
	}
}

func TestRemarkThatGoodsAreGoneIsAskedAbout(t *testing.T) {
	t.Parallel()
	for note, asks := range map[string]bool{
		"SOLD": true, "not available": true, "out of stock": true, "currently unavailable": true,
		"report not available": false, "sold as is": false, "N/A": false,
	} {
		for _, goods := range []string{"Name,Notes\nA-1,14K gold band,", "Carat,Color,Notes\nA-1,1.01,G,"} {
			for _, answers := range [][]string{{"confirm=all"}, {"confirm=all", "column:notes=note"}} {
				l, _ := readRows(t, "SKU,"+goods+note, answers...)
				if slices.ContainsFunc(l.Preview.Questions, func(q *dialog.Question) bool { return q.Key == "owner:"+note }) != asks {
					t.Errorf("%q, %q: got %+v", goods+note, answers, l.Preview.Questions)
				}
			}
		}
	}
}

func TestUnavailableGoodsAreNoStock(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ header, here, gone, answer string }{
		{header: "Available", here: "true", gone: "false"},
		{header: "Available", here: "TRUE", gone: "FALSE", answer: "column:available=status"},
		{header: "In Stock", here: "Yes", gone: "No"},
		{header: "In stock?", here: "1", gone: "0"},
		{header: "is_available", here: "", gone: "N"},
		{header: "Availability", here: "in stock", gone: "not available"},
		{header: "Status", here: "N/A", gone: "Unavailable"},
		{header: "Out of stock", here: "no", gone: "yes"},
		{header: "Sold", here: "no", gone: "Y"},
		{header: "Sold?", here: "", gone: "x"},
		{header: "Sold", here: "no", gone: "x", answer: "column:sold=owner"},
	} {
		for _, goods := range [][2]string{{"Name", "14K gold band"}, {"Carat,Color", "1.01,G"}} {
			list := "SKU," + goods[0] + "," + c.header + "\nA-1," + goods[1] + "," + c.here + "\nA-2," + goods[1] + "," + c.gone + "\n"
			answers := slices.DeleteFunc([]string{"confirm=all", c.answer}, func(a string) bool { return a == "" })
			if l, rows := readRows(t, list, answers...); len(rows) != 1 || rows[0].Stock != "A-1" || len(l.Preview.Bad) > 0 || l.Preview.Blocked {
				t.Errorf("%q: got %d rows, %v", list, len(rows), l.Preview.Bad)
			}
		}
	}
	if _, rows := readRows(t, "SKU,Name,Available\nA-1,14K band,false\n", "confirm=all", "column:available=note"); len(rows) != 1 {
		t.Errorf("as a note: got %d rows", len(rows))
	}
}

func TestNotesAreReadWithoutAnAnswer(t *testing.T) {
	t.Parallel()
	for note, plain := range map[string]bool{
		"glass": false, "not gold": false, "gold tone": false, "tested fake - brass": false, "scrapped": false, "melted 3/2": false, "SLD": false,
		"missing tag": true, "window 2": true,
	} {
		_, rows := readRows(t, "SKU,Name,Metal,Stone,Notes\nA-1,Ring,14K,Diamond,"+note, "confirm=all")
		if got := len(rows) == 1 && rows[0].Materials.Sure(); got != plain { // else it is flagged or asked about
			t.Errorf("%q: got %v", note, rows)
		}
	}
}

func TestDiamondCutSomewhereIsAStone(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"14k gold ring with diamond cut in Russia": true, "14k gold ring with a diamond cut in the USA": true,
		"Rope chain diamond cut in 14k gold": false, "14k gold diamond cut chain": false,
	} {
		_, rows := readRows(t, name, "confirm=all")
		if len(rows) != 1 || hasNaturalStone(rows[0]) != want || strings.Contains(rows[0].Materials.Text, "mined") {
			t.Errorf("%q: got %v", name, rows)
		}
	}
}
