package shoptest

import (
	"database/sql"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// KeptAndFreshModel returns the rows of the book's read model as reading leaves them, and then as they are when all are
// built again.
func (s *Shop) KeptAndFreshModel() (kept, fresh []string) {
	kept = s.modelRows()
	Must(0, s.Book.UpdateCopy(func(t *book.Tx) error {
		t.ResetModel(book.Listings, "")
		t.ResetModel(book.Outlines, "")
		return nil
	}))
	return kept, s.modelRows()
}

func (s *Shop) modelRows() (all []string) {
	Must(s.Stock.List(stock.Query{Limit: 1}))
	Must(s.Supplier.CountGaps("", ""))
	db := Must(sql.Open("sqlite", s.Book.Path))
	defer db.Close()
	for _, table := range []string{"cache_lines", "cache_materials"} {
		rows := Must(db.Query(`SELECT * FROM ` + table + ` ORDER BY item`))
		values := make([]any, len(Must(rows.Columns())))
		for i := range values {
			values[i] = new(string)
		}
		for rows.Next() {
			Must(0, rows.Scan(values...))
			row := table
			for _, value := range values {
				row += fmt.Sprintf(" %q", *value.(*string))
			}
			all = append(all, row)
		}
		Must(0, rows.Err())
	}
	return all
}
