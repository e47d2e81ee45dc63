package trade

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/importer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Import is 'custody import'.
func Import(a *cli.App) *cobra.Command {
	flags := &importFlags{}
	cmd := &cobra.Command{
		Use:   "import LIST",
		Short: "Register the stones of a stock list, as your spreadsheet saves it",
		Long: `Register the stones and parcels of a stock list: a CSV or other text table, or an
.xlsx workbook. You see what was understood, and are asked what the list does not
say, before anything is signed. Without a terminal nothing is asked: look first
with --check. Lines then count as your own polished diamonds, held before joining,
and a column that may say otherwise refuses the list until a flag answers for it.
Finished jewelry and metal cannot be imported yet.

Import the next list in the same way. No stone is registered twice; you are told
what is new, changed or gone. An import that was stopped goes on with the same command.

Stock numbers, prices, names and remarks stay in your private book ('custody book').
A list with a bad line is refused as a whole, unless you say --on-bad-line skip.

Headers are recognised as the trade writes them. For others, --column takes:
  ` + columnNames(),
		Args: cli.Arguments("LIST"),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := flags.validate()
			answers, statedErr := flags.stated()
			if err = cmp.Or(err, statedErr); err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			if a.ToLeader && len(a.Nodes) == 1 && !flags.check {
				fmt.Fprintln(a.Err, "warning: --to-leader has no choice, because --node or CUSTODY_NODE names one node; name them all, or none")
			}
			i := &listImport{app: a, flags: flags, answers: answers, asks: a.Interactive() && a.Output == "text" && !flags.yes}
			return i.run(cmd.Context(), args[0])
		},
	}
	flags.add(cmd)
	cmd.Flags().BoolVar(&a.ToLeader, "to-leader", false, "send to the leading node, which is faster; it may be another association's, and sees who calls")
	cli.Records(cmd)
	return cmd
}

func columnNames() string {
	var lines []string
	for names := range slices.Chunk(stocklist.Columns(), 6) {
		lines = append(lines, strings.Join(names, ", "))
	}
	return strings.Join(lines, ",\n  ")
}

// listImport is one run of the command.
type listImport struct {
	app     *cli.App
	flags   *importFlags
	asks    bool // a person is there to answer
	answers stocklist.Answers
	asked   map[string]*stocklist.Question // by key
	passed  map[string]bool                // keys of questions left unanswered
	book    *book.Book                     // nil until there is one
	list    *stocklist.List
	report  importReport
}

func (i *listImport) run(ctx context.Context, path string) (err error) {
	defer func() {
		if i.book != nil {
			err = errors.Join(err, i.book.Close())
		}
	}()
	if err := i.read(ctx, path); err != nil {
		return err
	}
	i.show(i.report.writeList)
	if err = i.refusal(); err != nil || i.flags.check {
		i.report.Checked = true
		if err == nil && i.book != nil {
			err = i.compare(nil)
		}
		if err == nil {
			i.show(i.report.writeAssumptions)
			i.show(i.report.writeNotCompared)
		}
	} else {
		err = i.register(ctx)
	}
	return cmp.Or(err, i.app.Print(&i.report))
}

// show prints a part of the report as soon as it is known. JSON is printed once, at the end.
func (i *listImport) show(part func(io.Writer)) {
	if i.app.Output == "text" {
		w := bufio.NewWriter(i.app.Out)
		part(w)
		_ = w.Flush() // printing the end of the report fails too
	}
}

func (i *listImport) read(ctx context.Context, path string) error {
	content, err := keyfile.ReadLimited(path, stocklist.FileBytesMax)
	if err != nil {
		return err
	}
	file, err := stocklist.Open(path, content, i.answers)
	if err != nil {
		return err
	}
	file.RulesVersion = sync.OnceValue(func() uint32 { return i.app.RulesVersion(i.app.Context()) })
	i.flags.splitIgnored(i.answers, file.Headers)
	i.report = importReport{
		File: path, SHA256: hex.EncodeToString(file.SHA256[:]), Answers: i.answers, complete: i.flags.rows, asks: i.asks,
		Plan: &importer.Plan{Changed: []*importer.Change{}}, Result: importer.Result{Refused: []importer.Refusal{}},
	}
	if err := i.recall(file.Layout); err != nil {
		return err
	}
	if err := i.readAndAsk(ctx, file); err != nil {
		return err
	}
	i.report.take(i.list)
	if i.flags.saveMapping != "" {
		return writeMapping(i.flags.saveMapping, i.answers)
	}
	return nil
}

// recall adds the answers of the last list with this layout. They are used only where somebody
// sees them or said --yes: natural and laboratory-grown stock often come with the same headers.
func (i *listImport) recall(layout string) (err error) {
	if i.app.BookPath() == "" {
		return nil
	}
	if i.book, err = i.app.Book(); err != nil || i.flags.askAgain {
		return err
	}
	last, err := i.book.Answers(layout)
	if i.asks {
		delete(last, stocklist.KeyAcquired) // it changes from list to list
	}
	if i.answers[stocklist.KeyMaterial]+i.answers[stocklist.KeySpecies] != "" {
		delete(last, stocklist.KeyMaterial)
		delete(last, stocklist.KeySpecies)
	}
	for _, key := range slices.Sorted(maps.Keys(last)) {
		if _, stated := i.answers[key]; stated || key == stocklist.KeySeparator {
			continue
		}
		if i.report.hasMemory = true; i.asks || i.flags.yes || i.flags.check {
			i.answers[key], i.report.Remembered = last[key], append(i.report.Remembered, key)
		}
	}
	return err
}

// refusal says why nothing of the list may be signed.
func (i *listImport) refusal() error {
	p := i.list.Preview
	var reasons []string
	if p.Jewelry > 0 && p.BadCount == p.Lines {
		reasons = append(reasons, "finished jewelry and metal cannot be imported yet; nothing was sent")
	} else if p.BadCount > 0 && i.flags.onBadLine == "refuse" {
		reasons = append(reasons, fmt.Sprintf("%s; nothing was sent. Correct them, or send the others with --on-bad-line skip", telling.Count(p.BadCount, "bad line")))
	} else if p.Blocked {
		reasons = append(reasons, "it cannot be read for certain; nothing was sent")
	} else {
		return nil
	}
	if len(p.Bad) > 0 {
		reasons = append(reasons, "First: "+p.Bad[0].Error())
	}
	for _, q := range p.Questions {
		if !q.Optional {
			reasons = append(reasons, questionText(q))
		}
	}
	if len(p.Questions) > 0 && i.report.hasMemory && i.report.Remembered == nil {
		reasons = append(reasons, "With --yes, your answers for the last list with these headers are used.")
	}
	return fmt.Errorf("%s: %s", i.report.File, strings.Join(reasons, "\n  "))
}

func (i *listImport) compare(secret []byte) error {
	plan, err := importer.Compare(i.list, i.book, secret)
	if err == nil {
		i.report.Plan = plan
		i.show(i.report.writePlan)
	}
	return err
}
