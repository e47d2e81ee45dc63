package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func labelsCommand(a *cli.App) *cobra.Command {
	var flags linkFlags
	var html, search, paper string
	cmd := &cobra.Command{
		Use:   "labels [ITEM...] --html FILE",
		Short: "A sheet of labels with QR codes, for some items or all your stock",
		Long: `Write labels for A4 sheets of 3 by 7, or Letter sheets of 3 by 10 (Avery 5160): stock number,
stone, report number, and a QR code with a link as 'custody share-link' makes it.

` + format.LinkReveals,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			_, terms, err := flags.open(a)
			if err != nil {
				return err
			}
			s, err := a.SyncedShop()
			if err != nil {
				return err
			}
			on, err := s.Papers.Stationery(paper)
			if err != nil {
				return err
			}
			items, err := cli.ParseItems(a, args)
			if err != nil {
				return err
			}
			labels, concerns, err := s.Papers.Labels(cmd.Context(), papers.LabelsRequest{Items: items, Search: search, LinkTerms: terms})
			if err != nil {
				return err
			}
			if err := keyfile.StreamNew(html, 0o644, func(w io.Writer) error { return certificate.LabelsOn(w, labels, on) }); err != nil {
				return err
			}
			warnOf(a, concerns)
			public, private := papers.ByAudience(concerns)
			return a.Print(labelsResult{labels, public, private})
		},
	}
	flags.add(cmd, papers.LabelDays)
	cmd.Flags().StringVar(&html, "html", "", "`file` for the page; it must not exist yet")
	cmd.Flags().StringVar(&search, "search", "", "only stock that has all these `words`")
	cmd.Flags().StringVar(&paper, "paper", "", "`sheet`: a4 or letter; default: that of your country")
	cli.Require(cmd, "html")
	return cmd
}

type labelsResult struct {
	Labels   []certificate.Label `json:"labels"`
	Concerns []papers.Unprinted  `json:"concerns"`
	Private  []papers.Unprinted  `json:"private_concerns,omitempty"`
}

func (r labelsResult) Text(w io.Writer) {
	fmt.Fprintf(w, "%s to print at 100 %%.\n", telling.Count(len(r.Labels), "label"))
}
