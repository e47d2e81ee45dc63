package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Orders is 'custody orders'.
func Orders(a *cli.App) *cobra.Command {
	var options orderfile.Options
	var given []string
	var yes, strict bool
	cmd := &cobra.Command{
		Use:   "orders FILE",
		Short: "Import sales and refunds from a till's or Shopify's export",
		Long: `Import sales and refunds from Shopify's order export, from Square's or Lightspeed's
export by item, or from a table with receipt, date, SKU, quantity, price and payment.
A SKU is your stock number, exactly. A negative quantity is a refund. If the file
has a status, only completed orders are sold.

You see every new line before anything is signed. What was imported before is left
alone, so exports may overlap; a later payment of a recorded receipt is added to your
book. Lines that need a person, such as an unknown SKU, are named; they stop no other
line and do not change the exit code. Some of them come with a question, such as whether
refunded goods came back, or what an unknown means of payment is. Run the command
again with --answer to settle all its lines.`,
		Example: "  custody orders orders_export.csv --dry-run\n  custody orders till.xlsx --dates day-first --yes",
		RunE: func(cmd *cobra.Command, args []string) error {
			content, err := readExport(args[0])
			if err != nil {
				return err
			}
			s, err := a.OwnShop()
			if err != nil {
				return err
			}
			var answers []till.Answer
			for _, text := range given {
				answers = append(answers, till.Answer(text))
			}
			o, err := s.Till.PlanOrders(cmd.Context(), content, options, answers...)
			if unclear, ok := errors.AsType[*fault.Error](err); ok && unclear.Code == fault.Missing {
				hints := map[string]string{"dates": "Say --dates day-first or --dates month-first.", "currency": "Say --currency and its code."}
				return &cli.ExitError{Code: cli.ExitLocal, Err: err, Hint: hints[unclear.Field]}
			}
			if err == nil && strict {
				o.Strict(s.Till)
			}
			if err != nil || a.DryRun {
				return a.Show(ordersResult{o, true}, err)
			}
			if o.ToSign() == 0 || yes {
				err = s.Till.CommitOrders(cmd.Context(), o)
				return cmp.Or(a.Print(ordersResult{o, true}), err)
			}
			if err := a.Print(ordersResult{o, true}); err != nil {
				return err
			}
			if err := a.Confirm("Sign " + telling.Count(o.ToSign(), "line") + "? The ledger keeps this for good."); err != nil {
				return err
			}
			err = s.Till.CommitOrders(cmd.Context(), o)
			printErr := a.Print(ordersResult{o, false})
			return cmp.Or(err, printErr)
		},
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "sign without asking; lines that need a person are still left out")
	a.DryRunFlag(cmd)
	cmd.Flags().StringArrayVar(&given, "answer", nil, "`KEY=VALUE`: the answer to a question that the file raises, as in 'refunded=returned'")
	cmd.Flags().StringVar(&options.Currency, "currency", "", "`code` for prices that name none; default: that of your country")
	cmd.Flags().StringArrayVar(&options.Columns, "column", nil, "`NAME=HEADER`: what a column means, as in 'status=Stage' or 'ignore=Notes'")
	cmd.Flags().StringArrayVar(&options.Completed, "completed", nil, "a further `status` that means a completed sale; may be repeated")
	cli.Parsed(cmd, &options.Dates, orderfile.ParseDates, "dates", "`order` of a date such as 3/4/2027: day-first or month-first")
	cli.EncodingFlag(cmd, &options.Encoding)
	cli.StrictFlag(cmd, &strict)
	return cmd
}

// readExport reads just enough of a file that is too large for orderfile to refuse it.
func readExport(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, orderfile.FileBytesMax+1))
}

type ordersResult struct {
	*till.Orders
	all bool // also the lines that need nobody
}

// Text writes the new lines, then those that need a person, and their questions.
func (r ordersResult) Text(w io.Writer) {
	write := func(lines []*till.OrderLine) {
		for _, l := range lines {
			fmt.Fprintf(w, "  %s: %s\n", words.Join(", ", fmt.Sprint("row ", l.Row), l.Order, l.Day, l.What(), l.Details()), words.OneLine(l.Status()))
		}
	}
	fmt.Fprintln(w, r.Summary())
	if r.all {
		write(r.Select(false))
		for _, note := range r.Notes {
			fmt.Fprintln(w, note)
		}
	}
	if lines := r.Select(true); len(lines) > 0 {
		fmt.Fprintln(w, "For you to check:")
		write(lines)
	}
	for n, q := range r.Questions {
		if q.Code == till.AskColumn && r.Questions[n-1].Code == till.AskColumn { // AskColumns comes first
			fmt.Fprintln(w, q.Text, "The answers are as above, with this header.")
			continue
		}
		fmt.Fprintln(w, q)
		for _, c := range q.Choices {
			fmt.Fprintf(w, "  %s: --answer %s\n", c.Label, words.Quote(string(c.Answer)))
		}
		if q.Code == till.AskZone {
			fmt.Fprintf(w, "  Another zone: the same answer, with its name in place of %q\n", orderfile.OwnZone)
		}
	}
}
