package audit

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Sanctions is 'custody sanctions'.
func Sanctions(a *cli.App) *cobra.Command {
	return cli.Group("sanctions", "Load sanctions lists, choose screening rules, and decide on similar names",
		addList(a),
		a.ShopCommand("remove LIST", "Stop using a sanctions list", removeList),
		a.ShopCommand("rules NAME|FILE", "Choose your screening rules: built-in ones, a file, or none", chooseRules),
		a.ShopCommand("show", "Show your screening rules and lists", showSetup),
		a.WithOutFlag(checkNames(a)),
		decideMatch(a),
	)
}

func addList(a *cli.App) *cobra.Command {
	var source sanctions.Source
	var yes bool
	cmd := &cobra.Command{
		Use:   "add FILE...",
		Short: "Load a sanctions list, or a newer edition of it",
		Long: `Load a sanctions list into your private book. 'custody screen' and 'custody receive'
use it from then on. Name OFAC's CSV files (sdn, alt, add) or their folder, the UN's
XML file, the UK Sanctions List or the EU's list (version 1.1) as CSV, or a table of
names: CSV or .xlsx with a column "Name", or one name on each line. OFAC's files
cons_*.csv make a list of their own, "OFAC non-SDN".

A list replaces the one of the same name; you are asked if that drops many names.
The files of the UN, the UK and the EU say how old they are. For others, give the
day with --date; results otherwise say that it is not stated.`,
		Example: "  custody sanctions add sdn.csv alt.csv add.csv --date 2026-03-01",
		RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, paths []string) error {
			lists, err := a.ReadLists(paths, source)
			if err != nil {
				return err
			}
			added, err := s.Watchlists.AddLists(lists, func(d sanctions.Drop) error { return confirmDrop(a, d, yes) })
			return a.Show(addedLists{added}, err)
		}),
	}
	cmd.Flags().StringVar(&source.Day, "date", "", "`day` on which the list was published, such as 2026-03-01")
	cmd.Flags().StringVar(&source.Name, "name", "", "`name` of the list; default: OFAC, OFAC non-SDN, UN, or the name of a table's file")
	cli.EncodingFlag(cmd, &source.Encoding)
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "load a list even if it drops many names or looks cut off")
	return cmd
}

// confirmDrop asks on a terminal. A script gets a warning, and stops only if the file is suspect.
func confirmDrop(a *cli.App, d sanctions.Drop, yes bool) error {
	problem := fault.New(watchlist.ListDropsNames, "", "%s", d)
	if !yes && !a.Interactive() && d.Suspect {
		return problem
	}
	fmt.Fprintf(a.Err, "Attention: %s.\n", d)
	if yes || !a.Interactive() {
		return nil
	}
	if agreed, err := a.Agrees(a.Context(), "Load it anyway?"); agreed || err != nil {
		return err
	}
	return problem
}

type addedLists struct {
	Lists []watchlist.ListSummary `json:"lists"`
}

func (r addedLists) Text(w io.Writer) {
	for _, l := range r.Lists {
		fmt.Fprintf(w, "Loaded %s.\n", l)
	}
	fmt.Fprintln(w, "To screen your goods and partners: custody screen --stock")
}

func removeList(_ context.Context, a *cli.App, s *shop.Service, args []string) error {
	if err := s.Watchlists.RemoveList(args[0]); err != nil {
		return err
	}
	return a.Say("The list %s is no longer used.", args[0])
}

func chooseRules(ctx context.Context, a *cli.App, s *shop.Service, args []string) error {
	rules, err := cli.ReadRules(args[0])
	if err == nil {
		err = s.Watchlists.SetRules(rules)
	}
	if err != nil {
		return err
	}
	return showSetup(ctx, a, s, nil)
}

type screeningSetup struct {
	Rules   string                  `json:"rules"`
	Home    string                  `json:"home_rules,omitempty"` // they warn while no rules are chosen
	Copied  bool                    `json:"rules_copied"`
	BuiltIn []string                `json:"built_in_rules"`
	Lists   []watchlist.ListSummary `json:"lists"`
}

func showSetup(_ context.Context, a *cli.App, s *shop.Service, _ []string) error {
	rules, err := s.Watchlists.Rules()
	if err != nil {
		return err
	}
	home, err := s.Screening.HomeRules()
	if err != nil {
		return err
	}
	lists, err := s.Watchlists.Lists()
	return a.Show(screeningSetup{rules.Name, home, rules.Text != "", watchlist.BuiltInRules(), lists}, err)
}

func (r screeningSetup) Text(w io.Writer) {
	if r.Home != "" {
		r.Rules += " chosen yet"
	}
	fmt.Fprintf(w, "Rules: %s\n", r.Rules)
	if r.Home != "" {
		fmt.Fprintf(w, "When you buy or sell, the rules %s warn of listed countries and names. 'custody sanctions rules none' turns that off.\n", r.Home)
	}
	if r.Copied {
		fmt.Fprintln(w, "Your book has a copy of that file. After changing the file, choose it again.")
	}
	for _, l := range r.Lists {
		fmt.Fprintf(w, "List:  %s\n", l)
	}
	if len(r.Lists) == 0 {
		fmt.Fprintln(w, "No sanctions list is loaded.")
	}
	fmt.Fprintf(w, "Built-in rules, which are examples and no legal advice: %s\n", strings.Join(r.BuiltIn, ", "))
}

func checkNames(a *cli.App) *cobra.Command {
	var flags cli.ScreenFlags
	cmd := &cobra.Command{
		Use:   "check [NAME...]",
		Short: "Compare names, or your suppliers and address book, with sanctions lists",
		Long: `Compare names with your sanctions lists. Without a name, compare all your suppliers
and your address book. Put quotes around each name. The exit code is 0 whatever is found.`,
		Example: `  custody sanctions check "Example Gems Ltd"`,
		RunE: func(cmd *cobra.Command, names []string) error {
			options, err := flags.Read(a, cmd)
			if err != nil {
				return err
			}
			options.Policy = screen.NoRules()
			with, err := a.Screener(options)
			if err != nil {
				return err
			}
			if !with.IsSetUp() {
				return fault.New(screening.NoLists, "", "there is no sanctions list to compare with")
			}
			if len(names) == 0 {
				if names, err = partnerNames(a); err != nil {
					return err
				}
			}
			r := checkedNames{Lists: with.Lists.Lists(), Names: []checkedName{}, Caveat: with.Lists.Caveat(), Note: screen.OwnershipNote}
			for _, name := range names {
				c := checkedName{Name: words.OneLine(name)}
				c.Matches = with.Lists.CheckAll([]string{c.Name})
				for _, m := range c.Matches {
					c.Verdict = max(c.Verdict, m.Verdict)
				}
				r.Names = append(r.Names, c)
			}
			return a.Print(r)
		},
	}
	flags.AddLists(cmd)
	return cmd
}

func partnerNames(a *cli.App) ([]string, error) {
	s, err := a.OwnShop()
	if err != nil {
		return nil, err
	}
	return s.Screening.PartnerNames()
}

type checkedNames struct {
	Lists  []string      `json:"lists"`
	Names  []checkedName `json:"names"`
	Caveat string        `json:"caveat,omitempty"` // about incomplete lists
	Note   string        `json:"note"`
}

type checkedName struct {
	Name    string         `json:"name"`
	Verdict screen.Verdict `json:"verdict"`
	Matches []screen.Match `json:"matches"`
}

func (r checkedNames) Text(w io.Writer) {
	var matches []screen.Match
	var counts [screen.Flagged + 1]int
	for _, c := range r.Names {
		matches = append(matches, c.Matches...)
		counts[c.Verdict]++
	}
	fmt.Fprintf(w, "%s: %d flagged, %d undetermined, %d clear.%s\n",
		telling.Count(len(r.Names), "name"), counts[screen.Flagged], counts[screen.Undetermined], counts[screen.Clear],
		words.After(" ", r.Caveat))
	writeLists(w, r.Lists)
	writeMatches(w, matches)
	fmt.Fprintln(w, r.Note)
}

func writeLists(w io.Writer, lists []string) {
	for _, list := range lists {
		fmt.Fprintf(w, "  list:   %s\n", list)
	}
}

func writeMatches(w io.Writer, matches []screen.Match) {
	for _, m := range matches {
		fmt.Fprintf(w, "  %-13s%s\n", m.Verdict, words.Join("; ", m.Name+" "+m.Text(), m.Details))
	}
	writeHowToDecide(w, matches)
}

func writeHowToDecide(w io.Writer, matches []screen.Match) {
	if at := slices.IndexFunc(matches, func(m screen.Match) bool { return m.Verdict == screen.Undetermined }); at >= 0 {
		fmt.Fprintf(w, "Once you know whether a similar name is the listed party: custody sanctions decide %s same|different\n", words.Quote(matches[at].Name))
	}
}

func decideMatch(a *cli.App) *cobra.Command {
	var d screening.MatchDecision
	cmd := &cobra.Command{
		Use:   "decide NAME same|different|undecided",
		Short: "Say whether a name is the listed party that it resembles",
		Long: `Say whether a producer, refiner or supplier is the listed party that its name resembles.
Compare address, country and owners first. The decision stays in your private book, and
holds for this name and this entry, also in later editions of the list.

  same       its goods are flagged
  different  the match no longer counts; needs --reason if the names are equal
  undecided  takes your decision back`,
		Example: `  custody sanctions decide "Example Gems" different --reason "in Antwerp since 1980"`,
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			d.Name = args[0]
			d.Finding = screening.Finding(strings.ToLower(args[1]))
			matches, err := s.Screening.Decide(d)
			return a.Show(decidedMatches{matches}, err)
		}),
	}
	cmd.Flags().StringVar(&d.Entry, "entry", "", "of several matches, the `number` or listed name of one, or all")
	cmd.Flags().StringVar(&d.Reason, "reason", "", "`text` that says how you know")
	return cmd
}

type decidedMatches struct {
	Matches []screen.Match `json:"matches"`
}

func (r decidedMatches) Text(w io.Writer) {
	for _, m := range r.Matches {
		fmt.Fprintf(w, "%s %s.\n", m.Name, m.Text())
		if m.Exact && m.Verdict == screen.Clear {
			fmt.Fprintf(w, "You have overruled an EXACT match: this entry no longer flags any goods or partner of that name.\n"+
				"To take that back: custody sanctions decide %s undecided\n", words.Quote(m.Name))
		}
	}
}
