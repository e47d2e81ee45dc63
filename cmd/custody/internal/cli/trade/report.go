package trade

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Report is 'custody report'.
func Report(a *cli.App) *cobra.Command {
	var from proof.BundleFlags
	var html, title string
	var attach bool
	cmd := &cobra.Command{
		Use:   "report ITEM...|--offer ID|--bundle FILE",
		Short: "Report what goods are made of, where each part came from, and what is unknown",
		Long: `Report what goods are made of, where each part came from and how well that is
borne out, who had them, gaps, open disputes and holds, and what is unknown: the
disclosure report of a piece or of the items of an offer.

Everything is taken from a bundle, freshly fetched or read from a file, that is
verified first. With --html the report is written as one file that prints on A4 and
Letter and needs no network; --attach puts the bundle into it. No figure is blended:
each substance stands by itself, and the headline is the weakest component.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, g, err := proof.Bundle(a, cmd, args, from)
			if err != nil {
				return err
			}
			options := report.Options{Title: title, Bundle: file, Attach: attach}
			if html != "" {
				if err := writeReport(a, g, options, html); err != nil {
					return err
				}
			}
			return a.Print(report.New(g, options))
		},
	}
	from.Add(cmd)
	cmd.Flags().StringVar(&from.Offer, "offer", "", "event `id` of an offer: its item, or the items of all offers of its group")
	cmd.Flags().StringVar(&html, "html", "", "`file` to write the report to as a page; it must not exist yet")
	cmd.Flags().BoolVar(&attach, "attach", false, "with --html: put the bundle into the page")
	cmd.Flags().StringVar(&title, "title", "", "`text` to head it with; default: what it is about")
	return cmd
}

func writeReport(a *cli.App, g *provenance.Graph, options report.Options, path string) error {
	p := readPrivate(a, g)
	options.InWords, options.Names = true, a.Names()
	options.Pieces, options.Letterhead = p.pieces, p.letterhead
	var lineages []*report.Lineage
	for _, item := range g.Subjects[:min(len(g.Subjects), lineagesMax)] {
		lineages = append(lineages, p.lineage(a, g, item))
	}
	return keyfile.StreamNew(path, 0o644, func(w io.Writer) error { return report.New(g, options).HTML(w, lineages...) })
}

// lineagesMax is the number of drawings in one page.
const lineagesMax = 20
