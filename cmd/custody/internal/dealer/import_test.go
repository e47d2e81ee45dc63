package dealer

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

func (s *Service) previewed(t *testing.T, rows string) *Import {
	file := must(stocklist.Open("made-up.csv", []byte("Stock,Shape,Carat,Color,Mined In\n"+rows), nil))
	i := must(ReadImport(s.Book, ImportRequest{File: file, Attended: true}))
	for q := must(i.Question()); q != nil; q = must(i.Question()) {
		if i.Answer(q.Question, "99") == nil {
			t.Errorf("%s: accepted an answer that is no choice", q.Text)
		}
		must(0, i.Answer(q.Question, q.Choices[0]))
	}
	return must(i, s.PlanImport(t.Context(), i, ImportOptions{OnWait: func() { t.Fatal("an open preview blocks the import") }}))
}

func TestOpenPreviewsNeitherBlockNorRegisterTwice(t *testing.T) {
	w := apitest.New(t)
	m := market{w, t, w.Serve(0, w.Finalizing(), func(c *api.Config) { c.LocalReads = false })}
	s := m.open(m.Dealer())
	const oval = "A-1,Oval,0.72,F,Botswana\n"
	same := s.previewed(t, oval)
	other := s.previewed(t, "B-1,Round,2.01,H,Canada\n")
	for _, i := range []*Import{s.previewed(t, oval), other} {
		if row := i.Rows(1)[0]; row.Goods["origin"] == "" {
			t.Errorf("no origin in %v", row)
		}
		if r, err := s.CommitImport(t.Context(), i, ImportOptions{}); r.Registered != 1 {
			t.Fatalf("registered %d: %v", r.Registered, err)
		}
	}
	if _, err := s.CommitImport(t.Context(), same, ImportOptions{}); fault.CodeOf(err) != StockChanged {
		t.Errorf("outdated preview: %v", err)
	}
}

func TestImportCountsItsProgress(t *testing.T) {
	t.Parallel()
	s := newMarket(t).trader("Corner Shop")
	var m meter.Meter
	var counts []int
	i := s.previewed(t, "A-1,Oval,0.72,F,Botswana\nA-2,Round,2.01,H,Canada\nA-3,Pear,1.1,G,Canada\n")
	must(s.CommitImport(m.Attach(t.Context()), i, ImportOptions{OnRow: func(*stocklist.Row, ledger.ItemID) {
		counts = append(counts, m.Read().Done, m.Read().Total)
	}}))
	if !slices.Equal(counts, []int{1, 3, 2, 3, 3, 3}) || m.Read() != (meter.Reading{}) {
		t.Errorf("done and total were %v, and %+v at the end", counts, m.Read())
	}
}
