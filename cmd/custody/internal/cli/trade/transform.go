package trade

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Transform is 'custody transform'.
func Transform(a *cli.App) *cobra.Command {
	var flags transformFlags
	cmd := &cobra.Command{
		Use:   "transform PROCESS ITEM... --out 'mass=0.52ct shape=round'",
		Short: "Cut, split, merge, melt, refine, treat, assemble, take apart or rework goods",
		Long: `Say what became of goods that you hold and own, or hold to work on them.

  cut          stones of one item into other items; they are polished unless you say
  split        a parcel, bulk or metal into several; every part may be of every origin,
               unless each --out says with from= how you sorted
  merge        several items of one kind into one
  melt, refine metals into metals
  treat        the same item, with --treatments more
  assemble     items, and what --add says, into one piece
  disassemble  a piece into its parts; --out line=N makes an item of a part without id
  rework       the first item is the piece; the others are set into it, --remove takes
               parts out, --file takes metal off a part, --out says where it went

What the outputs do not account for is stated as lost, and shown. With --scales the
difference is stated as one between scales instead; it may be small only.

` + fmt.Sprintf("One piece may have at most %d items set in it. One transformation may name at most\n%d items, inputs and outputs together.", ledger.ChildrenMax, ledger.ChangeItemsMax) + `

A line of --out or --add is made of key=value words:
` + stocklist.GoodsKeys(),
		Example: "  custody transform assemble AL-103 --add 'gold 18k 4.2g' --stock R-1 --name ring --photo ring.jpg",
		RunE: func(cmd *cobra.Command, args []string) error {
			process, err := words.Parse[custodyv1.Process](args[0])
			if err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			return transform(cmd.Context(), a, process, args[1:], flags)
		},
		ValidArgs: words.All[custodyv1.Process](),
	}
	f := cmd.Flags()
	f.StringArrayVar(&flags.out, "out", nil, "a `line` that describes what was made; may be repeated")
	f.StringArrayVar(&flags.add, "add", nil, "a `line` that describes what was added and has no item, such as 'gold 18k 4.2g'")
	f.StringSliceVar(&flags.remove, "remove", nil, "rework: `items` taken out of the piece")
	f.StringArrayVar(&flags.file, "file", nil, "rework: `ITEM=MASS` of metal taken off a part")
	cli.Parsed(cmd, &flags.treatments, stocklist.Treatments, "treatments", "treat: AGTA `codes` with the year of their list, such as H+O@2020")
	f.StringVar(&flags.country, "country", "", "where it was done, ISO 3166-1 `code`")
	f.BoolVar(&flags.scales, "scales", false, "what does not add up is a difference between scales, not a loss")
	flags.label.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}

// transformed is what a change of matter made.
type transformed struct {
	*cli.Written
	Process string   `json:"process"`
	Outputs []string `json:"outputs,omitempty"`
	Lost    []string `json:"lost,omitempty"`
	brief   bool
}

func (r *transformed) Text(w io.Writer) {
	if r.brief && r.Final == nil {
		fmt.Fprintln(w, r.Done)
	} else {
		r.Written.Text(w)
	}
	for _, item := range r.Outputs {
		fmt.Fprintf(w, "  made   %s\n", item)
	}
	for _, lost := range r.Lost {
		fmt.Fprintf(w, "  lost   %s\n", lost)
	}
}

type transformFlags struct {
	out, add, remove, file []string
	treatments             *custodyv1.Treatments
	country                string
	scales                 bool
	label                  cli.LabelFlags
}

func transform(ctx context.Context, a *cli.App, process custodyv1.Process, items []string, flags transformFlags) error {
	if process == custodyv1.Process_PROCESS_ASSEMBLE && flags.out == nil {
		flags.out = []string{"form=piece"}
	}
	if err := flags.check(); err != nil {
		return err
	}
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	w := &transformation{ctx: ctx, app: a, client: s.Client, body: &custodyv1.Transform{Process: process, Country: flags.country, Treatments: flags.treatments}}
	for _, read := range []func() error{
		func() error { return w.take(items) },
		func() error { return w.detach(flags.remove) },
		func() error { return w.fileOff(flags.file) },
		func() error { return w.join(flags.add) },
		func() error { return w.make(flags.out) },
		func() error { return w.balance(flags.scales) },
	} {
		if err := read(); err != nil {
			return err
		}
	}
	if err := fitRules(a, w.body); err != nil {
		return err
	}
	label, err := flags.readLabel(a, process)
	if err = cmp.Or(err, s.CheckLabel(ledger.ItemID{}, label)); err != nil {
		return err
	}
	return w.record(s, label)
}

// check reads what needs no node: asking one may take the passphrase.
func (f *transformFlags) check() error {
	for _, text := range f.out {
		if _, err := stocklist.ParseGoods(text); err != nil {
			return fmt.Errorf("--out %w", err)
		}
	}
	if f.label != (cli.LabelFlags{}) && len(f.out) != 1 {
		return errors.New("a stock number, name or picture is for one new item; use 'custody label' afterwards")
	}
	trial := &transformation{body: &custodyv1.Transform{}}
	return trial.join(f.add)
}

// readLabel asks what a new piece is called, unless a flag says anything of it.
func (f *transformFlags) readLabel(a *cli.App, process custodyv1.Process) (_ dealer.Label, err error) {
	if l := &f.label; process == custodyv1.Process_PROCESS_ASSEMBLE && a.Interactive() && *l == (cli.LabelFlags{}) {
		if l.Name, err = a.Ask("What is the piece called, such as solitaire ring? Enter skips this", ""); err == nil && l.Name != "" {
			l.Stock, err = a.Ask("Its stock number ('custody label' adds size, model and picture)", "")
		}
		if err != nil {
			return dealer.Label{}, err
		}
	}
	return f.label.Read(a)
}

func (w *transformation) record(s *dealer.Service, label dealer.Label) error {
	ctx, a, process := w.ctx, w.app, w.process()
	session, err := a.Session()
	if err != nil {
		return err
	}
	event, err := session.Sign(w.body)
	if err != nil {
		return err
	}
	if err := s.SetLabel(ledger.NewItemID(event.ID(), 0), label); err != nil {
		return err
	}
	done, err := a.Record(ctx, s.Client, event, fmt.Sprintf("%s: %d in, %d out.", words.Of(process), len(w.inputs), len(w.body.Outputs)))
	if err != nil {
		return w.explainDueDates(err)
	}
	result := &transformed{Written: done, Process: words.Of(process), Lost: w.lost, brief: !a.ShowsIDs()}
	for i := range w.body.Outputs {
		result.Outputs = append(result.Outputs, ledger.NewItemID(event.ID(), uint32(i)).String())
	}
	return a.Print(result)
}

// explainDueDates says what to do if the ledger refused one sender's goods because their terms end at different times.
func (w *transformation) explainDueDates(err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if !ok || refused.Reason != ledger.TitleDiffers {
		return err
	}
	term := lastTerm(w.inputs[0])
	for _, input := range w.inputs[1:] {
		other := lastTerm(input)
		if term == nil || other == nil || !bytes.Equal(term.From, other.From) || term.UntilMs == other.UntilMs {
			continue
		}
		due := time.UnixMilli(int64(max(term.UntilMs, other.UntilMs))).UTC().Format(time.DateOnly)
		return &dealer.Refusal{
			Refused: refused,
			Fault:   fault.New(dealer.DueDatesDiffer, "", "These goods are due back at different times, and one piece can have only one due date.").With("until", due),
		}
	}
	return err
}

func lastTerm(view *custodyv1.ItemView) *custodyv1.Term {
	terms := view.GetTerms()
	if len(terms) == 0 {
		return nil
	}
	return terms[len(terms)-1]
}
