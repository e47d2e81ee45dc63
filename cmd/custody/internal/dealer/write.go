package dealer

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/report/look"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Text writes the records for a terminal.
func (r *SalesRecords) Text(w io.Writer) {
	if len(r.Customers) == 0 {
		fmt.Fprintln(w, "No such sale is in your book. 'custody sell' records one.")
	}
	line := func(indent string, parts ...string) {
		fmt.Fprintln(w, indent+words.OneLine(words.Join(", ", parts...)))
	}
	for _, c := range r.Customers {
		line("", cmp.Or(c.Name, "No name"), c.Summary())
		for _, flag := range c.Flags {
			line("  ! ", flag)
		}
		for _, s := range c.Sales {
			line("  ", s.Day, s.Goods, s.Price, s.Remarks())
			for _, p := range s.Payments {
				line("    paid ", p.Day, p.Amount, p.Means, p.Note)
			}
			if s.Unpaid != "" {
				line("    no payment recorded for ", s.Unpaid)
			}
		}
	}
}

// Summary gives the number of sales and their sums.
func (c *CustomerRecord) Summary() string {
	return words.Join(", ", telling.Count(len(c.Sales), "sale"), telling.List(c.Total, "and"), words.After("in cash ", telling.List(c.Cash, "and")))
}

// Remarks gives what is noted beside goods, price and payments.
func (s SaleRecord) Remarks() string {
	return words.Join("; ", words.After("invoice ", s.Invoice), s.Address, s.Note, words.After("taken back ", s.TakenBack))
}

var columns = []sheet.Column{
	{Header: "customer"}, {Header: "address"}, {Header: "sold on"}, {Header: "invoice"}, {Header: "goods"},
	{Header: "price", Number: true}, {Header: "unpaid", Number: true}, {Header: "currency"},
	{Header: "paid on"}, {Header: "means"}, {Header: "payment", Number: true}, {Header: "payment currency"},
	{Header: "taken back"}, {Header: "notes"}, {Header: "to check"}, {Header: "item"}, {Header: "sale"},
}

// Table gives a workbook, or else CSV as the shop's spreadsheet writes it, with a row for each
// payment. Only the first row of a sale has its price, so that every column adds up.
func (r *SalesRecords) Table(b *book.Book, workbook bool) ([]byte, error) {
	var rows [][]string
	for _, c := range r.Customers {
		for _, s := range c.Sales {
			price, currency, _ := strings.Cut(s.Price, " ")
			unpaid, _, _ := strings.Cut(s.Unpaid, " ")
			if len(s.Payments) == 0 {
				s.Payments = []PaymentRecord{{}}
			}
			for _, p := range s.Payments {
				amount, paidIn, _ := strings.Cut(p.Amount, " ")
				row := []string{
					c.Name, s.Address, s.Day, s.Invoice, s.Goods, price, unpaid, currency, p.Day, p.Means, amount, paidIn,
					s.TakenBack, words.Join("; ", s.Note, p.Note), strings.Join(c.Flags, " "), s.Item, s.Event,
				}
				for i := range row {
					row[i] = look.Plain(row[i])
				}
				rows = append(rows, row)
				price, unpaid = "", ""
			}
		}
	}
	format, err := b.LastFormat()
	if err != nil {
		return nil, err
	}
	format.Workbook = workbook
	var file bytes.Buffer
	err = sheet.Write(&file, format, columns, rows)
	return file.Bytes(), err
}
