package trade

import (
	"context"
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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Ask is 'custody ask'.
func Ask(a *cli.App) *cobra.Command {
	var all, sold bool
	var to, folder, passOn string
	cmd := &cobra.Command{
		Use:   "ask [SUPPLIER]",
		Short: "Write an e-mail that asks a supplier for the unknown origins",
		Long: `Write an e-mail draft with a workbook that lists the supplier's goods of unknown origin.
Open the .eml file in your mail program and send it; this command sends no e-mail. For
web mail, attach the .xlsx file beside it. The supplier needs no account.
A member whose program can take it gets the request through the ledger's mail instead.

When the workbook comes back, give it or the saved e-mail to 'custody import'.`,
		Example: `  custody ask "Example Castings" --to sales@example.org
  custody ask --all --out requests`,
		Args: cobra.ArbitraryArgs,
		RunE: cli.With(a.SyncedShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			if passOn != "" {
				if all || len(args) > 0 || passOn != "on" && passOn != "off" {
					return cli.Usage(cmd, "--pass-on takes on or off, and no supplier")
				}
				return a.Show(cli.Said{Done: "Passing customers' questions on to members is " + passOn + "."}, s.Relay.SetPassingOn(passOn == "on"))
			}
			if all == (len(args) > 0) || all && (to != "" || sold) {
				return cli.Usage(cmd, "name one supplier, with --to or --sold if you like, or else say --all")
			}
			gaps, err := gapsToAsk(cmd.Context(), s, strings.Join(args, " "), all, sold)
			if err != nil {
				return err
			}
			r := askResult{Requests: []askedSupplier{}}
			for _, g := range gaps {
				asked, err := writeInquiry(cmd.Context(), s, g, to, folder)
				if err != nil {
					return errors.Join(fmt.Errorf("ask %s: %w", g.Supplier, err), r.printSoFar(a))
				}
				r.Requests = append(r.Requests, asked)
			}
			return a.Print(r)
		}),
	}
	cmd.Flags().BoolVar(&all, "all", false, "write to every supplier whose goods have unknown origins")
	cmd.Flags().BoolVar(&sold, "sold", false, "also ask about the purchases that you have sold or worked on")
	cmd.Flags().StringVar(&to, "to", "", "the supplier's e-mail `address`; it is remembered")
	cmd.Flags().StringVar(&passOn, "pass-on", "", "`on` or off: whether customers' questions go to your suppliers among the members by themselves")
	cmd.Flags().StringVar(&folder, "out", ".", "`folder` for the files; none is overwritten")
	return cmd
}

func gapsToAsk(ctx context.Context, s *shop.Service, supplierName string, all, sold bool) ([]*origin.SupplierGaps, error) {
	if sold {
		g, err := s.Supplier.GapsWithSold(ctx, supplierName)
		return []*origin.SupplierGaps{g}, err
	}
	if !all {
		g, err := s.Supplier.GapsOf(supplierName)
		if fault.CodeOf(err) == origin.NoGaps {
			err = fmt.Errorf("%w; --sold also asks about what you have sold", err)
		}
		return []*origin.SupplierGaps{g}, err
	}
	gaps, err := s.Supplier.Gaps("")
	return slices.DeleteFunc(gaps, func(g *origin.SupplierGaps) bool { return g.Supplier == "" }), err
}

func writeInquiry(ctx context.Context, s *shop.Service, g *origin.SupplierGaps, to, folder string) (askedSupplier, error) {
	how, err := request.AskSupplier(ctx, s, g, to)
	q := how.Inquiry
	if err != nil || q == nil {
		return askedSupplier{Supplier: g.Supplier, Items: g.Items, Mailed: true}, err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return askedSupplier{}, err
	}
	base := unusedName(filepath.Join(folder, q.FileName))
	asked := askedSupplier{Supplier: q.Supplier, Items: q.Items, Draft: base + ".eml", Workbook: base + ".xlsx", HasLeft: how.HasLeft}
	if err := keyfile.WriteNew(asked.Draft, q.Draft, 0o600); err != nil {
		return asked, err
	}
	if err := keyfile.WriteNew(asked.Workbook, q.Workbook, 0o600); err != nil {
		return asked, err
	}
	return asked, s.Supplier.KeepInquiries(q)
}

// unusedName adds a number if needed: an earlier workbook may have answers in it by now.
func unusedName(base string) string {
	exists := func(path string) bool {
		_, err := os.Lstat(path)
		return err == nil
	}
	name := base
	for n := 2; exists(name+".eml") || exists(name+".xlsx") || exists(name+".zip"); n++ {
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
	Mailed   bool   `json:"mailed,omitzero"` // to a member; there are no files then
	HasLeft  bool   `json:"no_longer_a_member,omitzero"`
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
		if q.HasLeft {
			fmt.Fprintln(w, origin.LeftText(q.Supplier))
		}
		if q.Mailed {
			q.Draft = "asked through the ledger's mail; the origins arrive by themselves"
		}
		fmt.Fprintf(w, "%s, %s: %s\n", q.Supplier, telling.Count(q.Items, "item"), q.Draft)
	}
	if !slices.ContainsFunc(r.Requests, func(q askedSupplier) bool { return !q.Mailed }) {
		return
	}
	unsent := "Nothing"
	if slices.ContainsFunc(r.Requests, func(q askedSupplier) bool { return q.Mailed }) {
		unsent = "No e-mail"
	}
	fmt.Fprintln(w, unsent, "was sent. Open each .eml file in your mail program, or attach the .xlsx file beside it.")
	fmt.Fprintln(w, "When an answer comes back: custody import FILE")
}
