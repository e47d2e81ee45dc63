package stocklist

import (
	"os"
	"slices"
	"testing"
	"time"
)

func TestDateCellsGiveTheDayOfPurchase(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"testdata/dates/us.xlsx", "testdata/dates/gb.xlsx"} {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		l, err := read(string(content), "material=diamond")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for row := range l.Rows() {
			got = append(got, row.Purchase.Day.Format(time.DateOnly))
		}
		if want := []string{"2026-12-03", "2026-11-04"}; !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
