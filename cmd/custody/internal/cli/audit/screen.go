package audit

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

type screenFlags struct {
	cli.ScreenFlags
	bundle                 string
	asOf                   uint64
	moves, stock, incoming bool
}

// Screen is 'custody screen'.
func Screen(a *cli.App) *cobra.Command {
	var flags screenFlags
	cmd := &cobra.Command{
		Use:   "screen ITEM | DECLARATION | --stock | --incoming | --bundle FILE",
		Short: "Check goods against screening rules and sanctions lists: clear, flagged or undetermined",
		Long: `Check goods, and each of their components, against rules about countries, parties,
producers, materials and sizes, and against the names on sanctions lists.
'custody sanctions' chooses your rules and loads lists; --rules and --list do so
for this time only. These rules are built in:
` + strings.Join(watchlist.BuiltInRules(), ", ") + `.

  flagged       whatever is true of what the record leaves open, a rule hits,
                or a name is on a list
  clear         whatever is true, none does
  undetermined  it depends: a possible country, an unknown origin or producer,
                a name like a listed one, a theft, a hold, a finding, a recall

The record is fetched and verified, or with --bundle taken from a file, without
any node. Without the .summary file beside a bundle, nothing is clear.
A declaration's folder or proof.zip is verified first, and needs no key.
With --moves the answer is given for every movement too: was the rule
in force for these goods when they moved?

What comes out is a reading of the record in the light of a file, not legal
advice. The exit code is 0 whatever the verdict is: it is in the output.`,
		Example: "  custody screen --stock --rules us",
		Args:    cobra.ArbitraryArgs,
		RunE:    func(cmd *cobra.Command, args []string) error { return flags.run(a, cmd, args) },
	}
	flags.Add(cmd)
	cmd.Flags().BoolVar(&flags.stock, "stock", false, "screen all that you own or hold, and your suppliers and address book")
	cmd.Flags().BoolVar(&flags.incoming, "incoming", false, "screen all that is offered to you")
	cmd.Flags().StringVar(&flags.bundle, "bundle", "", "bundle, summary or declaration `file` to take the items from")
	cli.Parsed(cmd, &flags.asOf, screen.ParseDay, "as-of", "`day` to screen for, such as 2024-09-01; default: the rule file's, else the time of the record")
	cmd.Flags().BoolVar(&flags.moves, "moves", false, "give a verdict for every movement too")
	return cmd
}

func (f *screenFlags) run(a *cli.App, cmd *cobra.Command, args []string) error {
	choices := len(args)
	for _, chosen := range []bool{f.bundle != "", f.stock, f.incoming} {
		if chosen {
			choices++
		}
	}
	if choices != 1 {
		return cli.Usage(cmd, "name an ITEM, --stock, --incoming or a --bundle: one of them")
	}
	if f.moves && (f.stock || f.incoming) {
		return cli.Usage(cmd, "--moves goes with an ITEM or a --bundle")
	}
	options, err := f.Read(a, cmd)
	if err != nil {
		return err
	}
	options.AsOf = f.asOf
	with, err := a.Screener(options)
	switch {
	case err != nil:
		return err
	case !with.IsSetUp() && options.Policy == nil:
		return cli.Usage(cmd, "say which rules: --rules with a file, or %s; 'custody sanctions' keeps your choice and loads lists",
			telling.List(watchlist.BuiltInRules(), "or"))
	case f.stock || f.incoming:
		return f.screenAll(a, with)
	}
	switch files, err := f.namedDeclaration(a, args); {
	case err != nil:
		return err
	case files != nil:
		return f.screenDeclaration(a, cmd, files, with)
	case f.bundle != "" && isSummaryFile(f.bundle):
		return f.screenSummaries(a, cmd, f.bundle, with)
	case f.bundle == "" && hasSummaryName(args[0]):
		return f.screenSummaries(a, cmd, args[0], with)
	case f.bundle == "":
		return f.screenItem(a, args[0], with)
	}
	return f.screenBundle(a, cmd, args, with)
}

func (f *screenFlags) screenAll(a *cli.App, with *screening.Screener) error {
	s, err := a.CopiedShop()
	if err != nil {
		return err
	}
	var r *screening.Screening
	if f.stock {
		with.TallyOnly = a.Output != "json"
		r, err = s.Screening.ScreenStock(a.Context(), with)
	} else {
		r, err = s.Screening.ScreenIncoming(a.Context(), with)
	}
	if err != nil {
		return err
	}
	return cmp.Or(a.Print(screeningResult{r, f.incoming, "custody screen ITEM"}), r.Omitted.Err())
}

func (f *screenFlags) screenBundle(a *cli.App, cmd *cobra.Command, args []string, with *screening.Screener) error {
	goods, err := cli.ReadItem(a, cmd, args, f.bundle)
	if err != nil {
		return err
	}
	var noted map[ledger.ItemID]summary.Concerns
	if a.BookPath() != "" {
		s, err := a.Shop()
		if err == nil {
			noted, err = s.Screening.BookConcerns()
		}
		if err != nil {
			return err
		}
	}
	screened := screenResult{olderSummary: olderSummaryOf(signed.OldestVersion(slices.Collect(maps.Values(goods.Summaries))))}
	var names []string
	for _, item := range goods.Graph.Subjects {
		record := goods.Summarized(item)
		report := screening.ScreenRecord(with, record, noted[item.ID], f.moves)
		if record.Signed != nil {
			report.Notices = append(report.Notices, "The files have no news after "+telling.Moment(record.Signed.At)+". For later news, ask for new files.")
		} else if list, ok := item.Advisories(); ok {
			report.Notices = append(report.Notices, "The file has no advisory after "+telling.Moment(list.At)+". For later ones, ask for a new file.")
		}
		screened.Items = append(screened.Items, report)
		names = append(names, report.MatchedNames()...)
	}
	screened.matches = with.Lists.CheckAll(names)
	return a.Print(screened)
}

func (f *screenFlags) screenItem(a *cli.App, item string, with *screening.Screener) error {
	id, err := a.Item(item)
	if err != nil {
		return err
	}
	s, err := a.Shop()
	if err != nil {
		return err
	}
	report, err := s.Screening.ScreenItem(a.Context(), with, id, f.moves)
	if err != nil {
		return err
	}
	return a.Print(screenResult{Items: []*screen.Report{report}, matches: with.Lists.CheckAll(report.MatchedNames())})
}

// screenResult is the verdict on every item that was asked about.
type screenResult struct {
	Items []*screen.Report `json:"items"`
	olderSummary
	matches []screen.Match
}

func (r screenResult) Text(w io.Writer) {
	for _, report := range r.Items {
		report.Text(w)
	}
	r.olderSummary.write(w)
	writeHowToDecide(w, r.matches)
}

type screeningResult struct {
	*screening.Screening
	withOrigins bool
	details     string // how to get them
}

func (r screeningResult) Text(w io.Writer) {
	fmt.Fprintf(w, "%s\n  rules:  %s\n", words.Join(" ", r.Totals.String(), r.Caveat), r.Title())
	writeLists(w, r.Lists)
	for _, note := range r.Omitted.Notes() {
		fmt.Fprintln(w, "NOT SCREENED.", note)
	}
	for _, c := range r.Concerns {
		fmt.Fprintln(w, c)
	}
	heading := screen.Clear
	for _, c := range r.RuleCauses() {
		if c.Verdict != heading {
			heading = c.Verdict
			fmt.Fprintln(w, strings.ToUpper(heading.String()))
		}
		fmt.Fprintf(w, "  %s\n    %s: %s\n", telling.Capital(c.String()), telling.Count(len(c.Items), "item"), c.Some())
	}
	for _, limit := range r.Limits() {
		fmt.Fprintln(w, limit)
	}
	if r.withOrigins {
		for _, item := range r.Items {
			fmt.Fprintf(w, "%s, %s: %s\n", item.Label, item.Verdict, strings.Join(append(item.Origin(), item.Disclosures()...), "; "))
			if caveat := item.IfLoose(); caveat != "" {
				fmt.Fprintln(w, " ", caveat)
			}
		}
	}
	if len(r.Matches) > 0 {
		fmt.Fprintln(w, "Names")
		writeMatches(w, r.Matches)
	}
	if len(r.Causes) > 0 {
		fmt.Fprintln(w, "For the details of an item:", r.details)
	}
	fmt.Fprintln(w, r.Note)
}
