package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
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
what it was made of; it is taken from a bundle that is verified first.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, g, err := cli.Bundle(a, cmd, args, from)
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("bundle") {
				a.WarnOfHistory()
			}
			p, _, err := printoutOf(a, cmd, nil, g)
			if err != nil {
				return err
			}
			if svg != "" {
				if err := keyfile.StreamNew(svg, 0o644, drawingOf(p, g.Subjects[0]).SVG); err != nil {
					return err
				}
			}
			lines := treeLines
			if all {
				lines = 0
			}
			p.Names = nil // programs match ids
			return a.Print(lineageResult{p.Lineage(g.Subjects[0]), lines})
		},
	}
	from.Add(cmd)
	cmd.Flags().StringVar(&svg, "svg", "", "`file` to write a drawing to; it must not exist yet")
	cmd.Flags().BoolVar(&all, "all", false, fmt.Sprintf("show every item, not the first %d only", treeLines))
	return cmd
}

// drawingOf returns a lineage for a file. Its figures follow the record, so its notice has the book's corrections.
func drawingOf(p *papers.Printout, item *provenance.Item) *report.Lineage {
	lineage := p.Lineage(item)
	for _, flag := range p.Since {
		isCorrection := flag.Code == report.FlagCorrected || flag.Code == report.FlagRestated
		if isCorrection && flag.Item == item.ID.String() {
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
