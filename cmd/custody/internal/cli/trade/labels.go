package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// labelsMax is fifty sheets; browsers are slow to print more.
const labelsMax = 1050

func labelsCommand(a *cli.App) *cobra.Command {
	var flags linkFlags
	var html, search string
	cmd := &cobra.Command{
		Use:   "labels [ITEM...] --html FILE",
		Short: "A sheet of labels with QR codes, for some items or all your stock",
		Long: `Write labels for A4 sheets of 3 by 7, each 63.5 by 38.1 mm: stock number, stone, report
number, and a QR code with a link as 'custody share-link' makes it.

` + format.LinkReveals,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			links, err := flags.linker(cmd.Context(), a)
			if err != nil {
				return err
			}
			lines, err := linesToLabel(a, args, search)
			if err != nil {
				return err
			}
			labels := make([]certificate.Label, len(lines))
			for i, l := range lines {
				labels[i] = certificate.Label{StockNumber: l.Stock, Name: l.What(), Report: l.Report}
				// Without names, the code has larger dots.
				if labels[i].Link, err = links.sign(ledger.ShareLink{Item: l.ID}); err != nil {
					return err
				}
			}
			if err := keyfile.StreamNew(html, 0o644, func(w io.Writer) error { return certificate.Labels(w, labels) }); err != nil {
				return err
			}
			return a.Print(labelsResult{labels})
		},
	}
	flags.add(cmd, "730d")
	cmd.Flags().StringVar(&html, "html", "", "`file` for the page; it must not exist yet")
	cmd.Flags().StringVar(&search, "search", "", "only stock that has all these `words`")
	cli.Require(cmd, "html")
	return cli.Everyday(cmd)
}

func linesToLabel(a *cli.App, items []string, search string) (lines []*dealer.Line, err error) {
	s, err := a.SyncedShop()
	if err != nil {
		return nil, err
	}
	if len(items) == 0 {
		return stockToLabel(s, search)
	}
	for _, text := range items {
		id, err := a.Item(text)
		if err != nil {
			return nil, err
		}
		l, err := s.Item(id)
		if err != nil {
			return nil, err
		}
		if l.State == dealer.Borrowed || l.State == dealer.Waiting {
			return nil, fmt.Errorf("%s is not yours, so your code would show nothing; ask its owner for a label", l.Title())
		}
		lines = append(lines, l)
	}
	return lines, nil
}

func stockToLabel(s *dealer.Service, search string) ([]*dealer.Line, error) {
	found, err := s.Stock(dealer.Query{Text: search, State: dealer.InStock, Limit: labelsMax, Brief: true})
	if err != nil {
		return nil, err
	}
	if count := found.Totals.Count; count == 0 || count > labelsMax {
		return nil, fmt.Errorf("that makes %d labels: expected 1 to %d; name the items, or choose them with --search", count, labelsMax)
	}
	return found.Lines, nil
}

type labelsResult struct {
	Labels []certificate.Label `json:"labels"`
}

func (r labelsResult) Text(w io.Writer) {
	fmt.Fprintf(w, "%s to print at 100 %%.\n", telling.Count(len(r.Labels), "label"))
}
