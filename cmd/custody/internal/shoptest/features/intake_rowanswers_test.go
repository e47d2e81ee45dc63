package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
)

func TestAnswerHoldsOnlyForItsRows(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	read := func(rows string, answers, mapped dialog.Answers) *stockimport.Import {
		file := Must(stocklist.Open("made-up.csv", []byte("SKU,Name,Gross Wt (g),On Hand\n"+rows), nil))
		return Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Answers: answers, Mapped: mapped, Recall: true}))
	}
	check := func(i *stockimport.Import, want string, unconfirmed int) {
		t.Helper()
		got := ""
		for row := range i.List.Rows() {
			got += row.Stock + " " + row.Materials.Text + "|"
		}
		if got != want || i.List.Preview.Unanswered != unconfirmed {
			t.Errorf("got %q and %d unconfirmed, want %q and %d", got, i.List.Preview.Unanswered, want, unconfirmed)
		}
	}
	first := read("A-1,14K gold band,2.50,1\nA-2,14K gold band,3,1\nA-3,10K gold band,3,1\n",
		dialog.Answers{"confirm": "all", "confirm:gold 585": "18K gold", "confirm:A-2": "22K gold"}, nil)
	check(first, "A-1 gold 750|A-2 gold 916|A-3 gold 417|", 0)
	Must(0, s.Intake.PlanImport(t.Context(), first, stockimport.ImportOptions{}))
	Must(s.Intake.CommitImport(t.Context(), first, stockimport.ImportOptions{}))

	const later = "B-1,14K gold band,2.5,1\nA-1,14K gold band,2.5,4\nA-2,14K gold chain,3,1\nB-2,10K gold band,3,1\n"
	group := dialog.Answers{"confirm:gold 585": "18K gold"}
	check(read(later, nil, nil), "A-1 gold 750|", 3)
	check(read(later, group, group), "A-1 gold 750|", 3)

	// A book of an earlier release has only the answer for the group.
	for id := range Must(s.Book.RowAnswers()) {
		Must(0, s.Book.SaveRowAnswers(map[string]string{id: ""}))
	}
	Must(0, s.Book.Remember(first.File.Layout, group, first.List.Preview.Format))
	check(read(later, nil, nil), "A-1 gold 750|", 3)

	if _, err := first.File.Read(dialog.Answers{"confirm:A-9": "18K gold"}); err == nil {
		t.Error("accepted an answer for a stock number that the list lacks")
	}
}
