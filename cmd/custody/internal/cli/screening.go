package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sanctions"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

var screeningAdvice = advice{
	watchlist.UnknownList:      "'custody sanctions show' names your lists.",
	screening.NoLists:          "'custody sanctions add FILE' loads one.",
	watchlist.ListDropsNames:   "Nothing was loaded. Download the file again, or give another list its own --name. If you know that the file is whole, say --yes.",
	screening.NoMatch:          "'custody sanctions check' shows the matches of your partners, and 'custody screen --stock' those of your goods.",
	screening.SeveralMatches:   "'custody sanctions check $name' shows them. Choose one with --entry, or say --entry all.",
	screening.GoodsFlagged:     "Get legal advice before you pay for these goods or pass them on.",
	stock.GoodsListed:          "Get advice before you pay for these goods or pass them on. 'custody sanctions rules none' turns this warning off.",
	screening.GoodsNotScreened: "Try 'custody screen' on it later.",
}

// ScreenFlags choose the rules and lists of one screening.
type ScreenFlags struct {
	policy, listDay, encoding string
	lists                     []string
}

// Add adds --rules, its other name --policy, and the flags of AddLists.
func (f *ScreenFlags) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.policy, "rules", "", "`rules` to screen by: a built-in name or a file; default: those of 'custody sanctions rules'")
	cmd.Flags().StringVar(&f.policy, "policy", "", "another name for --`rules`")
	cmd.MarkFlagsMutuallyExclusive("rules", "policy")
	f.AddLists(cmd)
}

// AddLists adds --list, --list-date and --encoding.
func (f *ScreenFlags) AddLists(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.lists, "list", nil, "`file` or folder of a sanctions list, for this time only; may be repeated")
	cmd.Flags().StringVar(&f.listDay, "list-date", "", "`day` on which the --list was published")
	EncodingFlag(cmd, &f.encoding)
}

// Read reads the files that the flags name.
func (f *ScreenFlags) Read(a *App, cmd *cobra.Command) (o screening.ScreenOptions, err error) {
	if f.listDay != "" && len(f.lists) == 0 {
		return o, Usage(cmd, "--list-date goes with --list")
	}
	if f.policy != "" {
		rules, err := ReadRules(f.policy)
		if err == nil {
			o.Policy, err = rules.Parse()
		}
		if err != nil {
			return o, err
		}
	}
	if o.Lists, err = a.ReadLists(f.lists, sanctions.Source{Day: f.listDay, Encoding: f.encoding}); err != nil {
		return o, err
	}
	for _, l := range o.Lists {
		err = errors.Join(err, l.Check())
	}
	return o, err
}

// ReadRules reads a rule file. If there is no such file, the name is that of a built-in one.
func ReadRules(name string) (watchlist.Rules, error) {
	if info, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) || err == nil && info.IsDir() {
		return watchlist.Rules{Name: name}, nil
	}
	text, err := keyfile.ReadText(name, screen.PolicyBytesMax)
	if err == nil && len(text) == 0 {
		err = fmt.Errorf("%s is empty", name)
	}
	if err != nil {
		return watchlist.Rules{}, fmt.Errorf("rule file: %w", err)
	}
	return watchlist.Rules{Name: name, Text: string(text)}, nil
}

// ReadLists reads sanctions lists from files and folders.
func (a *App) ReadLists(paths []string, source sanctions.Source) (_ []*sanctions.List, err error) {
	if source.Files, err = sanctions.Open(paths...); err != nil {
		return nil, err
	}
	lists, skipped, err := sanctions.Read(source, a.Now())
	for _, name := range skipped {
		a.Warn(fmt.Errorf("%s is none of OFAC's files, and was not read", name))
	}
	for _, l := range lists {
		for _, note := range l.Notes {
			fmt.Fprintf(a.Err, "%s: %s\n", l.Name, note)
		}
	}
	return lists, err
}

// Screener uses the private book if there is one: an auditor needs none.
func (a *App) Screener(o screening.ScreenOptions) (*screening.Screener, error) {
	if s := a.shopIfAny(); s != nil {
		return s.Screening.Screener(o)
	}
	return screening.NewScreener(o, sanctions.Watchlist(o.Lists...), screen.Partners{}), nil
}
