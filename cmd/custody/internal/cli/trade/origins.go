package trade

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Origins is 'custody origins'.
func Origins(a *cli.App) *cobra.Command {
	var f originsFlags
	cmd := &cobra.Command{
		Use:   "origins [WORD...] [--out FILE] [--shopify FILE]",
		Short: "Export the origin and a link for each SKU, for a web shop",
		Long: `Export, for each piece of your own stock, what its certificate says of its origin, treatments
and route, after any stop or warning, and a link to its record.
Words choose a part of the stock, as in 'custody list'.

With --shopify, give Shopify's export of your products. The result is a file for its
product import, which fills the metafields custom.origin and custom.origin_link.
Text and links of your own in them are kept.

` + format.LinkReveals + `
On a product page that is everybody, and a link cannot be taken back: see --no-links.`,
		Example: "  custody origins --out origins.xlsx\n  custody origins --shopify products_export.csv --out origins.csv",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			f.as = strings.TrimPrefix(strings.ToLower(filepath.Ext(f.out)), ".")
			switch {
			case f.shopify != "" && f.as != "csv":
				return cli.Usage(cmd, "--shopify needs --out with a file that ends in .csv")
			case f.out != "" && f.as != "csv" && f.as != "xlsx" && f.as != "json":
				return cli.Usage(cmd, "--out %q: expected a file that ends in .csv, .xlsx or .json", f.out)
			}
			f.Search = strings.Join(args, " ")
			return a.OutputTo(f.out, func() error { return f.run(a) })
		},
	}
	cmd.Flags().StringVar(&f.out, "out", "", "new `file` that ends in .csv, .xlsx or .json; default: print")
	cmd.Flags().StringVar(&f.shopify, "shopify", "", "Shopify's product export, a CSV `file`")
	cli.EncodingFlag(cmd, &f.encoding)
	cmd.Flags().BoolVar(&f.NoLinks, "no-links", false, "give the sentences only")
	f.links.add(cmd, papers.LabelDays)
	return cli.KeepsIDs(cmd)
}

type originsFlags struct {
	papers.OriginListRequest
	links                      linkFlags
	out, as, shopify, encoding string
}

func (f *originsFlags) run(a *cli.App) error {
	var products *orderfile.Products
	if f.shopify != "" {
		content, err := a.ReadTable(f.shopify, f.encoding, orderfile.FileBytesMax)
		if err != nil {
			return err
		}
		if products, err = orderfile.ReadProducts(content, f.encoding); err != nil {
			return err
		}
	}
	s, err := a.OwnShop()
	if err == nil && !f.NoLinks {
		s, f.LinkTerms, err = f.links.open(a)
	}
	if err != nil {
		return err
	}
	list, err := s.Papers.OriginList(a.Context(), f.OriginListRequest)
	if err != nil {
		return err
	}
	a.AfterOutput = list.Omitted.Err()
	defer func() {
		warnOf(a, list.Private)
		for _, note := range list.Notes {
			fmt.Fprintln(a.Err, note)
		}
	}()
	if f.out == "" {
		return a.Print(originsResult{list})
	}
	file, err := s.Papers.OriginFile(list, f.OriginListRequest, f.as, products)
	if err == nil {
		_, err = a.Out.Write(file)
	}
	return err
}

type originsResult struct{ *papers.OriginList }

// Text writes each SKU with its sentence and link.
func (r originsResult) Text(w io.Writer) {
	if len(r.Products) == 0 {
		fmt.Fprintln(w, "No such piece with a stock number is in your stock.")
	}
	for _, p := range r.Products {
		fmt.Fprintln(w, words.Join("\n  ", words.OneLine(p.SKU+": "+p.Text), p.Link))
	}
}
