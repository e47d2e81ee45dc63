package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Lineage is 'custody lineage'.
func Lineage(a *cli.App) *cobra.Command {
	var from cli.BundleFlags
	var svg string
	var all bool
	cmd := &cobra.Command{
		Use:   "lineage ITEM [--bundle FILE]",
		Short: "Show everything that an item was made of, back to where its record begins",
		Long: `Show everything that an item was made of, back to where its record begins, as a
tree, as a drawing (--svg FILE) or as data (-o json). What appears below an item is
what it was made of; it is taken from a bundle that is verified first. Under
confidential trade, the lineage of bought goods has only the steps that you may see.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			goods, err := cli.ReadGoods(a, cmd, args, from)
			if err != nil {
				return err
			}
			a.WarnOfHistory(goods)
			p, _, err := printoutOf(a, cmd, goods)
			if err != nil {
				return err
			}
			if err := a.AddInputs(cmd.Context(), p, goods); err != nil {
				return err
			}
			item := p.Items()[0]
			if svg != "" {
				if err := keyfile.StreamNew(svg, 0o644, drawingOf(p, item).SVG); err != nil {
					return err
				}
			}
			lines := treeLines
			if all {
				lines = 0
			}
			p.Names = nil // programs match ids
			return a.Print(lineageResult{p.Lineage(item), lines})
		},
	}
	from.Add(cmd)
	cmd.Flags().StringVar(&svg, "svg", "", "`file` to write a drawing to; it must not exist yet")
	cmd.Flags().BoolVar(&all, "all", false, fmt.Sprintf("show every item, not the first %d only", treeLines))
	return cmd
}

// drawingOf returns a lineage for a file. Its notice has the book's corrections.
func drawingOf(p *papers.Printout, item ledger.ItemID) *report.Lineage {
	lineage := p.Lineage(item)
	for _, flag := range p.Since {
		isCorrection := flag.Code == report.FlagCorrected || flag.Code == report.FlagRestated
		if isCorrection && flag.Item == item.String() {
			lineage.Notice = words.Join(" ", lineage.Notice, flag.Text)
		}
	}
	return lineage
}

// treeLines is the number of items that a lineage shows in a terminal.
const treeLines = 200

// lineageResult is a lineage as it is printed.
type lineageResult struct {
	*report.Lineage
	lines int
}

func (r lineageResult) Text(w io.Writer) {
	r.Tree(w, r.lines) // to a buffer; it does not fail
	if r.Notice != "" {
		fmt.Fprintln(w, r.Notice)
	}
}
