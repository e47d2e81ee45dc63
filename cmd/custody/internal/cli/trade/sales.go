package trade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Sales is 'custody sales'.
func Sales(a *cli.App) *cobra.Command {
	var q retail.SalesQuery
	var edit saleEditFlags
	var asCSV, asWorkbook bool
	cmd := &cobra.Command{
		Use:   "sales [CUSTOMER] [--csv|--xlsx [FILE]]",
		Short: "List your sales by customer, with means of payment and part payments",
		Long: `List the sales in your private book by customer, each with its payments. Give part
of a name, or an invoice number, to see one customer. No node is needed.

Sales to one name, or on one invoice, are added up. A US shop is reminded of Form 8300
above 10,000 USD in cash. Others are told where they reach the amounts of the EU's
anti-money-laundering rules, which apply from 10 July 2027.
Your country may set lower ones; this is not legal advice.`,
		Example: "  custody sales \"A Customer\"\n  custody sales --from 2027-07-10 --xlsx sales.xlsx\n" +
			"  custody sales --edit R-1 --price 2415USD --paid cash",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if edit.item != "" || edit.hasValues() {
				return edit.run(a, cmd, strings.Join(args, " "))
			}
			file, customer := cutFileName(args)
			q.Text = strings.Join(customer, " ")
			if file != "" {
				isWorkbook := strings.EqualFold(filepath.Ext(file), ".xlsx")
				if isWorkbook && asCSV || !isWorkbook && asWorkbook {
					return cli.Usage(cmd, "%s has the ending of the other format; use .csv with --csv, and .xlsx with --xlsx", file)
				}
				return a.OutputTo(file, func() error { return listSales(cmd.Context(), a, q, !isWorkbook, isWorkbook) })
			}
			if out, ok := a.Out.(*os.File); asWorkbook && ok && term.IsTerminal(int(out.Fd())) {
				return cli.Usage(cmd, "a workbook cannot be shown here; name the file to write: custody sales --xlsx sales.xlsx")
			}
			return listSales(cmd.Context(), a, q, asCSV, asWorkbook)
		},
	}
	cmd.Flags().StringVar(&q.From, "from", "", "first `day`, such as 2027-07-10")
	cmd.Flags().StringVar(&q.To, "until", "", "last `day`")
	cmd.Flags().BoolVar(&asCSV, "csv", false, "write CSV, a row for each payment")
	cmd.Flags().BoolVar(&asWorkbook, "xlsx", false, "write an Excel workbook")
	cmd.MarkFlagsMutuallyExclusive("csv", "xlsx")
	edit.add(cmd)
	return cmd
}

// cutFileName separates the first argument that ends in .csv or .xlsx from the others.
func cutFileName(args []string) (file string, rest []string) {
	for i, arg := range args {
		if ending := strings.ToLower(filepath.Ext(arg)); ending == ".csv" || ending == ".xlsx" {
			return arg, slices.Concat(args[:i], args[i+1:])
		}
	}
	return "", args
}

// syncPatience is how long the list waits for news of sales that were taken back or left unconfirmed.
const syncPatience = 5 * time.Second

func listSales(ctx context.Context, a *cli.App, q retail.SalesQuery, asCSV, asWorkbook bool) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, syncPatience)
	defer cancel()
	if s.SyncCopy(ctx) != nil {
		if stop := s.OwnBackup.Check(); fault.CodeOf(stop) == backup.BookDamaged {
			return stop
		}
		a.Warn(errors.New("the ledger could not be read, so a sale that was not confirmed yet may be missing; look again later"))
	}
	records, err := s.Trades.Sales(q)
	if err != nil {
		return err
	}
	if !asCSV && !asWorkbook {
		return a.Print(salesList{records})
	}
	table, err := records.Table(s.Settings, asWorkbook)
	if err == nil {
		_, err = a.Out.Write(table)
	}
	return err
}

type salesList struct {
	*retail.SalesRecords
}

// Text writes the records for a terminal.
func (r salesList) Text(w io.Writer) {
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
			for _, e := range s.Earlier {
				line("    earlier ", string(e.Field)+" "+e.Value, "changed "+e.Until)
			}
			if s.Unpaid != "" {
				line("    no payment recorded for ", s.Unpaid)
			}
		}
	}
}
