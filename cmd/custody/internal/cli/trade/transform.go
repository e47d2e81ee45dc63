package trade

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Transform is 'custody transform'.
func Transform(a *cli.App) *cobra.Command {
	var flags transformFlags
	var action cli.Action
	cmd := &cobra.Command{
		Use:   `transform PROCESS ITEM... --out "mass=0.52ct shape=round"`,
		Short: "Cut, split, merge, melt, refine, treat, assemble, take apart or rework goods",
		Long: `Say what became of goods that you hold and own, or hold to work on them.

  cut          stones of one item into other items; they are polished unless you say. --stock
               is the number of the first
  split        a parcel, bulk or metal into several; every part may be of every origin,
               unless each --out says with from= how you sorted. With --take the rest
               keeps its stock number, grades and share of price and cost
  merge        several items of one kind into one
  melt, refine metals into metals
  treat        the same item, with --treatments more; --mass is its weight afterward
  assemble     items, and what --add says, into one piece
  disassemble  a piece into its parts; --out line=N makes an item of a part without id
  rework       the first item is the piece; the others are set into it, --remove takes
               parts out, --file takes metal off a part, --out says where it went

These tasks record all their steps together, and need no --out. The first item is the piece,
or one of several equal pieces; other items, --take and --add go into it.

  replace-stone  --old says whether the old stone is kept, broken or lost
  size           down with --mass or --less, up with metal
  add            metal, findings or further stones
  take-apart     every stone and metal becomes an item
  cut-length     --length off a spool, with --mass or, the first time, --spool
  melt --mass    metal and pieces into one lot; stones stay in stock
  assemble --count  a run of equal pieces; amounts are for one, and --stock is the first

What the outputs do not account for is stated as lost, and shown. With --scales the
difference is stated as one between scales instead; it may be small only.

` + fmt.Sprintf("One piece may have at most %d items set in it. One transformation may name at most\n%d items, inputs and outputs together.", ledger.ChildrenMax, ledger.ChangeItemsMax) + `

A line of --out or --add is made of key=value words:
` + typedgoods.GoodsKeys(),
		Example: `  custody transform assemble AL-103 --add "gold 18k 4.2g" --stock R-1 --name ring --photo ring.jpg
  custody transform assemble AL-103 M-1 --take MEL=12 --stock R-2
  custody transform split MEL --take 0.24ct/12
  custody transform replace-stone R-2 --stone MEL.1 --take MEL=1 --old broken
  custody transform assemble CAST --take MEL=12 --count 50 --stock R-101`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := flags.checkFlags(cmd, args[0]); err != nil {
				return err
			}
			if flags.isTask(args[0]) {
				return flags.runTask(a, cmd, &action, args[0], args[1:])
			}
			process, err := words.Parse[custodyv1.Process](args[0])
			if err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			flags.Process = process
			flags.Mass = flags.mass
			if err := flags.Check(); err != nil { // before anything asks for the passphrase
				return err
			}
			action.TakesPart = (len(flags.take) > 0 || process == custodyv1.Process_PROCESS_SPLIT) && !flags.asksName(a)
			action.Print = func(r *outbox.Result) error {
				result := newTransformed(a, words.Of(process), r)
				result.namesLoss = process == custodyv1.Process_PROCESS_CUT || process == custodyv1.Process_PROCESS_TREAT
				return a.Print(result)
			}
			return action.Commit(a, func(s *shop.Service) (_ request.Request, err error) {
				if err := flags.resolve(a, args[1:]); err != nil {
					return request.Request{}, err
				}
				if flags.asksName(a) { // only about work that can be signed
					if _, err := request.Of(flags.Transformation).Preview(cmd.Context(), s); err != nil {
						return request.Request{}, err
					}
				}
				flags.Label, err = flags.readLabel(a)
				return request.Of(flags.Transformation), err
			})
		},
		ValidArgs: append(words.All[custodyv1.Process](), "replace-stone", "size", "add", "take-apart", "cut-length"),
	}
	f := cmd.Flags()
	f.StringArrayVar(&flags.Out, "out", nil, "a `line` that describes what was made; may be repeated")
	f.StringArrayVar(&flags.Add, "add", nil, "a `line` that describes what was added and has no item, such as \"gold 18k 4.2g\"")
	f.StringArrayVar(&flags.take, "take", nil, "`ITEM=PART` if only a part of a parcel or metal goes in: MEL=12, MEL=0.24ct/12 or G-1=4g; for split, the PART alone")
	f.StringSliceVar(&flags.remove, "remove", nil, "rework: `items` taken out of the piece")
	f.StringArrayVar(&flags.file, "file", nil, "rework: `ITEM=MASS` of metal taken off a part")
	f.StringVar(&flags.Treatments, "treatments", "", "treat: the `treatments`, such as heated, or AGTA codes such as H+O@2020")
	f.StringVar(&flags.Country, "country", "", "where it was done, ISO 3166-1 `code`")
	f.BoolVar(&flags.Scales, "scales", false, "what does not add up is a difference between scales, not a loss")
	flags.benchFlags.add(cmd)
	flags.label.Add(cmd)
	action.AddStrict(cmd)
	return addYesFlag(a, cmd, &action)
}

// transformed is what a change of matter made.
type transformed struct {
	*cli.Written
	Process   string   `json:"process"`
	Outputs   []string `json:"outputs,omitempty"`
	Lost      []string `json:"lost,omitempty"`
	brief     bool
	isTask    bool // its text names what was made and lost
	namesLoss bool // its text names what was lost
}

func (r *transformed) Text(w io.Writer) {
	if r.brief && !r.ShowsProof() {
		fmt.Fprintln(w, r.Done)
	} else {
		r.Written.Text(w)
	}
	if r.isTask {
		if r.brief && !r.ShowsProof() && r.Duplicate {
			fmt.Fprintln(w, "This was recorded before; nothing was added.")
		}
		return
	}
	for _, item := range r.Outputs {
		fmt.Fprintf(w, "  made   %s\n", item)
	}
	if r.namesLoss {
		return
	}
	for _, lost := range r.Lost {
		fmt.Fprintf(w, "  lost   %s\n", lost)
	}
}

func newTransformed(a *cli.App, process string, r *outbox.Result) *transformed {
	result := &transformed{Written: a.Executed(r, r.Text), Process: process, Lost: r.Lost, brief: !a.ShowsIDs()}
	for _, item := range r.Made() {
		result.Outputs = append(result.Outputs, item.String())
	}
	return result
}

type transformFlags struct {
	workshop.Transformation
	benchFlags
	remove, file, take []string
	label              cli.LabelFlags
}

// resolve completes the request with the items that the command line names.
func (f *transformFlags) resolve(a *cli.App, items []string) (err error) {
	if f.Items, err = resolveItems(a, items); err != nil {
		return err
	}
	if err := f.resolveTakes(a); err != nil {
		return err
	}
	if f.Remove, err = resolveItems(a, f.remove); err != nil {
		return err
	}
	for _, text := range f.file {
		name, massText, ok := strings.Cut(text, "=")
		if !ok {
			return fmt.Errorf("--file %q: expected ITEM=MASS", text)
		}
		item, err := a.Item(name)
		if err != nil {
			return err
		}
		mass, err := typedgoods.Weighed(massText)
		if err != nil {
			return fmt.Errorf("--file %q: %w", text, err)
		}
		f.Filings = append(f.Filings, workshop.Filing{Item: item, Micrograms: mass.Micrograms})
	}
	return nil
}

// resolveTakes reads --take. An item that it names need not be an argument too.
func (f *transformFlags) resolveTakes(a *cli.App) error {
	f.Take = map[ledger.ItemID]*custodyv1.Portion{}
	for _, text := range f.take {
		name, partText, named := strings.Cut(text, "=")
		if !named && len(f.Items) != 1 {
			return fmt.Errorf("--take %q: expected ITEM=PART, such as MEL=12", text)
		}
		var item ledger.ItemID
		var err error
		if named {
			item, err = a.Item(name)
		} else {
			item, partText = f.Items[0], text
		}
		if err != nil {
			return err
		}
		if f.Take[item] != nil {
			return fmt.Errorf("--take %q: that item is named twice; add the parts up", text)
		}
		if f.Take[item], err = workshop.ParseTake(partText); err != nil {
			return fmt.Errorf("--take %w", err)
		}
		if !slices.Contains(f.Items, item) {
			f.Items = append(f.Items, item)
		}
	}
	return nil
}

func resolveItems(a *cli.App, names []string) (items []ledger.ItemID, err error) {
	for _, name := range names {
		item, err := a.Item(name)
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	return items, nil
}

// asksName reports whether to ask what a new piece is called, because no flag says anything of it.
func (f *transformFlags) asksName(a *cli.App) bool {
	return f.Process == custodyv1.Process_PROCESS_ASSEMBLE && a.Interactive() && !a.DryRun && f.label == (cli.LabelFlags{})
}

func (f *transformFlags) readLabel(a *cli.App) (_ business.Label, err error) {
	if l := &f.label; f.asksName(a) {
		if l.Name, err = a.Ask("What is the piece called, such as solitaire ring? Enter skips this", ""); err == nil && l.Name != "" {
			l.Stock, err = a.Ask("Its stock number ('custody label' adds size, model and picture)", "")
		}
		if err != nil {
			return business.Label{}, err
		}
	}
	return f.label.Read(a)
}
