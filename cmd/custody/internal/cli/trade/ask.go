package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Ask is 'custody ask'.
func Ask(a *cli.App) *cobra.Command {
	var all bool
	var to, folder string
	cmd := &cobra.Command{
		Use:   "ask [SUPPLIER]",
		Short: "Write an e-mail that asks a supplier for the unknown origins",
		Long: `Write an e-mail draft with a workbook that lists the supplier's goods of unknown origin.
Open the .eml file in your mail program and send it; this command sends nothing. For
web mail, attach the .xlsx file beside it. The supplier needs no account.

When the workbook comes back, give it or the saved e-mail to 'custody import'.`,
		Example: `  custody ask "Example Castings" --to sales@example.org
  custody ask --all --out requests`,
		Args: cobra.ArbitraryArgs,
		RunE: cli.With(a.SyncedShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			if all == (len(args) > 0) || all && to != "" {
				return cli.Usage(cmd, "name one supplier, with --to if you like, or else say --all")
			}
			gaps, err := gapsToAsk(s, strings.Join(args, " "), all)
			if err != nil {
				return err
			}
			r := askResult{Requests: []askedSupplier{}}
			for _, g := range gaps {
				asked, err := writeInquiry(s, g, to, folder)
				if err != nil {
					return errors.Join(fmt.Errorf("ask %s: %w", g.Supplier, err), r.printSoFar(a))
				}
				r.Requests = append(r.Requests, asked)
			}
			return a.Print(r)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "write to every supplier whose goods have unknown origins")
	cmd.Flags().StringVar(&to, "to", "", "the supplier's e-mail `address`; it is remembered")
	cmd.Flags().StringVar(&folder, "out", ".", "`folder` for the files; none is overwritten")
	return cli.Everyday(cmd)
}

func gapsToAsk(s *shop.Service, supplierName string, all bool) ([]*origin.SupplierGaps, error) {
	if !all {
		g, err := s.Supplier.GapsOf(supplierName)
		return []*origin.SupplierGaps{g}, err
	}
	gaps, err := s.Supplier.Gaps("")
	return slices.DeleteFunc(gaps, func(g *origin.SupplierGaps) bool { return g.Supplier == "" }), err
}

func writeInquiry(s *shop.Service, g *origin.SupplierGaps, to, folder string) (asked askedSupplier, err error) {
	q, err := s.Supplier.PlanInquiry(g, to)
	if err == nil {
		err = os.MkdirAll(folder, 0o700)
	}
	if err != nil {
		return asked, err
	}
	base := unusedName(filepath.Join(folder, q.FileName))
	asked = askedSupplier{Supplier: q.Supplier, Items: q.Items, Draft: base + ".eml", Workbook: base + ".xlsx"}
	err = cmp.Or(keyfile.WriteNew(asked.Draft, q.Draft, 0o600), keyfile.WriteNew(asked.Workbook, q.Workbook, 0o600))
	if err == nil {
		err = s.Supplier.KeepInquiries(q)
	}
	return asked, err
}

// unusedName adds a number if needed: an earlier workbook may have answers in it by now.
func unusedName(base string) string {
	exists := func(path string) bool {
		_, err := os.Lstat(path)
		return err == nil
	}
	name := base
	for n := 2; exists(name+".eml") || exists(name+".xlsx"); n++ {
		name = fmt.Sprintf("%s-%d", base, n)
	}
	return name
}

type askResult struct {
	Requests []askedSupplier `json:"requests"`
}

type askedSupplier struct {
	Supplier string `json:"supplier"`
	Items    int    `json:"items"`
	Draft    string `json:"draft"`
	Workbook string `json:"workbook"`
}

func (r askResult) printSoFar(a *cli.App) error {
	if len(r.Requests) == 0 {
		return nil
	}
	return a.Print(r)
}

func (r askResult) Text(w io.Writer) {
	if len(r.Requests) == 0 {
		fmt.Fprintln(w, "There is no supplier to ask. 'custody gaps' shows what is unknown.")
		return
	}
	for _, q := range r.Requests {
		fmt.Fprintf(w, "%s, %s: %s\n", q.Supplier, telling.Count(q.Items, "item"), q.Draft)
	}
	fmt.Fprintln(w, "Nothing was sent. Open each .eml file in your mail program, or attach the .xlsx file beside it.")
	fmt.Fprintln(w, "When an answer comes back: custody import FILE")
}
