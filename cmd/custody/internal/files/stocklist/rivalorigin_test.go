package stocklist

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
)

// originsOf writes the countries of each row that would be signed, and the line of each bad row.
func originsOf(l *List) string {
	var all []string
	for row := range l.Rows() {
		all = append(all, row.Stock+"="+countriesOf(row.Register))
	}
	for _, p := range l.Preview.Bad {
		all = append(all, fmt.Sprint("bad:", p.Line))
	}
	return strings.Join(slices.Compact(all), " ")
}

const (
	twoOrigins = "Lot,Shape,Carat,Origin,Mining Country\nD-1,Round,1.10,Canada,Russia\nD-2,Round,0.90,Canada,CA\n" +
		"D-3,Oval,0.70,,Angola\nD-4,Oval,0.60,Botswana,\n"
	twoOriginsOfPieces = "SKU,Name,Metal,Dia Wt,Dia Origin,Dia Mining Country\nP-1,Ring,14K,0.5,Canada,Russia\n" +
		"P-2,Ring,14K,0.4,Russia,Canada\nP-3,Ring,14K,0.4,,Angola\nP-4,Ring,14K,0.4,Canada,unknown\n"
)

func TestColumnsOfOriginMustAgree(t *testing.T) {
	t.Parallel()
	const loose, ring = "Lot,Shape,Carat,Origin,Mining Country\nD-1,Round,1,", "SKU,Name,Metal,Gold Origin,Gold Mining Country\nP-1,Ring,14K,"
	for _, c := range []struct{ list, answer, want string }{
		{twoOrigins, "", "D-2=CA D-3=AO D-4=BW bad:2"},
		{twoOrigins, "origin:origin or mining country=Mining Country", "D-1=RU D-2=CA D-3=AO D-4=BW"},
		{twoOrigins, "origin:origin or mining country=origin", "D-1=CA D-2=CA D-3=AO D-4=BW"},
		{twoOrigins, "origin:origin or mining country=Shape", "D-2=CA D-3=AO D-4=BW bad:2"},
		{twoOriginsOfPieces, "", "P-3=AO P-4=CA bad:2 bad:3"},
		{twoOriginsOfPieces, "origin:dia origin or dia mining country=Dia Mining Country", "P-1=RU P-2=CA P-3=AO P-4=CA"},
		{"Lot,Shape,Carat,Origin,Origin\nD-1,Round,1,Canada,Russia\nD-2,Round,1,,Angola", "", "D-2=AO bad:2"},
		{"Lot,Shape,Carat,Origin,Origin\nD-1,Round,1,Canada,Russia", "origin:column 4 or column 5=column 5", "D-1=RU"},
		{"Lot,Shape,Carat,Origin,Provenance,Mined in\nD-1,Round,1,Canada,Canada,Russia", "", "bad:2"},
		{loose + "Canada,Canada/Russia", "", "bad:2"},
		{loose + "Botswana/Canada,CA/BW", "", "D-1=BW/CA"},
		{loose + "unknown,Russia", "", "D-1=RU"},
		{loose + "recycled,Russia", "", "bad:2"},
		{"Lot,Shape,Carat,Nature,Origin,Mining Country\nD-1,Round,1,natural,Lab grown,Russia\nD-2,Round,1,natural,Canada,\n" +
			"D-3,Round,1,natural,Canada,", "", "D-2=CA D-3=CA bad:2"},
		{ring + "Peru,Russia", "", "bad:2"},
		{ring + "Peru,unknown", "", "P-1=PE"},
		{ring + ",Peru", "", "P-1=PE"},
		{"SKU,Name,Metal,Dia Wt,Dia Origin,Gold Origin\nP-1,Ring,14K,0.5,Canada,Peru", "", "P-1=PE CA"},
		// Neither country would be recorded for a laboratory-grown stone.
		{"Lot,Shape,Carat,Nature,Origin,Mining Country\nD-1,Round,1,lab grown,India,China", "", "D-1="},
	} {
		answers := slices.DeleteFunc([]string{"confirm=all", c.answer}, func(answer string) bool { return answer == "" })
		for how, reader := range map[string]func(string, ...string) (*List, error){"a script": read, "a mapping": readMapped} {
			l, err := reader(c.list, answers...)
			if err != nil {
				t.Fatal(err)
			}
			if got := originsOf(l); got != c.want {
				t.Errorf("%s reads %q with %q as %q, want %q", how, c.list, c.answer, got, c.want)
			}
		}
	}
}

func TestMisspelledMiningCountryIsNotPassedOver(t *testing.T) {
	t.Parallel()
	const list = "Lot,Shape,Carat,Origin,Mining Country\nD-1,Round,1,Canada,Rusland?"
	if l, _ := readRows(t, list); originsOf(l) != "bad:2" {
		t.Errorf("a script reads %q", originsOf(l))
	}
	l, err := readMapped(list)
	if err != nil || len(l.Entries) != 1 || l.Entries[0].Materials.Sure() {
		t.Errorf("the row is not doubtful: %v", err)
	}
}

func TestRivalOriginsAreReviewed(t *testing.T) {
	t.Parallel()
	for list, typed := range map[string]string{
		twoOrigins:         "natural diamond 1.10 ct, from Russia",
		twoOriginsOfPieces: "gold 585; natural diamond 0.5 ct, from Russia",
	} {
		l, err := readMapped(list)
		if err != nil {
			t.Fatal(err)
		}
		row := l.Entries[0]
		if row.Line != 2 || row.Problem == "" || !row.Materials.Has(readout.Competing) {
			t.Errorf("the first row is not doubtful: %+v", row)
		}
		isAsked := slices.ContainsFunc(l.Preview.Causes, func(c *readout.Cause) bool { return strings.HasPrefix(c.Key, "origin:") })
		if !isAsked {
			t.Errorf("nobody is asked which column is right in %q", list)
		}
		if confirmed := row.With(dialog.Confirmed); confirmed.Problem == "" {
			t.Errorf("a plain yes chooses a country: %s", confirmed.Bill)
		}
		if edited := row.With(typed); edited.Problem != "" {
			t.Errorf("typing the country does not settle the row: %s", edited.Problem)
		}
	}
}

func TestOutrankedOriginStaysInTheBook(t *testing.T) {
	t.Parallel()
	_, rows := readRows(t, twoOrigins, "origin:origin or mining country=Mining Country")
	if got := rows[0].Details["Origin"]; got != "Canada" {
		t.Errorf("the book keeps %q", got)
	}
}

func TestListedCountryThatIsSetAsideGetsAWarning(t *testing.T) {
	t.Parallel()
	const list = twoOrigins + "D-5,Oval,0.50,Canada,Botswana\nD-6,Oval,0.50,Russia,Canada\n"
	for column, want := range map[string][]int{"Origin": {2}, "Mining Country": {7}} {
		l, err := read(list, "confirm=all", "origin:origin or mining country="+column)
		if err != nil {
			t.Fatal(err)
		}
		var lines []int
		for _, w := range l.Preview.Warnings {
			for _, example := range w.Examples {
				if strings.Contains(w.Text, "import rules list") {
					lines = append(lines, example.Line)
				}
			}
		}
		if !slices.Equal(lines, want) {
			t.Errorf("with %s, the lines %v have the warning, want %v", column, lines, want)
		}
	}
}
