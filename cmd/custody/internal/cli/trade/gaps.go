package trade

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Gaps is 'custody gaps'.
func Gaps(a *cli.App) *cobra.Command {
	var r gapList
	cmd := &cobra.Command{
		Use:   "gaps [SUPPLIER]",
		Short: "List the materials of unknown origin, by supplier",
		Long: `List the metals and stones in your own goods whose origin is unknown, by supplier
and material, and the purchases behind sold goods that a customer has asked about.
Base metal, the rest of an alloy and imitation stones are left out.

'custody ask' writes the requests to your suppliers.`,
		Args: cobra.ArbitraryArgs,
		RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, args []string) (err error) {
			list := s.Supplier.CountGaps
			if r.rows || a.Output == "json" {
				list = s.Supplier.GapsIn
			}
			if r.Suppliers, err = list(strings.Join(args, " "), ""); err != nil {
				return err
			}
			if r.Concerns, err = s.Supplier.Questioned(strings.Join(args, " ")); err != nil {
				return err
			}
			if r.Namesakes, err = s.Purchases.Namesakes(); err != nil {
				return err
			}
			standing, err := s.Supplier.StandingAnswers()
			r.Standing = append([]origin.StandingAnswer{}, standing...)
			return a.Show(r, err)
		}),
	}
	cmd.Flags().BoolVar(&r.rows, "rows", false, "show every item and material")
	return cmd
}

type gapList struct {
	Suppliers []*origin.SupplierGaps  `json:"suppliers"`
	Standing  []origin.StandingAnswer `json:"standing_answers"`
	Concerns  []stock.ConcernGroup    `json:"concerns"`
	Namesakes []origin.Namesake       `json:"namesakes,omitempty"`
	rows      bool
}

func (l gapList) Text(w io.Writer) {
	for _, c := range l.Concerns {
		fmt.Fprintln(w, c)
	}
	if len(l.Suppliers) == 0 && len(l.Concerns) > 0 {
		fmt.Fprintln(w, "No origin is missing.")
	} else if len(l.Suppliers) == 0 {
		fmt.Fprintln(w, "No origin in your stock is left to ask a supplier about.")
	}
	for _, g := range l.Suppliers {
		fmt.Fprintf(w, "%s: %s\n", cmp.Or(g.Supplier, "No supplier noted"), words.Join(", ", telling.Count(g.Items, "item"), g.Status()))
		for _, m := range g.Materials {
			fmt.Fprintf(w, "  %-12s %s\n", m.Material, words.Join("; ", "unknown in "+telling.Count(m.Items, "item"), m.Remark()))
			if l.rows {
				writeGaps(w, g.Gaps, m.Material)
			}
		}
	}
	for _, a := range l.Standing {
		fmt.Fprintf(w, "Standing answer of %s since %s, %s\n", a.Supplier, a.Day, a)
	}
	fmt.Fprint(w, proposalsText(l.Suppliers))
	for _, n := range l.Namesakes {
		fmt.Fprintf(w, "If %s is %s: custody bought --of-supplier %s --supplier %s\n", n.Name, n.Of, words.Quote(n.Name), words.Quote(n.Of))
	}
	if slices.ContainsFunc(l.Suppliers, func(g *origin.SupplierGaps) bool { return g.Supplier != "" && (g.Asked == "" || g.Unasked > 0) }) {
		fmt.Fprintln(w, "To ask: custody ask SUPPLIER, or custody ask --all")
	}
	if slices.ContainsFunc(l.Suppliers, func(g *origin.SupplierGaps) bool { return g.Supplier == "" }) {
		fmt.Fprintln(w, "To note a supplier: custody bought ITEM... --supplier NAME")
		fmt.Fprintln(w, "Merged or melted lots have none. To ask about what went in: custody ask SUPPLIER --sold")
	}
}

func writeGaps(w io.Writer, gaps []*origin.Material, material string) {
	for _, m := range gaps {
		if m.Name != material || m.RestIsListed {
			continue
		}
		line := ""
		if m.Line > 0 {
			line = fmt.Sprintf("line %d", m.Line)
		}
		fmt.Fprintf(w, "    %s\n", words.Join(", ", m.Stock, line, m.Quantity, words.After("invoice ", m.Invoice),
			words.After("supplier: ", cmp.Or(m.Said, map[bool]string{true: string(inquiry.StatePassedOn)}[m.PassedOn]))))
	}
}
