package report

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// weigher counts what was registered in each calendar quarter that overlaps the period.
//
// If weights were given for any period, the reports for 30 and for 31 days would together reveal the last day, on which
// perhaps only one business registered goods. So a figure always covers a quarter from its beginning, and depends only on
// the entries of that quarter. Once the quarter has ended, every report has the same figure, whatever is amended later.
type weigher struct {
	quarters []Quarter
	current  int             // index into quarters
	counter  *volume.Counter // of the current quarter
}

func quarterOf(t time.Time) Span {
	from := time.Date(t.Year(), (t.Month()-1)/3*3+1, 1, 0, 0, 0, 0, time.UTC)
	return Span{from, from.AddDate(0, 3, 0)}
}

func newWeigher(period Span) *weigher {
	w := &weigher{counter: volume.NewCounter()}
	for q := quarterOf(period.From); q.From.Before(period.Until); q = quarterOf(q.Until) {
		w.quarters = append(w.quarters, Quarter{Span: Span{q.From, earlier(q.Until, period.Until)}, Weights: []Weight{}})
	}
	return w
}

// apply takes an event that was recorded before the period's end.
func (w *weigher) apply(a provenance.Applied, at time.Time) {
	if at.Before(w.quarters[0].From) {
		return
	}
	for !w.quarters[w.current].contains(at) {
		w.closeQuarter()
	}
	w.counter.Apply(a)
}

// closeQuarter adds up the cells that may be published. Cells differ in year and in how the goods were acquired too.
func (w *weigher) closeQuarter() {
	q := &w.quarters[w.current]
	for _, row := range w.counter.Table(nil).Rows {
		weight := Weight{
			Material: telling.Substance(row.Material, row.Metal), Countries: row.Countries, IsStone: telling.IsStone(row.Material),
			Micrograms: row.Micrograms, Partial: row.Suppressed,
		}
		q.Weights = addWeight(q.Weights, weight)
		if row.Suppressed {
			q.LeftOut++
		}
	}
	q.Weights = slices.DeleteFunc(q.Weights, func(weight Weight) bool { return weight.Micrograms == 0 })
	w.current, w.counter = w.current+1, volume.NewCounter()
}

// addWeight adds a weight to the one of the same material and origin in a list.
func addWeight(list []Weight, w Weight) []Weight {
	at := slices.IndexFunc(list, w.isOfSameGoods)
	if at < 0 {
		return append(list, w)
	}
	list[at].Micrograms += w.Micrograms
	list[at].Partial = list[at].Partial || w.Partial
	return list
}

func (w Weight) isOfSameGoods(other Weight) bool {
	return other.Material == w.Material && other.Countries == w.Countries
}

// finish returns the quarters. A quarter is not finished if the audited copy of the ledger may end within it.
func (w *weigher) finish(knownUntil time.Time) []Quarter {
	w.closeQuarter()
	for i, q := range w.quarters {
		end := quarterOf(q.From).Until
		w.quarters[i].Finished = q.Until.Equal(end) && !knownUntil.Before(end)
	}
	return w.quarters
}
