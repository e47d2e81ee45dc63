package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Report is 'custody report'.
func Report(a *cli.App) *cobra.Command {
	var from cli.BundleFlags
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
			file, g, err := cli.Bundle(a, cmd, args, from)
			if err != nil {
				return err
			}
			if len(args) == 0 {
				proof.DropMaterials(g)
			}
			options := report.Options{Title: title, Bundle: file, Attach: attach}
			if len(args) > 0 { // a report from a file asks no node
				s, err := a.Shop()
				if err == nil {
					options.Since, err = s.FlagsSince(cmd.Context(), g)
				}
				if err != nil {
					a.Warn(fmt.Errorf("recalls and repairs after a sale could not be checked: %w", err))
				}
			}
			for _, note := range a.Omitted.Notes() {
				options.Since = append(options.Since, report.Flag{Code: report.FlagOmitted, Text: note})
			}
			if html != "" {
				write := func(w io.Writer) error {
					p := printoutOf(a, file, g)
					p.Since = options.Since
					return p.WriteReport(w, title, attach)
				}
				if err := keyfile.StreamNew(html, 0o644, write); err != nil {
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

// printoutOf adds the private book if there is one: an auditor prints from a bundle alone.
func printoutOf(a *cli.App, bundle []byte, g *provenance.Graph) *dealer.Printout {
	p := dealer.NewPrintout(bundle, g)
	if a.BookPath() == "" {
		return p
	}
	s, err := a.Shop()
	if err == nil {
		p.Names = a.Names()
		err = p.AddBook(s.Book)
	}
	if err != nil {
		a.Warn(fmt.Errorf("going on without your own numbers and names: %w", err))
	}
	return p
}
