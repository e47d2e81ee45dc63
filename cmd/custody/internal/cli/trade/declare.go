package trade

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Declare is 'custody declare'.
func Declare(a *cli.App) *cobra.Command {
	var r dealer.DeclareRequest
	var all bool
	var list, folder, shipment string
	cmd := &cobra.Command{
		Use:   "declare ITEM...|--all",
		Short: "Declare the origin of every material in a piece, a selection or your whole stock",
		Long: `Declare every material of some goods: its weight, its origin, who says so, and its
owners. What is not known is shown as not known. It writes a folder:

  declaration.html  to print and sign, with the US and EU statements on diamonds
  declaration.xlsx  for your customs broker
  declaration.json  for programs
  proof.zip         with which anybody can check them: 'custody verify FOLDER'

The files name your suppliers and their invoices only with --suppliers, and never
have a price. Nothing is recorded on the ledger or sent to anybody.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			named := len(args) > 0 || list != ""
			ways := []bool{named, all, shipment != "", r.Sale != "", r.Supplier != "" || r.Invoice != ""}
			if len(slices.DeleteFunc(ways, func(used bool) bool { return !used })) != 1 {
				return cli.Usage(cmd, "choose the goods in one way: name items or a --list, or say --all, --shipment, --sale, or --supplier and --invoice")
			}
			if folder == "" {
				folder = freeName("declaration-" + a.Now().Format(time.DateOnly))
			}
			if err := cli.MustBeNew(folder); err != nil {
				return err
			}
			s, err := a.CopiedShop()
			if err == nil && named {
				r.Items, err = cli.BundleItems(a, cmd, args, list, "")
			}
			if err == nil && shipment != "" {
				r.Items, err = shipmentItems(a, s, shipment)
			}
			if err != nil {
				return err
			}
			d, err := s.Declare(cmd.Context(), r)
			if err != nil {
				return err
			}
			if err := cli.WriteDeclaration(folder, d.Proof); err != nil {
				return err
			}
			a.Omit(d.Omitted)
			return a.Print(declared{
				Folder: folder, Files: declaration.Files, Overview: d.Overview, Statements: d.Statements, StandIns: d.StandIns,
				Objections: d.Objections, Omitted: d.Omitted,
			})
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&all, "all", false, "all goods that you own")
	flags.StringVar(&list, "list", "", "`file` with one item on each line")
	flags.StringVar(&r.Supplier, "supplier", "", "the goods bought from the supplier of this `name`")
	flags.StringVar(&r.Invoice, "invoice", "", "the goods bought on the invoice of this `number`")
	flags.StringVar(&r.Sale, "sale", "", "the goods sold on your invoice of this `number`")
	flags.StringVar(&shipment, "shipment", "", "the goods of the shipment of this `number`")
	flags.BoolVar(&r.NameSuppliers, "suppliers", false, "name suppliers, their invoices and other owners in the files")
	flags.StringVar(&folder, "out", "", "`folder` to write; it must not exist yet; default: declaration-DATE")
	return cli.Everyday(cmd)
}

// freeName adds a number to a path that exists.
func freeName(path string) string {
	for name, n := path, 2; ; n++ {
		if _, err := os.Lstat(name); err != nil {
			return name
		}
		name = fmt.Sprintf("%s-%d", path, n)
	}
}

type declared struct {
	Folder string   `json:"folder"`
	Files  []string `json:"files"`
	declaration.Overview
	Statements []*declaration.Statement `json:"statements"`
	StandIns   map[string]string        `json:"stand_ins"`
	Objections []dealer.Objection       `json:"supplier_objections"`
	Omitted    dealer.Omissions         `json:"omitted,omitempty"`
}

func (d declared) Text(w io.Writer) {
	fmt.Fprintf(w, "Declared %s: ", d.Declarant.Scope())
	d.WriteText(w)
	for _, s := range d.Statements {
		fmt.Fprintf(w, "\n%s: %s, %s\n", s.Title, telling.Count(len(s.Items), "item"), s.Mass)
		for _, c := range s.Warnings {
			fmt.Fprintf(w, "  ! %s %s\n", c.Text, c.Some())
		}
	}
	if len(d.StandIns) > 0 {
		fmt.Fprintln(w, "\nThe files do not name your suppliers; --suppliers does.")
	}
	for _, standIn := range slices.Sorted(maps.Keys(d.StandIns)) {
		fmt.Fprintf(w, "  %s is %s\n", standIn, d.StandIns[standIn])
	}
	if len(d.Objections) > 0 {
		fmt.Fprintln(w, "\nYour suppliers said otherwise. This is in your private book, and not in the files:")
	}
	for _, o := range d.Objections {
		fmt.Fprintf(w, "  ! %s %s: %s\n", o.Message, telling.Count(len(o.Items), "item"), telling.List(o.Items, "and"))
	}
	fmt.Fprintf(w, "\nWrote %s to %s. Read it before you sign.\n", telling.List(d.Files, "and"), d.Folder)
}
