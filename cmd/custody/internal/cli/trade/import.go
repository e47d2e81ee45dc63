package trade

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Import is 'custody import'.
func Import(a *cli.App) *cobra.Command {
	flags := &importFlags{}
	cmd := &cobra.Command{
		Use:   "import LIST",
		Short: "Register a stock list of jewelry, stones or metal, as it is",
		Long: `Register the jewelry, findings, metal, stones and pearls of a stock list: a CSV or
other text table, an .xlsx workbook, or an export of Shopify, WooCommerce, Square,
Lightspeed, Etsy, Wix or QuickBooks. You see what was understood, and are asked
what the list does not say, before anything is signed. Materials that only a name
or description gives are confirmed in groups, or row by row with --review and
--edits. An answer holds only for the rows that it was given for. Shorthand is asked
about once for all rows, as in --answer 'word:SS=sterling silver'; 'custody book
words' keeps such words for every list.

On a terminal, a list with new headers first shows a table of its columns, which you
change by column number. --save-mapping keeps that table for scripts. The table follows
its headers when columns move, and only a new column is asked about. A cell that does
not reach the record makes its row doubtful; --rows says why. Each piece needs one row.
For a list that is laid out otherwise, --blank writes a workbook to fill in.

Without a terminal nothing is asked: look first with --check, and confirm the
groups with --confirm-materials. Lines count as your own, held before joining, and
loose stones as polished diamonds. A column that may say otherwise refuses the
list until a flag answers for it.

Import the next list in the same way. Nothing is registered twice; you are told
what is new, changed or gone. An import that was stopped goes on with the same command.

Stock numbers, prices, names and suppliers stay in your private book ('custody book').
A list with a bad line is refused as a whole, unless you say --on-bad-line skip.

A supplier's answer or reply goes in the same way, as does a customer's request: the file
or the saved e-mail or mailbox. So does a declaration from another ledger: its folder or its proof.zip.
It is filed on the goods that you have from that invoice, and otherwise is a purchase.

A script can give each part of the table of columns with --answer:
  rows=KIND            pieces, stones, parcels, metal or mixed
  column.5=NAME        the fifth column's meaning, or none; --column outranks it
  unit.5=UNIT          ct, ct-each (one stone), pt, g, dwt, ozt, or a currency
  group.5=GROUP        which stones it describes, such as center, side or 2
  group-stone.side, group-nature.side   their kind and nature, if no cell says
  list-origin, list-treatment, unnamed-metal, gem-nature   for rows that give none
Any of these, apart from unnamed-metal, confirms the columns. A cell that cannot be
read then makes its row doubtful; otherwise it makes a bad line. Further answers are
sources=private for mines and producers, uncounted=skip for rows without a quantity,
variants=skip for variations that share one quantity, and round=yes for amounts with a
third decimal. In -o json, "questions" must be answered and "causes" may stay open. A
correction of a group of materials in a --mapping file holds only for the first list
that is imported with it.

Where --record allows both a delivery and a correction, a row is a delivery. Name the
row, as in P-6=correction, to correct a quantity or a row with another invoice, to
repeat an identical delivery, or to deliver more on an invoice that is partly sold.
A correction also applies its row's new price and stock number. --record sale records
goods that are gone or fewer as sold today, without customer or price; name them by
stock number or item id to sell only some, or say P-6=nothing to keep them.
--update reweigh takes up to 0.01 ct or 0.5 %. A list with one invoice is compared
only with that invoice's goods. Nothing is reported as gone if more than twice as many
items as a list has rows are missing. The JSON then says partial_list, as it does for
one invoice among several, and no lot counts as smaller.

Limits of a file: 2,000 columns, 250,000 rows, 10 million cells, and 128 KB in a cell.
A stock number has up to 256 bytes, and a supplier, customer, invoice or header up to
256 characters. Names are shortened to 256 characters (200 for jewelry), and other
text to 4,096 bytes; of jewelry, a cell above 500 bytes is read but not kept.

Headers are recognized as the trade writes them. For others, --column takes:
  ` + columnNames(),
		Args: cli.Arguments("LIST"),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := flags.validate()
			answers, statedErr := flags.stated()
			if err = cmp.Or(err, statedErr); err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			if flags.blank {
				return writeBlank(a, args[0])
			}
			if a.ToLeader && len(a.Nodes) == 1 && !flags.check {
				fmt.Fprintln(a.Err, "warning: --to-leader has no choice, because --node or CUSTODY_NODE names one node; name them all, or none")
			}
			i := &listImport{app: a, flags: flags, print: a.Print, asks: a.Interactive() && a.Output == "text" && !flags.yes}
			if flags.confirm || flags.review != "" || flags.check && !i.asks { // a check shows the rows as they would be confirmed
				answers[dialog.KeyConfirm] = "all"
			}
			return i.run(cmd.Context(), args[0], answers)
		},
	}
	flags.add(cmd)
	cmd.Flags().BoolVar(&a.ToLeader, "to-leader", false, "send to the leading node, which is faster; it may be another association's, and sees who calls")
	a.AcceptFlag(cmd)
	a.DryRunFlag(cmd)
	cli.Records(cmd)
	return cmd
}

func columnNames() string {
	var lines []string
	for names := range slices.Chunk(dialog.Columns(), 6) {
		lines = append(lines, strings.Join(names, ", "))
	}
	return strings.Join(lines, ",\n  ")
}

// listImport is one run of the command.
type listImport struct {
	*stockimport.Import
	app    *cli.App
	flags  *importFlags
	asks   bool // a person is there to answer
	report importReport
	print  func(cli.Result) error // prints the result of an answer, reply or request, or collects it

	// These follow the signing of a list.
	bar      cli.Bar
	rowsDone uint64
	imported []importedItem
}

func (i *listImport) run(ctx context.Context, path string, answers dialog.Answers) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return i.takeDeclaration(transfer.ReadDeclarationFolder(os.DirFS(path)))
	}
	content, err := keyfile.ReadLimited(path, stocklist.FileBytesMax)
	if err != nil {
		return err
	}
	if contents := transfer.ReadContents(book.File{Name: path, Data: content}, i.flags.encoding); len(contents.Enclosures) > 0 {
		return i.takeContents(contents)
	}
	if err := i.flags.bought.read(); err != nil {
		return err
	}
	if err := i.read(ctx, path, content, answers); err != nil {
		return err
	}
	if i.Plan != nil { // it is only checked
		if s, err := i.app.Shop(); err == nil { // without a ledger, there are no rules
			if err := s.Intake.WarnOfListed(i.Import); err != nil {
				return err
			}
		}
	}
	err = i.refusal()
	if i.report.Checked = err != nil || i.flags.check || i.app.DryRun; i.report.Checked {
		i.showPreview()
		i.show(i.writeCauses)
	}
	if err := i.writeReview(); err != nil {
		return err
	}
	if !i.report.Checked {
		err = i.register(ctx)
	} else if err == nil && (i.Plan == nil || i.flags.rows || i.Plan.MayRegister() || i.Plan.ToRegister() > 0) {
		i.show(i.report.writeAssumptions)
		i.show(i.report.writeNotCompared)
	}
	// After a failure, the report says which rows were refused and which were registered.
	printErr := i.app.Print(&i.report)
	return cmp.Or(err, printErr)
}

// takeAnswer imports a request that a supplier has filled in, or a customer's.
func (i *listImport) takeAnswer(returned *origin.Returned) error {
	f := i.flags
	if !f.bought.IsZero() || len(f.bought.paths) > 0 {
		return errors.New("this is a supplier's answer; leave out --supplier, --invoice, --date and --file, which are for stock lists")
	}
	if len(returned.Rows) > 0 && !slices.ContainsFunc(returned.Rows, inquiry.Answered.HasReply) {
		s, err := i.app.SyncedShop()
		if err != nil {
			return err
		}
		if isCustomers, err := s.Supplier.IsCustomers(returned); isCustomers || err != nil {
			s.DryRun = s.DryRun || f.check
			if err != nil {
				return err
			}
			return i.openRequest(s, returned)
		}
	}
	run := answerRun{check: f.check, yes: f.yes, skipErrors: f.onBadLine == "skip", rows: f.rows, print: i.print}
	return run.perform(i.app, func(s *shop.Service) (*origin.Answer, error) {
		return s.Supplier.PlanReturned(i.app.Context(), returned)
	})
}

// show prints a part of the report as soon as it is known. JSON is printed once, at the end.
func (i *listImport) show(part func(io.Writer)) {
	if i.app.Output == "text" {
		w := bufio.NewWriter(i.app.Out)
		part(w)
		_ = w.Flush() // printing the end of the report fails too
	}
}

func (i *listImport) say(line string) {
	i.show(func(w io.Writer) { fmt.Fprintln(w, line) })
}

func (i *listImport) showPreview() {
	if i.Plan != nil {
		i.report.Plan = i.Plan
	}
	i.show(func(w io.Writer) { i.report.writePreview(w, i.Import) })
}

func (i *listImport) request(
	ctx context.Context, path string, content []byte, answers dialog.Answers,
) (r stockimport.ImportRequest, err error) {
	f := i.flags
	r = stockimport.ImportRequest{
		Answers: answers, SkipBadLines: f.onBadLine == "skip", Attended: i.asks, Recall: !f.askAgain && (i.asks || f.yes || f.check),
	}
	r.IgnoreEdits = f.askAgain
	r.Purchase = readout.Purchase{Supplier: f.bought.Supplier, Invoice: f.bought.Invoice}
	r.Purchase.Day, _ = retail.ParseDay(f.bought.Day) // register reports a bad one
	r.Mapped = f.mapped
	if err := f.addEdits(i.app, answers); err != nil {
		return r, err
	}
	if r.File, err = stocklist.Open(path, content, answers); err != nil {
		return r, err
	}
	r.File.Reviewed = f.review != ""
	stockimport.UseAccount(ctx, r.File, &i.app.Account)
	f.splitIgnored(answers, r.File.Headers)
	return r, nil
}

// read does all that needs neither key nor node. It creates no book.
func (i *listImport) read(ctx context.Context, path string, content []byte, answers dialog.Answers) error {
	request, err := i.request(ctx, path, content, answers)
	if err != nil {
		return err
	}
	var closeBook func() error
	if i.Import, closeBook, err = stockimport.OpenImport(&i.app.Account, request); err != nil {
		return err
	}
	defer closeBook()
	if err := i.askQuestions(ctx); err != nil {
		return err
	}
	i.report = newImportReport(i.Import, i.flags.rows)
	if !i.flags.confirm {
		delete(i.Answers, dialog.KeyConfirm)
	}
	i.report.confirmed = i.flags.confirm
	if i.flags.saveMapping != "" {
		err = writeMapping(i.flags.saveMapping, i.Mapping())
	}
	if err == nil && (i.flags.check || i.app.DryRun) && i.Refusal() == nil {
		if err = i.Compare(); err == nil && i.Plan != nil {
			err = i.chooseByFlags()
		}
	}
	return err
}

// refusal adds to Refusal the flags that would get the list in.
func (i *listImport) refusal() error {
	err := i.Refusal()
	if err == nil {
		return nil
	}
	p := i.List.Preview
	reasons := []string{""}
	if fault.CodeOf(err) == stockimport.ListHasErrors {
		reasons[0] = ". Correct them, or send the others with --on-bad-line skip"
	}
	if fault.CodeOf(err) == stockimport.ListUnconfirmed {
		reasons[0] = ". Read the groups above, and if they are right say --confirm-materials"
	}
	if len(p.Bad) > 0 {
		reasons = append(reasons, "First: "+p.Bad[0].Error())
	}
	for _, q := range p.Questions {
		if !q.Optional && !q.IsProposal() {
			reasons = append(reasons, questionText(q))
		}
	}
	if len(p.Questions) > 0 && i.HasMemory && !i.Recall && !i.flags.askAgain {
		reasons = append(reasons, "With --yes, your answers for the last list with these headers are used.")
	}
	return fmt.Errorf("%s: %w%s", i.report.File, err, strings.Join(reasons, "\n  "))
}
