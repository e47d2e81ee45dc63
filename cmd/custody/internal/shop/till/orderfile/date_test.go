package orderfile

import (
	"maps"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

func TestDateCellsDependOnNoLocale(t *testing.T) {
	want := map[string]string{"D-1": "2026-12-03", "D-2": "2026-11-04"}
	for _, name := range []string{"testdata/dates-us.xlsx", "testdata/dates-gb.xlsx"} {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, options := range []Options{
			{Country: "US"}, {Country: "GB"}, {Country: "GB", Dates: parse.DayFirst}, {Country: "US", Dates: parse.MonthFirst},
		} {
			file, err := Read(content, options)
			if err != nil {
				t.Errorf("%s with %+v: %v", name, options, err)
				continue
			}
			got := map[string]string{}
			for _, line := range file.Lines {
				if line.Kind == Sale {
					got[line.SKU] = line.Day
				}
			}
			if !maps.Equal(got, want) {
				t.Errorf("%s with %+v: got the sales %v, want %v", name, options, got, want)
			}
		}
	}
}
