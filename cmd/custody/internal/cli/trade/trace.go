package trade

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Trace is 'custody trace'.
func Trace(a *cli.App) *cobra.Command {
	var from client.TraceFrom
	var document []byte
	cmd := &cobra.Command{
		Use:   "trace [ITEM] [--document FILE] [--producer NAME] [--party PARTY]",
		Short: "Find what was made of an item, or rests on a document, producer or party",
		Long: `Find everything that was made of an item, or that rests on a --document, a --producer
or a --party, and where it is now.

An association or auditor gets all of it. A dealer gets the goods that it has or had, up
to its own sale, with the buyers to call from its private book.`,
		RunE: cli.With(a.SyncedIfOwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) (err error) {
			if len(args) > 0 {
				if from.Item, err = a.Item(args[0]); err != nil {
					return err
				}
			}
			copy(from.Document[:], document)
			r := traceResult{ids: a.IDs}
			r.Items, err = s.Oversight.Trace(cmd.Context(), from)
			return a.Show(r, err)
		}),
		Args: cobra.MaximumNArgs(1),
	}
	cli.Parsed(cmd, &document, fileOrHash(a), "document", "the document as a `file`, or its SHA-256")
	cmd.Flags().StringVar(&from.Producer, "producer", "", "the `name` of a producer or refiner, as the records have it")
	cli.Parsed(cmd, &from.Party, a.Party, "party", "a `party` that registered, made, had or documented the goods")
	return cmd
}

type traceResult struct {
	Items []oversight.Traced `json:"items"`
	ids   bool
}

func (r traceResult) Text(w io.Writer) {
	if len(r.Items) == 0 {
		fmt.Fprintln(w, "Nothing was found among the goods that you may see. Goods on memo hide their sources; 'custody advisories' covers them too.")
		return
	}
	var customers, members []string
	seen := map[oversight.Buyer]bool{}
	for _, t := range r.Items {
		if r.ids && !t.HasID {
			t.Title = t.Item + " " + t.Title
		}
		fmt.Fprintf(w, "%s: %s\n", t.Title, t.Where)
		switch {
		case t.Buyer == nil || seen[*t.Buyer]:
			continue
		case t.Buyer.Member:
			members = append(members, t.Buyer.String())
		default:
			customers = append(customers, t.Buyer.String())
		}
		seen[*t.Buyer] = true
	}
	fmt.Fprintf(w, "%s%s.\n", telling.Count(len(r.Items), "item"), words.AsOneNodeSays(w))
	writeBuyers(w, "Customers to call", customers)
	writeBuyers(w, "Members who bought from you", members)
}

func writeBuyers(w io.Writer, heading string, buyers []string) {
	if len(buyers) > 0 {
		fmt.Fprintln(w, heading)
	}
	for _, buyer := range slices.Sorted(slices.Values(buyers)) {
		fmt.Fprintln(w, " ", buyer)
	}
}
