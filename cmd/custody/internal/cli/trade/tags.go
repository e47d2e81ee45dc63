package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func tagsCommand(a *cli.App) *cobra.Command {
	var r papers.TagsRequest
	var html, paper string
	cmd := &cobra.Command{
		Use:   "tags [ITEM...] --html FILE",
		Short: "Small tags for a scanner, for some items or all your stock",
		Long: `Write tags with stock number, name, and a QR code of 16 digits. The code names the item in
every command and in the shop app. It is no link, and shows a stranger nothing.`,
		Example: "  custody paper tags R-1 R-2 --paper roll --html tags.html",
		Args:    cobra.ArbitraryArgs,
		RunE: cli.With(a.CopiedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
			on, err := s.Papers.Stationery(paper)
			if err != nil {
				return err
			}
			if r.Items, err = cli.ParseItems(a, args); err != nil {
				return err
			}
			tags, err := s.Papers.Tags(r)
			if err != nil {
				return err
			}
			if err := keyfile.StreamNew(html, 0o644, func(w io.Writer) error { return certificate.Tags(w, tags, on) }); err != nil {
				return err
			}
			return a.Print(tagsResult{tags, on})
		}),
	}
	cmd.Flags().StringVar(&html, "html", "", "`file` for the page; it must not exist yet")
	cmd.Flags().StringVar(&paper, "paper", "", "`stationery`: a4, letter, roll (56x13), or a roll's size in mm; default: your country's sheet")
	cmd.Flags().StringVar(&r.Search, "search", "", "only stock that has all these `words`")
	cmd.Flags().BoolVar(&r.WithPrice, "with-price", false, "print the asking price too")
	cli.Require(cmd, "html")
	return cmd
}

type tagsResult struct {
	Tags []certificate.Tag `json:"tags"`
	on   certificate.Stationery
}

func (r tagsResult) Text(w io.Writer) {
	fmt.Fprintf(w, "%s to print at 100 %% on %s.\n", telling.Count(len(r.Tags), "tag"), r.on)
}
