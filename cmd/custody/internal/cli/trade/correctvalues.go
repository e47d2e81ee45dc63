package trade

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// fixFlags are those of 'custody correct' that leave the choice of events to the service.
type fixFlags struct {
	registry.Fix
	set  []string
	list bool

	hasAskedOrigin bool // SurplusOrigin is the answer to a question, and not the value of a flag
}

func (f *fixFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.list, "values", false, "list the present values, by the names that --set takes")
	cmd.Flags().StringArrayVar(&f.set, "set", nil, "`NAME=VALUE`: the right value, or none if it is unknown; may be repeated")
	cmd.Flags().BoolVar(&f.Lot, "lot", false, "with --set: also fix your other unsold items of the same lot")
	cmd.Flags().BoolVar(&f.Sold, "sold", false, "with --set: also fix the items of the same lot that you sold; members get a proposal")
	cmd.Flags().StringVar((*string)(&f.Surplus), "surplus", "",
		"with --set: the `way` to add to bought goods; own registers the surplus as a new item, and record fixes the record")
	cmd.Flags().StringVar(&f.SurplusOrigin, "surplus-origin", "", "with --surplus own: the `origin` of the new item (default unknown)")
	cmd.Flags().StringVar(&f.WrongInput, "wrong-input", "",
		"with --set: the stock number or origin of the `input` that gave a melt its wrong karat, or all")
}

func (f *fixFlags) given() bool {
	hasAnswer := f.Surplus != "" || f.SurplusOrigin != "" || f.WrongInput != ""
	return f.list || f.set != nil || f.Lot || f.Sold || hasAnswer
}

func (f *fixFlags) run(a *cli.App, cmd *cobra.Command, action *cli.Action, item string) error {
	for _, name := range append([]string{"nature", "treatments", "line"}, correctionFlags...) {
		if cmd.Flags().Changed(name) {
			return cli.Usage(cmd, "--%s does not go with --set or --values; give each value with --set", name)
		}
	}
	if f.list == (f.set != nil) {
		return cli.Usage(cmd, "give either --values or --set")
	}
	if f.list {
		return showValues(a, item)
	}
	f.Values = typedgoods.Values{}
	for _, pair := range f.set {
		name, value, ok := strings.Cut(pair, "=")
		name = strings.Replace(name, "color", "colour", 1)
		if _, twice := f.Values[name]; !ok || twice {
			return cli.Usage(cmd, "--set %.60q: expected NAME=VALUE, with each name once", pair)
		}
		f.Values[name] = value
	}
	return action.Commit(a, func(s *shop.Service) (request.Request, error) {
		t, err := action.Target(a, item, action.Prefer...)
		if err != nil {
			return request.Request{}, err
		}
		for {
			r, err := request.Of(f.Fix, t).Preview(a.Context(), s)
			invalid, isFault := errors.AsType[*fault.Error](err)
			if isFault && invalid.Field == "surplus-origin" && f.hasAskedOrigin {
				fmt.Fprintf(a.Err, "That is no origin of these goods: %v.\n", invalid.Err)
				if err := f.askOrigin(a); err != nil {
					return r, err
				}
				continue
			}
			if isFault && invalid.Field != "" && !slices.Contains(answerFlags, invalid.Field) {
				err = fault.New(invalid.Code, "set", "%s: %w", invalid.Field, invalid.Err)
			}
			questions := registry.QuestionsOf(r.Batch)
			asks := a.Interactive() && !action.Yes && !a.DryRun
			if err != nil || !asks || questions == (registry.Questions{}) {
				return r, err
			}
			if err := f.ask(a, questions); err != nil {
				return r, err
			}
		}
	})
}

// answerFlags are the flags that answer registry.Questions.
var answerFlags = []string{"surplus", "surplus-origin", "wrong-input"}

// ask has a person answer the first open question.
func (f *fixFlags) ask(a *cli.App, questions registry.Questions) (err error) {
	if melt := questions.Melt; melt != nil {
		f.WrongInput, err = askChoice(a, melt.Question, melt.Inputs)
		return err
	}
	way, err := askChoice(a, questions.Surplus.Question, questions.Surplus.Ways)
	if err != nil {
		return err
	}
	f.Surplus = registry.SurplusWay(way)
	if f.Surplus == registry.SurplusAsOwn && questions.Surplus.TakesOrigin {
		return f.askOrigin(a)
	}
	return nil
}

func (f *fixFlags) askOrigin(a *cli.App) (err error) {
	f.hasAskedOrigin = true
	f.SurplusOrigin, err = a.Ask("Where does the surplus come from? Give a country, or press Enter if you do not know", "")
	return err
}

// askChoice lists some choices, and asks until a person gives the number of one. It returns that choice's value.
func askChoice(a *cli.App, question string, choices []registry.Choice) (string, error) {
	fmt.Fprintln(a.Err, question)
	for i, choice := range choices {
		fmt.Fprintf(a.Err, "  %d. %s. %s\n", i+1, choice.Label, choice.Detail)
	}
	for {
		answer, err := a.Ask("Type the number of your choice", "")
		if err != nil {
			return "", err
		}
		if n, err := strconv.Atoi(answer); err == nil && n >= 1 && n <= len(choices) {
			return choices[n-1].Value, nil
		}
	}
}

func showValues(a *cli.App, item string) error {
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	t, err := a.Target(item)
	if err != nil {
		return err
	}
	values, err := s.Proposals.Values(a.Context(), t)
	return a.Show(presentValues{values}, err)
}

type presentValues struct {
	Values typedgoods.Values `json:"values"`
}

func (r presentValues) Text(w io.Writer) {
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		if value := r.Values[name]; value != "" {
			fmt.Fprintf(w, "%s=%s\n", name, value)
		}
	}
}
