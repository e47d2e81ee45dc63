package transfer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// carriedFacts is what must not change when goods move.
type carriedFacts struct {
	origins  []string
	concerns []summary.Code
	rank     summary.Rank
}

func factsOf(s *summary.Summary) carriedFacts {
	adverse := s.Concerns.Public().Adverse()
	f := carriedFacts{rank: adverse.Rank()}
	for _, c := range adverse {
		f.concerns = append(f.concerns, c.Code)
	}
	for _, p := range s.Parts {
		material := fmt.Sprint(p.Matter.Material, p.Matter.Nature, p.Matter.Species, p.Matter.Mass, max(p.Matter.Count, 1))
		f.origins = append(f.origins, material)
		for _, o := range p.Origins {
			f.origins = append(f.origins, fmt.Sprint(material, o.Source, o.Micrograms))
		}
	}
	slices.Sort(f.origins)
	return f
}

func readFacts(ctx context.Context, s *core.Core, goods []book.Copy) (map[ledger.ItemID]carriedFacts, error) {
	all := map[ledger.ItemID]carriedFacts{}
	_, err := s.Records.ReadSummaries(ctx, records.SummaryQuery{Goods: goods, Found: func(r *proof.Summarized) error {
		all[r.Item] = factsOf(r.Summary)
		return nil
	}})
	return all, err
}

// compare finds the carried goods whose summaries differ between the ledgers. It skips those that have changed since they moved.
func (m *Move) compare(ctx context.Context, t book.Translation) error {
	rows, err := m.to.Book.RowsByID(slices.Collect(maps.Values(t.Items)))
	if err != nil {
		return err
	}
	replayed := map[uint64]bool{}
	for _, receipt := range m.replays {
		replayed[receipt.Index] = true
	}
	var old, carried []book.Copy
	for _, u := range m.units {
		for _, row := range u.stock {
			if now := rows[t.Items[row.ID]]; !u.left && (now == nil || replayed[now.Entry]) {
				old = append(old, book.Copy{ID: row.ID})
				carried = append(carried, book.Copy{ID: t.Items[row.ID]})
			}
		}
	}
	before, beforeErr := readFacts(ctx, m.from, old)
	after, err := readFacts(ctx, m.to, carried)
	if err := cmp.Or(beforeErr, err); err != nil {
		return err
	}
	for _, c := range old {
		_, restated := t.Restated[c.ID]
		if text := difference(before[c.ID], after[t.Items[c.ID]], restated); text != "" {
			m.differences = append(m.differences, m.remark(m.rows[c.ID], text))
		}
	}
	return nil
}

func difference(was, is carriedFacts, restated bool) string {
	isLost := func(code summary.Code) bool { return !slices.Contains(is.concerns, code) }
	switch {
	case was.origins == nil || is.origins == nil:
		return "Its old and new records could not be compared. Compare them yourself before you sell it."
	case !slices.Equal(was.origins, is.origins):
		return "Its materials or origins differ from your old records. Fix the new record before you sell it."
	case is.rank < was.rank, !restated && slices.ContainsFunc(was.concerns, isLost):
		return "Its old record has a stop, warning or note that the new record lacks. Look at the old record, and tell any buyer."
	}
	return ""
}
