package trade

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

type listFlags struct {
	held, owned, registered, offered, had bool
	csv, xlsx, memo                       bool
	of, with, state, cursor               string
	query                                 stock.Query
}

// List is 'custody list'.
func List(a *cli.App) *cobra.Command {
	var flags listFlags
	cmd := &cobra.Command{
		Use:   "list [WORDS...] | list --csv|--xlsx [FILE]",
		Short: "List your stock, late items first, with totals",
		Long: `List all that you hold or own: your number, the goods, report number, price and state.
What is late comes first, then what is due. Words and flags narrow the list.
To search sold goods too, use 'custody find'.
Customers' pieces that are here for repair are no stock; --state repair lists them.

--csv and --xlsx write a table for a spreadsheet to FILE or to standard output.
--of names another party, for an association that asks its own node.`,
		Example: "  custody list 0.7 oval\n  custody list --memo --with \"North Gems\"",
		Args:    cobra.ArbitraryArgs,
		RunE:    func(cmd *cobra.Command, args []string) error { return flags.run(a, cmd, args) },
	}
	f := cmd.Flags()
	f.StringVar(&flags.query.Text, "search", "", "only items that have all these `words`")
	f.StringVar(&flags.state, "state", "", "only items in this state: "+telling.List(stateWords(), "or"))
	f.StringVar(&flags.with, "with", "", "only what is with, from or sent to this `party`")
	f.BoolVar(&flags.memo, "memo", false, "only what is out with others; the same as --state out")
	f.BoolVar(&flags.query.Late, "late", false, "only what is late")
	f.BoolVar(&flags.query.Contested, "contested", false, "only what has a stop or a warning, such as a theft, recall or dispute")
	f.IntVar(&flags.query.Limit, "limit", 0, "show at most this many lines; the totals count all")
	f.StringVar(&flags.cursor, "cursor", "", "with -o json and --limit, the `page` to show: start, or the next_cursor of the last one")
	f.BoolVar(&flags.held, "holder", false, "items that the party holds")
	f.BoolVar(&flags.owned, "owner", false, "items that the party owns")
	f.BoolVar(&flags.registered, "registrant", false, "items that the party registered")
	f.BoolVar(&flags.offered, "offered", false, "items that were sent to the party and wait for its answer")
	f.BoolVar(&flags.had, "had", false, "items that the party had and has no longer, each as it was then")
	f.StringVar(&flags.of, "of", "", "the `party`; default: you")
	f.BoolVar(&flags.csv, "csv", false, "write CSV, with the separator and decimal mark of the last list that you imported")
	f.BoolVar(&flags.xlsx, "xlsx", false, "write an Excel workbook")
	cmd.MarkFlagsMutuallyExclusive("csv", "xlsx", "cursor")
	cmd.MarkFlagsMutuallyExclusive("state", "memo")
	cmd.MarkFlagsMutuallyExclusive("holder", "owner", "registrant", "offered", "had")
	return cmd
}

func stateWords() (all []string) {
	for _, state := range stock.States {
		all = append(all, string(state))
	}
	return all
}

func (f *listFlags) run(a *cli.App, cmd *cobra.Command, args []string) error {
	export, file := f.csv || f.xlsx, strings.Join(args, "")
	if !export {
		f.query.Text = words.Join(" ", append(args, f.query.Text)...)
	} else if err := cmp.Or(cli.Arguments("[FILE]")(cmd, args), checkExport(a, f.xlsx, file)); err != nil {
		return err
	}
	f.query.Brief, f.query.InTrades = !export, true
	if err := f.readFilters(a, cmd); err != nil {
		return err
	}
	if err := f.readCursor(a, cmd); err != nil {
		return err
	}
	of, err := a.OwnParty()
	if f.of != "" {
		of, err = a.Party(f.of)
	}
	if err != nil {
		return err
	}
	s, err := a.Shop()
	if err != nil {
		return err
	}
	var found *stock.List
	query, by := f.ledgerQuery(&of)
	queries := []client.ItemQuery{query}
	if by == byHolder && !f.held && (f.query.Contested || f.query.Late || f.query.State != "" || f.with != "") {
		queries = append(queries, client.ItemQuery{Owner: &of}) // these filters are also about what is out
	}
	a.MarksOldJSON = !export
	if by != byStock {
		found, err = s.Listed(cmd.Context(), of, queries, f.query)
	} else if _, err = a.SyncedShop(); err == nil {
		found, err = s.List(f.query)
	}
	switch {
	case err != nil:
		return err
	case export:
		return exportList(a, s, of, found.Items, f.xlsx, file)
	}
	list := newItemList(a, s, found, by, of)
	if f.query.After != nil && found.More {
		list.Next = found.Items[len(found.Items)-1].ID.String()
	}
	return list.print(a, list)
}

func (f *listFlags) readCursor(a *cli.App, cmd *cobra.Command) error {
	if !cmd.Flags().Changed("cursor") {
		return nil
	}
	if a.Output != "json" {
		return cli.Usage(cmd, "--cursor is for programs; add -o json")
	}
	if f.cursor == "start" {
		f.query.After = new(ledger.ItemID)
		return nil
	}
	after, err := ledger.ParseItemID(f.cursor)
	if err != nil {
		return fault.New(fault.Invalid, "cursor", "%.60q: expected start, or the next_cursor of the last page", f.cursor)
	}
	f.query.After = &after
	return nil
}

func (f *listFlags) readFilters(a *cli.App, cmd *cobra.Command) (err error) {
	if f.query.State = stock.State(f.state); f.memo {
		f.query.State = stock.Out
	}
	if f.state != "" && !slices.Contains(stock.States, f.query.State) {
		return cli.Usage(cmd, "--state %q: expected %s", f.state, telling.List(words.Nearest(f.state, stateWords()), "or"))
	}
	if f.with != "" {
		f.query.With, err = a.Party(f.with)
	}
	return err
}

func (f *listFlags) ledgerQuery(of *ledger.PartyID) (query client.ItemQuery, by string) {
	switch {
	case f.owned:
		return client.ItemQuery{Owner: of}, byOwner
	case f.registered:
		return client.ItemQuery{Registrant: of}, byRegistrant
	case f.offered:
		return client.ItemQuery{OfferedTo: of}, byOffered
	case f.had:
		return client.ItemQuery{Had: of}, byHad
	case f.held || f.of != "":
		return client.ItemQuery{Holder: of}, byHolder
	}
	return query, byStock
}

// What a list is by, as its JSON says.
const (
	byHolder     = "holder"
	byOwner      = "owner"
	byRegistrant = "registrant"
	byOffered    = "offered_to"
	byHad        = "had"
	byStock      = "stock"
	bySearch     = "search"
)
