package features

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

func previewed(s *Shop, t *testing.T, rows string) *stockimport.Import {
	file := Must(stocklist.Open("made-up.csv", []byte("Stock,Shape,Carat,Color,Mined In\n"+rows), nil))
	i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Attended: true}))
	for q := Must(i.Question()); q != nil; q = Must(i.Question()) {
		if i.Answer(q.Question, "99") == nil {
			t.Errorf("%s: accepted an answer that is no choice", q.Text)
		}
		Must(0, i.Answer(q.Question, q.Choices[0]))
	}
	return Must(i, s.Intake.PlanImport(t.Context(), i, stockimport.ImportOptions{
		OnWait: func() { t.Fatal("an open preview blocks the import") },
	}))
}

func TestOpenPreviewsNeitherBlockNorRegisterTwice(t *testing.T) {
	w := apitest.New(t)
	m := Market{World: w, TB: t, Server: w.Serve(0, w.Finalizing(), nil)}
	s := m.Open(m.Dealer())
	const oval = "A-1,Oval,0.72,F,Botswana\n"
	same := previewed(s, t, oval)
	other := previewed(s, t, "B-1,Round,2.01,H,Canada\n")
	for _, i := range []*stockimport.Import{previewed(s, t, oval), other} {
		if row := i.Rows(1)[0]; row.Goods["origin"] == "" {
			t.Errorf("no origin in %v", row)
		}
		if r, err := s.Intake.CommitImport(t.Context(), i, stockimport.ImportOptions{}); r.Registered != 1 {
			t.Fatalf("registered %d: %v", r.Registered, err)
		}
	}
	if _, err := s.Intake.CommitImport(t.Context(), same, stockimport.ImportOptions{}); fault.CodeOf(err) != business.StockChanged {
		t.Errorf("outdated preview: %v", err)
	}
}

func TestImportCountsItsProgress(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Corner Shop")
	var m meter.Meter
	var counts []int
	i := previewed(s, t, "A-1,Oval,0.72,F,Botswana\nA-2,Round,2.01,H,Canada\nA-3,Pear,1.1,G,Canada\n")
	Must(s.Intake.CommitImport(m.Attach(t.Context()), i, stockimport.ImportOptions{OnRow: func(*readout.Row, ledger.ItemID) {
		counts = append(counts, m.Read().Done, m.Read().Total)
	}}))
	if !slices.Equal(counts, []int{1, 3, 2, 3, 3, 3}) || m.Read() != (meter.Reading{}) {
		t.Errorf("done and total were %v, and %+v at the end", counts, m.Read())
	}
}

// Answers that releases without mappings have stored must hold in a mapping, which is stored apart from them.
func TestMappingBesideAnswersOfOlderReleases(t *testing.T) {
	w := apitest.New(t)
	m := Market{World: w, TB: t, Server: w.Serve(0, w.Finalizing(), nil)}
	s := m.Open(m.Dealer())
	read := func(row string) *stockimport.Import {
		file := Must(stocklist.Open("made-up.csv", []byte("Stock,Shape,Color,Heft,Whence\n"+row), nil))
		return Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Attended: true, Recall: true}))
	}
	const oval = "A-1,Oval,F,72,Botswana\n"
	layout, older := read(oval).File.Layout, map[string]string{"column:heft": "carat", "nature": "natural"}
	Must(0, s.Book.Remember(layout, older, sheet.Format{}))

	first := read(oval)
	if !Must(first.ProposeMapping()) {
		t.Error("the columns need no confirmation")
	}
	Must(0, first.Change(dialog.Answers{dialog.UnitKey(4): "pt", dialog.MeaningKey(5): "origin"}))
	Must(0, s.Intake.PlanImport(t.Context(), first, stockimport.ImportOptions{}))
	Must(s.Intake.CommitImport(t.Context(), first, stockimport.ImportOptions{}))
	if kept := Must(s.Book.Answers(layout)); !maps.Equal(kept, older) {
		t.Errorf("the layout's own record has %v", kept)
	}

	next := read("A-2,Round,G,50,Canada\n")
	if Must(next.ProposeMapping()) || next.NeedsAnswers() {
		t.Error("the next list is asked about again")
	}
	if goods := next.Rows(1)[0].Goods; goods["carat"] != "0.50" || goods["origin"] != "Canada" {
		t.Errorf("the next list has %v", goods)
	}
}

func TestEncodingOfOneFileIsNotRemembered(t *testing.T) {
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	file := Must(stocklist.Open("made-up.csv", []byte("Stock,Shape,Carat,Supplier\nA-1,Oval,1.00,M\xfcller\n"), nil))
	Must(0, s.Book.Remember(file.Layout, map[string]string{dialog.KeyEncoding: "windows-1251", dialog.KeyNature: "natural"}, sheet.Format{}))
	next := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Recall: true}))
	WantEqual(t, "remembered", strings.Join(next.Remembered, " "), dialog.KeyNature)
	WantEqual(t, "encoding", next.Answers[dialog.KeyEncoding], "")
}
